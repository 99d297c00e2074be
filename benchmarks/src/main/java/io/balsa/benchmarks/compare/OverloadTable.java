package io.balsa.benchmarks.compare;

import io.balsa.benchmarks.command.ReportFiles;
import io.balsa.benchmarks.compare.FigureRow.Part;
import io.balsa.benchmarks.load.SweepReport;
import io.balsa.benchmarks.load.SweepReport.Calls;
import io.balsa.benchmarks.load.SweepReport.Rate;
import io.balsa.benchmarks.load.SweepReport.Workload;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The manual's table of the sweeps, with a line for each offered rate. */
record OverloadTable(List<Sweep> sweeps) {
    static final String NAME = "overload";

    /** Each sweep runs once, so a smaller factor between two systems is no loss. */
    private static final double MARGIN = 1.05;

    private static final String HEAD = """
        | calls | capacity, calls/s | offered | answered in time | their p50 and p99, ms | `Unknown` or late | light client's p50 and p99, ms | elections | calls fail afterwards for |
        |---|---|---|---|---|---|---|---|---|
        """;

    /** @param aborted its runs that failed, even if it was repeated later */
    record Sweep(Part part, String system, SweepReport report, int aborted) {
        String title() {
            Workload load = report.workload();
            return system
                    + (load.readsPercent() > 0 ? ", reads" : ", commands")
                    + (load.clients() > 1 ? " of " + load.clients() + " clients" : "")
                    + (load.tls() ? " with TLS" : "")
                    + (report.capacity().isWarm() ? "" : " (still compiling)")
                    + (aborted == 0 ? "" : " (aborted runs: " + aborted + ")");
        }
    }

    static OverloadTable read(Path directory) throws IOException {
        List<Sweep> sweeps = new ArrayList<>();
        for (Part part : Part.values()) {
            if (part.isSweep() && Files.isDirectory(directory.resolve(part.id()))) {
                sweeps.addAll(read(directory, part, Results.OURS, "Balsa"));
                sweeps.addAll(read(directory, part, FigureRow.AERON, "Aeron Cluster"));
            }
        }
        return new OverloadTable(sweeps);
    }

    private static List<Sweep> read(Path directory, Part part, String peer, String system) throws IOException {
        List<Sweep> sweeps = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory.resolve(part.id()), peer + "-*.json")) {
            for (Path file : files) {
                Path failures = Path.of(file.toString().replaceFirst("json$", "failed"));
                int aborted =
                        Files.exists(failures) ? Files.readAllLines(failures).size() : 0;
                sweeps.add(new Sweep(part, system, ReportFiles.read(file, SweepReport.class), aborted));
            }
        }
        return sweeps;
    }

    /** A sweep that failed before its first rate has no line, and would silently drop out of the comparison. */
    static void requireNoneLost(Path directory) throws IOException {
        for (Part part : Part.values()) {
            if (part.isSweep() && Files.isDirectory(directory.resolve(part.id()))) {
                try (DirectoryStream<Path> files = Files.newDirectoryStream(directory.resolve(part.id()), "*.failed")) {
                    for (Path file : files) {
                        if (!Files.exists(Path.of(file.toString().replaceFirst("failed$", "json")))) {
                            throw new IllegalArgumentException(
                                    "a sweep of the row " + part.id() + " failed; run --figures again to repeat it");
                        }
                    }
                }
            }
        }
    }

    /** The sweep that both systems run, Balsa's first. */
    List<Sweep> compared() {
        return sweeps.stream().filter(sweep -> sweep.part == Part.OVERLOAD).toList();
    }

    /** With the link to the plot. Empty if there is no sweep. */
    String markdown() {
        if (sweeps.isEmpty()) {
            return "";
        }
        StringBuilder text = new StringBuilder();
        if (!compared().isEmpty()) {
            text.append("![Answered calls and their latency over the offered rate](" + OverloadChart.FILE + ")\n\n");
        }
        Workload load = sweeps.getFirst().report.workload();
        text.append(
                "Each sweep ran once. It offered each rate for %d s, with a timeout of %s s. Percentages are of the capacity.\n\n"
                        .formatted(load.seconds(), FigureRuns.number(load.timeoutMs() / 1000.0)));
        text.append(HEAD);
        for (Sweep sweep : sweeps) {
            String start = "| " + sweep.title() + " | "
                    + FigureRuns.number(sweep.report.capacity().perSec()) + " | ";
            for (Rate rate : sweep.report.rates()) {
                text.append(start).append(cells(rate, sweep.report.workload())).append(" |\n");
                start = "| | | ";
            }
        }
        return text.toString();
    }

    private static String cells(Rate rate, Workload load) {
        Calls bystander = rate.bystander();
        long failed = bystander.sent() - bystander.answered();
        Double recoveryS = rate.recoveryS();
        Long elections = rate.elections();
        return String.join(
                " | ",
                percent(rate.share()) + (rate.valid() ? "" : ", not reached"),
                percent(rate.answeredShare()),
                latencies(rate.load()),
                FigureRuns.number((double) rate.load().unknown().values().stream()
                        .mapToLong(Long::longValue)
                        .sum()),
                latencies(bystander) + (failed == 0 ? "" : "; " + failed + " of " + bystander.sent() + " fail"),
                elections == null ? "a node failed" : elections.toString(),
                recoveryS == null
                        ? "more than " + load.recoveryLimitS() + " s"
                        : FigureRuns.number(Math.round(10 * recoveryS) / 10.0) + " s");
    }

    private static String percent(double share) {
        return String.format(Locale.ROOT, "%,.0f %%", 100 * share);
    }

    private static String latencies(Calls calls) {
        return calls.p50Ms() instanceof Double p50 && calls.p99Ms() instanceof Double p99
                ? FigureRuns.number(p50) + " and " + FigureRuns.number(p99)
                : FigureRuns.NONE;
    }

    /** Where Balsa is behind its rival by more than the margin. From the capacity on, latencies are those of different sets of calls. */
    List<HeadlineRow> differences() {
        if (compared().size() < 2) {
            return List.of();
        }
        List<Rate> own = compared().getFirst().report.rates();
        List<Rate> theirs = compared().getLast().report.rates();
        List<HeadlineRow> rows = new ArrayList<>();
        for (int at = 0; at < Math.min(own.size(), theirs.size()); at++) {
            Calls ours = own.get(at).load();
            Calls rival = theirs.get(at).load();
            String load = "costly commands at " + percent(own.get(at).share()) + " of the capacity, one run: ";
            rows.add(new HeadlineRow(
                    load + "commands/s in time", "commands/s", ours.answeredPerSec(), rival.answeredPerSec()));
            if (own.get(at).share() < 1) {
                rows.add(new HeadlineRow(load + "p50, ms", "p50", orNaN(ours.p50Ms()), orNaN(rival.p50Ms())));
                rows.add(new HeadlineRow(load + "p99, ms", "p99", orNaN(ours.p99Ms()), orNaN(rival.p99Ms())));
            }
        }
        return rows.stream().filter(row -> row.lossFactor() > MARGIN).toList();
    }

    private static double orNaN(@Nullable Double value) {
        return value == null ? Double.NaN : value;
    }
}
