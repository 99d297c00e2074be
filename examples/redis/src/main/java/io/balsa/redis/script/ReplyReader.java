package io.balsa.redis.script;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.balsa.redis.resp.Real;
import java.util.Objects;

/** Turns a reply of the Redis protocol into what Lua scripts get for it. */
final class ReplyReader {
    private static final Bytes COUNTED = Bytes.constant("ignore_error_stats_update");

    private final Args call;
    private final Budget budget;
    private final byte[] reply;
    private int at;

    ReplyReader(Args call, byte[] reply) {
        this.call = call;
        this.budget = call.budget;
        this.reply = reply;
    }

    Object read() {
        byte type = reply[at++];
        String line = line();
        return switch (type) {
            case '+' -> Table.of(RedisLibrary.OK, call.lua.string(line), budget);
            case '-' -> error(line);
            case ':' -> (double) Long.parseLong(line);
            case '$' -> bulk(Integer.parseInt(line));
            case '=' -> verbatim(Integer.parseInt(line));
            case '*', '>' -> line.equals("-1") ? false : aggregate(type, Integer.parseInt(line));
            case '%' -> Table.of(RedisLibrary.MAP, aggregate(type, Integer.parseInt(line)), budget);
            case '~' -> Table.of(RedisLibrary.SET, aggregate(type, Integer.parseInt(line)), budget);
            case ',' -> Table.of(RedisLibrary.DOUBLE, Objects.requireNonNullElse(Real.parse(line), Double.NaN), budget);
            case '#' -> line.equals("t");
            case '_' -> Values.NIL;
            default -> throw new IllegalArgumentException("a reply of type " + (char) type);
        };
    }

    /** Redis marks the errors of commands, and scripts can see the mark. */
    private Table error(String text) {
        Table error = Table.of(RedisLibrary.ERR, call.lua.string(text), budget);
        error.put(COUNTED, true, budget);
        return error;
    }

    private String line() {
        int from = at;
        while (reply[at] != '\r') {
            at++;
        }
        at += 2;
        return new String(reply, from, at - 2 - from, ISO_8859_1);
    }

    private Object bulk(int length) {
        if (length < 0) {
            return false;
        }
        at += length + 2;
        return call.lua.string(reply, at - length - 2, length);
    }

    /** A text after its format, such as {@code txt:}. */
    private Object verbatim(int length) {
        at += 4;
        return bulk(length - 4);
    }

    /** Grows element by element as in Redis, because the order of {@code pairs} depends on that. */
    private Table aggregate(byte type, int size) {
        Table table = call.keep(Table.create(0, 0, budget));
        int kept = call.keptCount();
        for (int i = 1; i <= size; i++) {
            budget.step();
            Object key = type == '%' || type == '~' ? call.keep(read()) : (Object) (double) i;
            table.put(key, type == '~' ? true : call.keep(read()), budget);
            call.dropKept(kept);
        }
        return table;
    }
}
