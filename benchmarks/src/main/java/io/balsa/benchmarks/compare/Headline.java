package io.balsa.benchmarks.compare;

import io.balsa.benchmarks.compare.FigureRow.Part;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The README's figures. Its sentences about them are generated too, because one in the page would outlive the run that it describes. */
record Headline(Path directory, Figures.Setup setup) {
    static final String PAGE = "README.md";
    static final String NAME = "headline";
    static final String RATIO = "ratio";

    private static final String PEAK = "window-4096 throughput";

    /** The sentence of the first screen, with the lowest ratio of the table's rates. Empty if no load has both systems. */
    String ratio() throws IOException {
        List<HeadlineRow> rates = rows().stream().filter(HeadlineRow::isRate).toList();
        Optional<String> warm = lowest(rates.stream().filter(row -> !row.isCold()));
        String cold = lowest(rates.stream().filter(HeadlineRow::isCold))
                .map(", and %s times as many in the first ten seconds"::formatted)
                .orElse("");
        return warm.map(ratio -> """
            On one machine with %s, Balsa commits [at least %s times as many commands per second as Aeron Cluster](#performance) once the JVMs are warm%s.
            """.formatted(setup.processors(), ratio, cold)).orElse("");
    }

    private static Optional<String> lowest(Stream<HeadlineRow> rows) {
        return rows.map(HeadlineRow::ratio)
                .filter(Double::isFinite)
                .min(Comparator.naturalOrder())
                .map(FigureRuns::number);
    }

    /** The table, and how to read it. */
    String markdown() throws IOException {
        return """
            | medians, with `fsync` | Balsa %s | Aeron Cluster %s | ratio |
            |---|---|---|---|
            %s
            Bold ratios are losses: each [comparison](%s) in which Balsa is behind has a row for its largest one.
            Three nodes and a client shared %s and one disk. Aeron Cluster is designed for a processor per thread, so expect other ratios on larger machines.
            """.formatted(
                        setup.version(),
                        setup.rivalVersion(),
                        rows().stream().map(HeadlineRow::markdown).collect(Collectors.joining()),
                        FigureTable.PERFORMANCE,
                        setup.processors());
    }

    private List<HeadlineRow> rows() throws IOException {
        List<HeadlineRow> rows = new ArrayList<>(List.of(
                row("256 bytes: commands/s", Part.DEFAULT, Part.DEFAULT, PEAK),
                row("the same, Balsa with TLS and Aeron Cluster without", Part.TLS, Part.DEFAULT, PEAK),
                row("256 bytes: p50 with one in flight, ms", Part.DEFAULT, Part.DEFAULT, "window-1 p50"),
                row("ten million accounts: commands/s between snapshots", Part.LEDGER, Part.LEDGER, "commands/s"),
                row("a million accounts with `UUID`s: the same", Part.LEDGER_UUID, Part.LEDGER_UUID, "commands/s"),
                row(
                        "ten million accounts: longest latency through a snapshot, ms",
                        Part.LEDGER,
                        Part.LEDGER,
                        "through a snapshot, max ms")));
        for (FigureTable table : FigureTable.ALL) {
            if (table.page().equals(FigureTable.PERFORMANCE) && table.hasRival()) {
                HeadlineRow.largestLoss(table.compared(directory))
                        .filter(loss -> rows.stream().noneMatch(loss::hasFiguresOf))
                        .ifPresent(rows::add);
            }
        }
        HeadlineRow.largestLoss(OverloadTable.read(directory).differences()).ifPresent(rows::add);
        return rows;
    }

    private HeadlineRow row(String label, Part ours, Part theirs, String name) throws IOException {
        return HeadlineRow.of(
                label,
                name,
                FigureRuns.read(directory, List.of(ours), Results.OURS, ""),
                FigureRuns.read(directory, List.of(theirs), FigureRow.AERON, ""));
    }
}
