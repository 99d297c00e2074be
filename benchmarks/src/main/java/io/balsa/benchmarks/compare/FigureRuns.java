package io.balsa.benchmarks.compare;

import io.balsa.benchmarks.command.FindingsReport;
import io.balsa.benchmarks.command.ReportFiles;
import io.balsa.benchmarks.command.Spread;
import io.balsa.benchmarks.compare.FigureRow.Part;
import io.balsa.benchmarks.failover.FailoverCommand;
import io.balsa.benchmarks.ledger.LedgerCommand;
import io.balsa.benchmarks.load.LoadReport;
import io.balsa.benchmarks.load.LoadReport.PaceReport;
import io.balsa.benchmarks.load.Measured;
import io.balsa.benchmarks.load.ProcessorTime;
import io.balsa.benchmarks.load.SweepReport;
import io.balsa.benchmarks.load.WarmUp;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.TreeMap;

/**
 * The saved runs of one system in some {@link FigureRow}s, as named values: a column of a table.
 *
 * @param byMode the runs of each mode, by the position of their row and their repetition
 * @param aborted runs that ended without a report, even if they were repeated later
 */
record FigureRuns(String title, Map<String, Map<String, FindingsReport.Found>> byMode, int aborted) {
    static final String FAILED = "failed commands";
    static final String NONE = "–";
    static final String ACCOUNTS = "accounts";
    static final String RATE = "rate";
    static final String COLD_RATE = "cold throughput";

    private static final String CHANGES = "changes of leader";
    private static final String COMPILING = WarmUp.STILL_COMPILING;
    private static final MathContext DIGITS = new MathContext(3);
    private static final double US_PER_MS = 1000;

    static FigureRuns read(Path directory, List<Part> parts, String peer, String title) throws IOException {
        Map<String, Map<String, FindingsReport.Found>> byMode = new TreeMap<>();
        int aborted = 0;
        for (Part part : parts) {
            Path folder = directory.resolve(part.id());
            if (!Files.isDirectory(folder)) {
                continue;
            }
            try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, peer + "-*.{json,failed}")) {
                for (Path file : files) {
                    if (file.toString().endsWith(".json")) {
                        String name = file.getFileName().toString().replace(".json", "");
                        int dash = name.lastIndexOf('-');
                        byMode.computeIfAbsent(name.substring(0, dash), _ -> new TreeMap<>())
                                .put(parts.indexOf(part) + name.substring(dash), read(part, file));
                    } else {
                        aborted += Files.readAllLines(file).size();
                    }
                }
            }
        }
        return new FigureRuns(title, byMode, aborted);
    }

    /** Whether the run was still compiling, or is a sweep that was interrupted, which leaves a report too. */
    static boolean needsRepeating(Part part, Path report) throws IOException {
        if (part.isSweep()) {
            return ReportFiles.read(report, SweepReport.class).rates().size()
                    < part.shares().size();
        }
        return read(part, report).values().getOrDefault(COMPILING, 0.0) > 0;
    }

    private static FindingsReport.Found read(Part part, Path file) throws IOException {
        return switch (part) {
            case LEDGER, LEDGER_UUID, ROLLING_RESTART -> ledger(ReportFiles.read(file, LedgerCommand.Report.class));
            case COLD -> cold(ReportFiles.read(file, LoadReport.class));
            case MESSAGES, EVENTS, HOSTS, MANY_GROUPS -> findings(ReportFiles.read(file, FindingsReport.class));
            case FAILOVER, FAILOVER_TIMEOUT, CROWD_TRANSFER, CROWD_CLOSE, CROWD_KILL ->
                changes(part, ReportFiles.read(file, FindingsReport.class));
            case OVERLOAD, OVERLOAD_READS, OVERLOAD_CROWD ->
                throw new IllegalArgumentException(part + " is read by OverloadTable");
            case DEFAULT, EMBEDDED, TYPED, TLS, READS, IDLE_CLIENTS, PAGE_CACHE ->
                load(ReportFiles.read(file, LoadReport.class));
        };
    }

    private static FindingsReport.Found ledger(LedgerCommand.Report report) {
        LedgerCommand.Run run = report.runs().values().iterator().next().getFirst();
        Map<String, Double> values = new HashMap<>(run.values());
        values.put(ACCOUNTS, (double) report.accounts());
        values.put(RATE, (double) report.ratePerSec());
        return new FindingsReport.Found(values, run.timeline());
    }

    private static FindingsReport.Found cold(LoadReport report) {
        return new FindingsReport.Found(
                Map.of(FAILED, 0.0, COLD_RATE, report.paces().getFirst().throughput()), Map.of());
    }

    private static FindingsReport.Found findings(FindingsReport report) {
        Map<String, Double> values = new HashMap<>();
        for (FindingsReport.Found found : report.rows().values()) {
            found.values()
                    .forEach((name, value) -> values.merge(
                            name.endsWith(FAILED) ? FAILED : name.replaceFirst("\\d\\d+ x window", "all x window"),
                            value,
                            Double::sum));
        }
        return new FindingsReport.Found(values, Map.of());
    }

    /** Named after the row, because a table has several. A value is the median of all changes of leader, which are its samples. */
    private static FindingsReport.Found changes(Part part, FindingsReport report) {
        FindingsReport.Found found = report.rows().values().iterator().next();
        Map<String, List<Double>> samples = new HashMap<>();
        List<Double> firstCommits = Objects.requireNonNull(found.samples().get(FailoverCommand.FIRST_COMMIT));
        samples.put(part.id() + " first commit", firstCommits);
        for (String name :
                List.of(FailoverCommand.MEDIAN_CLIENT, FailoverCommand.LAST_CLIENT, FailoverCommand.ELECTIONS)) {
            samples.put(part.id() + " " + name, FailoverCommand.ofAllChanges(found, name));
        }
        Map<String, Double> values = new HashMap<>();
        values.put(FAILED, Objects.requireNonNull(found.values().get(FailoverCommand.FAILED_CALLS)));
        values.put(CHANGES, (double) firstCommits.size());
        samples.forEach((name, all) -> values.put(name, Spread.of(all).median()));
        return new FindingsReport.Found(values, samples);
    }

    private static FindingsReport.Found load(LoadReport report) {
        Map<String, Double> values = new HashMap<>(Map.of(FAILED, 0.0));
        report.paces().forEach(pace -> add(values, pace.pace(), pace));
        report.besideIdle().forEach(pace -> add(values, "idle " + pace.pace(), pace));
        Optional.ofNullable(report.cold()).ifPresent(cold -> values.put(COLD_RATE, cold.throughput()));
        LoadReport.Idle idle = report.idle();
        if (idle != null) {
            values.put("idle nodes", idle.nodesPercent());
            values.put("idle clients", idle.processPercent());
        }
        return new FindingsReport.Found(values, Map.of());
    }

    private static void add(Map<String, Double> values, String name, PaceReport pace) {
        if (pace.throughput() == 0) {
            // A load stops at its first failed command, so their number is unknown.
            values.put(FAILED, Double.NaN);
        }
        if (!pace.isWarm()) {
            values.put(COMPILING, 1.0);
        }
        boolean isOverloaded = pace.throughput() < Measured.OVERLOADED_BELOW * pace.ratePerSec();
        Map.of(" p50", pace.p50Us(), " p99", pace.p99Us(), " p99.9", pace.p999Us())
                .forEach((key, us) -> values.put(name + key, isOverloaded ? Double.POSITIVE_INFINITY : us / US_PER_MS));
        values.put(name + " throughput", pace.throughput());
        if (pace.byProcess() instanceof ProcessorTime time) {
            Optional.ofNullable(time.leaderUs()).ifPresent(us -> values.put(name + " leader", us));
            Optional.ofNullable(time.followerUs()).ifPresent(us -> values.put(name + " follower", us));
            values.put(name + " client", time.clientUs());
        }
        if (!isOverloaded) {
            Optional.ofNullable(pace.diskBytes()).ifPresent(bytes -> values.put(name + " written", bytes));
            Optional.ofNullable(pace.syncs()).ifPresent(syncs -> values.put(name + " syncs", syncs));
        }
    }

    List<FindingsReport.Found> runs() {
        return byMode.values().stream().flatMap(runs -> runs.values().stream()).toList();
    }

    boolean wasRun() {
        return !byMode.isEmpty() || aborted > 0;
    }

    private static List<Double> values(Collection<FindingsReport.Found> runs, String name) {
        return runs.stream()
                .map(run -> run.values().get(name))
                .filter(Objects::nonNull)
                .toList();
    }

    /** Of the best mode for that value: the median, and the range unless all runs agree. If the runs have samples of it, those count. */
    String spread(String name) {
        Collection<FindingsReport.Found> runs = best(name).values();
        List<Double> samples = runs.stream()
                .flatMap(run -> run.samples().getOrDefault(name, List.of()).stream())
                .toList();
        return text(samples.isEmpty() ? values(runs, name) : samples);
    }

    /** Of the best mode for that value; empty if no run has it. */
    OptionalDouble median(String name) {
        List<Double> values = values(best(name).values(), name);
        return values.isEmpty()
                ? OptionalDouble.empty()
                : OptionalDouble.of(Spread.of(values).median());
    }

    /** This system's value divided by the other's in each pair of runs, which are close in time: the median and the range. */
    String ratio(FigureRuns other, String name) {
        return text(ratios(other, name));
    }

    /** The ratio of each pair of runs, except where the other has 0. */
    private List<Double> ratios(FigureRuns other, String name) {
        Map<String, FindingsReport.Found> rivals = other.best(name);
        List<Double> ratios = new ArrayList<>();
        best(name).forEach((pair, own) -> {
            if (own.values().get(name) instanceof Double value
                    && rivals.get(pair) instanceof FindingsReport.Found rival
                    && rival.values().get(name) instanceof Double theirs) {
                ratios.add(theirs > 0 ? value / theirs : Double.NaN);
            }
        });
        ratios.removeIf(value -> value.isNaN());
        return ratios;
    }

    private static double cost(String name, double value) {
        return isRate(name) ? -value : value;
    }

    static boolean isRate(String name) {
        return name.endsWith("throughput") || name.endsWith("commands/s");
    }

    /** The runs of the mode with the best median of that value; empty if none has it. */
    private Map<String, FindingsReport.Found> best(String name) {
        return byMode.values().stream()
                .filter(runs -> !values(runs.values(), name).isEmpty())
                .min(Comparator.comparingDouble(runs ->
                        cost(name, Spread.of(values(runs.values(), name)).median())))
                .orElse(Map.of());
    }

    /** The runs of the mode that is best in that value. */
    List<FindingsReport.Found> bestRuns(String name) {
        return List.copyOf(best(name).values());
    }

    private static String text(List<Double> values) {
        if (values.isEmpty()) {
            return NONE;
        }
        Spread spread = Spread.of(values);
        String range = " (" + number(spread.least()) + "–" + number(spread.most()) + ")";
        return number(spread.median()) + (spread.least() < spread.most() ? range : "");
    }

    /** False for a benchmark that does not count failed commands, unless one of its runs was aborted. */
    boolean reportsFailures() {
        return aborted > 0 || !values(runs(), FAILED).isEmpty();
    }

    /** In all runs. An aborted run, and one that stopped at its first failed command, count as one. */
    double leastFailures() {
        return aborted
                + values(runs(), FAILED).stream()
                        .mapToDouble(count -> count.isNaN() ? 1 : count)
                        .sum();
    }

    /** The sum of all runs, because a median would hide the one that went wrong. */
    String failures() {
        double sum =
                values(runs(), FAILED).stream().mapToDouble(Double::doubleValue).sum();
        String count = Double.isNaN(sum) ? "at least 1" : String.format(Locale.ROOT, "%,.0f", sum);
        return (values(runs(), FAILED).isEmpty() ? NONE : count) + (aborted == 0 ? "" : "; aborted runs: " + aborted);
    }

    /** Runs whose warm-up did not come to an end. */
    int compiling() {
        return Collections.frequency(values(runs(), COMPILING), 1.0);
    }

    String count() {
        List<String> counts = byMode.values().stream()
                .map(runs -> Integer.toString(runs.size()))
                .distinct()
                .toList();
        return (counts.isEmpty() ? "0" : String.join(" or ", counts))
                + (byMode.size() > 1 ? " in each mode" : "")
                + (compiling() == 0 ? "" : ", " + compiling() + " still compiling");
    }

    /** The changes of leader in all runs. */
    String changes() {
        return number(values(runs(), CHANGES).stream()
                .mapToDouble(Double::doubleValue)
                .sum());
    }

    /** The value that {@link #number} shows. */
    static double rounded(double value) {
        return Double.isFinite(value) ? BigDecimal.valueOf(value).round(DIGITS).doubleValue() : value;
    }

    /** With three significant digits. */
    static String number(double value) {
        if (Double.isInfinite(value)) {
            return "overloaded";
        }
        BigDecimal rounded = BigDecimal.valueOf(value).round(DIGITS).stripTrailingZeros();
        return rounded.scale() > 0 ? rounded.toPlainString() : String.format(Locale.ROOT, "%,d", rounded.longValue());
    }
}
