package io.balsa.redis;

import io.balsa.redis.resp.Arguments;
import io.balsa.redis.resp.Real;
import io.balsa.redis.store.Operation;
import io.balsa.redis.store.RequestEncoder;
import java.util.Arrays;
import java.util.Locale;

/**
 * Sorted sets to combine, in words: [destination] count key [key ...] [WEIGHTS weight [weight ...]] [AGGREGATE SUM|MIN|MAX] [WITHSCORES].
 */
final class CombiningWords {
    private final Call call;
    private final byte operation;
    private final boolean isStored;
    /** Of the word that says how many keys follow. */
    private final int countWord;

    private double[] weights = {};
    private int flags;

    CombiningWords(Call call, byte operation, boolean isStored) {
        this.call = call;
        this.operation = operation;
        this.isStored = isStored;
        this.countWord = isStored ? 2 : 1;
    }

    void carryOut() {
        if (!areKeysCounted() || !areOptionsRead()) {
            return;
        }
        RequestEncoder request = call.request(isStored ? Operation.SORTED_STORE : Operation.SORTED_COMBINE);
        if (isStored) {
            request.putVarint(MemberCommands.longestAnswer(call));
            MemberCommands.mayStore(call, weights.length);
            call.with(1);
        }
        request.putByte(operation).putByte(flags).putVarint(weights.length);
        for (int i = 0; i < weights.length; i++) {
            request.putScore(weights[i]);
            call.with(countWord + 1 + i);
        }
        if (isStored) {
            call.write(Shape.PLAIN);
        } else {
            call.readApart((flags & Operation.WITH_SCORES) != 0 ? Shape.PAIRS : Shape.PLAIN);
        }
    }

    private boolean areKeysCounted() {
        Long count = call.integer(countWord);
        if (count == null) {
            return refuse(ErrorText.NOT_AN_INTEGER);
        }
        if (count < 1) {
            return refuse(ErrorText.noKeys(call.arguments.text(0).toLowerCase(Locale.ROOT)));
        }
        if (count > call.arguments.count() - countWord - 1) {
            return refuse(ErrorText.SYNTAX);
        }
        weights = new double[count.intValue()];
        Arrays.fill(weights, 1);
        return true;
    }

    private boolean areOptionsRead() {
        Arguments words = call.arguments;
        boolean isWeighted = operation != Operation.SET_DIFFERENCE;
        for (int i = countWord + 1 + weights.length; i < words.count(); i++) {
            int left = words.count() - i - 1;
            if (isWeighted && left >= weights.length && words.is(i, "WEIGHTS")) {
                if (!areWeightsRead(i + 1)) {
                    return refuse("ERR weight value is not a float");
                }
                i += weights.length;
            } else if (isWeighted && left >= 1 && words.is(i, "AGGREGATE") && isAggregate(i + 1)) {
                i++;
            } else if (!isStored && words.is(i, "WITHSCORES")) {
                flags |= Operation.WITH_SCORES;
            } else {
                return refuse(ErrorText.SYNTAX);
            }
        }
        return true;
    }

    private boolean areWeightsRead(int first) {
        for (int i = 0; i < weights.length; i++) {
            Double weight = Real.parse(call.arguments.text(first + i));
            if (weight == null) {
                return false;
            }
            weights[i] = weight;
        }
        return true;
    }

    private boolean isAggregate(int word) {
        flags &= ~(Operation.LEAST | Operation.GREATEST);
        if (call.arguments.is(word, "MIN")) {
            flags |= Operation.LEAST;
        } else if (call.arguments.is(word, "MAX")) {
            flags |= Operation.GREATEST;
        } else {
            return call.arguments.is(word, "SUM");
        }
        return true;
    }

    private boolean refuse(String error) {
        call.error(error);
        return false;
    }
}
