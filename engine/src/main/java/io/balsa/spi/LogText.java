package io.balsa.spi;

import java.util.IdentityHashMap;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Escapes the characters with which a caller's text could end a line of the log, reorder it, or control a terminal.
 *
 * @hidden Internal, not part of the API.
 */
public final class LogText {
    private static final Pattern UNSAFE =
            Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}\\x{202a}-\\x{202e}\\x{2066}-\\x{2069}]");

    private LogText() {}

    /** Backslashes stay as they are, so a second call changes nothing. */
    public static String escape(String text) {
        return UNSAFE.matcher(text).replaceAll(found -> Matcher.quoteReplacement(escapeOf(found)));
    }

    /**
     * The exception itself if no message in it needs an escape. Otherwise a copy with the same stack traces, causes and suppressed
     * exceptions, whose messages begin with the original classes' names.
     */
    public static Throwable escape(Throwable thrown) {
        Map<Throwable, Copy> copies = new IdentityHashMap<>();
        Copy copy = copy(thrown, copies);
        return copies.values().stream().anyMatch(each -> each.differs) ? copy : thrown;
    }

    private static String escapeOf(MatchResult found) {
        return switch (found.group()) {
            case "\n" -> "\\n";
            case "\r" -> "\\r";
            case "\t" -> "\\t";
            default -> "\\u%04x".formatted((int) found.group().charAt(0));
        };
    }

    private static Copy copy(Throwable thrown, Map<Throwable, Copy> copies) {
        Copy known = copies.get(thrown);
        if (known != null) {
            return known;
        }
        Copy copy = Copy.of(thrown);
        copies.put(thrown, copy);
        if (thrown.getCause() instanceof Throwable cause && !cause.equals(thrown)) {
            copy.initCause(copy(cause, copies));
        }
        for (Throwable suppressed : thrown.getSuppressed()) {
            copy.addSuppressed(copy(suppressed, copies));
        }
        return copy;
    }

    private static final class Copy extends Exception {
        private static final long serialVersionUID = 1;

        final boolean differs;

        private Copy(Throwable original, String text, boolean differs) {
            super(text);
            this.differs = differs;
            setStackTrace(original.getStackTrace());
        }

        /** Some backends print {@code toString()} and others {@code getMessage()}, and a class may override either. */
        static Copy of(Throwable original) {
            try {
                String text = original.toString();
                return new Copy(
                        original,
                        escape(text),
                        UNSAFE.matcher(text + original.getMessage()).find());
            } catch (RuntimeException e) {
                return new Copy(original, original.getClass().getName(), true);
            }
        }

        @Override
        @SuppressWarnings("OverrideThrowableToString") // The message already names the original's class.
        public String toString() {
            return String.valueOf(getMessage());
        }
    }
}
