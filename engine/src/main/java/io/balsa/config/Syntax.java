package io.balsa.config;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Finds in a valid text what its parsed values no longer show: its substitutions, and values that a comment cuts off. */
final class Syntax {
    private static final String LONG_QUOTE = "\"\"\"";
    private static final String BETWEEN_WORDS = "=:,[]{}\"";

    private final String text;
    private final Set<String> substitutions = new HashSet<>();
    private final List<Cut> cuts = new ArrayList<>();
    /** The position after the last substitution. */
    private int substitutionEnd = -1;

    private int at;
    private int line = 1;

    /**
     * A comment that begins in the middle of a value without quotes.
     *
     * @param word the end of the value; empty after a substitution
     */
    record Cut(int line, String word, String marker) {
        String message() {
            return marker + " begins a comment, which cuts off the rest of this value; write the value in double"
                    + " quotes, or put a space before the comment";
        }
    }

    /** @param substitutions the paths that the text refers to */
    record Findings(Set<String> substitutions, List<Cut> cuts) {}

    /** @param text one that the library has parsed, so all its strings and substitutions are closed */
    Syntax(String text) {
        this.text = text;
    }

    /** Call it once. */
    Findings scan() {
        for (; at < text.length(); at++) {
            char c = text.charAt(at);
            if (c == '#' || text.startsWith("//", at)) {
                comment(c == '#' ? "#" : "//");
            } else if (text.startsWith("${", at)) {
                substitution();
            } else if (text.startsWith(LONG_QUOTE, at)) {
                skipLongString();
            } else if (c == '"') {
                skipString();
            } else if (c == '\n') {
                line++;
            }
        }
        return new Findings(substitutions, cuts);
    }

    private void substitution() {
        substitutionEnd = text.indexOf('}', at) + 1;
        // ${NAME[]} refers to the path NAME, or to a list in the environment.
        substitutions.add(text.substring(at + 2, substitutionEnd - 1)
                .replaceAll("^\\?|\\[]\\s*$", "")
                .strip());
    }

    private void comment(String marker) {
        int start = at;
        int end = text.indexOf('\n', at);
        at = (end < 0 ? text.length() : end) - 1;
        String rest = text.substring(start + marker.length(), at + 1);
        if (rest.isEmpty() || Character.isWhitespace(rest.charAt(0))) {
            return;
        }
        int first = start;
        while (first > 0
                && !Character.isWhitespace(text.charAt(first - 1))
                && BETWEEN_WORDS.indexOf(text.charAt(first - 1)) < 0) {
            first--;
        }
        if (first < start || start == substitutionEnd) {
            cuts.add(new Cut(line, text.substring(first, start), marker));
        }
    }

    private void skipString() {
        while (text.charAt(++at) != '"') {
            if (text.charAt(at) == '\\') {
                at++;
            }
        }
    }

    private void skipLongString() {
        int end = text.indexOf(LONG_QUOTE, at + LONG_QUOTE.length());
        line += (int) text.substring(at, end).chars().filter(c -> c == '\n').count();
        at = end + LONG_QUOTE.length() - 1;
        while (text.startsWith("\"", at + 1)) {
            at++; // the string's own last quotes
        }
    }
}
