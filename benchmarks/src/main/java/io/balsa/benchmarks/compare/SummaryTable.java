package io.balsa.benchmarks.compare;

import io.balsa.benchmarks.command.Machine;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;

/** One Markdown table of all closed loops, with a column for each peer: medians, each peer in its best mode for the cell. */
final class SummaryTable {
    private final Results results;
    private final List<LoadRow> rows;
    private final List<String> peers;

    private SummaryTable(Results results) {
        this.results = results;
        this.rows = results.loadRows().stream().filter(row -> !row.isOpen()).toList();
        this.peers = rows.stream()
                .flatMap(row -> results.peers(row.id()).stream())
                .distinct()
                .toList();
    }

    /** Empty when no closed loop was measured. */
    static String markdown(Results results) {
        SummaryTable table = new SummaryTable(results);
        return table.rows.isEmpty() ? "" : table.text();
    }

    private String text() {
        StringBuilder text = new StringBuilder("| load | ")
                .append(peers.stream().map(peer -> peer + ", commands/s").collect(Collectors.joining(" | ")))
                .append(" | p50 µs | busiest thread, µs per command | mode |\n")
                .append("|---".repeat(peers.size() + 4))
                .append("|\n");
        for (LoadRow row : rows) {
            results.paces(row.id()).forEach(pace -> text.append(line(row, pace)));
        }
        return text + "\nMedians. The last three columns list the peers in the same order.\n" + Machine.line() + "\n";
    }

    private String line(LoadRow row, String pace) {
        return "| %s, %d bytes, %s | %s | %s | %s | %s |\n"
                .formatted(
                        row.title(),
                        row.payload(),
                        pace.replace('-', ' '),
                        ofEachPeer(row, pace, " | ", SummaryTable::throughput),
                        ofEachPeer(row, pace, "; ", cell -> median(cell, Metric.P50, "%,.0f")),
                        ofEachPeer(row, pace, "; ", cell -> median(cell, Metric.BUSIEST, "%.2f")),
                        ofEachPeer(row, pace, "; ", Cell::mode));
    }

    private String ofEachPeer(LoadRow row, String pace, String separator, Function<Cell, String> text) {
        return peers.stream()
                .map(peer -> results.best(row.id(), peer, pace, Metric.of(pace))
                        .map(text)
                        .orElse("–"))
                .collect(Collectors.joining(separator));
    }

    private static String throughput(Cell cell) {
        return median(cell, Metric.THROUGHPUT, "%,.0f") + (cell.isWarm() ? "" : " still compiling");
    }

    private static String median(Cell cell, Metric metric, String format) {
        double median = cell.spread(metric).median();
        return Double.isNaN(median) ? "–" : String.format(Locale.ROOT, format, median);
    }
}
