package io.balsa.redis.script;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.balsa.redis.script.Code.Chunk;
import java.io.ByteArrayOutputStream;
import java.util.Set;

/** Rewrites the few tokens of Lua 5.1 that LuaJ, a compiler of 5.2, reads differently. Lines keep their numbers. */
final class Dialect {
    /** Appended to names that only 5.2 reserves. */
    private static final String SUFFIX = "__lua_5_1_name";

    private static final Set<String> RESERVED = Set.of("goto", "_ENV");
    private static final Set<String> KEYWORDS = Set.of(
            "and break do else elseif end for function if in local or repeat return then until while".split(" "));
    private static final int LONGEST_SHOWN = 80;

    private final byte[] source;
    private final Budget budget;
    private int start;
    private int end;

    private Dialect(byte[] source, Budget budget) {
        this.source = source;
        this.budget = budget;
    }

    static byte[] translate(byte[] source, Chunk chunk, Budget budget) throws ScriptException {
        Dialect tokens = new Dialect(source, budget);
        ByteArrayOutputStream out = new ByteArrayOutputStream(source.length);
        int previous = 0;
        int copied = 0;
        while (tokens.next()) {
            out.write(source, copied, tokens.start - copied);
            out.writeBytes(tokens.translation(previous, chunk).getBytes(ISO_8859_1));
            copied = tokens.end;
            previous = tokens.end - tokens.start == 1 ? source[tokens.start] : 0;
        }
        out.write(source, copied, source.length - copied);
        return out.toByteArray();
    }

    /** Undoes the renaming in a constant, which the name of a field becomes. */
    static Bytes originalName(Bytes constant) {
        String text = constant.toString();
        String stem = text.endsWith(SUFFIX) ? text.substring(0, text.length() - SUFFIX.length()) : "";
        return RESERVED.contains(stem) ? Bytes.of(stem) : constant;
    }

    /** The last token that begins at or before a position. */
    static String tokenAt(byte[] source, int position, Budget budget) {
        Dialect tokens = new Dialect(source, budget);
        String token = "";
        while (tokens.next() && tokens.start <= position) {
            token = tokens.text();
        }
        return token.substring(0, Math.min(token.length(), LONGEST_SHOWN));
    }

    private String translation(int previous, Chunk chunk) throws ScriptException {
        String token = text();
        if (isNumeral()) {
            return numeral(token, previous, chunk);
        }
        if (source[start] == '"' || source[start] == '\'') {
            return withoutNewEscapes(token);
        }
        // Followed by a name, goto is the statement of 5.2, which stays available.
        boolean isJump = token.equals("goto") && previous != '.' && previous != ':' && isBeforeName();
        return RESERVED.contains(token) && !isJump ? token + SUFFIX : token;
    }

    private String numeral(String token, int previous, Chunk chunk) throws ScriptException {
        Double value = Numbers.parse(Bytes.of(token));
        if (value == null) {
            long line = new String(source, 0, end, ISO_8859_1).lines().count();
            throw new ScriptException(
                    chunk.nameInSyntaxError() + ":" + line + ": malformed number near '" + token + "'");
        }
        // LuaJ has no negative zero, so it must not fold a zero into a product or a negation.
        if (value == 0 && ("-*/".indexOf(previous) >= 0 || "*/".indexOf(at(following())) >= 0)) {
            return "(#'')";
        }
        boolean isHexadecimal = token.length() > 1 && (token.charAt(1) | 0x20) == 'x';
        return !isHexadecimal ? token : value.isInfinite() ? "1e999" : value.toString();
    }

    /** In 5.1 a backslash before any other character than these stands for that character. */
    private static String withoutNewEscapes(String literal) {
        StringBuilder out = new StringBuilder(literal.length());
        for (int i = 0; i < literal.length(); i++) {
            char next = literal.charAt(i);
            if (next == '\\' && i + 1 < literal.length()) {
                next = literal.charAt(++i);
                if ("abfnrtv\\\"'\r\n0123456789".indexOf(next) >= 0) {
                    out.append('\\');
                }
            }
            out.append(next);
        }
        return out.toString();
    }

    /** Moves to the next token, past blanks and comments. */
    private boolean next() {
        start = end;
        while (isBlank(at(start)) || at(start) == '-' && at(start + 1) == '-') {
            budget.step();
            start = isBlank(at(start)) ? start + 1 : endOfComment(start + 2);
        }
        if (start >= source.length) {
            return false;
        }
        end = Math.min(source.length, endOfToken());
        budget.scan(end - start);
        return true;
    }

    private int endOfToken() {
        int first = at(start);
        int to = start + 1;
        if (isNumeral()) {
            while (isDigit(at(to)) || at(to) == '.') {
                to++;
            }
            return endOfWord((at(to) | 0x20) == 'e' && "+-".indexOf(at(to + 1)) >= 0 ? to + 2 : to);
        } else if (isLetter(first)) {
            return endOfWord(to);
        } else if (first == '"' || first == '\'') {
            while (to < source.length && at(to) != first) {
                to += at(to) == '\\' ? 2 : 1;
            }
            return to + 1;
        } else if (first == '.' && at(to) == '.') {
            return at(to + 1) == '.' ? to + 2 : to + 1;
        }
        return "=~<>".indexOf(first) >= 0 && at(to) == '=' ? to + 1 : Math.max(to, endOfLongBracket(start));
    }

    private int endOfWord(int from) {
        int to = from;
        while (isLetter(at(to)) || isDigit(at(to))) {
            to++;
        }
        return to;
    }

    private int endOfComment(int from) {
        int to = endOfLongBracket(from);
        if (to == from) {
            while (to < source.length && at(to) != '\n' && at(to) != '\r') {
                to++;
            }
        }
        return to;
    }

    /** The end of {@code [==[ ... ]==]}; {@code from} when none begins there. */
    private int endOfLongBracket(int from) {
        int level = at(from) == '[' ? equalSigns(from + 1) : -1;
        if (level < 0 || at(from + 1 + level) != '[') {
            return from;
        }
        for (int to = from + level + 2; to < source.length; to++) {
            if (at(to) == ']' && equalSigns(to + 1) == level && at(to + 1 + level) == ']') {
                return to + level + 2;
            }
        }
        return source.length;
    }

    private int equalSigns(int from) {
        int count = 0;
        while (at(from + count) == '=') {
            count++;
        }
        return count;
    }

    private boolean isBeforeName() {
        int from = following();
        return isLetter(at(from)) && !KEYWORDS.contains(new String(source, from, endOfWord(from) - from, ISO_8859_1));
    }

    /** The position of the next character of the line that is not blank. */
    private int following() {
        int to = end;
        while (at(to) == ' ' || at(to) == '\t') {
            to++;
        }
        return to;
    }

    private String text() {
        return new String(source, start, end - start, ISO_8859_1);
    }

    private boolean isNumeral() {
        return isDigit(at(start)) || at(start) == '.' && isDigit(at(start + 1));
    }

    private int at(int position) {
        return position < source.length ? source[position] & 0xff : -1;
    }

    private static boolean isBlank(int character) {
        return character == ' ' || character >= '\t' && character <= '\r';
    }

    private static boolean isDigit(int character) {
        return character >= '0' && character <= '9';
    }

    private static boolean isLetter(int character) {
        return character == '_' || (character | 0x20) >= 'a' && (character | 0x20) <= 'z';
    }
}
