package io.balsa.api;

import org.agrona.DirectBuffer;

/** One committed command as a state machine sees it. A flyweight: valid only during the call that received it. */
public interface Command {
    /** Position in the log, from 1. */
    long index();

    /** Term of the leader that appended it. */
    long term();

    /**
     * The cluster time: milliseconds since the epoch, from the clock of the leader that appended the command, or from the majority's clocks
     * if the leader's is skewed. It never decreases from one entry to the next, except at {@link StateMachine#onTimeReset}. A state machine
     * must use no other clock.
     */
    long clusterTimeMs();

    /** Identity of the client session that submitted the command. */
    long session();

    /** Sequence number of the command within its session. */
    long sequence();

    /**
     * A read-only buffer that holds only the payload. Reading past its end throws {@link IndexOutOfBoundsException} on every replica.
     *
     * <p>This buffer checks bounds even with {@code -Dagrona.disable.bounds.checks=true}. With that flag, a buffer of your own that wraps
     * it does not, and reads zeros for about 64 KiB past the end: check {@link #length()} first.
     */
    DirectBuffer buffer();

    /** Where the payload begins in {@link #buffer()}. */
    int offset();

    /** Length of the payload in bytes. */
    int length();
}
