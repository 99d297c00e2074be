package io.balsa.redis.script;

import io.balsa.redis.resp.ReplyWriter;
import java.util.List;

/** Runs scripts on the thread that calls it. */
public final class Run {
    private static final Bytes KEYS = Bytes.constant("KEYS");
    private static final Bytes ARGV = Bytes.constant("ARGV");
    private static final Bytes GLOBALS = Bytes.constant("_G");

    private final Budget budget;
    private final Commands commands;

    /** @param budget that the caller closes */
    public Run(Budget budget, Commands commands) {
        this.budget = budget;
        this.commands = commands;
    }

    /**
     * Runs the script once and writes what it returns. The reply stays charged to the budget.
     *
     * @throws ScriptException when it fails; a part of a reply may have been written
     */
    public void execute(Script script, List<byte[]> keys, List<byte[]> arguments, ReplyWriter out)
            throws ScriptException {
        Interpreter lua = new Interpreter(budget, commands);
        budget.root(lua);
        try {
            attempt(lua, script, keys, arguments, out);
        } catch (Stopped e) {
            throw ScriptException.stopped(e);
        } catch (StackOverflowError e) {
            throw new ScriptException("ERR stack overflow script: " + script.sha());
        } finally {
            budget.root(null);
        }
    }

    private void attempt(Interpreter lua, Script script, List<byte[]> keys, List<byte[]> arguments, ReplyWriter out)
            throws ScriptException {
        Args outermost = (Args) lua.top();
        define(lua, KEYS, keys);
        define(lua, ARGV, arguments);
        lua.globals.put(GLOBALS, lua.globals, budget);
        // In Redis a new global would stay for the next script.
        lua.globals.readOnly();
        try {
            Object result = Values.first(lua.call(Closure.ofChunk(script.code(), lua.globals)));
            new LuaReply(out, lua).write(outermost.keep(result));
        } catch (LuaError e) {
            String message = message(outermost.keep(e.value));
            budget.hold(message.length());
            throw new ScriptException(message + " script: " + script.sha() + ", on " + place(lua.top()) + ".");
        }
    }

    private void define(Interpreter lua, Bytes name, List<byte[]> values) {
        Table table = Table.create(0, 0, budget);
        lua.globals.put(name, table, budget);
        for (int i = 0; i < values.size(); i++) {
            Bytes value = new Bytes(values.get(i));
            budget.charge(value.size());
            table.put(i + 1, value, budget);
        }
    }

    /** Of the failed function, or of its caller if it is native. */
    private static String place(Activation failed) {
        Activation call = failed instanceof Args && failed.caller != null ? failed.caller : failed;
        if (call instanceof Frame frame) {
            return frame.code.chunk().name + ":" + frame.line();
        }
        return call.caller == null ? "@" + Script.NAME + ":1" : "=[C]:-1";
    }

    private static String message(Object error) {
        if (error instanceof Table table) {
            Object text = table.get(RedisLibrary.ERR);
            return Values.isText(text) ? Values.text(text).toStringInC() : "ERR unknown error";
        }
        return "ERR " + Values.describe(error).toStringInC();
    }
}
