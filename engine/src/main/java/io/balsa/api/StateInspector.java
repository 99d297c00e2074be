package io.balsa.api;

import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Access to a state whose structure is known, as in the typed layer. Called by the event loop and by the simulator.
 *
 * @hidden Internal, not part of the API.
 */
public interface StateInspector {
    /**
     * Identifies the layout of the state and the hash function. Replicas compare hashes of the same format only.
     *
     * @return 0 if replicas are to compare {@link StateMachine#stateHash} instead of {@link #beginHash}
     */
    long hashFormat();

    /**
     * Hashes the mutable parts of the state, and may leave large immutable parts for another thread.
     *
     * @param isOutOfTime asked now and then; true abandons the hash
     */
    PendingHash beginHash(BooleanSupplier isOutOfTime);

    /** Calls the state machine's own {@code stateHash()}, and keeps it from writing to a table. */
    default long ownHashOf(LongSupplier stateHash) {
        return stateHash.getAsLong();
    }

    /** A node takes the snapshots directly, with no wrapper that could hide {@link StateSnapshot#pausing}. */
    default void enablePauses() {}

    /**
     * Whether the snapshots that are taken from now on may hold tables as their pages. A node allows that only around its own call, because an
     * application may compare the bytes of the snapshots that it takes, and pages differ between replicas.
     */
    default void allowPages(boolean isAllowed) {}

    /** From now on, mistakes that a node would tolerate or detect later throw an {@link AssertionError}. For the simulator. */
    void enableTestChecks();

    /**
     * The hash of the state at one moment. Later commands do not change it.
     *
     * @hidden Internal, not part of the API.
     */
    interface PendingHash {
        /** Whether {@link #finish} has nothing left to compute. */
        boolean isDone();

        /** Returns the hash; 0 only if it was abandoned. Any thread. */
        long finish();
    }
}
