package io.balsa.redis;

import io.balsa.redis.resp.Arguments;
import io.balsa.redis.store.ValueType;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** What SCAN and its like are given: cursor [MATCH pattern] [COUNT count], and some [TYPE type] or [NOVALUES]. */
final class ScanWords {
    private static final int USUAL_COUNT = 10;
    private static final byte[] EVERYTHING = {'*'};

    private final Call call;
    private final int first;
    private int pattern;
    long cursor;
    int count = USUAL_COUNT;
    boolean hasValues = true;
    /** In lower case; null when it does not matter. */
    @Nullable
    String type;

    /** @param first word, which is the cursor */
    ScanWords(Call call, int first) {
        this.call = call;
        this.first = first;
    }

    /** Reads them. @param of what is scanned; null for the keys themselves @return false after an error was answered */
    boolean areRead(@Nullable ValueType of) {
        Arguments words = call.arguments;
        Long given = call.integer(first);
        if (given == null || given < 0) {
            call.error(ErrorText.INVALID_CURSOR);
            return false;
        }
        cursor = given;
        for (int i = first + 1; i < words.count(); i++) {
            boolean hasNext = i + 1 < words.count();
            if (hasNext && words.is(i, "MATCH")) {
                pattern = ++i;
            } else if (hasNext && words.is(i, "COUNT")) {
                if (!isCount(++i)) {
                    return false;
                }
            } else if (hasNext && of == null && words.is(i, "TYPE")) {
                type = words.text(++i).toLowerCase(Locale.ROOT);
            } else if (of == ValueType.HASH && words.is(i, "NOVALUES")) {
                hasValues = false;
            } else {
                call.error(ErrorText.SYNTAX);
                return false;
            }
        }
        return true;
    }

    /** Appends the pattern to the request. */
    void putPattern() {
        if (pattern == 0) {
            call.with(EVERYTHING);
        } else {
            call.with(pattern);
        }
    }

    private boolean isCount(int word) {
        Long given = call.integer(word);
        if (given == null || given < 1) {
            call.error(given == null ? ErrorText.NOT_AN_INTEGER : ErrorText.SYNTAX);
            return false;
        }
        count = (int) Math.min(given, Integer.MAX_VALUE);
        return true;
    }
}
