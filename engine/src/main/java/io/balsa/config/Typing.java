package io.balsa.config;

import com.typesafe.config.ConfigOrigin;
import java.util.regex.Pattern;

/** What gets into a value unseen: another program's quotes, a backslash that means something, characters without a shape. */
final class Typing {
    /** Every character that looks like a quote, but for the one that counts. */
    static final String OTHER_QUOTES = "“”„‟«»‹›‘’‚‛″′´`'";

    private static final String BLANK = "[\\s\\p{Z}\uFEFF]+";
    private static final Pattern AROUND = Pattern.compile("^" + BLANK + "|" + BLANK + "$");
    private static final String ESCAPED = "\b\t\n\f\r";
    private static final String ESCAPES = "btnfr";

    private Typing() {}

    /** Without blanks around it, those that do not break a line included. */
    static String strip(String text) {
        return AROUND.matcher(text).replaceAll("");
    }

    /** @throws IllegalArgumentException when the text holds what nobody means to write; the message says what to write */
    static void check(String text) {
        if (text.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException(control(text));
        }
        int last = text.length() - 1;
        if (last > 0 && isOtherQuote(text.charAt(0)) && isOtherQuote(text.charAt(last))) {
            throw new IllegalArgumentException(text + " is in quotes that would be part of it; write \""
                    + text.substring(1, last) + "\" in straight double quotes");
        }
    }

    /** Why a value from there {@link SavedText#isUndecoded}. */
    static String whyUndecoded(ConfigOrigin origin) {
        return origin.lineNumber() > 0 ? SavedText.WRONG_ENCODING : SavedText.WRONG_LOCALE;
    }

    private static boolean isOtherQuote(int character) {
        return OTHER_QUOTES.indexOf(character) >= 0;
    }

    /** In quotes, with every character that has no shape of its own as an escape. */
    static String quoted(String text) {
        return "\"" + visible(text) + "\"";
    }

    /** With every character that has no shape of its own as an escape. */
    static String visible(String text) {
        StringBuilder visible = new StringBuilder();
        text.codePoints().forEach(character -> {
            int escape = ESCAPED.indexOf(character);
            if (escape >= 0) {
                visible.append('\\').append(ESCAPES.charAt(escape));
            } else if (character == ' ' || hasShape(character)) {
                visible.appendCodePoint(character);
            } else {
                visible.append("\\u%04x".formatted(character));
            }
        });
        return visible.toString();
    }

    private static String control(String text) {
        String visible = visible(text);
        int at = (int) text.chars().takeWhile(c -> !Character.isISOControl(c)).count();
        char first = text.charAt(at);
        String what = "\"" + visible + "\" has the control character " + visible(String.valueOf(first));
        return ESCAPED.indexOf(first) < 0
                ? what + "; remove it"
                : what + " in it; write \"" + visible.replace('\\', '/') + "\", or \\\\ where a backslash is meant";
    }

    /** Whether a character can be seen. */
    static boolean hasShape(int character) {
        return switch (Character.getType(character)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.SPACE_SEPARATOR,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR -> false;
            default -> true;
        };
    }
}
