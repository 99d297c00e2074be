package io.balsa.redis;

import io.balsa.redis.resp.Arguments;
import io.balsa.redis.store.Decimal;
import io.balsa.redis.store.Operation;
import io.balsa.redis.store.RequestEncoder;
import java.util.Locale;

/**
 * When a value is to expire, as the words of a command say it. What is relative stays so until the log gives it a time: no clock of a server
 * is asked.
 */
final class ExpiryOption {
    /** Later than any time that a log has; Redis refuses what its clock would carry beyond the largest number. */
    private static final long LATEST_NOW_MS = 1L << 43;

    private static final int MS_PER_SECOND = 1000;

    private int kind = Operation.NEVER;
    private boolean inSeconds;
    private int word;

    /** Takes the option at {@code i}, if it is one of expiry. @return how many words it has; 0 when it is none, or a second one */
    int take(Arguments words, int i) {
        int found = kindOf(words, i);
        if (found == 0 || isGiven() || i + 1 == words.count()) {
            return 0;
        }
        kind = found;
        inSeconds = words.is(i, "EX") || words.is(i, "EXAT");
        word = i + 1;
        return 2;
    }

    private static int kindOf(Arguments words, int i) {
        if (words.is(i, "EX") || words.is(i, "PX")) {
            return Operation.AFTER;
        }
        return words.is(i, "EXAT") || words.is(i, "PXAT") ? Operation.AT : 0;
    }

    /** Takes a word without a number: KEEPTTL, PERSIST. @return how many words it has; 0 when there was another option */
    int take(int withoutNumber) {
        if (isGiven()) {
            return 0;
        }
        kind = withoutNumber;
        word = -1;
        return 1;
    }

    /** The number is at {@code i}. */
    ExpiryOption of(int expiryKind, boolean seconds, int i) {
        kind = expiryKind;
        inSeconds = seconds;
        word = i;
        return this;
    }

    boolean isGiven() {
        return word != 0;
    }

    /**
     * Appends the expiry to a request.
     *
     * @param least number allowed
     * @return false after an error was answered
     */
    boolean write(Call call, RequestEncoder request, long least) {
        request.putByte(kind);
        if (word <= 0) {
            request.putLong(0);
            return true;
        }
        Arguments words = call.arguments;
        Long number = Decimal.parseOrNull(words.bytes(), words.offset(word), words.length(word));
        if (number == null) {
            call.error(ErrorText.NOT_AN_INTEGER);
            return false;
        }
        int factor = inSeconds ? MS_PER_SECOND : 1;
        long latest = kind == Operation.AT ? Long.MAX_VALUE : Long.MAX_VALUE - LATEST_NOW_MS;
        if (number < least || number > latest / factor || number < Long.MIN_VALUE / factor) {
            call.error(ErrorText.invalidExpiry(words.text(0).toLowerCase(Locale.ROOT)));
            return false;
        }
        request.putLong(number * factor);
        return true;
    }
}
