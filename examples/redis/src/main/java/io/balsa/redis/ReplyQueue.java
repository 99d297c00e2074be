package io.balsa.redis;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * The answers of one connection in the order of its commands. Its reader adds, the node's loop completes in whatever order,
 * its sender takes from the front. Nobody holds a lock; reader and sender park, and whoever makes their condition true wakes
 * them.
 *
 * <p>Room for an answer is taken before its command is carried out: a client that does not read its answers is not read
 * either, and what it may hold is never exceeded.
 */
final class ReplyQueue {
    /** So much a connection holds without asking; what it takes beyond is rounded up to pieces of {@link #PIECE_BYTES}. */
    static final int FREE_BYTES = 8 * 1024;

    private static final int PIECE_BYTES = 64 * 1024;
    private static final long PAUSE_NS = 1_000_000;
    private static final long CLOSED = Long.MIN_VALUE / 2;
    private static final int NOTHING = -1;

    private final int maxPipeline;
    private final long outputBufferBytes;
    private final ClientMemory memory;
    private final AtomicLong granted = new AtomicLong(FREE_BYTES);

    /** Commands under way through the log, and queries under way. */
    private final AtomicInteger logged = new AtomicInteger();

    private final AtomicInteger queries = new AtomicInteger();
    /** Bytes of answers that have not been sent or are to come, and of the request that arrives. */
    private final AtomicLong held = new AtomicLong();

    private volatile int arriving;

    private volatile boolean overflown;
    private volatile boolean abandoned;

    /** Last one taken; its next is the front. Sender only, read by others only while the sender waits. */
    private Reply taken;
    /** Reader and loop add behind it. */
    private final AtomicReference<Reply> newest;

    private volatile @Nullable Thread waitingSender;
    private volatile @Nullable Thread waitingReader;
    private volatile int readerWaitsForLogged = NOTHING;
    private volatile int readerWaitsForQueries = NOTHING;
    private volatile long readerWaitsForHeld = NOTHING;

    ReplyQueue(int maxPipeline, long outputBufferBytes, ClientMemory memory) {
        this.maxPipeline = maxPipeline;
        this.outputBufferBytes = outputBufferBytes;
        this.memory = memory;
        taken = new Reply(this, new byte[0], false);
        newest = new AtomicReference<>(taken);
    }

    // Reader.

    /** Adds an answer that is complete, once there is room. Returns when there is memory for the next one. */
    void addLocal(byte[] bytes, boolean last) {
        int size = bytes.length + Reply.OVERHEAD;
        waitUntilAtMost(Integer.MAX_VALUE, Integer.MAX_VALUE, size);
        if (size <= FREE_BYTES) {
            hold(size);
        } else if (!mayHold(0, size)) {
            return;
        }
        Reply reply = new Reply(this, bytes, last);
        link(reply);
        wakeSender(reply);
        while (held.get() - arriving > FREE_BYTES && !abandoned && memory.isExceeded()) {
            LockSupport.parkNanos(this, PAUSE_NS);
        }
    }

    /**
     * Adds an answer that is to come, once there is room and nothing under way may overtake it or be overtaken: what goes through
     * the log waits for queries to be answered, and queries wait for what is in the log.
     *
     * @param longest bytes that the answer may have
     */
    Reply add(Reply.Kind kind, Shape shape, int version, int longest) {
        int size = longest + Reply.OVERHEAD;
        if (kind.isLogged()) {
            waitUntilAtMost(logged.get() < maxPipeline ? maxPipeline : maxPipeline / 2, 0, size);
            logged.incrementAndGet();
        } else {
            waitUntilAtMost(0, queries.get() < maxPipeline ? maxPipeline : maxPipeline / 2, size);
            queries.incrementAndGet();
        }
        hold(size);
        Reply reply = new Reply(this, kind, shape, version, size);
        link(reply);
        return reply;
    }

    /** Whether a query would have to wait for the log. */
    boolean hasLoggedUnderWay() {
        return logged.get() > 0;
    }

    /** Waits until nothing is in the log. Not for room: what takes it may stand behind the answer that the reader is making. */
    void awaitLogged() {
        waitUntil(0, Integer.MAX_VALUE, Long.MAX_VALUE);
    }

    /** The sender sees nothing behind a reply whose predecessor is not linked yet, and is woken when that is done. */
    private void link(Reply reply) {
        newest.getAndSet(reply).next = reply;
    }

    /** Says how much memory the request takes that is arriving; returns once there is so much. */
    void arriving(int bytes) {
        int more = bytes - arriving;
        if (more != 0) {
            arriving = bytes;
            hold(more);
            giveBack();
        }
    }

    /** One answer alone may be longer than all that the client may leave unread. */
    private void waitUntilAtMost(int loggedLimit, int queriesLimit, int size) {
        waitUntil(loggedLimit, queriesLimit, Math.max(0, outputBufferBytes - size) + arriving);
    }

    private void waitUntil(int loggedLimit, int queriesLimit, long heldLimit) {
        if (isAtMost(loggedLimit, queriesLimit, heldLimit)) {
            return;
        }
        readerWaitsForLogged = loggedLimit;
        readerWaitsForQueries = queriesLimit;
        readerWaitsForHeld = heldLimit;
        waitingReader = Thread.currentThread();
        while (!isAtMost(loggedLimit, queriesLimit, heldLimit) && !abandoned) {
            LockSupport.park(this);
        }
        waitingReader = null;
    }

    private boolean isAtMost(int loggedLimit, int queriesLimit, long heldLimit) {
        return logged.get() <= loggedLimit && queries.get() <= queriesLimit && held.get() <= heldLimit;
    }

    /** Takes from what all clients share, and waits while they have too much; who reads nothing then is closed. */
    private void hold(int size) {
        long needed = held.addAndGet(size);
        for (long has = granted.get(); needed > has && !abandoned; has = granted.get()) {
            long more = Math.max(needed - has, PIECE_BYTES);
            if (memory.tryTake(more)) {
                if (granted.addAndGet(more) < 0) {
                    memory.give(more);
                }
            } else {
                LockSupport.parkNanos(this, PAUSE_NS);
            }
        }
    }

    // The node's loop.

    /**
     * Adds a message that the client did not ask for, behind the answers to all that was read of it. Never waits: a client that leaves too
     * much unread is closed, and so is one for which there is no memory.
     */
    void push(byte[] message) {
        if (abandoned) {
            return;
        }
        Reply reply = new Reply(this, message, false);
        if (mayHold(0, reply.size())) {
            link(reply);
            wakeSender(reply);
        }
    }

    // Whoever completes.

    /**
     * Counts what an answer really takes. The value may have become longer since room was taken; false when the client holds too
     * much besides, or all clients do, and the answer must be dropped. The queue has overflown before that answer is complete, so that the sender
     * never takes it for one.
     */
    boolean mayHold(long reserved, long size) {
        long now = held.addAndGet(size - reserved);
        if (size > reserved && (now - size - arriving > outputBufferBytes || !grant(size - reserved))) {
            overflown = true;
        }
        return !overflown;
    }

    /** Counts the buffer of the sender beyond the answers in it. @return as {@link #mayHold} */
    boolean mayHoldEncoded(long more) {
        held.addAndGet(more);
        if (!grant(more)) {
            overflown = true;
        }
        return !overflown;
    }

    /** Takes shared memory for bytes that were just added, and not for those that the reader is waiting for. */
    private boolean grant(long added) {
        long lacking = Math.min(added, held.get() - granted.get());
        if (lacking <= 0 || abandoned) {
            return true;
        }
        if (overflown || !memory.tryTakeAtOnce(lacking)) {
            return false;
        }
        if (granted.addAndGet(lacking) < 0) {
            memory.give(lacking);
        }
        return true;
    }

    void completed(Reply reply) {
        (reply.kind.isLogged() ? logged : queries).decrementAndGet();
        wakeSender(reply);
        wakeReader();
    }

    private void wakeReader() {
        Thread reader = waitingReader;
        if (reader != null && isAtMost(readerWaitsForLogged, readerWaitsForQueries, readerWaitsForHeld)) {
            LockSupport.unpark(reader);
        }
    }

    private void wakeSender(Reply reply) {
        Thread sender = waitingSender;
        if (sender != null && taken.next == reply) {
            LockSupport.unpark(sender);
        }
    }

    // Sender.

    /** The front when it is complete, else null. */
    @Nullable
    Reply poll() {
        Reply front = taken.next;
        if (front == null || !front.isDone()) {
            return null;
        }
        taken = front;
        return front;
    }

    /** Waits for the front to be complete; null when the queue was abandoned. */
    @Nullable
    Reply take() {
        Reply front = poll();
        if (front != null || abandoned) {
            return front;
        }
        giveBack();
        waitingSender = Thread.currentThread();
        while ((front = poll()) == null && !abandoned) {
            LockSupport.park(this);
        }
        waitingSender = null;
        return front;
    }

    /** Says that answers were sent that took so much. */
    void released(long size) {
        held.addAndGet(-size);
        if (memory.isExceeded()) {
            giveBack();
        }
        wakeReader();
    }

    /** All of it: what many idle connections kept would be missing to the one that is not. */
    private void giveBack() {
        long has = granted.get();
        long spare = has - Math.max(FREE_BYTES, held.get());
        if (spare > 0 && granted.compareAndSet(has, has - spare)) {
            memory.give(spare);
        }
    }

    /** Gives everything back; nothing will be sent any more. */
    void end() {
        abandon();
        long has = granted.getAndSet(CLOSED);
        if (has > FREE_BYTES) {
            memory.give(has - FREE_BYTES);
        }
    }

    // Anyone.

    /** Nobody will send any more: whoever waits gives up. */
    void abandon() {
        abandoned = true;
        LockSupport.unpark(waitingSender);
        LockSupport.unpark(waitingReader);
    }

    boolean isAbandoned() {
        return abandoned;
    }

    /** Whether more gathered than the client may leave unread; answers are missing from then on. */
    boolean isOverflown() {
        return overflown;
    }

    /** Commands under way. */
    int underWay() {
        return logged.get() + queries.get();
    }

    /** Bytes of the request that is arriving, beyond what every connection has for that. */
    int arriving() {
        return arriving;
    }

    long heldBytes() {
        return held.get();
    }
}
