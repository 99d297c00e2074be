package io.balsa.benchmarks.compare;

import io.balsa.benchmarks.command.ReportFiles;
import io.balsa.benchmarks.floor.FloorReport;
import io.balsa.benchmarks.floor.Jitter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * What the machine itself took.
 *
 * @param byMoment reports by moment, in order; some may be missing
 * @param jitter   empty if it was not measured
 */
record Floors(Map<String, FloorReport> byMoment, Jitter jitter) {
    static final String AFTER = "after";
    private static final String BEFORE = "before";
    /** Of several times the last. */
    private static final String RESUMED = "resumed";

    /** As what a comparison measures them that begins: one that goes on may do so on a machine that has become another. */
    static String beginning(Path directory) {
        return Files.exists(file(directory, BEFORE)) ? RESUMED : BEFORE;
    }

    static Path file(Path directory, String moment) {
        return directory.resolve("floor-" + moment + ".json");
    }

    static Floors read(Path directory) throws IOException {
        Map<String, FloorReport> byMoment = new LinkedHashMap<>();
        for (String moment : new String[] {BEFORE, RESUMED, AFTER}) {
            Path file = file(directory, moment);
            if (Files.exists(file)) {
                byMoment.put(moment, ReportFiles.read(file, FloorReport.class));
            }
        }
        Path jitter = jitterFile(directory);
        return new Floors(
                byMoment, Files.exists(jitter) ? ReportFiles.read(jitter, Jitter.class) : new Jitter(Map.of()));
    }

    static Path jitterFile(Path directory) {
        return directory.resolve("jitter.json");
    }
}
