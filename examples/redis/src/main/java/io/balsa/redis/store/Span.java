package io.balsa.redis.store;

/** Positions {@code from} up to but not {@code to}. */
record Span(int from, int to) {
    private static final Span NONE = new Span(0, 0);

    /** As Redis counts: both ends belong to it, negative ones count from the end, and what is beyond the ends is left out. */
    static Span of(long first, long last, int size) {
        long from = Math.max(0, first < 0 ? first + size : first);
        long to = Math.min(size, (last < 0 ? last + size : Math.min(last, size)) + 1);
        return from < to ? new Span((int) from, (int) to) : NONE;
    }

    int length() {
        return to - from;
    }

    /** The part of it that LIMIT asks for; everything behind the offset when the count is negative. */
    Span limited(long offset, long count, boolean isReversed) {
        if (offset < 0 || offset >= length() || count == 0) {
            return NONE;
        }
        int skipped = (int) offset;
        int kept = (int) (count < 0 ? length() - skipped : Math.min(count, length() - skipped));
        int start = isReversed ? to - skipped - kept : from + skipped;
        return new Span(start, start + kept);
    }
}
