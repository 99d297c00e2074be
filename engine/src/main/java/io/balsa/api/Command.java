package io.balsa.api;

import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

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

    /** Identity of the client session that submitted the command. It stays the same when a restarted client resumes the session. */
    long session();

    /**
     * Who submitted the command, as the leader authenticated it. It is stored in the log, so it is the same on every replica and on every
     * replay. A command from a member's own process has the name {@code member-ID} and the role {@code operate}.
     *
     * @return never null for a command that was appended with {@code balsa.security.mode = require}, and always null with {@code off}. With
     *     {@code prefer}, null for a plain-text client
     */
    default @Nullable Identity caller() {
        return null;
    }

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

    /**
     * Declares the reply to a typed command or query, as in {@code record Acquire(String name) implements Request, Returns<Granted>}. The
     * methods {@code execute} and {@code ask} of a typed client and of the test driver then return that type. The declaration is neither
     * sent nor stored.
     *
     * <p>A state machine that gives another reply fails in the test driver and in the simulator. On a node the command is applied, and
     * only its call fails.
     *
     * @param <T> the protocol's type of replies, or a subtype of it. It must not be left to a type variable of the command
     */
    interface Returns<T> {}
}
