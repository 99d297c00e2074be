package io.balsa.internal.client;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** One message of the state machine to a session. A flyweight: valid only during the call that is given it. Loop thread. */
public final class SessionMessage {
    /** Instead of a number of messages: the session is not open. */
    public static final long ENDED = -1;

    /** Instead of {@link #ENDED}: the state machine has ended the session. */
    public static final long EVICTED = -2;

    private long session;
    private long number;
    private long index;
    private DirectBuffer buffer = new UnsafeBuffer(0, 0);
    private int offset;
    private int length;

    /** @param number within the session, from 1 */
    public SessionMessage to(long session, long number) {
        this.session = session;
        this.number = number;
        return this;
    }

    /** Index of the entry that had it sent. */
    public SessionMessage at(long index) {
        this.index = index;
        return this;
    }

    public SessionMessage payload(DirectBuffer buffer, int offset, int length) {
        this.buffer = buffer;
        this.offset = offset;
        this.length = length;
        return this;
    }

    public long session() {
        return session;
    }

    public long number() {
        return number;
    }

    public long index() {
        return index;
    }

    public DirectBuffer buffer() {
        return buffer;
    }

    public int offset() {
        return offset;
    }

    public int length() {
        return length;
    }
}
