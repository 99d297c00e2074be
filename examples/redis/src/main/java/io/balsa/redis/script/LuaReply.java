package io.balsa.redis.script;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.balsa.redis.resp.ReplyWriter;

/** Writes what a script returned as the reply that Redis makes of it. The reply is charged to the script. */
final class LuaReply {
    private static final int DEEPEST = 1000;
    /** More than the type, a number and the line ends of one value take. */
    private static final int FRAMING = 48;

    private static final Bytes BIG_NUMBER = Bytes.constant("big_number");
    private static final Bytes VERBATIM = Bytes.constant("verbatim_string");
    private static final Bytes FORMAT = Bytes.constant("format");
    private static final Bytes STRING = Bytes.constant("string");

    private final ReplyWriter out;
    private final Interpreter lua;
    private final int lengthBefore;
    private long heldBytes;
    private int depth;

    LuaReply(ReplyWriter out, Interpreter lua) {
        this.out = out;
        this.lua = lua;
        this.lengthBefore = out.length();
    }

    void write(Object value) {
        makeRoom(value instanceof Bytes text ? text.length() : 0);
        switch (value) {
            case Bytes text -> out.bulk(text.array, 0, text.length());
            case Double number -> out.integer(Numbers.toLong(number));
            case Boolean bool -> bool(bool);
            case Table table -> table(table);
            default -> out.nil();
        }
    }

    private void makeRoom(int bytes) {
        long needed = (long) out.length() - lengthBefore + FRAMING + bytes;
        lua.budget.hold(needed - heldBytes);
        lua.budget.step();
        heldBytes = needed;
        Budget.stringLength(lengthBefore + needed);
    }

    private void bool(boolean value) {
        if (lua.protocol == 3 && out.version() == 3) {
            raw(value ? "#t" : "#f");
        } else if (value || lua.protocol == 3) {
            out.integer(value ? 1 : 0);
        } else {
            out.nil();
        }
    }

    private void table(Table table) {
        if (++depth > DEEPEST) {
            throw new LuaError(lua.string("reached lua stack limit: the reply is nested too deeply"));
        }
        if (table.get(RedisLibrary.ERR) instanceof Bytes error) {
            out.error(errorText(line(error)));
        } else if (table.get(RedisLibrary.OK) instanceof Bytes status) {
            out.status(line(status).replace('\r', ' ').replace('\n', ' '));
        } else if (table.get(RedisLibrary.DOUBLE) instanceof Double real) {
            out.real(real);
        } else if (table.get(BIG_NUMBER) instanceof Bytes digits) {
            bigNumber(digits);
        } else if (table.get(VERBATIM) instanceof Table verbatim
                && verbatim.get(FORMAT) instanceof Bytes format
                && verbatim.get(STRING) instanceof Bytes text) {
            verbatim(format, text);
        } else if (table.get(RedisLibrary.MAP) instanceof Table map) {
            entries(map, true);
        } else if (table.get(RedisLibrary.SET) instanceof Table set) {
            entries(set, false);
        } else {
            array(table);
        }
        depth--;
    }

    private static String errorText(String text) {
        int end = text.length();
        while (end > 0 && "\r\n".indexOf(text.charAt(end - 1)) >= 0) {
            end--;
        }
        return text.substring(0, end);
    }

    private String line(Bytes text) {
        makeRoom(text.length());
        return text.toStringInC();
    }

    private void bigNumber(Bytes digits) {
        makeRoom(digits.length());
        String text = digits.toString().replace('\r', ' ').replace('\n', ' ');
        if (out.version() == 3) {
            raw("(" + text);
        } else {
            write(Bytes.of(text));
        }
    }

    private void verbatim(Bytes format, Bytes text) {
        if (out.version() == 3) {
            String name = (line(format) + "   ").substring(0, 3);
            makeRoom(text.length());
            raw("=" + (text.length() + 4) + "\r\n" + name + ":" + text);
        } else {
            write(text);
        }
    }

    private void raw(String line) {
        byte[] bytes = (line + "\r\n").getBytes(ISO_8859_1);
        out.raw(bytes, 0, bytes.length);
    }

    /** Up to the first nil. */
    private void array(Table table) {
        int size = table.firstGap() - 1;
        out.array(size);
        for (int i = 1; i <= size; i++) {
            write(table.get(i));
        }
    }

    private void entries(Table table, boolean hasValues) {
        Budget budget = lua.budget;
        int size = 0;
        for (int at = table.next(0, budget); at >= 0; at = table.next(at + 1, budget)) {
            size++;
        }
        if (hasValues) {
            out.map(size);
        } else {
            out.set(size);
        }
        for (int at = table.next(0, budget); at >= 0; at = table.next(at + 1, budget)) {
            write(table.keyAt(at));
            if (hasValues) {
                write(table.valueAt(at));
            }
        }
    }
}
