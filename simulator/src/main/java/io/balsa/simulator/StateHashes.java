package io.balsa.simulator;

import java.util.Arrays;

/** The hash of the state after each command, as the first node to apply it had it. */
final class StateHashes {
    private long[] hashes = new long[256];
    private boolean[] isKnown = new boolean[256];

    private boolean isIgnored;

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
