package io.balsa.benchmarks.cluster;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import io.balsa.benchmarks.cluster.ForkResult.Answers;
import io.balsa.benchmarks.cluster.ForkResult.Load;
import io.balsa.benchmarks.command.Spread;
import io.balsa.benchmarks.load.Measured;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.openjdk.jmh.util.ListStatistics;

/**
 * The tables of {@code bench commit}.
 *
 * @param results the forks of each of one or two files
 */
record CommitReport(List<Long> rates, boolean hasQueries, List<List<ForkResult>> results) {
    static final List<String> LABELS = List.of("A", "B");

    private static final List<String> PERCENTILES = List.of("p50", "p99", "p99.9");

    /** Stages are sampled at most once a millisecond, which is too seldom for the last percentile. */
    private static final int STAGE_PERCENTILES = 2;

    /** JMH's own 99.9 % would hide even a large difference between three forks. */
    private static final double CONFIDENCE = 0.95;

    /** With fewer values, JMH gives no confidence interval. */
    private static final int MIN_COMPARED_FORKS = 3;

    /** For the commands of a load, and for its queries. */
    private static final int MAX_KINDS = 8;

    void printFork(ForkResult fork, PrintWriter out) {
        for (int load = 0; load < fork.loads().size(); load++) {
            Load figures = fork.loads().get(load);
            out.printf("  %s: %s %s", name(load), whole(figures.perSecond()), rateUnit());
            for (int p = 0; load < rates.size() && p < PERCENTILES.size(); p++) {
                double us = figures.latenciesUs().get(p);
                out.printf(", %s %s%s", PERCENTILES.get(p), whole(us), Double.isFinite(us) ? " us" : "");
            }
            out.println();
        }
        out.flush();
    }

    void print(PrintWriter out) {
        out.printf("%nLatency from when a call was due: the median of the forks, and their range%n");
        printTable(latencies(), out);
        if (results.size() > 1 && results.getFirst().size() < MIN_COMPARED_FORKS) {
            out.println("Only " + MIN_COMPARED_FORKS + " or more --forks can tell a difference from noise.");
        }
        out.printf("%nMicroseconds until each stage on the leader, from a command's call or arrival there%n");
        printTable(stages(), out);
        out.printf("%nReplies of all forks by their kind; ~ marks an estimate from a sample%n");
        printTable(replies(), out);
        List<String> remarks = IntStream.range(0, results.size())
                .boxed()
                .flatMap(this::remarks)
                .toList();
        if (!remarks.isEmpty()) {
            out.println();
            remarks.forEach(out::println);
        }
        out.flush();
    }

    private List<List<String>> latencies() {
        List<List<String>> rows = new ArrayList<>();
        rows.add(row(
                "offered/s",
                "",
                Stream.concat(Stream.of(rateUnit()), PERCENTILES.stream().map(p -> p + " us"))));
        for (int load = 0; load <= rates.size(); load++) {
            for (int file = 0; file < results.size(); file++) {
                rows.add(row(name(load), label(file), cells(file, load).stream().map(CommitReport::text)));
            }
            if (results.size() > 1) {
                List<List<Double>> first = cells(0, load);
                List<List<Double>> second = cells(1, load);
                rows.add(row(
                        "", "B/A", IntStream.range(0, first.size()).mapToObj(i -> ratio(first.get(i), second.get(i)))));
            }
        }
        return rows;
    }

    /** The peak has no latencies: a closed loop sends less while answers are slow, and so omits the longest waits. */
    private List<List<Double>> cells(int file, int load) {
        List<List<Double>> cells = new ArrayList<>(List.of(ofForks(file, load, Load::perSecond)));
        if (load < rates.size()) {
            IntStream.range(0, PERCENTILES.size())
                    .forEach(p -> cells.add(
                            ofForks(file, load, one -> one.latenciesUs().get(p))));
        }
        return cells;
    }

    private List<List<String>> replies() {
        List<List<String>> rows = new ArrayList<>(List.of(row("offered/s", "", Stream.of("replies", "kind"))));
        for (int load = 0; load <= rates.size(); load++) {
            for (int file = 0; file < results.size(); file++) {
                Map<String, List<Answers>> byCall =
                        answers(loads(file, load)).collect(groupingBy(Answers::call, TreeMap::new, toList()));
                for (List<Answers> forks : byCall.values()) {
                    for (List<String> cells : kinds(forks)) {
                        rows.add(row(name(load), label(file), cells.stream()));
                    }
                }
            }
        }
        return rows;
    }

    /** The count and name of each kind, the most frequent first. */
    private static List<List<String>> kinds(List<Answers> forks) {
        Map<String, Long> counts = new TreeMap<>();
        forks.forEach(fork -> fork.kinds().counts().forEach((kind, count) -> counts.merge(kind, count, Long::sum)));
        List<Map.Entry<String, Long>> kinds = new ArrayList<>(counts.entrySet());
        kinds.sort(Map.Entry.<String, Long>comparingByValue().reversed());
        if (kinds.size() > MAX_KINDS) {
            List<Map.Entry<String, Long>> rare = kinds.subList(MAX_KINDS - 1, kinds.size());
            Map.Entry<String, Long> others = Map.entry(
                    rare.size() + " other kinds",
                    rare.stream().mapToLong(Map.Entry::getValue).sum());
            rare.clear();
            kinds.add(others);
        }
        String mark = forks.stream().anyMatch(fork -> fork.kinds().isSampled()) ? "~" : "";
        return kinds.stream()
                .map(kind ->
                        List.of(mark + whole(kind.getValue()), forks.getFirst().call() + ": " + kind.getKey()))
                .toList();
    }

    private static Stream<Answers> answers(List<Load> loads) {
        return loads.stream().flatMap(load -> load.answers().stream());
    }

    private List<List<String>> stages() {
        List<String> stages = List.copyOf(loads(0, 0).getFirst().stagesUs().keySet());
        List<List<String>> rows = new ArrayList<>(List.of(row("offered/s", "", stages.stream())));
        for (int load = 0; load < rates.size(); load++) {
            for (int p = 0; p < STAGE_PERCENTILES; p++) {
                for (int file = 0; file < results.size(); file++) {
                    List<Load> forks = loads(file, load);
                    int percentile = p;
                    String label = (PERCENTILES.get(p) + " " + label(file)).strip();
                    rows.add(row(name(load), label, stages.stream().map(stage -> stage(forks, stage, percentile))));
                }
            }
        }
        return rows;
    }

    private static String stage(List<Load> forks, String stage, int percentile) {
        List<Double> us = forks.stream()
                .map(load -> load.stagesUs().getOrDefault(stage, List.of()))
                .filter(percentiles -> !percentiles.isEmpty())
                .map(percentiles -> percentiles.get(percentile))
                .toList();
        return us.isEmpty() ? "-" : whole(Spread.of(us).median());
    }

    private Stream<String> remarks(int file) {
        List<ForkResult> forks = results.get(file);
        List<String> remarks = new ArrayList<>();
        for (int load = 0; load <= rates.size(); load++) {
            remarks.addAll(remarks(file, load));
        }
        List<Answers> rejecting = forks.stream()
                .flatMap(fork -> answers(fork.loads()))
                .filter(answers -> answers.rejected() > 0)
                .toList();
        if (!rejecting.isEmpty()) {
            long rejected = rejecting.stream().mapToLong(Answers::rejected).sum();
            remarks.add(whole(rejected) + " " + calls() + " were rejected, and count as answered: "
                    + rejecting.getFirst().rejection());
        }
        long elections = forks.stream().mapToLong(ForkResult::elections).sum();
        if (elections > 0) {
            remarks.add("Elections during the measurements: " + elections + ".");
        }
        if (!forks.stream().allMatch(ForkResult::isWarm)) {
            remarks.add("A fork was still compiling after its warm-up; raise --warmup.");
        }
        return remarks.stream().map(remark -> results.size() == 1 ? remark : label(file) + ": " + remark);
    }

    private List<String> remarks(int file, int load) {
        List<String> remarks = new ArrayList<>();
        String at = load < rates.size() ? " at " + name(load) + " a second" : " at the peak";
        List<Load> loads = loads(file, load);
        double enough = load < rates.size() ? Measured.OVERLOADED_BELOW * rates.get(load) : 0;
        long overloaded = loads.stream().filter(one -> one.perSecond() < enough).count();
        if (overloaded > 0) {
            remarks.add("Overloaded" + at + " in " + overloaded + " of " + loads.size() + " forks.");
        }
        long failed = loads.stream().mapToLong(Load::failed).sum();
        if (failed > 0) {
            List<String> reasons = loads.stream()
                    .map(Load::failure)
                    .filter(why -> !why.isEmpty())
                    .distinct()
                    .toList();
            remarks.add(whole(failed) + " " + calls() + " failed" + at + ": " + String.join(", ", reasons) + ".");
        }
        return remarks;
    }

    private List<Load> loads(int file, int load) {
        return results.get(file).stream().map(fork -> fork.loads().get(load)).toList();
    }

    private List<Double> ofForks(int file, int load, Function<Load, Double> value) {
        return loads(file, load).stream().map(value).toList();
    }

    private String calls() {
        return hasQueries ? "calls" : "commands";
    }

    private String rateUnit() {
        return hasQueries ? "calls/s" : "commits/s";
    }

    private String name(int load) {
        return load < rates.size() ? whole(rates.get(load)) : "peak";
    }

    private String label(int file) {
        return results.size() == 1 ? "" : LABELS.get(file);
    }

    private static String text(List<Double> forks) {
        Spread spread = Spread.of(forks);
        String least = whole(spread.least());
        String most = whole(spread.most());
        return whole(spread.median()) + (least.equals(most) ? "" : " (" + least + "-" + most + ")");
    }

    private static String ratio(List<Double> first, List<Double> second) {
        double base = Spread.of(first).median();
        double ratio = Spread.of(second).median() / base;
        if (!Double.isFinite(ratio) || !Double.isFinite(base)) {
            return "-";
        }
        double[] a = confidenceInterval(first);
        double[] b = confidenceInterval(second);
        // False if a bound is not a number: with too few forks, or one that failed.
        boolean isApart = a[1] < b[0] || b[1] < a[0];
        return String.format(Locale.ROOT, "%.2f%s", ratio, isApart ? "" : " (overlap)");
    }

    /** Of the logarithms, because forks differ by factors, and the slow ones by more. */
    private static double[] confidenceInterval(List<Double> forks) {
        return new ListStatistics(forks.stream().mapToDouble(Math::log1p).toArray())
                .getConfidenceIntervalAt(CONFIDENCE);
    }

    private static String whole(double number) {
        return Double.isFinite(number) ? String.format(Locale.ROOT, "%,.0f", number) : "failed";
    }

    private static List<String> row(String load, String label, Stream<String> cells) {
        return Stream.concat(Stream.of(load, label), cells).toList();
    }

    private static void printTable(List<List<String>> rows, PrintWriter out) {
        int[] widths = new int[rows.getFirst().size()];
        for (List<String> row : rows) {
            for (int column = 0; column < row.size(); column++) {
                widths[column] = Math.max(widths[column], row.get(column).length());
            }
        }
        for (List<String> row : rows) {
            for (int column = 0; column < row.size(); column++) {
                if (widths[column] > 0) {
                    out.printf("%" + (widths[column] + 2) + "s", row.get(column));
                }
            }
            out.println();
        }
    }
}
