package io.balsa.redis;

import io.balsa.redis.CommandSpec.Action;
import io.balsa.redis.CommandSpec.Doc;
import io.balsa.redis.CommandSpec.Keys;
import io.balsa.redis.store.Operation;
import java.util.List;

/** Commands on the members of a sorted set in a range of ranks, of scores, or of names. */
final class SortedRangeCommands {
    private static final int REVERSED = Operation.REVERSED;
    private static final int BY_SCORE = Operation.BY_SCORE;
    private static final int BY_NAME = Operation.BY_NAME;

    static final List<CommandSpec> ALL = List.of(
            spec("zrange", -4, doc("1.2.0", "Returns members in a range."), call -> range(call, 0, true)),
            spec(
                    "zrevrange",
                    -4,
                    doc("1.2.0", "Returns members by rank, from the highest score."),
                    call -> range(call, REVERSED, false)),
            spec("zrangebyscore", -4, doc("1.0.5", "Returns members by score."), call -> range(call, BY_SCORE, false)),
            spec(
                    "zrevrangebyscore",
                    -4,
                    doc("2.2.0", "Returns members by score, from the highest."),
                    call -> range(call, BY_SCORE | REVERSED, false)),
            spec("zrangebylex", -4, doc("2.8.9", "Returns members by name."), call -> range(call, BY_NAME, false)),
            spec(
                    "zrevrangebylex",
                    -4,
                    doc("2.8.9", "Returns members by name, from the last."),
                    call -> range(call, BY_NAME | REVERSED, false)),
            spec("zrangestore", -5, doc("6.2.0", "Stores members in a range."), SortedRangeCommands::store)
                    .with(Keys.TWO),
            spec("zcount", 4, doc("2.0.0", "Counts members by score."), call -> count(call, BY_SCORE)),
            spec("zlexcount", 4, doc("2.8.9", "Counts members by name."), call -> count(call, BY_NAME)),
            spec("zremrangebyrank", 4, doc("2.0.0", "Removes members by rank."), call -> remove(call, 0)),
            spec("zremrangebyscore", 4, doc("1.2.0", "Removes members by score."), call -> remove(call, BY_SCORE)),
            spec("zremrangebylex", 4, doc("2.8.9", "Removes members by name."), call -> remove(call, BY_NAME)));

    private SortedRangeCommands() {}

    private static CommandSpec spec(String name, int arity, Doc doc, Action action) {
        String reading = name.endsWith("count") ? "readonly fast" : "readonly";
        String flags = name.startsWith("zrem") ? "write" : name.endsWith("store") ? "write denyoom" : reading;
        return CommandSpec.ofOneKey(name, arity, flags, doc, action);
    }

    private static Doc doc(String since, String summary) {
        return new Doc("sorted-set", since, summary);
    }

    /** @param isGeneral whether words may say by what the range is and from where it goes */
    private static void range(Call call, int flags, boolean isGeneral) {
        SortedRangeWords words = new SortedRangeWords(call, flags);
        if (words.areOptionsRead(isGeneral) && words.areBoundsPut(Operation.SORTED_RANGE)) {
            call.readApart(words.hasScores() ? Shape.PAIRS : Shape.PLAIN);
        }
    }

    /** ZRANGESTORE destination key first last, and then as ZRANGE. */
    private static void store(Call call) {
        SortedRangeWords words = new SortedRangeWords(call, 0, 2);
        if (words.areOptionsRead(true) && words.areBoundsPut(Operation.SORTED_STORE_RANGE)) {
            call.write(Shape.PLAIN);
        }
    }

    private static void count(Call call, int flags) {
        if (new SortedRangeWords(call, flags).areBoundsPut(Operation.SORTED_COUNT)) {
            call.read(Shape.PLAIN);
        }
    }

    private static void remove(Call call, int flags) {
        if (new SortedRangeWords(call, flags).areBoundsPut(Operation.SORTED_REMOVE_RANGE)) {
            call.write(Shape.PLAIN);
        }
    }
}
