package io.balsa.redis.script;

import static io.balsa.redis.script.Values.NIL;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.luaj.vm2.Lua;

/**
 * The operators of Lua 5.1, with their coercions, metamethods and error messages. An {@code origin} names an operand in such a message: it is a
 * register of the current frame, an {@link #upvalue}, or {@link #UNNAMED}.
 */
final class Operators {
    static final int UNNAMED = -1;
    static final Bytes CALL = Bytes.constant("__call");
    static final Bytes INDEX = Bytes.constant("__index");

    private static final Bytes NEW_INDEX = Bytes.constant("__newindex");
    private static final Bytes CONCAT = Bytes.constant("__concat");
    private static final Bytes EQUAL = Bytes.constant("__eq");
    private static final Bytes LESS = Bytes.constant("__lt");
    private static final Bytes LESS_OR_EQUAL = Bytes.constant("__le");
    /** In the order of the opcodes from {@code OP_ADD} on. */
    private static final Bytes[] ARITHMETIC = Arrays.stream("__add __sub __mul __div __mod __pow __unm".split(" "))
            .map(Bytes::constant)
            .toArray(Bytes[]::new);

    private static final int MAX_CHAIN = 100;

    private final Interpreter lua;
    private final Budget budget;

    Operators(Interpreter lua) {
        this.lua = lua;
        this.budget = lua.budget;
    }

    static int upvalue(int index) {
        return UNNAMED - 1 - index;
    }

    static @Nullable Table metatable(Object value) {
        return value instanceof Table table ? table.metatable : value instanceof Bytes ? Libraries.OF_STRINGS : null;
    }

    static Object metamethod(Object value, Bytes name) {
        Table metatable = metatable(value);
        return metatable == null ? NIL : metatable.get(name);
    }

    Object get(Object object, Object key, int origin) {
        budget.touch(key);
        Object current = object;
        for (int link = 0; link < MAX_CHAIN; link++) {
            Object value = current instanceof Table table ? table.get(key) : NIL;
            Object handler = value == NIL ? metamethod(current, INDEX) : NIL;
            if (handler == NIL) {
                if (current instanceof Table) {
                    return value;
                }
                throw typeError("index", current, link == 0 ? origin : UNNAMED);
            }
            if (Values.isFunction(handler)) {
                return Values.first(lua.call(handler, current, key));
            }
            current = handler;
        }
        throw lua.error("loop in gettable");
    }

    void set(Object object, Object key, Object value, int origin) {
        budget.touch(key);
        Object current = object;
        for (int link = 0; link < MAX_CHAIN; link++) {
            if (!(current instanceof Table table)) {
                throw typeError("index", current, link == 0 ? origin : UNNAMED);
            }
            Object handler = metamethod(table, NEW_INDEX);
            if (handler == NIL || table.get(key) != NIL) {
                rawSet(table, key, value);
                return;
            }
            requireKey(key);
            if (Values.isFunction(handler)) {
                lua.call(handler, table, key, value);
                return;
            }
            current = handler;
        }
        throw lua.error("loop in settable");
    }

    void rawSet(Table table, Object key, Object value) {
        requireWritable(table);
        requireKey(key);
        table.put(key, value, budget);
    }

    void requireWritable(Table table) {
        if (table.isReadOnly()) {
            throw lua.error("Attempt to modify a readonly table"
                    + (table == lua.globals ? "; declare variables and functions of a script as local" : ""));
        }
    }

    private void requireKey(Object key) {
        if (key == NIL || key instanceof Double number && number.isNaN()) {
            throw lua.error(key == NIL ? "table index is nil" : "table index is NaN");
        }
    }

    /** @param left and {@code right} are operands of the frame's instruction */
    Object arithmetic(int opcode, Frame frame, int left, int right) {
        Object a = frame.operand(left);
        Object b = frame.operand(right);
        if (a instanceof Double x && b instanceof Double y) {
            return calculate(opcode, x, y);
        }
        budget.touch(a);
        budget.touch(b);
        Double x = Values.number(a);
        Double y = Values.number(b);
        if (x != null && y != null) {
            return calculate(opcode, x, y);
        }
        Object handler = ofEither(a, b, ARITHMETIC[opcode - Lua.OP_ADD]);
        if (handler == NIL) {
            throw typeError("perform arithmetic on", x == null ? a : b, x == null ? left : right);
        }
        return Values.first(lua.call(handler, a, b));
    }

    private static double calculate(int opcode, double x, double y) {
        return switch (opcode) {
            case Lua.OP_ADD -> x + y;
            case Lua.OP_SUB -> x - y;
            case Lua.OP_MUL -> x * y;
            case Lua.OP_DIV -> x / y;
            case Lua.OP_MOD -> x - Math.floor(x / y) * y;
            case Lua.OP_POW -> Numbers.power(x, y);
            default -> -x;
        };
    }

    private static Object ofEither(Object a, Object b, Bytes name) {
        Object handler = metamethod(a, name);
        return handler == NIL ? metamethod(b, name) : handler;
    }

    Object length(Object value, int origin) {
        if (value instanceof Bytes text) {
            return (double) text.length();
        }
        if (value instanceof Table table) {
            return (double) table.length();
        }
        throw typeError("get length of", value, origin);
    }

    /** Concatenates temporary registers from the right, and clears them. */
    Object concat(Object[] registers, int first, int last) {
        int end = last;
        while (end > first) {
            int start = end - 1;
            if (Values.isText(registers[start]) && Values.isText(registers[end])) {
                while (start > first && Values.isText(registers[start - 1])) {
                    start--;
                }
                registers[start] = join(registers, start, end);
            } else {
                Object handler = ofEither(registers[start], registers[end], CONCAT);
                if (handler == NIL) {
                    int wrong = Values.isText(registers[start]) ? end : start;
                    throw typeError("concatenate", registers[wrong], wrong);
                }
                registers[start] = Values.first(lua.call(handler, registers[start], registers[end]));
            }
            Arrays.fill(registers, start + 1, end + 1, NIL);
            end = start;
        }
        Object result = registers[first];
        registers[first] = NIL;
        return result;
    }

    private Bytes join(Object[] registers, int first, int last) {
        long length = 0;
        for (int i = first; i <= last; i++) {
            registers[i] = Values.text(registers[i]);
            length += ((Bytes) registers[i]).length();
        }
        budget.charge(Bytes.OVERHEAD + length);
        byte[] joined = new byte[Budget.stringLength(length)];
        int at = 0;
        for (int i = first; i <= last; i++) {
            byte[] part = ((Bytes) registers[i]).array;
            System.arraycopy(part, 0, joined, at, part.length);
            at += part.length;
        }
        return new Bytes(joined);
    }

    boolean equal(Object a, Object b) {
        budget.touch(a);
        return Values.rawEquals(a, b)
                || a instanceof Table && b instanceof Table && Boolean.TRUE.equals(compareBy(EQUAL, a, b));
    }

    boolean less(Object a, Object b) {
        if (a instanceof Double x && b instanceof Double y) {
            return x < y;
        }
        if (a instanceof Bytes x && b instanceof Bytes y) {
            return compare(x, y) < 0;
        }
        Boolean result = compareBy(LESS, a, b);
        if (result == null) {
            throw orderError(a, b);
        }
        return result;
    }

    boolean lessOrEqual(Object a, Object b) {
        if (a instanceof Double x && b instanceof Double y) {
            return x <= y;
        }
        if (a instanceof Bytes x && b instanceof Bytes y) {
            return compare(x, y) <= 0;
        }
        Boolean result = compareBy(LESS_OR_EQUAL, a, b);
        if (result != null) {
            return result;
        }
        Boolean opposite = compareBy(LESS, b, a);
        if (opposite == null) {
            throw orderError(a, b);
        }
        return !opposite;
    }

    private int compare(Bytes a, Bytes b) {
        budget.touch(a);
        return Arrays.compareUnsigned(a.array, b.array);
    }

    /** Null unless both operands have the same metamethod. */
    private @Nullable Boolean compareBy(Bytes name, Object a, Object b) {
        Object handler = metamethod(a, name);
        if (handler == NIL || !Values.rawEquals(handler, metamethod(b, name))) {
            return null;
        }
        return Values.isTrue(Values.first(lua.call(handler, a, b)));
    }

    private LuaError orderError(Object a, Object b) {
        String left = Values.typeName(a);
        String right = Values.typeName(b);
        return lua.error(
                "attempt to compare " + (left.equals(right) ? "two " + left + " values" : left + " with " + right));
    }

    LuaError typeError(String action, Object value, int origin) {
        Variable variable = null;
        if (origin != UNNAMED && lua.top() instanceof Frame frame) {
            variable = origin >= 0
                    ? Variable.in(frame, origin, budget)
                    : new Variable(
                            "upvalue",
                            frame.code.captures().get(upvalue(origin)).name());
        }
        String type = "a " + Values.typeName(value) + " value";
        return lua.error("attempt to " + action + " " + (variable == null ? type : variable + " (" + type + ")"));
    }
}
