package io.balsa.redis;

import io.balsa.redis.CommandSpec.Action;
import io.balsa.redis.CommandSpec.Doc;
import io.balsa.redis.CommandSpec.Keys;
import io.balsa.redis.store.Operation;
import io.balsa.redis.store.ValueType;
import java.util.List;

/** Commands on sets. */
final class SetCommands {
    private static final String READ = "readonly fast";

    static final List<CommandSpec> ALL = List.of(
            spec("sadd", -3, "write denyoom fast", "Adds members.", call -> change(call, Operation.SET_ADD)),
            spec("srem", -3, "write fast", "Removes members.", call -> change(call, Operation.SET_REMOVE)),
            spec("smembers", 2, "readonly", "Returns all members.", SetCommands::getAll),
            spec(
                    "sismember",
                    3,
                    READ,
                    "Returns whether a member is in a set.",
                    call -> MemberCommands.has(call, ValueType.SET, Shape.NUMBER)),
            spec(
                    "smismember",
                    -3,
                    READ,
                    "Returns which members are in a set.",
                    call -> MemberCommands.has(call, ValueType.SET, Shape.NUMBERS)),
            spec("scard", 2, READ, "Returns the number of members.", call -> MemberCommands.count(call, ValueType.SET)),
            spec("spop", -2, "write fast", "Removes and returns random members.", SetCommands::pop),
            spec("smove", 4, "write fast", "Moves a member to another set.", SetCommands::move)
                    .with(Keys.TWO),
            spec(
                    "sscan",
                    -3,
                    "readonly",
                    "Returns members incrementally.",
                    call -> MemberCommands.scan(call, ValueType.SET)));

    private SetCommands() {}

    private static CommandSpec spec(String name, int arity, String flags, String summary, Action action) {
        String since = name.equals("sscan") ? "2.8.0" : name.equals("smismember") ? "6.2.0" : "1.0.0";
        return CommandSpec.ofOneKey(name, arity, flags, new Doc("set", since, summary), action);
    }

    private static void change(Call call, byte operation) {
        call.request(operation);
        call.with(1).withList(2, 1).write(Shape.PLAIN);
    }

    private static void getAll(Call call) {
        call.request(Operation.SET_GET_ALL);
        call.with(1).readApart(Shape.SET);
    }

    /** SPOP key [count]. */
    private static void pop(Call call) {
        int count = MemberCommands.count(call, 2);
        if (count < 0) {
            return;
        }
        boolean isSingle = call.arguments.count() == 2;
        call.request(Operation.SET_POP)
                .putByte(isSingle ? Operation.SINGLE : 0)
                .putVarint(count)
                .putVarint(MemberCommands.longestAnswer(call));
        call.with(1).write(isSingle ? Shape.PLAIN : Shape.SET);
    }

    private static void move(Call call) {
        call.request(Operation.SET_MOVE);
        call.with(1).with(2).with(3).write(Shape.PLAIN);
    }
}
