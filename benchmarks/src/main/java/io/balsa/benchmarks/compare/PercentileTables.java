package io.balsa.benchmarks.compare;

import io.balsa.benchmarks.command.Spread;
import io.balsa.benchmarks.load.LoadReport;
import io.balsa.benchmarks.load.LoadReport.PaceReport;
import io.balsa.benchmarks.load.Measured;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The tables of the {@link PercentileRow}s and of the machine's jitter. Figures are medians of the repetitions. */
final class PercentileTables {
    private static final String RATE = "rate-";

    private final Results results;
    private final int p99LimitUs;
    private final MarkdownTable latencies =
            new MarkdownTable("Latency in µs", withPercentiles("path", "load", "system", "commands/s"));
    private final MarkdownTable limits;
    private final MarkdownTable jitter = new MarkdownTable("The idle machine's jitter in µs", withPercentiles("step"));

    PercentileTables(Results results, int p99LimitUs) {
        this.results = results;
        this.p99LimitUs = p99LimitUs;
        this.limits = new MarkdownTable(
                "The highest measured rate with a p99 of at most " + CellTables.number(p99LimitUs) + " µs",
                List.of("path", "system", "commands/s"));
        for (PercentileRow row : PercentileRow.values()) {
            add(row);
        }
        results.floors().jitter().us().forEach((step, us) -> jitter.add(List.of(step), numbers(us.stream())));
    }

    private static List<String> withPercentiles(String... first) {
        return Stream.concat(
                        Stream.of(first),
                        LoadReport.PERCENTILES.stream().map(percentile -> ("p" + percentile).replace(".0", "")))
                .toList();
    }

    private void add(PercentileRow row) {
        for (String pace : results.paces(row.id())) {
            for (String peer : results.peers(row.id())) {
                best(row, peer, pace).ifPresent(cell -> addLatencies(row, pace, cell));
            }
        }
        if (!row.comparesCollectors()) {
            results.peers(row.id()).forEach(peer -> limits.add(row.title(), peer, highestRate(row, peer)));
        }
    }

    /** At a rate, the mode with the lowest p99. */
    private Optional<Cell> best(PercentileRow row, String peer, String pace) {
        return pace.startsWith(RATE)
                ? results.cells(row.id(), peer, pace).stream().min(Comparator.comparingDouble(cell -> us(cell, 99)))
                : results.best(row.id(), peer, pace, Metric.of(pace));
    }

    private void addLatencies(PercentileRow row, String pace, Cell cell) {
        String system = cell.peer() + " " + cell.mode() + (cell.isWarm() ? "" : ", still compiling");
        String throughput = Double.isInfinite(us(cell, 50))
                ? "overloaded"
                : CellTables.number(cell.spread(Metric.THROUGHPUT).median());
        latencies.add(
                List.of(row.title(), pace.replace('-', ' '), system, throughput),
                numbers(LoadReport.PERCENTILES.stream().map(percentile -> us(cell, percentile))));
    }

    /** A repetition that was overloaded at this rate, or at a lower one, counts as infinitely slow. */
    private static double us(Cell cell, double percentile) {
        List<Double> all = new ArrayList<>();
        for (PaceReport run : cell.runs().values()) {
            if (run.throughput() >= Measured.OVERLOADED_BELOW * run.ratePerSec()) {
                all.add(run.us(percentile));
            }
        }
        all.addAll(Collections.nCopies(cell.repetitions() - all.size(), Double.POSITIVE_INFINITY));
        return Spread.of(all).median();
    }

    private String highestRate(PercentileRow row, String peer) {
        return results.paces(row.id()).stream()
                .filter(pace -> pace.startsWith(RATE))
                .filter(pace -> best(row, peer, pace)
                        .filter(cell -> us(cell, 99) <= p99LimitUs)
                        .isPresent())
                .map(pace -> Double.valueOf(pace.substring(RATE.length())))
                .max(Comparator.naturalOrder())
                .map(CellTables::number)
                .orElse("none");
    }

    String markdown() {
        return latencies.text() + limits.text() + jitter.text();
    }

    private static Stream<String> numbers(Stream<Double> figures) {
        return figures.map(figure -> Double.isFinite(figure) ? CellTables.number(figure) : "–");
    }
}
