package io.balsa.internal.core;

import io.balsa.codec.MessageHeaderEncoder;
import org.jspecify.annotations.Nullable;

/**
 * What the core asks the replica and the host around it, on the loop thread. It gets this at its construction, and reports in the other direction
 * through {@link RaftObserver}. The defaults describe a core that runs alone.
 *
 * @hidden Internal, not part of the API.
 */
public interface Surroundings {
    Surroundings NONE = new Surroundings() {};

    /** The host of a replica. */
    interface Host {
        /** What the hosts add to the ranks of the members; null for nothing. Asked once. */
        Condition.@Nullable Hosts conditions();

        /** Whether removed members may be added again, so that a removal in the log may be out of date (Rule 66). The host then enforces Rule 41. */
        boolean allowsReturns();

        /** Where members return, a replica ignores its own removal until this holds. */
        boolean mayLeave();

        /** Whether a log that this replica begins need not wait for every member's support of batches (Rule 37). */
        boolean mayFoundWithBatches();
    }

    /** Null on a node. It never changes. */
    default @Nullable Host host() {
        return null;
    }

    /** This node's wall clock, for its replies (Rule 33). */
    default long wallMs() {
        return 0;
    }

    /** The time for an entry that opens a term and may reset the cluster time (Rule 33). */
    default long majorityTimeMs() {
        return 0;
    }

    /** The cluster's version for the first entry of a log (Rule 80). The core asks only when it writes that entry. */
    default int firstVersion() {
        return MessageHeaderEncoder.SCHEMA_VERSION;
    }

    /** Whether the log is known to have a version whose forms this release writes. Until then a leader takes no commands (Rule 80). */
    default boolean isMigrated() {
        return true;
    }

    /** Whether another member has not been heard for some election timeouts. A change needs {@link Members#onConditionsChanged}. */
    default boolean isSilent(int member) {
        return false;
    }

    /** As {@link #isSilent}, for any member whose state has diverged (Rule 49). */
    default boolean isFenced(int member) {
        return false;
    }

    /** Whether a member cannot catch up, because no snapshot here has a witness (Rule 53). */
    default boolean withholdsSnapshots() {
        return false;
    }

    /** As {@link #isSilent}, for any member whose state machine is too old for the log (Rule 73). */
    default boolean isOutdated(int member) {
        return false;
    }
}
