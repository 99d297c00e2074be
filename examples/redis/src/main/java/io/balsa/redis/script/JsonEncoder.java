package io.balsa.redis.script;

import java.util.HexFormat;

/** {@code cjson.encode}. */
final class JsonEncoder {
    /** Of nested arrays and objects, in both directions. */
    static final int MAX_DEPTH = 1000;

    static final Table LIBRARY = new Library()
            .function("encode", JsonEncoder::encode)
            .function("decode", JsonDecoder::decode)
            .value("null", Values.JSON_NULL)
            .build();

    /** Up to here an array may miss any elements. */
    private static final int MOST_SPARSE = 10;

    private final Args args;
    private final Buffer out;

    private JsonEncoder(Args args) {
        this.args = args;
        this.out = args.buffer();
    }

    private static Object encode(Args args) {
        if (args.count() != 1) {
            throw args.bad(1, "expected 1 argument");
        }
        JsonEncoder encoder = new JsonEncoder(args);
        encoder.value(args.get(1), 0);
        return encoder.out.finish();
    }

    private void value(Object value, int depth) {
        switch (value) {
            case Bytes text -> string(text.array);
            case Double number -> number(number);
            case Boolean bool -> out.add(bool.toString());
            case Table table -> table(table, depth + 1);
            default -> {
                if (Values.isFunction(value)) {
                    throw cannot(value, "type not supported");
                }
                out.add("null");
            }
        }
    }

    private void number(double number) {
        if (!Double.isFinite(number)) {
            throw cannot(number, "must not be NaN or Inf");
        }
        out.add(Numbers.format(number));
    }

    /** Whole positive keys make an array, with null for what is missing; an empty table is an object. */
    private void table(Table table, int depth) {
        if (depth > MAX_DEPTH) {
            throw args.error("Cannot serialise, excessive nesting (" + depth + ")");
        }
        int length = arrayLength(table);
        if (length > 0) {
            for (int i = 1; i <= length; i++) {
                out.add(i == 1 ? '[' : ',');
                value(table.get(i), depth);
            }
            out.add(']');
            return;
        }
        out.add('{');
        int first = table.next(0, args.budget);
        for (int at = first; at >= 0; at = table.next(at + 1, args.budget)) {
            out.add(at == first ? "" : ",");
            key(table.keyAt(at));
            value(table.valueAt(at), depth);
        }
        out.add('}');
    }

    private void key(Object key) {
        if (key instanceof Double number) {
            out.add('"');
            number(number);
            out.add('"');
        } else if (key instanceof Bytes text) {
            string(text.array);
        } else {
            throw cannot(key, "table key must be a number or string");
        }
        out.add(':');
    }

    /** 0 when the table is no array. */
    private int arrayLength(Table table) {
        double greatest = 0;
        int count = 0;
        for (int at = table.next(0, args.budget); at >= 0; at = table.next(at + 1, args.budget)) {
            if (!(table.keyAt(at) instanceof Double index) || index < 1 || index != Math.rint(index)) {
                return 0;
            }
            greatest = Math.max(greatest, index);
            count++;
        }
        if (greatest > MOST_SPARSE && greatest > 2.0 * count) {
            throw cannot(table, "excessively sparse array");
        }
        return (int) greatest;
    }

    private void string(byte[] text) {
        out.add('"');
        for (byte next : text) {
            int escape = JsonDecoder.ESCAPED.indexOf(next);
            if (escape >= 0) {
                out.add('\\').add(JsonDecoder.ESCAPES.charAt(escape));
            } else if (next >= 0 && next < ' ' || next == 0x7f) {
                out.add("\\u00").add(HexFormat.of().toHexDigits(next));
            } else {
                out.add(next);
            }
        }
        out.add('"');
    }

    private LuaError cannot(Object value, String reason) {
        return args.error("Cannot serialise " + Values.typeName(value) + ": " + reason);
    }
}
