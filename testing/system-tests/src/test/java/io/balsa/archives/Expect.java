package io.balsa.archives;

import io.balsa.cli.command.Operator;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/** Assertions whose messages fit into a short report. */
final class Expect {
    private static final int CONTEXT = 60;

    private Expect() {}

    static void that(boolean condition, String otherwise) {
        if (!condition) {
            throw new AssertionError(otherwise);
        }
    }

    static void equal(String what, Object expected, Object actual) {
        lines(what, List.of(expected.toString()), List.of(actual.toString()));
    }

    static void lines(String what, List<String> expected, List<String> actual) {
        beginning(what, expected, actual);
        that(actual.size() == expected.size(), what + ": " + actual.size() + " lines instead of " + expected.size());
    }

    /** More lines may follow the expected ones. */
    static void beginning(String what, List<String> expected, List<String> actual) {
        for (int i = 0; i < expected.size(); i++) {
            String line = i < actual.size() ? actual.get(i) : "(no such line)";
            int at = Arrays.mismatch(expected.get(i).toCharArray(), line.toCharArray());
            if (at >= 0) {
                throw new AssertionError("%s, line %d:%n  expected %s%n  but got  %s"
                        .formatted(what, i + 1, around(expected.get(i), at), around(line, at)));
            }
        }
    }

    private static String around(String line, int at) {
        return line.substring(Math.max(0, at - CONTEXT), Math.min(line.length(), at + CONTEXT));
    }

    /** Runs a command of {@code balsa}, which must succeed, and returns its output. */
    static String balsa(Object... arguments) {
        String[] words = Arrays.stream(arguments).map(Object::toString).toArray(String[]::new);
        StringWriter out = new StringWriter();
        int exitCode = Operator.execute(out, words);
        that(exitCode == 0, "balsa " + String.join(" ", words) + " exited with " + exitCode + ":\n" + out);
        return out.toString();
    }

    /** The journal must be sound. Only then does the command go on to report a member that a newer history has stopped. */
    static void soundJournal(Path directory) {
        StringWriter out = new StringWriter();
        int exitCode = Operator.execute(out, "journal", "verify", directory.toString());
        boolean isStopped = Files.exists(directory.resolve("stopped"));
        that(
                exitCode == (isStopped ? 1 : 0) && out.toString().contains("STOPPED: ") == isStopped,
                "balsa journal verify " + directory + " exited with " + exitCode + ":\n" + out);
    }
}
