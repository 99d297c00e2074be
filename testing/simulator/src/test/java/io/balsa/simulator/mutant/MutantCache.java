package io.balsa.simulator.mutant;

import io.balsa.simulator.plan.Plan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Rewrites what is cached about a mutant: the seeds in its file, and its recorded plan. */
final class MutantCache {
    private MutantCache() {}

    /** Replaces the seed of an outcome's line, and keeps the rest of the file. */
    static void writeSeed(MutantHunt.Outcome outcome) throws IOException {
        Path file = outcome.mutant().path();
        String key = outcome.isAlone() ? "checked-by: " + outcome.judge() + " " : "seed: ";
        List<String> lines = new ArrayList<>(Files.readAllLines(file));
        int at = indexOf(lines, key);
        if (at >= 0) {
            lines.set(at, key + outcome.seed());
        } else {
            lines.add(indexOf(lines, "file: "), key + outcome.seed());
        }
        write(file, String.join("\n", lines));
    }

    /**
     * Records the drawn plan of a mutant's seed, unless the plan that is recorded still shows the mutant.
     *
     * @param mutant whose seeds are known to show it
     * @return whether it wrote
     */
    static boolean recordPlan(Mutant mutant, Predicate<String> shows) throws IOException {
        Optional<String> drawn = mutant.planOfSeed().map(Plan::toString);
        Optional<String> recorded = mutant.recordedPlan();
        if (drawn.isEmpty() || drawn.equals(recorded) || recorded.filter(shows).isPresent()) {
            return false;
        }
        write(mutant.recording(), drawn.get());
        return true;
    }

    /** A {@code checked-by} line may end after its name. */
    private static int indexOf(List<String> lines, String key) {
        for (int i = 0; i < lines.size(); i++) {
            if ((lines.get(i) + " ").startsWith(key)) {
                return i;
            }
        }
        return -1;
    }

    /** Atomically, so that an interrupted run leaves no source file half written. */
    private static void write(Path file, String text) throws IOException {
        Path next = Files.writeString(file.resolveSibling(file.getFileName() + ".new"), text + "\n");
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }
}
