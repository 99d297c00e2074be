package io.balsa.benchmarks.compare;

import io.balsa.benchmarks.command.Spread;
import io.balsa.benchmarks.compare.FigureRow.Part;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;

/** The README's figures. Its sentences about them are generated too, because one in the page would outlive the run that it describes. */
record Headline(Path directory, Figures.Setup setup) {
    static final String PAGE = "README.md";
    static final String NAME = "headline";
    static final String RATIO = "ratio";

    private static final String PEAK = "window-4096 throughput";
    private static final String ALONE = "window-1 p50";

    /** The sentence of the first screen, with the range of the loads that have syncs. Empty if no load has a pair of runs. */
    String ratio() throws IOException {
        List<Double> medians = new ArrayList<>();
        for (Part part : List.of(Part.LEDGER, Part.LEDGER_UUID, Part.DEFAULT)) {
            List<Double> ratios = ours(part).ratios(rival(part), part == Part.DEFAULT ? PEAK : "commands/s");
            if (!ratios.isEmpty()) {
                medians.add(Spread.of(ratios).median());
            }
        }
        if (medians.isEmpty()) {
            return "";
        }
        String least = String.format(Locale.ROOT, "%.1f", Spread.of(medians).least());
        String most = String.format(Locale.ROOT, "%.1f", Spread.of(medians).most());
        return """
            With `fsync`, Balsa commits [%s times as many commands per second as Aeron Cluster](#why-balsa), measured without TLS on one machine with %s.
            """.formatted(least.equals(most) ? most : least + " to " + most, setup.processors());
    }

    /** The table of medians, the machine, and the comparisons that Balsa loses. */
    String markdown() throws IOException {
        return """
            | medians, with `fsync` | Balsa %s | Aeron Cluster %s |
            |---|---|---|
            | commands of 256 bytes per second | %s, and %s with TLS | %s |
            %s%s%s%s%s
            Three nodes and a client shared %s and one disk, and Aeron Cluster is designed for a processor per thread, so expect other ratios on larger machines.
            %s\
            """.formatted(
                        setup.version(),
                        setup.rivalVersion(),
                        median(ours(Part.DEFAULT), PEAK),
                        median(ours(Part.TLS), PEAK),
                        median(rival(Part.DEFAULT), PEAK),
                        latencyLines("remote", Part.DEFAULT),
                        latencyLines("embedded", Part.EMBEDDED),
                        ledgerLine("longest latency through a snapshot, ms", "through a snapshot, max ms"),
                        ledgerLine("heap, MiB", "heap, MiB"),
                        ledgerLine("restart of a follower, s", "restart, s"),
                        setup.processors(),
                        losses());
    }

    private String latencyLines(String place, Part part) throws IOException {
        FigureRuns ours = ours(part);
        FigureRuns rival = rival(part);
        return """
            | %1$s commit latency, one in flight: p50, ms | %2$s | %3$s |
            | %1$s, at 20,000/s: p50 and p99, ms | %4$s | %5$s |
            """.formatted(place, median(ours, ALONE), median(rival, ALONE), atRate(ours), atRate(rival));
    }

    private static String atRate(FigureRuns runs) {
        return median(runs, "rate-20000 p50") + " and " + median(runs, "rate-20000 p99");
    }

    private String ledgerLine(String label, String name) throws IOException {
        return "| ledger: " + label + " | " + median(ours(Part.LEDGER), name) + " | " + median(rival(Part.LEDGER), name)
                + " |\n";
    }

    private static String median(FigureRuns runs, String name) {
        OptionalDouble median = runs.median(name);
        return median.isPresent() ? FigureRuns.number(median.getAsDouble()) : FigureRuns.NONE;
    }

    private FigureRuns ours(Part part) throws IOException {
        return FigureRuns.read(directory, List.of(part), Results.OURS, "");
    }

    private FigureRuns rival(Part part) throws IOException {
        return FigureRuns.read(directory, List.of(part), FigureRow.AERON, "");
    }

    /** Tables with the same losses are named together. */
    private String losses() throws IOException {
        Map<List<String>, List<String>> titles = new LinkedHashMap<>();
        for (FigureTable table : FigureTable.ALL) {
            if (table.page().equals(FigureTable.PERFORMANCE) && table.hasRival()) {
                titles.computeIfAbsent(table.lost(directory), _ -> new ArrayList<>())
                        .add(table.title());
            }
        }
        titles.computeIfAbsent(OverloadTable.read(directory).lost(), _ -> new ArrayList<>())
                .add("the sweep of overload");
        List<String> items = titles.entrySet().stream()
                .filter(entry -> !entry.getKey().isEmpty())
                .map(entry -> "- " + listed(entry.getKey()) + " (" + String.join("; ", entry.getValue()) + ")\n")
                .toList();
        return "Of [all comparisons](" + FigureTable.PERFORMANCE + "), Balsa loses "
                + (items.isEmpty() ? "none.\n" : "in these:\n\n" + String.join("", items));
    }

    private static String listed(List<String> items) {
        String others = String.join(", ", items.subList(0, items.size() - 1));
        return others.isEmpty() ? items.getLast() : others + " and " + items.getLast();
    }
}
