package io.balsa.redis.script;

import org.jspecify.annotations.Nullable;

/**
 * Lua values are plain objects: {@link #NIL}, {@code Boolean}, {@code Double}, {@link Bytes}, {@link Table}, {@link Closure}, {@link Native} and
 * {@link #JSON_NULL}.
 */
final class Values {
    private enum Constant {
        NIL,
        JSON_NULL
    }

    static final Object NIL = Constant.NIL;
    /** {@code cjson.null}, the only userdata. */
    static final Object JSON_NULL = Constant.JSON_NULL;
    /** No results. */
    static final Object[] NONE = {};

    private Values() {}

    static Object[] all(Object... values) {
        return values;
    }

    static Object first(Object[] values) {
        return values.length == 0 ? NIL : values[0];
    }

    static boolean isTrue(Object value) {
        return value instanceof Boolean bool ? bool : value != NIL;
    }

    static boolean isFunction(Object value) {
        return value instanceof Closure || value instanceof Native;
    }

    /** Whether it is a string or a number, which converts to one. */
    static boolean isText(Object value) {
        return value instanceof Bytes || value instanceof Double;
    }

    /** The string of a value for which {@link #isText} holds. */
    static Bytes text(Object value) {
        return value instanceof Double number ? Bytes.of(Numbers.format(number)) : (Bytes) value;
    }

    /** The number that a value is or spells; null for none. */
    static @Nullable Double number(Object value) {
        if (value instanceof Double number) {
            return number;
        }
        return value instanceof Bytes text ? Numbers.parse(text) : null;
    }

    static boolean rawEquals(Object a, Object b) {
        return a instanceof Double x ? b instanceof Double y && x.doubleValue() == y.doubleValue() : a.equals(b);
    }

    static String typeName(Object value) {
        return switch (value) {
            case Double _ -> "number";
            case Bytes _ -> "string";
            case Boolean _ -> "boolean";
            case Table _ -> "table";
            case Constant constant -> constant == NIL ? "nil" : "userdata";
            default -> "function";
        };
    }

    /** {@code tostring} without metamethods. */
    static Bytes describe(Object value) {
        if (isText(value)) {
            return text(value);
        }
        if (value == NIL || value instanceof Boolean) {
            return Bytes.of(value == NIL ? "nil" : value.toString());
        }
        String address = value == JSON_NULL ? "(nil)" : "0x" + Integer.toHexString(System.identityHashCode(value));
        return Bytes.of(typeName(value) + ": " + address);
    }
}
