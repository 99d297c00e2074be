package io.balsa.config;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Looks through a text that the library could not parse for what people get wrong: quotes and braces. The library names what it
 * stumbled over, which may be far behind that. In a valid text it finds what the parsed values no longer show.
 */
final class Syntax {
    private static final String BEFORE_TEXT = "=:,[{(\n";
    private static final String ESCAPES = "\"\\/bfnrtu";
    private static final String LONG_QUOTE = "\"\"\"";

    private static final String BETWEEN_WORDS = "=:,[]{}\"";

    private final String text;
    private final Set<String> substitutions = new HashSet<>();
    private final List<Cut> cuts = new ArrayList<>();
    /** The position after the last substitution. */
    private int substitutionEnd = -1;

    private final Deque<Opened> open = new ArrayDeque<>();
    private @Nullable Opened doubtful;
    private int at;
    private int line = 1;
    private int lineStart;
    /** The last character that was no blank. */
    private char before = '\n';

    /**
     * A mistake in the text.
     *
     * @param line        where to fix it
     * @param noticedLine the first line that is invalid because of it
     * @param message     what is wrong, and what to do
     */
    record Mistake(int line, int noticedLine, String message) {}

    /** @param indent of the line, in characters */
    private record Opened(char brace, int line, int indent) {}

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

    Syntax(String text) {
        this.text = text;
    }

    /** For a text that the library has parsed. Call it once. */
    Findings scan() {
        for (; at < text.length(); at++) {
            look(text.charAt(at));
        }
        return new Findings(substitutions, cuts);
    }

    /** The first mistake, or null when there is none of those that this class knows. Call it once. */
    @Nullable
    Mistake firstMistake() {
        while (at < text.length()) {
            Mistake mistake = look(text.charAt(at));
            if (mistake != null) {
                return mistake;
            }
            at++;
        }
        return open.isEmpty() ? null : unclosed(doubtful == null ? open.element() : doubtful);
    }

    private @Nullable Mistake look(char c) {
        if (c == '#' || text.startsWith("//", at)) {
            return comment(c == '#' ? "#" : "//");
        }
        if (text.startsWith("${", at) && text.indexOf('}', at) > 0) {
            substitutionEnd = text.indexOf('}', at) + 1;
            // ${NAME[]} refers to the path NAME, or to a list in the environment.
            substitutions.add(text.substring(at + 2, substitutionEnd - 1)
                    .replaceAll("^\\?|\\[]\\s*$", "")
                    .strip());
        }
        Mistake mistake = switch (c) {
            case '"' -> text.startsWith(LONG_QUOTE, at) ? longText() : text();
            case '{', '[' -> {
                open.push(new Opened(c, line, indent()));
                yield null;
            }
            case '}', ']' -> close(c);
            case '\uFFFD' -> mistake("has a character that was not saved as UTF-8; save the file as UTF-8");
            default -> BEFORE_TEXT.indexOf(before) >= 0 && Typing.isOtherQuote(c) ? otherQuote(c) : null;
        };
        if (c == '\n') {
            line++;
            lineStart = at + 1;
        }
        if (c == '\n' || !Character.isWhitespace(c)) {
            before = c;
        }
        return mistake;
    }

    /** A mistake if the comment has swallowed the whole value, or a closing brace. */
    private @Nullable Mistake comment(String marker) {
        int start = at;
        int end = text.indexOf('\n', at);
        at = (end < 0 ? text.length() : end) - 1;
        String rest = text.substring(start + marker.length(), at + 1);
        if (rest.isEmpty() || Character.isWhitespace(rest.charAt(0))) {
            return null;
        }
        int first = start;
        while (first > lineStart
                && !Character.isWhitespace(text.charAt(first - 1))
                && BETWEEN_WORDS.indexOf(text.charAt(first - 1)) < 0) {
            first--;
        }
        Cut cut = new Cut(line, text.substring(first, start), marker);
        boolean isInValue = first < start || start == substitutionEnd;
        if (isInValue) {
            cuts.add(cut);
        }
        return before == '=' || (isInValue && (rest.contains("}") || rest.contains("]")))
                ? mistake(cut.message())
                : null;
    }

    private Mistake mistake(String message) {
        return new Mistake(line, line, message);
    }

    private Mistake otherQuote(char quote) {
        return mistake("a string begins with the quote " + quote + "; write straight double quotes (\") around it");
    }

    private @Nullable Mistake text() {
        while (++at < text.length() && text.charAt(at) != '\n') {
            if (text.charAt(at) == '"') {
                return null;
            }
            if (text.charAt(at) == '\\' && ++at < text.length() && ESCAPES.indexOf(text.charAt(at)) < 0) {
                return mistake("\\" + text.charAt(at)
                        + " is not a valid escape sequence; write / between directories, and \\\\ for a backslash");
            }
        }
        return mistake("a \" is missing: a string is not closed on its line");
    }

    private @Nullable Mistake longText() {
        int end = text.indexOf(LONG_QUOTE, at + LONG_QUOTE.length());
        if (end < 0) {
            return mistake(LONG_QUOTE + " is missing: the string that begins here is not closed");
        }
        line += (int) text.substring(at, end).chars().filter(c -> c == '\n').count();
        at = end + LONG_QUOTE.length() - 1;
        while (text.startsWith("\"", at + 1)) {
            at++; // the text's own last quotes
        }
        return null;
    }

    private @Nullable Mistake close(char brace) {
        if (open.isEmpty()) {
            return mistake("there is a " + brace + " too many; remove it, or write what it closes");
        }
        Opened opened = open.pop();
        if (closing(opened) != brace) {
            return unclosed(opened);
        }
        boolean leads = text.substring(lineStart, at).isBlank();
        if (leads && at - lineStart < opened.indent() && doubtful == null) {
            // Meant for a brace further out, most probably, so that this one has none.
            doubtful = opened;
        }
        return null;
    }

    private Mistake unclosed(Opened opened) {
        return new Mistake(
                opened.line(),
                line,
                "a " + closing(opened) + " is missing: the " + opened.brace() + " of this line stays open");
    }

    private static char closing(Opened opened) {
        return opened.brace() == '{' ? '}' : ']';
    }

    private int indent() {
        int first = lineStart;
        while (first < at && Character.isWhitespace(text.charAt(first))) {
            first++;
        }
        return first - lineStart;
    }
}
