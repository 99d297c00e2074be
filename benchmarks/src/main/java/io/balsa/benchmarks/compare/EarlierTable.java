package io.balsa.benchmarks.compare;

import java.util.Locale;

/** The cells of load in Markdown, of this build beside the baseline in the same mode. */
final class EarlierTable {
    private final Results now;
    private final Results earlier;
    private final StringBuilder text = new StringBuilder("""
        | row | mode | measured | this build | baseline | times better | in single turns |
        |---|---|---|---|---|---|---|
        """);

    private EarlierTable(Results now, Results earlier) {
        this.now = now;
        this.earlier = earlier;
    }

    static String markdown(Results now, Results earlier) {
        EarlierTable table = new EarlierTable(now, earlier);
        for (String row : earlier.loads().keySet()) {
            earlier.paces(row).forEach(pace -> table.lines(row, pace));
        }
        return table.text.toString();
    }

    private void lines(String row, String pace) {
        Metric metric = Metric.of(pace);
        for (Cell before : earlier.cells(row, Results.OURS, pace)) {
            String compared = now.cells(row, Results.OURS, pace).stream()
                    .filter(cell -> cell.mode().equals(before.mode()))
                    .findFirst()
                    .map(cell -> figures(cell, before, metric))
                    .orElse("not reached | " + CellTables.text(before, metric) + " | – | –");
            text.append("| %s | %s | %s, %s | %s |\n"
                    .formatted(row, before.mode(), pace.replace('-', ' '), metric.title(), compared));
        }
    }

    /** No ratio where one of the two did not get what it offered. */
    private static String figures(Cell cell, Cell before, Metric metric) {
        String both = CellTables.text(cell, metric) + " | " + CellTables.text(before, metric);
        if (!cell.isValid() || !before.isValid()) {
            return both + " | – | –";
        }
        Ratio ratio = metric.better(cell, before);
        return String.format(
                Locale.ROOT, "%s | %.2f | %.2f–%.2f", both, ratio.ofMedians(), ratio.least(), ratio.most());
    }
}
