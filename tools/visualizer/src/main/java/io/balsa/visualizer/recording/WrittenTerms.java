package io.balsa.visualizer.recording;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Which term each entry of a journal has. What lies before its beginning is not known, and committed: a snapshot reflects it. */
final class WrittenTerms {
    /** By the first index of each stretch of equal term. */
    private final NavigableMap<Long, Long> stretches = new TreeMap<>();

    /** From that index on entries have that term. */
    void add(long index, long term) {
        Map.Entry<Long, Long> last = stretches.lastEntry();
        if (last == null || last.getValue() != term) {
            stretches.put(index, term);
        }
    }

    void cutFrom(long index) {
        stretches.tailMap(index, true).clear();
    }

    /** The term of the last entry; 0 when it is not known. */
    long last() {
        Map.Entry<Long, Long> last = stretches.lastEntry();
        return last == null ? 0 : last.getValue();
    }

    /** The last index up to a given one to which two logs are equal: entries of equal index and term have equal logs before them (§5.3). */
    long agreement(WrittenTerms other, long index) {
        long equal = index;
        while (equal > 0) {
            Map.Entry<Long, Long> own = stretches.floorEntry(equal);
            Map.Entry<Long, Long> others = other.stretches.floorEntry(equal);
            if (own == null || others == null || own.getValue().equals(others.getValue())) {
                return equal;
            }
            // Terms never fall, so the log with the later one differs from the other since that term began.
            equal = (own.getValue() > others.getValue() ? own : others).getKey() - 1;
        }
        return 0;
    }
}
