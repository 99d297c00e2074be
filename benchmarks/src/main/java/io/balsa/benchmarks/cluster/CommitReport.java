package io.balsa.benchmarks.cluster;

import io.balsa.benchmarks.cluster.ForkResult.Load;
import io.balsa.benchmarks.command.Spread;
import io.balsa.benchmarks.load.Measured;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The tables of {@code bench commit}.
 *
 * @param results the forks of each of one or two files
 */
record CommitReport(List<Long> rates, List<List<ForkResult>> results) {
    static final List<String> LABELS = List.of("A", "B");

    private static final List<String> PERCENTILES = List.of("p50", "p99", "p99.9");

    /** Stages are sampled at most once a millisecond, which is too seldom for the last percentile. */
    private static final int STAGE_PERCENTILES = 2;

    void print(PrintWriter out) {
        out.printf("%nLatency from when a command was due: the median of the forks, and their range%n");
        printTable(latencies(), out);
        out.printf("%nMicroseconds from the call until each stage on the leader%n");
        printTable(stages(), out);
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
                Stream.concat(Stream.of("commits/s"), PERCENTILES.stream().map(p -> p + " us"))));
        for (int load = 0; load <= rates.size(); load++) {
            for (int file = 0; file < results.size(); file++) {
                rows.add(row(name(load), label(file), cells(file, load).stream().map(CommitReport::text)));
            }
            if (results.size() > 1) {
                List<Spread> first = cells(0, load);
                List<Spread> second = cells(1, load);
                rows.add(row(
                        "", "B/A", IntStream.range(0, first.size()).mapToObj(i -> ratio(first.get(i), second.get(i)))));
            }
        }
        return rows;
    }

    /** The peak has no latencies: a closed loop sends less while answers are slow, and so omits the longest waits. */
    private List<Spread> cells(int file, int load) {
        List<Spread> cells = new ArrayList<>(List.of(spread(file, load, Load::perSecond)));
        if (load < rates.size()) {
            IntStream.range(0, PERCENTILES.size())
                    .forEach(p -> cells.add(
                            spread(file, load, one -> one.latenciesUs().get(p))));
        }
        return cells;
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
        long rejected = forks.stream()
                .flatMap(fork -> fork.loads().stream())
                .mapToLong(Load::rejected)
                .sum();
        if (rejected > 0) {
            String example = forks.stream()
                    .map(ForkResult::rejection)
                    .filter(text -> !text.isEmpty())
                    .findFirst()
                    .orElse("");
            remarks.add(whole(rejected) + " commands were rejected, and count as commits: " + example);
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
            remarks.add(whole(failed) + " commands failed" + at + ": " + String.join(", ", reasons) + ".");
        }
        return remarks;
    }

    private List<Load> loads(int file, int load) {
        return results.get(file).stream().map(fork -> fork.loads().get(load)).toList();
    }

    private Spread spread(int file, int load, Function<Load, Double> value) {
        return Spread.of(loads(file, load).stream().map(value).toList());
    }

    private String name(int load) {
        return load < rates.size() ? whole(rates.get(load)) : "peak";
    }

    private String label(int file) {
        return results.size() == 1 ? "" : LABELS.get(file);
    }

    private static String text(Spread spread) {
        String least = whole(spread.least());
        String most = whole(spread.most());
        return whole(spread.median()) + (least.equals(most) ? "" : " (" + least + "-" + most + ")");
    }

    private static String ratio(Spread first, Spread second) {
        double ratio = second.median() / first.median();
        if (!Double.isFinite(ratio) || !Double.isFinite(first.median())) {
            return "-";
        }
        boolean overlaps = first.least() <= second.most() && second.least() <= first.most();
        return String.format(Locale.ROOT, "%.2f%s", ratio, overlaps ? " (overlap)" : "");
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
