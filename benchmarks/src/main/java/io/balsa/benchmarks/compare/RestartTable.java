package io.balsa.benchmarks.compare;

import java.util.List;
import java.util.Locale;

/** The manual's table of the steps of a restart, from Balsa's runs of the large ledger. */
final class RestartTable {
    static final String NAME = "restart";

    private static final String HEAD = """
        | step | work | duration, ms | processor time, ms | classes loaded |
        |---|---|---|---|---|
        """;

    private static final List<String> UNITS = List.of("ms", "cpu ms", "classes");

    private static final List<Step> STEPS = List.of(
            new Step("configuration", "Parses and validates the file"),
            new Step("state machine", "Derives the codecs and the schema of a typed state machine"),
            new Step("journal", "Locks the directory, verifies the retained log, and opens a new segment"),
            new Step("transport", "Starts the media driver, and binds the port"),
            new Step("restore", "Reads the newest snapshot, and builds the event loop. Then `start()` returns"),
            new Step("catch-up", "Connects to the leader, and applies the log after the snapshot"));

    private record Step(String name, String work) {}

    private RestartTable() {}

    /** Medians, rounded to tens. A cell without a value stays empty. */
    static String markdown(FigureRuns runs) {
        StringBuilder text = new StringBuilder(HEAD);
        for (Step step : STEPS) {
            text.append("| ").append(step.name).append(" | ").append(step.work).append(" |");
            for (String unit : UNITS) {
                runs.median("restart: " + step.name + ", " + unit)
                        .ifPresent(median ->
                                text.append(String.format(Locale.ROOT, " %,d", 10 * Math.round(median / 10))));
                text.append(" |");
            }
            text.append('\n');
        }
        return text.toString();
    }
}
