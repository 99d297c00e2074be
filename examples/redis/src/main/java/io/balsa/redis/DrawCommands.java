package io.balsa.redis;

import io.balsa.redis.CommandSpec.Doc;
import io.balsa.redis.CommandSpec.Keys;
import io.balsa.redis.store.Operation;
import io.balsa.redis.store.ValueType;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** Commands that return what they draw, and change nothing. */
final class DrawCommands {
    static final List<CommandSpec> ALL = List.of(
            spec("srandmember", "set", "1.0.0", "Returns random members.", DrawCommands::ofSet),
            spec(
                    "hrandfield",
                    "hash",
                    "6.2.0",
                    "Returns random fields.",
                    call -> draw(call, ValueType.HASH, "WITHVALUES", Shape.FIELDS)),
            spec(
                    "zrandmember",
                    "sorted-set",
                    "6.2.0",
                    "Returns random members.",
                    call -> draw(call, ValueType.SORTED_SET, "WITHSCORES", Shape.PAIRS)),
            new CommandSpec(
                    "randomkey",
                    1,
                    List.of("readonly"),
                    Keys.NONE,
                    new Doc("generic", "1.0.0", "Returns a random key."),
                    DrawCommands::key));

    private DrawCommands() {}

    private static CommandSpec spec(
            String name, String group, String since, String summary, CommandSpec.Action action) {
        return CommandSpec.ofOneKey(name, -2, "readonly", new Doc(group, since, summary), action);
    }

    private static long seed() {
        return ThreadLocalRandom.current().nextLong();
    }

    private static void key(Call call) {
        call.request(Operation.DRAW_KEY).putLong(seed());
        call.readApart(Shape.PLAIN);
    }

    /** SRANDMEMBER key [count]. */
    private static void ofSet(Call call) {
        if (call.arguments.count() > 3) {
            call.error(ErrorText.SYNTAX);
            return;
        }
        Long count = count(call, Long.MAX_VALUE);
        if (count != null) {
            call.request(Operation.SET_DRAW).putLong(seed()).putLong(count);
            call.with(1).readApart(call.arguments.count() == 2 ? Shape.FIRST : Shape.PLAIN);
        }
    }

    /** HRANDFIELD key [count [WITHVALUES]]. */
    private static void draw(Call call, ValueType type, String withValues, Shape shape) {
        int words = call.arguments.count();
        boolean hasValues = words == 4 && call.arguments.is(3, withValues);
        if (words > 3 && !hasValues) {
            call.error(ErrorText.SYNTAX);
            return;
        }
        Long count = count(call, hasValues ? Long.MAX_VALUE / 2 : Long.MAX_VALUE);
        if (count != null) {
            call.request(Operation.DRAW_MEMBERS)
                    .putByte(type.code())
                    .putByte(hasValues ? Operation.VALUES : 0)
                    .putLong(seed())
                    .putLong(count);
            Shape plain = words == 2 ? Shape.FIRST : Shape.PLAIN;
            call.with(1).readApart(hasValues ? shape : plain);
        }
    }

    /** The count behind the key, 1 when there is none; with a negative one a member may come again. Null after an error was answered. */
    private static @Nullable Long count(Call call, long most) {
        Long count = call.arguments.count() == 2 ? (Long) 1L : call.integer(2);
        if (count == null) {
            call.error(ErrorText.NOT_AN_INTEGER);
            return null;
        }
        if (count > most || count < -most) {
            call.error(most == Long.MAX_VALUE ? ErrorText.outOfRange(most) : "ERR value is out of range");
            return null;
        }
        return count;
    }
}
