package io.balsa.simulator.script;

import io.balsa.simulator.check.Violation;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * A text that alternates between commands and, under a line {@code ----}, what they print, up to an empty line; after the tests
 * of etcd's raft library. Playing it gives the text as it should be: a test compares the two, and an author who looked at the
 * difference keeps the new one. A line that begins with {@code #} is for readers. {@code architecture/testing/simulator-debugging.md#the-scenario-language} lists the commands.
 */
public final class Scenario {
    private static final String RULE = "----";
    private static final String COMMENT = "#";
    private static final String BEGINNING = "cluster";
    /** What a rule has under it when no command above it printed anything. */
    private static final String NOTHING = "ok";

    private Scenario() {}

    /**
     * Plays a scenario.
     *
     * @param name of its file, for messages
     * @return the same text with what the commands print now
     * @throws IllegalArgumentException naming file, number and text of a line that is no command, or cannot be followed, and why
     * @throws AssertionError           naming the line after which something was so that must never be, and the checker that saw it
     */
    public static String play(String name, String text) {
        return play(name, text, Spectator.NOBODY);
    }

    /** As {@link #play(String, String)}, while somebody watches. */
    public static String play(String name, String text, Spectator spectator) {
        StringBuilder played = new StringBuilder();
        List<String> printed = new ArrayList<>();
        try (Commands commands = new Commands(spectator)) {
            int number = 0;
            for (Iterator<String> lines = text.lines().iterator(); lines.hasNext(); ) {
                String line = lines.next();
                number++;
                played.append(line).append('\n');
                if (line.equals(RULE)) {
                    (printed.isEmpty() ? List.of(NOTHING) : printed)
                            .forEach(told -> played.append(told).append('\n'));
                    printed.clear();
                    number += skipOutput(lines, played);
                } else if (!line.isBlank() && !line.startsWith(COMMENT)) {
                    long fromNs = line.startsWith(BEGINNING) ? 0 : commands.nowNs();
                    follow(commands, line, name + ":" + number);
                    List<String> output = commands.takeOutput();
                    printed.addAll(output);
                    spectator.onLine(number, line, fromNs, commands.nowNs(), output);
                }
            }
        }
        return played.toString();
    }

    private static void follow(Commands commands, String line, String place) {
        try {
            commands.follow(line);
        } catch (RuntimeException e) {
            throw new IllegalArgumentException(place + ": '" + line + "': " + e.getMessage(), e);
        } catch (Violation e) {
            throw new AssertionError(place + ": '" + line + "': " + e.getMessage(), e);
        }
    }

    /** @return how many lines */
    private static int skipOutput(Iterator<String> lines, StringBuilder played) {
        int skipped = 0;
        while (lines.hasNext()) {
            skipped++;
            if (lines.next().isBlank()) {
                played.append('\n');
                break;
            }
        }
        return skipped;
    }
}
