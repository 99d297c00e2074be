package io.balsa.redis;

import io.balsa.redis.CommandSpec.Action;
import io.balsa.redis.CommandSpec.Doc;
import io.balsa.redis.CommandSpec.Keys;
import io.balsa.redis.resp.Arguments;
import io.balsa.redis.store.Operation;
import io.balsa.redis.store.RequestEncoder;
import java.util.List;

/** Commands that make keys expire, and tell when they do. */
final class ExpiryCommands {
    static final List<CommandSpec> ALL = List.of(
            write(
                    "expire",
                    -3,
                    key("1.0.0", "Sets a key to expire after seconds."),
                    c -> expire(c, Operation.AFTER, true)),
            write(
                    "pexpire",
                    -3,
                    key("2.6.0", "Sets a key to expire after milliseconds."),
                    c -> expire(c, Operation.AFTER, false)),
            write(
                    "expireat",
                    -3,
                    key("1.2.0", "Sets a key to expire at a second."),
                    c -> expire(c, Operation.AT, true)),
            write(
                    "pexpireat",
                    -3,
                    key("2.6.0", "Sets a key to expire at a millisecond."),
                    c -> expire(c, Operation.AT, false)),
            write("persist", 2, key("2.2.0", "Removes the expiry of a key."), ExpiryCommands::persist),
            write("setex", 4, value("2.0.0", "Sets a value that expires after seconds."), c -> set(c, true)),
            write("psetex", 4, value("2.6.0", "Sets a value that expires after milliseconds."), c -> set(c, false)),
            write("getex", -2, value("6.2.0", "Returns a value and changes its expiry."), ExpiryCommands::getAndExpire),
            read("ttl", key("1.0.0", "Returns the seconds that a key has left."), c -> left(c, Shape.SECONDS)),
            read("pttl", key("2.6.0", "Returns the milliseconds that a key has left."), c -> left(c, Shape.PLAIN)),
            read("expiretime", key("7.0.0", "Returns the second at which a key expires."), c -> time(c, Shape.SECONDS)),
            read(
                    "pexpiretime",
                    key("7.0.0", "Returns the millisecond at which a key expires."),
                    c -> time(c, Shape.PLAIN)));

    private ExpiryCommands() {}

    private static CommandSpec write(String name, int arity, Doc doc, Action action) {
        return new CommandSpec(name, arity, List.of("write", "fast"), Keys.ONE, doc, action);
    }

    private static CommandSpec read(String name, Doc doc, Action action) {
        return new CommandSpec(name, 2, List.of("readonly", "fast"), Keys.ONE, doc, action);
    }

    private static Doc key(String since, String summary) {
        return new Doc("generic", since, summary);
    }

    private static Doc value(String since, String summary) {
        return new Doc("string", since, summary);
    }

    /** SETEX key time value. */
    private static void set(Call call, boolean inSeconds) {
        RequestEncoder request = call.request(Operation.SET_IF).putByte(0);
        if (new ExpiryOption().of(Operation.AFTER, inSeconds, 2).write(call, request, 1)) {
            request.putByte(Operation.ALWAYS).putVarint(0).putVarint(Integer.MAX_VALUE);
            call.with(1).with(3).write(Shape.PLAIN);
        }
    }

    /** GETEX key [EX seconds | PX milliseconds | EXAT time | PXAT time | PERSIST]. */
    private static void getAndExpire(Call call) {
        Arguments words = call.arguments;
        ExpiryOption expiry = new ExpiryOption();
        for (int i = 2; i < words.count(); ) {
            int taken = words.is(i, "PERSIST") ? expiry.take(Operation.NEVER) : expiry.take(words, i);
            if (taken == 0) {
                call.error(ErrorText.SYNTAX);
                return;
            }
            i += taken;
        }
        if (!expiry.isGiven()) {
            call.request(Operation.GET);
            call.with(1).read(Shape.PLAIN);
            return;
        }
        RequestEncoder request = call.request(Operation.GET_AND_EXPIRE);
        if (expiry.write(call, request, 1)) {
            request.putVarint(call.node.config().maxValueLength());
            call.with(1).write(Shape.PLAIN);
        }
    }

    /** EXPIRE key time [NX | XX | GT | LT], and its like. */
    private static void expire(Call call, int kind, boolean inSeconds) {
        Arguments words = call.arguments;
        int conditions = 0;
        for (int i = 3; i < words.count(); i++) {
            int condition = condition(words, i);
            if (condition == 0) {
                call.error("ERR Unsupported option " + words.shown(i, 64));
                return;
            }
            conditions |= condition;
        }
        if ((conditions & Operation.IF_STAYS) != 0 && conditions != Operation.IF_STAYS) {
            call.error("ERR NX and XX, GT or LT options at the same time are not compatible");
            return;
        }
        if ((conditions & Operation.IF_LATER) != 0 && (conditions & Operation.IF_EARLIER) != 0) {
            call.error("ERR GT and LT options at the same time are not compatible");
            return;
        }
        RequestEncoder request = call.request(Operation.EXPIRE).putByte(conditions);
        if (new ExpiryOption().of(kind, inSeconds, 2).write(call, request, Long.MIN_VALUE)) {
            call.with(1).write(Shape.PLAIN);
        }
    }

    private static int condition(Arguments words, int i) {
        if (words.is(i, "NX")) {
            return Operation.IF_STAYS;
        }
        if (words.is(i, "XX")) {
            return Operation.IF_EXPIRES;
        }
        if (words.is(i, "GT")) {
            return Operation.IF_LATER;
        }
        return words.is(i, "LT") ? Operation.IF_EARLIER : 0;
    }

    private static void persist(Call call) {
        call.request(Operation.EXPIRE).putByte(0).putByte(Operation.NEVER).putLong(0);
        call.with(1).write(Shape.PLAIN);
    }

    /** Through the log, which alone knows what time it is. */
    private static void left(Call call, Shape shape) {
        call.request(Operation.TIME_LEFT);
        call.with(1).readInLog(shape);
    }

    private static void time(Call call, Shape shape) {
        call.request(Operation.EXPIRY);
        call.with(1).read(shape);
    }
}
