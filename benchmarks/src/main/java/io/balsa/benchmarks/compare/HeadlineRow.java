package io.balsa.benchmarks.compare;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A row of the README's table. Its ratio is that of the two rounded figures, so that a reader can check it.
 *
 * @param name of the value in {@link FigureRuns}
 * @param own Balsa's figure, or NaN if it was not measured
 * @param theirs likewise that of Aeron Cluster
 */
record HeadlineRow(String label, String name, double own, double theirs) {
    HeadlineRow {
        own = FigureRuns.rounded(own);
        theirs = FigureRuns.rounded(theirs);
    }

    static HeadlineRow of(String label, String name, FigureRuns ours, FigureRuns rival) {
        return new HeadlineRow(
                label,
                name,
                ours.median(name).orElse(Double.NaN),
                rival.median(name).orElse(Double.NaN));
    }

    /** The first of them, if several are equal. */
    static Optional<HeadlineRow> largestLoss(List<HeadlineRow> rows) {
        return rows.stream().filter(HeadlineRow::isLoss).max(Comparator.comparingDouble(HeadlineRow::lossFactor));
    }

    double ratio() {
        return own / theirs;
    }

    boolean isRate() {
        return FigureRuns.isRate(name);
    }

    boolean isCold() {
        return name.equals(FigureRuns.COLD_RATE);
    }

    boolean hasFiguresOf(HeadlineRow other) {
        return equals(new HeadlineRow(label, other.name, other.own, other.theirs));
    }

    /** How many times worse Balsa is. A failed command is a loss whatever the rival does. */
    double lossFactor() {
        if (name.equals(FigureRuns.FAILED)) {
            return Double.POSITIVE_INFINITY;
        }
        return isRate() ? theirs / own : own / theirs;
    }

    private boolean isLoss() {
        return lossFactor() > 1;
    }

    String markdown() {
        String ratio = Double.isFinite(ratio()) ? FigureRuns.number(ratio()) : FigureRuns.NONE;
        return "| %s | %s | %s | %s |\n"
                .formatted(label, cell(own), cell(theirs), isLoss() ? "**" + ratio + "**" : ratio);
    }

    private static String cell(double value) {
        return Double.isNaN(value) ? FigureRuns.NONE : FigureRuns.number(value);
    }
}
