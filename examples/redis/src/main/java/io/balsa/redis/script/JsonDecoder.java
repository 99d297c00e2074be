package io.balsa.redis.script;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HexFormat;

/** {@code cjson.decode}. Unlike a strict parser, it passes on any bytes in strings and takes every number that {@code strtod} takes. */
final class JsonDecoder {
    /** The letters after a backslash, and the characters that they stand for. */
    static final String ESCAPES = "\"\\/bfnrt";

    static final String ESCAPED = "\"\\/\b\f\n\r\t";

    private static final int UNICODE_ESCAPE = 6;

    /** Named as in cjson's messages. */
    private enum Token {
        T_OBJ_BEGIN,
        T_OBJ_END,
        T_ARR_BEGIN,
        T_ARR_END,
        T_COLON,
        T_COMMA,
        T_STRING,
        T_NUMBER,
        T_BOOLEAN,
        T_NULL,
        T_END,
        T_ERROR
    }

    private final Args args;
    private final byte[] text;
    private int at;

    private Token token = Token.T_END;
    private int tokenStart;
    /** Of the token: its Lua value, or the reason of an error. */
    private Object value = Values.NIL;

    private JsonDecoder(Args args) {
        this.args = args;
        this.text = args.bytes(1);
    }

    static Object decode(Args args) {
        if (args.count() != 1) {
            throw args.bad(1, "expected 1 argument");
        }
        JsonDecoder decoder = new JsonDecoder(args);
        if (decoder.text.length >= 2 && (decoder.text[0] == 0 || decoder.text[1] == 0)) {
            throw args.error("JSON parser does not support UTF-16 or UTF-32");
        }
        decoder.next();
        Object result = decoder.value(1);
        decoder.require(decoder.next() == Token.T_END, "the end");
        return result;
    }

    private Object value(int depth) {
        return switch (token) {
            case T_STRING, T_NUMBER, T_BOOLEAN, T_NULL -> value;
            case T_OBJ_BEGIN, T_ARR_BEGIN -> table(token == Token.T_OBJ_BEGIN, depth);
            default -> throw unexpected("value");
        };
    }

    private Table table(boolean isObject, int depth) {
        if (depth > JsonEncoder.MAX_DEPTH) {
            throw args.error("Found too many nested data structures (" + depth + ") at character " + at);
        }
        Table table = args.keep(Table.create(0, 0, args.budget));
        int kept = args.keptCount();
        Token end = isObject ? Token.T_OBJ_END : Token.T_ARR_END;
        if (next() == end) {
            return table;
        }
        for (int index = 1; ; index++) {
            Object key = isObject ? key() : (Object) (double) index;
            table.put(key, args.keep(value(depth + 1)), args.budget);
            args.dropKept(kept);
            if (next() == end) {
                return table;
            }
            require(token == Token.T_COMMA, isObject ? "comma or object end" : "comma or array end");
            next();
        }
    }

    private Object key() {
        require(token == Token.T_STRING, "object key string");
        Object key = args.keep(value);
        require(next() == Token.T_COLON, "colon");
        next();
        return key;
    }

    private void require(boolean isFound, String expected) {
        if (!isFound) {
            throw unexpected(expected);
        }
    }

    private LuaError unexpected(String expected) {
        Object found = token == Token.T_ERROR ? value : token;
        return args.error("Expected " + expected + " but found " + found + " at character " + (tokenStart + 1));
    }

    private Token next() {
        while (" \t\r\n".indexOf(peek(0)) >= 0) {
            at++;
        }
        args.budget.scan(at - tokenStart);
        tokenStart = at;
        int punctuation = "{}[]:,".indexOf(peek(0));
        if (punctuation >= 0) {
            at++;
            token = Token.values()[punctuation];
        } else if (peek(0) == 0) {
            token = Token.T_END;
        } else {
            token = peek(0) == '"' ? string() : word();
        }
        return token;
    }

    private Token word() {
        int length = 0;
        while (peek(length) > ' ' && "{}[]:,\"".indexOf(peek(length)) < 0) {
            length++;
        }
        String word = new String(text, at, length, ISO_8859_1);
        if (word.startsWith("true") || word.startsWith("false")) {
            value = word.startsWith("true");
            at += value.toString().length();
            return Token.T_BOOLEAN;
        }
        if (word.startsWith("null")) {
            value = Values.JSON_NULL;
            at += "null".length();
            return Token.T_NULL;
        }
        var numeral = Numbers.NUMERAL.matcher(word);
        if (peek(0) == '.' || !numeral.lookingAt()) {
            return error(peek(0) == '-' || peek(0) == '+' ? "invalid number" : "invalid token");
        }
        value = Numbers.valueOf(numeral);
        at += numeral.end();
        return Token.T_NUMBER;
    }

    private Token string() {
        int kept = args.keptCount();
        Buffer out = args.buffer();
        at++;
        while (peek(0) != '"') {
            if (peek(0) == 0) {
                return error("unexpected end of string");
            } else if (peek(0) != '\\') {
                out.add(text[at++]);
            } else if (ESCAPES.indexOf(peek(1)) >= 0) {
                out.add(ESCAPED.charAt(ESCAPES.indexOf(peek(1))));
                at += 2;
            } else if (peek(1) != 'u') {
                return error("invalid escape code");
            } else if (!addUnicode(out)) {
                return error("invalid unicode escape code");
            }
        }
        at++;
        value = out.finish();
        args.dropKept(kept);
        return Token.T_STRING;
    }

    private boolean addUnicode(Buffer out) {
        int character = codeUnit(0);
        if (character < 0 || Character.isLowSurrogate((char) character)) {
            return false;
        }
        if (Character.isHighSurrogate((char) character)) {
            int low = codeUnit(UNICODE_ESCAPE);
            if (!Character.isLowSurrogate((char) low)) {
                return false;
            }
            character = Character.toCodePoint((char) character, (char) low);
        }
        at += UNICODE_ESCAPE * Character.charCount(character);
        out.add(Character.toString(character).getBytes(UTF_8));
        return true;
    }

    /** The value of the Unicode escape so far ahead; -1 for none. */
    private int codeUnit(int ahead) {
        int unit = peek(ahead) == '\\' && peek(ahead + 1) == 'u' ? 0 : -1;
        for (int i = ahead + 2; i < ahead + UNICODE_ESCAPE && unit >= 0; i++) {
            unit = HexFormat.isHexDigit(peek(i)) ? unit << 4 | HexFormat.fromHexDigit(peek(i)) : -1;
        }
        return unit;
    }

    private Token error(String reason) {
        tokenStart = at;
        value = reason;
        return Token.T_ERROR;
    }

    /** 0 beyond the end, as in C. */
    private int peek(int ahead) {
        return ahead < text.length - at ? text[at + ahead] & 0xff : 0;
    }
}
