package io.balsa.benchmarks.compare;

import io.balsa.benchmarks.command.FindingsReport;
import io.balsa.benchmarks.command.ReportFiles;
import io.balsa.benchmarks.command.Spread;
import io.balsa.benchmarks.compare.FigureRow.Part;
import io.balsa.benchmarks.ledger.LedgerCommand;
import io.balsa.benchmarks.load.LoadReport;
import io.balsa.benchmarks.load.LoadReport.PaceReport;
import io.balsa.benchmarks.load.Measured;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The saved runs of one system in one {@link FigureRow}, as named values: a column of a table.
 *
 * @param aborted runs that ended without a report, even if they were repeated later
 */
record FigureRuns(String title, List<FindingsReport.Found> runs, int aborted) {
    static final String FAILED = "failed commands";
    static final String NONE = "–";

    private static final String COMPILING = "compiling";
    private static final MathContext DIGITS = new MathContext(3);
    private static final double US_PER_MS = 1000;

    static FigureRuns read(Path directory, Part part, String peer, String title) throws IOException {
        List<FindingsReport.Found> runs = new ArrayList<>();
        int aborted = 0;
        Path folder = directory.resolve(part.id());
        if (Files.isDirectory(folder)) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, peer + "-*.{json,failed}")) {
                for (Path file : files) {
                    if (file.toString().endsWith(".json")) {
                        runs.add(read(part, file));
                    } else {
                        aborted += Files.readAllLines(file).size();
                    }
                }
            }
        }
        return new FigureRuns(title, runs, aborted);
    }

    private static FindingsReport.Found read(Part part, Path file) throws IOException {
        return switch (part) {
            case LEDGER -> {
                LedgerCommand.Run run = ReportFiles.read(file, LedgerCommand.Report.class)
                        .runs()
                        .values()
                        .iterator()
                        .next()
                        .getFirst();
                yield new FindingsReport.Found(run.values(), run.timeline());
            }
            case HOSTS, MANY_GROUPS -> hosts(ReportFiles.read(file, FindingsReport.class));
            case DEFAULT, TYPED, TLS, IDLE_CLIENTS, PAGE_CACHE -> load(ReportFiles.read(file, LoadReport.class));
        };
    }

    private static FindingsReport.Found hosts(FindingsReport report) {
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

    private static FindingsReport.Found load(LoadReport report) {
        Map<String, Double> values = new HashMap<>(Map.of(FAILED, 0.0));
        report.paces().forEach(pace -> add(values, pace.pace(), pace));
        report.besideIdle().forEach(pace -> add(values, "idle " + pace.pace(), pace));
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
        Optional.ofNullable(pace.diskBytes()).ifPresent(bytes -> values.put(name + " written", bytes));
        Optional.ofNullable(pace.syncs()).ifPresent(syncs -> values.put(name + " syncs", syncs));
    }

    boolean wasRun() {
        return !runs.isEmpty() || aborted > 0;
    }

    private List<Double> values(String name) {
        return runs.stream()
                .map(run -> run.values().get(name))
                .filter(Objects::nonNull)
                .toList();
    }

    /** The median, and the range unless all runs agree. */
    String spread(String name) {
        if (values(name).isEmpty()) {
            return NONE;
        }
        Spread spread = Spread.of(values(name));
        String range = " (" + number(spread.least()) + "–" + number(spread.most()) + ")";
        return number(spread.median()) + (spread.least() < spread.most() ? range : "");
    }

    /** The sum of all runs, because a median would hide the one that went wrong. */
    String failures() {
        double sum = values(FAILED).stream().mapToDouble(Double::doubleValue).sum();
        String count = Double.isNaN(sum) ? "at least 1" : String.format(Locale.ROOT, "%,.0f", sum);
        return (runs.isEmpty() ? NONE : count) + (aborted == 0 ? "" : "; aborted runs: " + aborted);
    }

    String count() {
        int compiling = values(COMPILING).size();
        return runs.size() + (compiling == 0 ? "" : ", " + compiling + " still compiling");
    }

    private static String number(double value) {
        if (Double.isInfinite(value)) {
            return "overloaded";
        }
        BigDecimal rounded = BigDecimal.valueOf(value).round(DIGITS).stripTrailingZeros();
        return rounded.scale() > 0 ? rounded.toPlainString() : String.format(Locale.ROOT, "%,d", rounded.longValue());
    }
}
