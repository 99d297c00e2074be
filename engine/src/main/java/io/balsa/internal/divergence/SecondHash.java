package io.balsa.internal.divergence;

import io.balsa.internal.eventloop.BackgroundTasks;
import org.jspecify.annotations.Nullable;

/**
 * Hashes the state again if a snapshot follows the hash of the same index (Rule 53). A query or another thread can change a state while no entry is
 * applied, so a witness of the first hash is a witness of that snapshot only if the second is equal. The second hash is not reported.
 */
final class SecondHash {
    private final Checks checks;
    private final StateHasher hasher;

    /** Of the newest snapshot that may differ from the check at its index; 0 for none. */
    private long doubtedIndex;
    /** The same of the snapshots before it. */
    private long earlierIndex;

    private boolean isOwed;

    SecondHash(Checks checks, StateHasher hasher) {
        this.checks = checks;
        this.hasher = hasher;
    }

    /** A snapshot begins, and the hash of its index was taken before. */
    void onSnapshot(long index) {
        if (!hasher.isAbsent()) {
            earlierIndex = index == doubtedIndex ? earlierIndex : doubtedIndex;
            doubtedIndex = index;
            isOwed = true;
        }
    }

    /** Whether a state at that index waits for the hasher's share of time. */
    boolean isOwedAt(long index) {
        return isOwed && index == doubtedIndex && !hasher.isAbsent();
    }

    /** The state machine is between two entries, at that index. */
    void poll(long index, @Nullable BackgroundTasks tasks) {
        if (isOwedAt(index) && hasher.isReady()) {
            isOwed = false;
            onHash(index, hasher.hash(index, tasks));
        }
    }

    /** Returns whether the check at that index has a hash already, so that this is the second. */
    boolean onHash(long index, long hash) {
        int position = checks.find(index);
        long first = position == Checks.NONE ? 0 : Checks.stateHash(checks.bytes(), position * Checks.LENGTH);
        if (first != 0 && first == hash && index == doubtedIndex && !isOwed) {
            doubtedIndex = earlierIndex;
        }
        return first != 0;
    }

    void onRestored() {
        doubtedIndex = 0;
        isOwed = false;
    }

    /** The index up to which the snapshots have the state that led to that check. Only the newest doubt is known, so it counts for all checks before it. */
    long coveredBy(long checkIndex) {
        return checkIndex > 0 && checkIndex <= doubtedIndex ? checkIndex - 1 : checkIndex;
    }
}
