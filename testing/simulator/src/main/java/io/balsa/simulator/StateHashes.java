package io.balsa.simulator;

import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/** The hash of the state after each command, as the first node to apply it had it. */
final class StateHashes {
    private long[] hashes = new long[256];
    private boolean[] isKnown = new boolean[256];

    private final Map<Long, StateHashes> otherFormats = new TreeMap<>();
    private boolean isIgnored;

    /** The hashes of the replicas whose states have that format; 0 stands for {@code stateHash()}. */
    StateHashes of(long format) {
        return format == 0 || isIgnored ? this : otherFormats.computeIfAbsent(format, _ -> new StateHashes());
    }

    /** Above every index that was given to {@link #agree}. */
    int capacity() {
        return otherFormats.values().stream().mapToInt(StateHashes::capacity).reduce(hashes.length, Math::max);
    }

    /** Combines the hashes of all formats at an index; 0 for none. */
    long at(int index) {
        long own = index < hashes.length ? hashes[index] : 0;
        return own
                + otherFormats.values().stream()
                        .mapToLong(other -> other.at(index))
                        .sum();
    }

    /** The hashes of a history that shares the entries up to that index. */
    StateHashes upTo(long index) {
        StateHashes prefix = new StateHashes();
        int length = (int) Math.min(index + 1, hashes.length);
        prefix.hashes = Arrays.copyOf(hashes, length);
        prefix.isKnown = Arrays.copyOf(isKnown, length);
        otherFormats.forEach((format, other) -> prefix.otherFormats.put(format, other.upTo(index)));
        return prefix;
    }

    /** From now on an index names no state: there may be several clusters. */
    void ignore() {
        isIgnored = true;
    }

    /** Whether no node had another hash after that index. */
    boolean agree(long index, long hash) {
        if (isIgnored) {
            return true;
        }
        int at = Math.toIntExact(index);
        if (at >= hashes.length) {
            int larger = Math.max(2 * hashes.length, at + 1);
            hashes = Arrays.copyOf(hashes, larger);
            isKnown = Arrays.copyOf(isKnown, larger);
        }
        if (!isKnown[at]) {
            isKnown[at] = true;
            hashes[at] = hash;
        }
        return hashes[at] == hash;
    }
}
