package io.balsa.redis.script;

import static io.balsa.redis.script.Values.NIL;

import io.balsa.redis.script.Code.Chunk;
import java.util.Objects;

/** The functions of Lua that belong to no library, as far as they reach nothing outside of the script. */
final class BaseLibrary {
    private static final Native NEXT = Native.shared(BaseLibrary::next);
    private static final Native NEXT_INDEX = Native.shared(args -> {
        int next = args.intValue(2) + 1;
        Object value = args.table(1).get(next);
        return value == NIL ? Values.NONE : Values.all((double) next, value);
    });
    private static final Bytes TO_STRING = Bytes.constant("__tostring");
    private static final Bytes PROTECTED = Bytes.constant("__metatable");

    private BaseLibrary() {}

    static Library addTo(Library all) {
        return all.function("assert", BaseLibrary::require)
                .function("error", BaseLibrary::fail)
                .function("pcall", BaseLibrary::attempt)
                .function("xpcall", BaseLibrary::attemptWithHandler)
                .value("next", NEXT)
                .function("pairs", args -> Values.all(NEXT, args.table(1), NIL))
                .function("ipairs", args -> Values.all(NEXT_INDEX, args.table(1), 0.0))
                .function("rawequal", args -> Values.rawEquals(args.any(1), args.any(2)))
                .function("rawget", args -> args.table(1).get(args.any(2)))
                .function("rawset", BaseLibrary::set)
                .function("select", BaseLibrary::select)
                .function("setmetatable", BaseLibrary::setMetatable)
                .function("getmetatable", BaseLibrary::metatable)
                .function("tonumber", BaseLibrary::number)
                .function("tostring", args -> string(args.lua, args.any(1)))
                .function("type", args -> args.lua.string(Values.typeName(args.any(1))))
                .function("loadstring", args -> compile(args, args.string(1), args.string(1)))
                .function("load", BaseLibrary::load)
                .function("unpack", TableLibrary::unpack)
                .function("collectgarbage", BaseLibrary::collect)
                .function("gcinfo", args -> Math.floor(args.budget.measure() / 1024.0))
                .value("_VERSION", Bytes.constant("Lua 5.1"));
    }

    private static Object string(Interpreter lua, Object value) {
        Object handler = Operators.metamethod(value, TO_STRING);
        if (handler != NIL) {
            return Values.first(lua.call(handler, value));
        }
        lua.budget.charge(2 * Bytes.OVERHEAD);
        return Values.describe(value);
    }

    private static Object next(Args args) {
        Table table = args.table(1);
        int position = args.isNil(2) ? -1 : table.positionOf(args.get(2));
        if (position < 0 && !args.isNil(2)) {
            throw args.lua.error("invalid key to 'next'");
        }
        int next = table.next(position + 1, args.budget);
        return next < 0 ? NIL : Values.all(table.keyAt(next), table.valueAt(next));
    }

    private static Object require(Args args) {
        if (!Values.isTrue(args.any(1))) {
            throw args.error(
                    args.isNil(2) ? "assertion failed!" : args.string(2).toStringInC());
        }
        return args.from(1);
    }

    private static Object fail(Args args) {
        int level = args.intValue(2, 1);
        if (level <= 0 || !Values.isText(args.get(1))) {
            throw new LuaError(args.get(1));
        }
        Activation call = args.caller;
        // A frame that a tail call replaced is a level without a position.
        while (call != null && level > 1) {
            args.budget.step();
            level -= 1 + (call instanceof Frame frame ? frame.tailCalls : 0);
            call = call.caller;
        }
        String position = call == null || level < 1 ? "" : call.position();
        throw new LuaError(args.buffer().add(position).add(args.bytes(1)).finish());
    }

    /** Redis gives the text of an error reply in place of its table, and after any other table its field {@code err}. */
    private static Object attempt(Args args) {
        Object function = args.any(1);
        try {
            return Interpreter.prepend(true, args.lua.callAndUnwind(function, args.from(2)));
        } catch (LuaError e) {
            if (!(e.value instanceof Table table)) {
                return Values.all(false, e.value);
            }
            Object text = table.get(RedisLibrary.ERR);
            return Values.isText(text) ? Values.all(false, text) : Values.all(false, table, text);
        }
    }

    private static Object attemptWithHandler(Args args) {
        Object handler = args.any(2);
        try {
            return Interpreter.prepend(true, args.lua.callAndUnwind(args.get(1), Values.NONE));
        } catch (LuaError e) {
            try {
                return Values.all(false, Values.first(args.lua.callAndUnwind(handler, Values.all(e.value))));
            } catch (LuaError inHandler) {
                return Values.all(false, args.lua.string("error in error handling"));
            }
        }
    }

    private static Object set(Args args) {
        args.lua.operators.rawSet(args.table(1), args.any(2), args.any(3));
        return args.get(1);
    }

    private static Object select(Args args) {
        if (args.get(1) instanceof Bytes text && text.length() > 0 && text.array[0] == '#') {
            return args.count() - 1.0;
        }
        int index = args.intValue(1);
        int first = index < 0 ? args.count() + index : Math.min(index, args.count());
        if (first < 1) {
            throw args.bad(1, "index out of range");
        }
        return args.from(first + 1);
    }

    private static Object setMetatable(Args args) {
        Table table = args.table(1);
        if (args.count() < 2 || !args.isNil(2) && !(args.get(2) instanceof Table)) {
            throw args.bad(2, "nil or table expected");
        }
        if (Operators.metamethod(table, PROTECTED) != NIL) {
            throw args.error("cannot change a protected metatable");
        }
        args.lua.operators.requireWritable(table);
        table.metatable = args.isNil(2) ? null : args.table(2);
        return table;
    }

    private static Object metatable(Args args) {
        Object shown = Operators.metamethod(args.any(1), PROTECTED);
        return shown != NIL ? shown : Objects.requireNonNullElse(Operators.metatable(args.get(1)), NIL);
    }

    private static Object number(Args args) {
        int base = args.intValue(2, 10);
        if (base == 10) {
            return Objects.requireNonNullElse(Values.number(args.any(1)), NIL);
        }
        Bytes digits = args.string(1);
        if (base < Character.MIN_RADIX || base > Character.MAX_RADIX) {
            throw args.bad(2, "base out of range");
        }
        return Objects.requireNonNullElse(Numbers.parse(digits, base), NIL);
    }

    /** Takes a function that returns pieces of the source, or, as Lua 5.2 does, the source. */
    private static Object load(Args args) {
        Bytes name = Bytes.of("=(load)");
        if (args.get(1) instanceof Bytes source) {
            return compile(args, source, name);
        }
        Object reader = args.function(1);
        Buffer source = args.buffer();
        try {
            while (true) {
                Object piece = Values.first(args.lua.callAndUnwind(reader, Values.NONE));
                if (piece == NIL || piece.equals(Bytes.EMPTY)) {
                    return compile(args, args.keep(source.finish()), name);
                }
                if (!Values.isText(piece)) {
                    throw args.error("reader function must return a string");
                }
                source.add(Values.text(piece).array);
            }
        } catch (LuaError e) {
            return Values.all(NIL, e.value);
        }
    }

    private static Object compile(Args args, Bytes source, Bytes defaultName) {
        Chunk chunk = new Chunk((args.isNil(2) ? defaultName : args.string(2)).toStringInC(), source.length());
        args.budget.charge(chunk.size());
        try {
            return Closure.ofChunk(Compiler.compile(source.array, chunk, args.budget), args.lua.globals);
        } catch (ScriptException e) {
            return Values.all(NIL, args.lua.string(e.getMessage()));
        }
    }

    /** The JVM collects by itself, so only the count means something. */
    private static Object collect(Args args) {
        String option = args.isNil(1) ? "collect" : args.string(1).toStringInC();
        return switch (option) {
            case "count" -> args.budget.measure() / 1024.0;
            case "step" -> true;
            case "setpause", "setstepmul" -> 200.0;
            case "collect", "stop", "restart" -> 0.0;
            default -> throw args.bad(1, "invalid option '" + option + "'");
        };
    }
}
