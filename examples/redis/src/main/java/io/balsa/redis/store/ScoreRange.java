package io.balsa.redis.store;

import java.util.Arrays;

/** A range of a sorted set, as {@link Operation#SORTED_RANGE} describes it. A flyweight. */
final class ScoreRange {
    private final Name least = new Name();
    private final Name greatest = new Name();
    private int flags;
    private long first;
    private long last;
    private long offset;
    private long count;

    /** Reads all operands, the key among them. */
    void read(RequestReader request, Target<SortedSetValue> target) {
        flags = request.readByte();
        first = request.readLong();
        last = request.readLong();
        offset = request.readLong();
        count = request.readLong();
        target.readKey();
        least.read(request);
        greatest.read(request);
    }

    boolean isReversed() {
        return has(Operation.REVERSED);
    }

    boolean hasScores() {
        return has(Operation.WITH_SCORES);
    }

    /** What Redis calls the event when the range is removed. */
    String removal() {
        if (has(Operation.BY_SCORE)) {
            return "zremrangebyscore";
        }
        return has(Operation.BY_NAME) ? "zremrangebylex" : "zremrangebyrank";
    }

    /** The ranks, from the lowest score, of the members in the range. */
    Span ranks(SortedSetValue set) {
        int size = set.size();
        Span all;
        if (has(Operation.BY_SCORE)) {
            all = span(set.countBelow(first), set.countBelow(last));
        } else if (has(Operation.BY_NAME)) {
            all = span(rank(set, least, false), rank(set, greatest, true));
        } else if (isReversed()) {
            Span mirrored = Span.of(first, last, size);
            all = new Span(size - mirrored.to(), size - mirrored.from());
        } else {
            all = Span.of(first, last, size);
        }
        return all.limited(offset, count, isReversed());
    }

    private boolean has(int flag) {
        return (flags & flag) != 0;
    }

    private static Span span(int from, int to) {
        return new Span(from, Math.max(from, to));
    }

    /** How many members come before a bound such as [a, (a, - and +. */
    private static int rank(SortedSetValue set, Name bound, boolean isEnd) {
        byte kind = bound.length == 0 ? (byte) '-' : bound.bytes[0];
        if (kind != '[' && kind != '(') {
            return kind == '+' ? set.size() : 0;
        }
        byte[] name = Arrays.copyOfRange(bound.bytes, 1, bound.length);
        boolean isBehind = (kind == '[') == isEnd;
        // The next name after a name is the same with a zero byte.
        return set.countBefore(isBehind ? Arrays.copyOf(name, name.length + 1) : name);
    }
}
