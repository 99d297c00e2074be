package io.balsa.config;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Recognizes the keys whose values must not be printed: those whose name ends with "password" or "secret". */
final class Secrets {
    static final String HIDDEN = "<hidden>";

    private static final Pattern KEY = Pattern.compile("(?i).*(password|secret)\"?");
    private static final Pattern ASSIGNMENT = Pattern.compile("(?i)(password|secret)\"?\\s*[=:]");

    private Secrets() {}

    static boolean isSecret(String key) {
        return KEY.matcher(key).matches();
    }

    /**
     * Finds the secret that a parse error might quote. The parser can notice a stray comma in a value some lines later.
     *
     * @return the line that sets it, counted from 1; 0 for none
     */
    static int lineQuotedBy(String text, int errorLine, String message) {
        List<String> lines = text.lines().limit(Math.max(errorLine, 0)).toList();
        for (int line = lines.size(); line > 0; line--) {
            String[] halves = ASSIGNMENT.split(lines.get(line - 1), 2);
            if (halves.length == 2
                    && (line == errorLine
                            || Stream.of(halves[1].split("[\\s,]+"))
                                    .anyMatch(word -> !word.isEmpty() && message.contains("'" + word)))) {
                return line;
            }
        }
        return 0;
    }
}
