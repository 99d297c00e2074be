package io.balsa.api;

import org.agrona.DirectBuffer;

/** One committed command as a state machine sees it. A flyweight: valid only during the call that received it. */
public interface Command {
    /** Position in the log, from 1. */
    long index();

    /** Term of the leader that appended it. */
    long term();

    /**
     * The cluster's time: milliseconds since the epoch by the clock of the leader that appended the command, or by the
     * majority's if that one is far off. It never falls from one entry to the next, except at {@link StateMachine#onTimeReset}. The only
     * clock a state machine may use.
     */
    long clusterTimeMs();

    /** Identity of the client session that submitted the command. */
    long session();

    /** Number of the command within its session. */
    long sequence();

    /**
     * Buffer that holds the payload and nothing else. Read only. A read beyond it throws {@link IndexOutOfBoundsException},
     * on every replica alike.
     *
     * <p>In a JVM with {@code -Dagrona.disable.bounds.checks=true} that holds for the methods of this buffer. One of your own
     * that you wrap around it checks nothing there, and reads zeros for some 64 KiB beyond: check {@link #length()} first.
     */
    DirectBuffer buffer();

    /** Where the payload begins in {@link #buffer()}. */
    int offset();

    /** Length of the payload in bytes. */
    int length();
}
