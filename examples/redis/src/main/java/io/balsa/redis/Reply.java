package io.balsa.redis;

import io.balsa.api.OutcomeHandler;
import io.balsa.api.Reason;
import io.balsa.redis.store.Result;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The answer to one command, in its place among the answers of its connection. Made by the reader, completed once by the
 * node's loop (or by the reader), sent by the sender.
 */
final class Reply implements OutcomeHandler {
    /** Where the answer comes from, which is what orders it against others. */
    enum Kind {
        /** The reader itself. */
        LOCAL,
        /** The log, and it may have changed something. */
        WRITE,
        /** The log, only to keep its place. */
        LOGGED_READ,
        /** A query. */
        QUERY;

        boolean isLogged() {
            return this == WRITE || this == LOGGED_READ;
        }
    }

    /** What is counted for holding a reply, beyond its bytes. */
    static final int OVERHEAD = 64;

    private static final byte[] NONE = {};
    private static final byte[][] SINGLES = new byte[256][];

    static {
        for (int i = 0; i < SINGLES.length; i++) {
            SINGLES[i] = new byte[] {(byte) i};
        }
    }

    private final ReplyQueue queue;
    final Kind kind;
    final Shape shape;
    /** Of the protocol, when the command was read. */
    final int version;
    /** Whether the connection ends after it. */
    final boolean last;

    private @Nullable Batch batch;
    private @Nullable StateRoom room;
    private int growth;
    /** What it takes of the memory of its connection; what it may take, until it is done. */
    private int size;

    volatile @Nullable Reply next;

    private byte[] bytes = NONE;
    private @Nullable Reason reason;
    private boolean unknown;
    private volatile boolean done;

    Reply(ReplyQueue queue, Kind kind, Shape shape, int version, int size) {
        this.queue = queue;
        this.kind = kind;
        this.shape = shape;
        this.version = version;
        this.last = false;
        this.size = size;
    }

    /** A finished one. @param bytes what is sent as it is */
    Reply(ReplyQueue queue, byte[] bytes, boolean last) {
        this.queue = queue;
        this.kind = Kind.LOCAL;
        this.shape = Shape.PLAIN;
        this.version = 2;
        this.last = last;
        this.bytes = bytes;
        this.size = bytes.length + OVERHEAD;
        this.done = true;
    }

    /** It is that of a transaction; null when not. To be said before it is submitted. */
    void answers(@Nullable Batch commands) {
        batch = commands;
    }

    @Nullable
    Batch batch() {
        return batch;
    }

    /** The write was let in and may add so much to the store; to be said before it is submitted. */
    void grows(StateRoom into, int by) {
        room = into;
        growth = by;
    }

    @Override
    public void onApplied(long correlationId, long index, DirectBuffer result, int offset, int length) {
        if (room != null) {
            room.applied(growth, index);
        }
        if (settle(length) && !queue.isAbandoned()) {
            bytes = length == 1 ? SINGLES[result.getByte(offset) & 0xff] : copy(result, offset, length);
        }
        finish();
    }

    /** The store keeps its answers within the limit, but a retry may reach a leader with a lower one. */
    @Override
    public void onResultTooLong(long correlationId, long index, long length) {
        onApplied(correlationId, index, new UnsafeBuffer(new byte[] {Result.ANSWER_TOO_LARGE}), 0, 1);
    }

    @Override
    public void onNotAppended(long correlationId, Reason why) {
        finishWithout(why);
    }

    @Override
    public void onUnknown(long correlationId, Reason why) {
        unknown = true;
        finishWithout(why);
    }

    boolean isDone() {
        return done;
    }

    /** What the store answered, or the reply itself when {@link Kind#LOCAL}. */
    byte[] bytes() {
        return bytes;
    }

    /** What it takes of the memory of its connection. */
    int size() {
        return size;
    }

    /** It was encoded: its bytes are needed no more. */
    void forget() {
        bytes = NONE;
        batch = null;
    }

    /** Why there is no answer; null when there is one. */
    @Nullable
    Reason reason() {
        return reason;
    }

    /** Whether nobody can say if the command was applied. */
    boolean isUnknown() {
        return unknown;
    }

    private void finishWithout(Reason why) {
        if (room != null) {
            room.release(growth);
        }
        settle(0);
        reason = why;
        finish();
    }

    private boolean settle(int length) {
        int reserved = size;
        size = length + OVERHEAD + (batch == null ? 0 : batch.heldBytes());
        return queue.mayHold(reserved, size);
    }

    private void finish() {
        done = true;
        queue.completed(this);
    }

    /** A handler's error is counted and no more, but this one is the whole process's. */
    private static byte[] copy(DirectBuffer result, int offset, int length) {
        byte[] copy;
        try {
            copy = new byte[length];
        } catch (OutOfMemoryError e) {
            Thread.UncaughtExceptionHandler handler = Thread.getDefaultUncaughtExceptionHandler();
            if (handler != null) {
                handler.uncaughtException(Thread.currentThread(), e);
            }
            throw e;
        }
        result.getBytes(offset, copy);
        return copy;
    }
}
