package io.balsa.redis;

import io.balsa.redis.CommandSpec.Action;
import io.balsa.redis.CommandSpec.Doc;
import io.balsa.redis.CommandSpec.Keys;
import io.balsa.redis.store.Operation;
import io.balsa.redis.store.ValueType;
import java.util.List;

/** Union, intersection and difference of sets and of sorted sets. */
final class CombiningCommands {
    private static final byte UNION = Operation.SET_UNION;
    private static final byte INTERSECTION = Operation.SET_INTERSECTION;
    private static final byte DIFFERENCE = Operation.SET_DIFFERENCE;

    static final List<CommandSpec> ALL = List.of(
            ofSets("sinter", -2, "Returns what all sets have.", call -> read(call, INTERSECTION)),
            ofSets("sunion", -2, "Returns what any set has.", call -> read(call, UNION)),
            ofSets("sdiff", -2, "Returns what only the first set has.", call -> read(call, DIFFERENCE)),
            ofSets("sinterstore", -3, "Stores what all sets have.", call -> store(call, INTERSECTION)),
            ofSets("sunionstore", -3, "Stores what any set has.", call -> store(call, UNION)),
            ofSets("sdiffstore", -3, "Stores what only the first set has.", call -> store(call, DIFFERENCE)),
            counting("sintercard", "set", ValueType.SET),
            counting("zintercard", "sorted-set", ValueType.SORTED_SET),
            ofSorted("zunion", "Returns what any sorted set has.", UNION),
            ofSorted("zinter", "Returns what all sorted sets have.", INTERSECTION),
            ofSorted("zdiff", "Returns what only the first sorted set has.", DIFFERENCE),
            ofSorted("zunionstore", "Stores what any sorted set has.", UNION),
            ofSorted("zinterstore", "Stores what all sorted sets have.", INTERSECTION),
            ofSorted("zdiffstore", "Stores what only the first sorted set has.", DIFFERENCE));

    private CombiningCommands() {}

    private static CommandSpec ofSets(String name, int arity, String summary, Action action) {
        List<String> flags = arity == -2 ? List.of("readonly") : List.of("write", "denyoom");
        return new CommandSpec(name, arity, flags, Keys.ALL, new Doc("set", "1.0.0", summary), action);
    }

    private static CommandSpec counting(String name, String group, ValueType type) {
        Doc doc = new Doc(group, "7.0.0", "Counts the members that all have.");
        return new CommandSpec(
                name, -3, List.of("readonly", "movablekeys"), Keys.COUNTED, doc, call -> countCommon(call, type));
    }

    private static CommandSpec ofSorted(String name, String summary, byte operation) {
        boolean isStored = name.endsWith("store");
        String since = isStored && operation != DIFFERENCE ? "2.0.0" : "6.2.0";
        return new CommandSpec(
                name,
                isStored ? -4 : -3,
                isStored ? List.of("write", "denyoom", "movablekeys") : List.of("readonly", "movablekeys"),
                isStored ? Keys.ONE_AND_COUNTED : Keys.COUNTED,
                new Doc("sorted-set", since, summary),
                call -> new CombiningWords(call, operation, isStored).carryOut());
    }

    private static void read(Call call, byte operation) {
        call.request(operation);
        call.withList(1, 1).readApart(Shape.SET);
    }

    private static void store(Call call, byte operation) {
        call.request(Operation.SET_STORE).putByte(operation).putVarint(MemberCommands.longestAnswer(call));
        MemberCommands.mayStore(call, call.arguments.count() - 2);
        call.with(1).withList(2, 1).write(Shape.PLAIN);
    }

    /** SINTERCARD count key [key ...] [LIMIT most]. */
    private static void countCommon(Call call, ValueType type) {
        int words = call.arguments.count();
        Long keys = call.integer(1);
        if (keys == null || keys <= 0) {
            call.error(type == ValueType.SET ? "ERR numkeys should be greater than 0" : ErrorText.noKeys("zintercard"));
            return;
        }
        if (keys > words - 2) {
            call.error("ERR Number of keys can't be greater than number of args");
            return;
        }
        int behind = 2 + keys.intValue();
        Long most = 0L;
        if (behind < words) {
            if (behind != words - 2 || !call.arguments.is(behind, "LIMIT")) {
                call.error(ErrorText.SYNTAX);
                return;
            }
            most = call.integer(behind + 1);
        }
        if (most == null || most < 0) {
            call.error("ERR LIMIT can't be negative");
            return;
        }
        call.request(Operation.COUNT_COMMON).putByte(type.code()).putLong(most).putVarint(keys.intValue());
        for (int i = 2; i < behind; i++) {
            call.with(i);
        }
        call.readApart(Shape.PLAIN);
    }
}
