package io.balsa.benchmarks.compare;

import io.balsa.benchmarks.command.Machine;
import io.balsa.benchmarks.command.Spread;
import io.balsa.benchmarks.floor.FloorReport;
import io.balsa.cli.process.JavaCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/** The report of a comparison, in Markdown: the tables of every row, floors, versions, settings and the machine. */
final class Report {
    static final String FILE = "report.md";

    private static final String TIMELINE = "timeline.svg";
    private static final String HEAD = """
        # Balsa beside its peers

        Three nodes of each system and one client on one machine, in one process unless the row says otherwise, one system at a time and in turn.
        Every answer was given after a majority had the command and the leader had applied it. Figures are medians of the repetitions, with their range
        in brackets, and × says how many times better Balsa is. Page-cache durability survives the end of a process, not a power cut. Processor time is
        that of all nodes and the client, with compilation and collections. Raw histograms (.hdr), samples (.json) and logs lie beside this page, by row.

        """;

    private final Results results;
    private final StringBuilder text = new StringBuilder(HEAD);

    private Report(Results results) {
        this.results = results;
    }

    /** @param summary the tables that come first */
    static void write(Results results, String summary, Path directory) throws IOException {
        Files.createDirectories(directory);
        String timeline = TimelineChart.svg(results);
        if (!timeline.isEmpty()) {
            Files.writeString(directory.resolve(TIMELINE), timeline);
        }
        String plot = timeline.isEmpty() ? "" : "\n![Latency over time](" + TIMELINE + ")\n";
        Files.writeString(directory.resolve(FILE), new Report(results).page(summary + plot));
    }

    private String page(String summary) {
        text.append(summary).append("\n## Each system in its best mode\n").append(new CellTables(results).text());
        results.findingsRows().forEach(this::findings);
        text.append("\n## All modes\n");
        results.loadRows().forEach(this::modes);
        text.append("\n## Conditions\n");
        failures();
        floors();
        settings();
        machine();
        return text.toString();
    }

    private void findings(Row row) {
        Map<String, Map<String, Map<Integer, Double>>> found = results.found(row.id());
        MarkdownTable table = new MarkdownTable(row.title(), "", found.keySet().stream());
        found.values().stream()
                .flatMap(ofPeer -> ofPeer.keySet().stream())
                .distinct()
                .forEach(name -> table.add(
                        List.of(name),
                        found.values().stream()
                                .map(ofPeer -> ofPeer.get(name))
                                .map(values -> values == null ? "–" : spread(Spread.of(values.values())))));
        text.append(table.text());
    }

    private void modes(LoadRow row) {
        MarkdownTable table = new MarkdownTable(
                row.title() + ", " + row.payload() + " bytes",
                "load",
                Stream.concat(
                        Stream.of("system and mode", "runs", "bytes allocated per command"),
                        Stream.of(Metric.values()).map(Metric::title)));
        for (String pace : results.paces(row.id())) {
            for (String peer : results.peers(row.id())) {
                for (Cell cell : results.cells(row.id(), peer, pace)) {
                    table.add(
                            List.of(
                                    pace.replace('-', ' '),
                                    peer + " " + cell.mode(),
                                    cell.runs().size() + (cell.isValid() ? "" : ", beyond the knee"),
                                    cell.allocated().map(Report::spread).orElse("–")),
                            Stream.of(Metric.values()).map(metric -> spread(cell.spread(metric))));
                }
            }
        }
        text.append(table.text());
    }

    private static String spread(Spread spread) {
        if (Double.isNaN(spread.median())) {
            return "–";
        }
        return spread.least() == spread.most() ? CellTables.number(spread.median()) : CellTables.text(spread);
    }

    /** A reader of medians has to know which runs are missing from them, or were repeated. */
    private void failures() {
        MarkdownTable table = new MarkdownTable("Runs that failed", List.of("run", "times"));
        results.failures().forEach((run, times) -> table.add(run, times.toString()));
        text.append(table.text());
    }

    private void floors() {
        MarkdownTable table =
                new MarkdownTable("Floors", "what the machine takes", results.floors().byMoment().keySet().stream());
        addFloors(table, ", p50 µs", FloorReport::p50Us);
        addFloors(table, ", per second", FloorReport::perSec);
        text.append(table.text());
    }

    private void addFloors(MarkdownTable table, String unit, Function<FloorReport, Map<String, Double>> values) {
        List<Map<String, Double>> byMoment =
                results.floors().byMoment().values().stream().map(values).toList();
        byMoment.stream()
                .flatMap(found -> found.keySet().stream())
                .distinct()
                .forEach(name -> table.add(
                        List.of(name + unit),
                        byMoment.stream()
                                .map(found -> found.get(name))
                                .map(value -> value == null ? "–" : CellTables.number(value))));
    }

    private void settings() {
        MarkdownTable table = new MarkdownTable("Versions and settings", List.of("system", "version", "settings"));
        results.subjects().forEach(subject -> table.add(subject.peer(), subject.version(), subject.settings()));
        text.append(table.text());
    }

    private void machine() {
        MarkdownTable table = new MarkdownTable("Machine", List.of("part", "value"));
        Machine.describe().forEach(table::add);
        table.add(
                "flags of every process", String.join(" ", Job.HEAP) + " " + String.join(" ", JavaCommand.inherited()));
        text.append(table.text());
    }
}
