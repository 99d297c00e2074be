package io.balsa.internal.statemachine;

import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Commands of a session whose numbers lie far apart. Slots for all numbers between them would take the memory of every replica, and a client
 * chooses its numbers. Loop thread.
 */
final class ScatteredCommands {
    private final TreeMap<Long, Kept> byNumber = new TreeMap<>();

    /** @param result null for a command that is never to be applied */
    record Kept(long index, long term, byte @Nullable [] result) {
        int length() {
            return result == null ? Session.NEVER : result.length;
        }
    }

    int size() {
        return byNumber.size();
    }

    boolean isThere(long number) {
        return byNumber.containsKey(number);
    }

    /** One that {@link #isThere}. */
    Kept get(long number) {
        return Objects.requireNonNull(byNumber.get(number));
    }

    void put(long number, Kept kept) {
        byNumber.put(number, kept);
    }

    /** The numbers from this one on, in their order. */
    List<Long> from(long first) {
        return List.copyOf(byNumber.tailMap(first).keySet());
    }

    /** Bytes of the results before a number. */
    long resultBytesBefore(long from) {
        return byNumber.headMap(from).values().stream()
                .mapToLong(kept -> Math.max(0, kept.length()))
                .sum();
    }

    /** Forgets those before a number. @return the bytes of their results */
    long release(long from) {
        long bytes = 0;
        while (!byNumber.isEmpty() && byNumber.firstKey() < from) {
            Kept first = Objects.requireNonNull(byNumber.pollFirstEntry()).getValue();
            bytes += Math.max(0, first.length());
        }
        return bytes;
    }
}
