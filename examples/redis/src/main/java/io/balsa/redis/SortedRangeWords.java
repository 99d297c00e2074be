package io.balsa.redis;

import io.balsa.redis.resp.Arguments;
import io.balsa.redis.resp.Real;
import io.balsa.redis.store.Operation;
import io.balsa.redis.store.RequestEncoder;
import io.balsa.redis.store.ScoreBound;
import org.jspecify.annotations.Nullable;

/** A range of a sorted set in words: key first last [BYSCORE|BYLEX] [REV] [LIMIT offset count] [WITHSCORES]. */
final class SortedRangeWords {
    private static final byte[] NOTHING = {};

    private final Call call;
    /** Of the key, which the bounds follow. */
    private final int keyWord;

    private int flags;
    private long offset;
    private long count = -1;
    private boolean isLimited;

    /** @param flags that the command itself means, as {@link Operation#SORTED_RANGE} has them */
    SortedRangeWords(Call call, int flags) {
        this(call, flags, 1);
    }

    /** @param keyWord of the key that the range is of */
    SortedRangeWords(Call call, int flags, int keyWord) {
        this.call = call;
        this.keyWord = keyWord;
        this.flags = flags;
    }

    /** Whether the range is stored under another key, which stands before its own. */
    private boolean isStored() {
        return keyWord > 1;
    }

    boolean hasScores() {
        return has(Operation.WITH_SCORES);
    }

    /** Reads what follows the bounds. @return false after an error was answered */
    boolean areOptionsRead(boolean isGeneral) {
        Arguments words = call.arguments;
        for (int i = keyWord + 3; i < words.count(); i++) {
            if (!isStored() && words.is(i, "WITHSCORES")) {
                flags |= Operation.WITH_SCORES;
            } else if (words.is(i, "LIMIT") && i + 2 < words.count()) {
                if (!isLimit(i + 1, i + 2)) {
                    return false;
                }
                i += 2;
            } else if (isGeneral && words.is(i, "REV")) {
                flags |= Operation.REVERSED;
            } else if (isGeneral && words.is(i, "BYSCORE")) {
                flags |= Operation.BY_SCORE;
            } else if (isGeneral && words.is(i, "BYLEX")) {
                flags |= Operation.BY_NAME;
            } else {
                return refuse(ErrorText.SYNTAX);
            }
        }
        if (has(Operation.BY_SCORE) && has(Operation.BY_NAME)) {
            return refuse(ErrorText.SYNTAX);
        }
        if (isLimited && !has(Operation.BY_SCORE) && !has(Operation.BY_NAME)) {
            return refuse("ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX");
        }
        if (hasScores() && has(Operation.BY_NAME)) {
            return refuse("ERR syntax error, WITHSCORES not supported in combination with BYLEX");
        }
        return true;
    }

    /** Begins a request with the whole range. @return false after an error was answered */
    boolean areBoundsPut(byte operation) {
        // From the highest to the lowest, the greater bound comes first, except that ranks are counted so too.
        boolean isSwapped = has(Operation.REVERSED) && (has(Operation.BY_SCORE) || has(Operation.BY_NAME));
        int least = keyWord + (isSwapped ? 2 : 1);
        int greatest = keyWord + (isSwapped ? 1 : 2);
        if (has(Operation.BY_NAME)) {
            if (!isName(least) || !isName(greatest)) {
                return refuse("ERR min or max not valid string range item");
            }
            put(operation, 0, 0);
            call.with(least).with(greatest);
            return true;
        }
        Long first = has(Operation.BY_SCORE) ? bound(least, false) : call.integer(least);
        Long last = has(Operation.BY_SCORE) ? bound(greatest, true) : call.integer(greatest);
        if (first == null || last == null) {
            return refuse(has(Operation.BY_SCORE) ? "ERR min or max is not a float" : ErrorText.NOT_AN_INTEGER);
        }
        put(operation, first, last);
        call.with(NOTHING).with(NOTHING);
        return true;
    }

    private void put(byte operation, long first, long last) {
        RequestEncoder request = call.request(operation);
        if (isStored()) {
            request.putVarint(MemberCommands.longestAnswer(call));
            MemberCommands.mayStore(call, 1);
            call.with(1);
        }
        request.putByte(flags).putLong(first).putLong(last).putLong(offset).putLong(count);
        call.with(keyWord);
    }

    private boolean isLimit(int offsetWord, int countWord) {
        Long givenOffset = call.integer(offsetWord);
        Long givenCount = call.integer(countWord);
        if (givenOffset == null || givenCount == null) {
            return refuse(ErrorText.NOT_AN_INTEGER);
        }
        offset = givenOffset;
        count = givenCount;
        isLimited = true;
        return true;
    }

    /** The bound of a score such as 1.5 or (1.5; null when it is none. */
    private @Nullable Long bound(int word, boolean isEnd) {
        String text = call.arguments.text(word);
        boolean isExclusive = text.startsWith("(");
        Double score = Real.parse(isExclusive ? text.substring(1) : text);
        if (score == null) {
            return null;
        }
        return isExclusive == isEnd ? ScoreBound.before(score) : ScoreBound.behind(score);
    }

    private boolean isName(int word) {
        Arguments words = call.arguments;
        int length = words.length(word);
        byte kind = length == 0 ? 0 : words.bytes()[words.offset(word)];
        return kind == '[' || kind == '(' || length == 1 && (kind == '-' || kind == '+');
    }

    private boolean has(int flag) {
        return (flags & flag) != 0;
    }

    private boolean refuse(String error) {
        call.error(error);
        return false;
    }
}
