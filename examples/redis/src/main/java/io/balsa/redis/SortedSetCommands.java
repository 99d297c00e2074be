package io.balsa.redis;

import io.balsa.redis.CommandSpec.Action;
import io.balsa.redis.CommandSpec.Doc;
import io.balsa.redis.resp.Arguments;
import io.balsa.redis.resp.Real;
import io.balsa.redis.store.Operation;
import io.balsa.redis.store.RequestEncoder;
import io.balsa.redis.store.ValueType;
import java.util.List;

/** Commands on members of a sorted set; {@link SortedRangeCommands} has those on ranges. */
final class SortedSetCommands {
    private static final String READ = "readonly fast";
    private static final String WRITE = "write denyoom fast";
    private static final int UNCLEAR = Operation.IF_ABSENT | Operation.IF_PRESENT;
    private static final int COMPARING = Operation.IF_GREATER | Operation.IF_LESS;

    static final List<CommandSpec> ALL = List.of(
            spec("zadd", -4, WRITE, doc("1.2.0", "Gives members a score."), SortedSetCommands::add),
            spec("zincrby", 4, WRITE, doc("1.2.0", "Adds to the score of a member."), SortedSetCommands::increase),
            spec("zrem", -3, "write fast", doc("1.2.0", "Removes members."), SortedSetCommands::remove),
            spec("zscore", 3, READ, doc("1.2.0", "Returns the score of a member."), call -> scores(call, Shape.SCORE)),
            spec(
                    "zmscore",
                    -3,
                    READ,
                    doc("6.2.0", "Returns the scores of members."),
                    call -> scores(call, Shape.SCORES)),
            spec(
                    "zcard",
                    2,
                    READ,
                    doc("1.2.0", "Returns the number of members."),
                    call -> MemberCommands.count(call, ValueType.SORTED_SET)),
            spec("zrank", -3, READ, doc("2.0.0", "Returns the rank from the lowest score."), call -> rank(call, 0)),
            spec(
                    "zrevrank",
                    -3,
                    READ,
                    doc("2.0.0", "Returns the rank from the highest score."),
                    call -> rank(call, Operation.REVERSED)),
            spec(
                    "zpopmin",
                    -2,
                    "write fast",
                    doc("5.0.0", "Removes and returns the members with the lowest scores."),
                    call -> pop(call, 0)),
            spec(
                    "zpopmax",
                    -2,
                    "write fast",
                    doc("5.0.0", "Removes and returns the members with the highest scores."),
                    call -> pop(call, Operation.REVERSED)),
            spec(
                    "zscan",
                    -3,
                    "readonly",
                    doc("2.8.0", "Returns members incrementally."),
                    call -> MemberCommands.scan(call, ValueType.SORTED_SET)));

    private SortedSetCommands() {}

    private static CommandSpec spec(String name, int arity, String flags, Doc doc, Action action) {
        return CommandSpec.ofOneKey(name, arity, flags, doc, action);
    }

    private static Doc doc(String since, String summary) {
        return new Doc("sorted-set", since, summary);
    }

    /** ZADD key [NX|XX] [GT|LT] [CH] [INCR] score member [score member ...]. */
    private static void add(Call call) {
        int flags = 0;
        int first = 2;
        for (int flag = flag(call.arguments, first); flag != 0; flag = flag(call.arguments, first)) {
            flags |= flag;
            first++;
        }
        int words = call.arguments.count() - first;
        boolean isIncrement = (flags & Operation.INCREMENT) != 0;
        if (words <= 0 || words % 2 != 0) {
            call.error(ErrorText.SYNTAX);
        } else if ((flags & UNCLEAR) == UNCLEAR) {
            call.error("ERR XX and NX options at the same time are not compatible");
        } else if ((flags & COMPARING) == COMPARING || (flags & Operation.IF_ABSENT) != 0 && (flags & COMPARING) != 0) {
            call.error("ERR GT, LT, and/or NX options at the same time are not compatible");
        } else if (isIncrement && words > 2) {
            call.error("ERR INCR option supports a single increment-element pair");
        } else {
            add(call, flags, first);
        }
    }

    private static int flag(Arguments words, int i) {
        if (i >= words.count() || words.length(i) > 4) {
            return 0;
        }
        if (words.is(i, "NX")) {
            return Operation.IF_ABSENT;
        } else if (words.is(i, "XX")) {
            return Operation.IF_PRESENT;
        } else if (words.is(i, "GT")) {
            return Operation.IF_GREATER;
        } else if (words.is(i, "LT")) {
            return Operation.IF_LESS;
        } else if (words.is(i, "CH")) {
            return Operation.COUNT_CHANGED;
        }
        return words.is(i, "INCR") ? Operation.INCREMENT : 0;
    }

    private static void increase(Call call) {
        add(call, Operation.INCREMENT, 2);
    }

    /** @param first score, which a member follows */
    private static void add(Call call, int flags, int first) {
        RequestEncoder request = call.request(Operation.SORTED_ADD).putByte(flags);
        call.with(1);
        request.putVarint((call.arguments.count() - first) / 2);
        for (int i = first; i < call.arguments.count(); i += 2) {
            Double score = Real.parse(call.arguments.text(i));
            if (score == null) {
                call.error(ErrorText.NOT_A_FLOAT);
                return;
            }
            request.putScore(score);
            call.with(i + 1);
        }
        call.write((flags & Operation.INCREMENT) != 0 ? Shape.SCORE : Shape.PLAIN);
    }

    private static void remove(Call call) {
        call.request(Operation.SORTED_REMOVE);
        call.with(1).withList(2, 1).write(Shape.PLAIN);
    }

    private static void scores(Call call, Shape shape) {
        call.request(Operation.SORTED_SCORES);
        call.with(1).withList(2, 1).read(shape);
    }

    /** ZRANK key member [WITHSCORE]. */
    private static void rank(Call call, int flags) {
        if (call.arguments.count() == 4 && call.arguments.is(3, "WITHSCORE")) {
            call.request(Operation.SORTED_PLACE).putByte(flags);
            call.with(1).with(2).read(Shape.PLACE);
            return;
        }
        if (call.arguments.count() > 3) {
            call.error(
                    call.arguments.count() == 4
                            ? ErrorText.SYNTAX
                            : ErrorText.arity(flags == 0 ? "zrank" : "zrevrank"));
            return;
        }
        call.request(Operation.SORTED_RANK).putByte(flags);
        call.with(1).with(2).read(Shape.PLAIN);
    }

    /** ZPOPMIN key [count]. */
    private static void pop(Call call, int flags) {
        int count = MemberCommands.count(call, 2);
        if (count >= 0) {
            call.request(Operation.SORTED_POP)
                    .putByte(flags)
                    .putVarint(count)
                    .putVarint(MemberCommands.longestAnswer(call));
            call.with(1).write(call.arguments.count() == 2 ? Shape.PAIR : Shape.PAIRS);
        }
    }
}
