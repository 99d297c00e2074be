package io.balsa.redis.script;

import static io.balsa.redis.script.Values.NIL;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One call of a native function: its arguments, counted from 1 and checked with Lua's messages, and what it is building. */
final class Args extends Activation {
    /** Values that a native function may return, as in Lua 5.1. */
    static final int MAX_RESULTS = 8000;

    final Interpreter lua;
    final Budget budget;
    private final Object[] values;
    private final List<Object> kept = new ArrayList<>();

    Args(@Nullable Activation caller, Interpreter lua, Object[] values) {
        super(caller);
        this.lua = lua;
        this.budget = lua.budget;
        this.values = values;
    }

    int count() {
        return values.length;
    }

    Object get(int i) {
        return i <= values.length ? values[i - 1] : NIL;
    }

    boolean isNil(int i) {
        return get(i) == NIL;
    }

    Object[] from(int i) {
        return Arrays.copyOfRange(values, Math.min(i - 1, values.length), values.length);
    }

    Object any(int i) {
        if (i > values.length) {
            throw bad(i, "value expected");
        }
        return get(i);
    }

    Bytes string(int i) {
        if (!Values.isText(get(i))) {
            throw wrongType(i, "string");
        }
        return Values.text(get(i));
    }

    byte[] bytes(int i) {
        return string(i).array;
    }

    double number(int i) {
        Double number = Values.number(get(i));
        if (number == null) {
            throw wrongType(i, "number");
        }
        return number;
    }

    long longValue(int i) {
        return Numbers.toLong(number(i));
    }

    long longValue(int i, long absent) {
        return isNil(i) ? absent : longValue(i);
    }

    int intValue(int i) {
        return (int) longValue(i);
    }

    int intValue(int i, int absent) {
        return isNil(i) ? absent : intValue(i);
    }

    Table table(int i) {
        if (get(i) instanceof Table table) {
            return table;
        }
        throw wrongType(i, "table");
    }

    Object function(int i) {
        if (!Values.isFunction(get(i))) {
            throw wrongType(i, "function");
        }
        return get(i);
    }

    /** Makes a value count as the script's memory until the function returns, or until {@link #dropKept}. */
    <T> T keep(T value) {
        kept.add(value);
        return value;
    }

    int keptCount() {
        return kept.size();
    }

    /** Forgets all but the first so many values that were kept. */
    void dropKept(int count) {
        kept.subList(count, kept.size()).clear();
    }

    Buffer buffer() {
        return keep(new Buffer(budget));
    }

    /** An error at the position of the caller. */
    LuaError error(String message) {
        return new LuaError(lua.string((caller == null ? "" : caller.position()) + message));
    }

    LuaError wrongType(int i, String expected) {
        return bad(i, expected + " expected, got " + (i > values.length ? "no value" : Values.typeName(get(i))));
    }

    LuaError bad(int i, String reason) {
        Variable callee = caller instanceof Frame frame ? Variable.called(frame, budget) : null;
        String name = callee == null ? "?" : callee.name();
        int shown = callee != null && callee.kind().equals("method") ? i - 1 : i;
        return error(
                shown == 0
                        ? "calling '" + name + "' on bad self (" + reason + ")"
                        : "bad argument #" + shown + " to '" + name + "' (" + reason + ")");
    }

    @Override
    long size() {
        return 20L * (values.length + kept.size());
    }

    @Override
    void trace(Census census) {
        census.add(caller);
        census.addAll(values);
        kept.forEach(census::add);
    }
}
