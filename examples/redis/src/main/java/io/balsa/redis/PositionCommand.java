package io.balsa.redis;

import io.balsa.redis.CommandSpec.Doc;
import io.balsa.redis.resp.Arguments;
import io.balsa.redis.store.Operation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** LPOS key element [RANK rank] [COUNT matches] [MAXLEN elements]. */
final class PositionCommand {
    static final List<CommandSpec> ALL = List.of(CommandSpec.ofOneKey(
            "lpos",
            -3,
            "readonly",
            new Doc("list", "6.0.6", "Returns where an element is."),
            call -> new PositionCommand(call).carryOut()));

    private final Call call;
    private long rank = 1;
    private long matches = -1;
    private long looks;

    private PositionCommand(Call call) {
        this.call = call;
    }

    private void carryOut() {
        for (int i = 3; i < call.arguments.count(); i += 2) {
            if (!isOptionRead(i)) {
                return;
            }
        }
        boolean isSingle = matches < 0;
        call.request(Operation.LIST_FIND)
                .putLong(rank)
                .putLong(isSingle ? 1 : matches)
                .putLong(looks);
        call.with(1).with(2).readApart(isSingle ? Shape.NUMBER : Shape.NUMBERS);
    }

    /** @return false after an error was answered */
    private boolean isOptionRead(int at) {
        Arguments words = call.arguments;
        boolean isRank = words.is(at, "RANK");
        boolean isCount = words.is(at, "COUNT");
        if (!isRank && !isCount && !words.is(at, "MAXLEN") || at + 1 == words.count()) {
            return refuse(ErrorText.SYNTAX);
        }
        Long number = call.integer(at + 1);
        if (isRank) {
            return isRankRead(number);
        }
        if (number == null || number < 0) {
            return refuse(isCount ? "ERR COUNT can't be negative" : "ERR MAXLEN can't be negative");
        }
        if (isCount) {
            matches = number;
        } else {
            looks = number;
        }
        return true;
    }

    private boolean isRankRead(@Nullable Long number) {
        if (number == null) {
            return refuse(ErrorText.NOT_AN_INTEGER);
        }
        if (number == Long.MIN_VALUE) {
            return refuse(ErrorText.outOfRange(Long.MAX_VALUE));
        }
        if (number == 0) {
            return refuse("ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ... or use"
                    + " negative to start from the end of the list");
        }
        rank = number;
        return true;
    }

    private boolean refuse(String error) {
        call.error(error);
        return false;
    }
}
