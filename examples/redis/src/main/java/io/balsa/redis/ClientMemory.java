package io.balsa.redis;

import java.util.concurrent.atomic.AtomicLong;

/**
 * What all clients together hold of the heap: requests that have not arrived whole, and answers that are to come or were not
 * read. Any thread.
 */
final class ClientMemory {
    /** What a connection takes that has nothing under way: its buffers, two threads, and {@link ReplyQueue#FREE_BYTES}. */
    static final int OF_A_CONNECTION = 32 * 1024;

    private static final int KEPT_SHARE = 64;

    private final long limit;
    private final AtomicLong used = new AtomicLong();
    /** Of it, for subscriptions: nobody is closed for these. */
    private final AtomicLong listening = new AtomicLong();

    private volatile boolean wanted;

    ClientMemory(long limit) {
        this.limit = limit;
    }

    /** Takes so much; false when there is less left, and then somebody may have to go. One may always take when nobody has any. */
    boolean tryTake(long bytes) {
        return tryTake(bytes, limit);
    }

    /** For a reply that exists already, so that waiting would free nothing. Such replies may exceed the limit by a quarter. */
    boolean tryTakeAtOnce(long bytes) {
        return tryTake(bytes, limit + limit / 4);
    }

    /** Whether the limit is exceeded. Somebody may have to go then. */
    boolean isExceeded() {
        boolean isExceeded = used.get() > limit;
        if (isExceeded) {
            wanted = true;
        }
        return isExceeded;
    }

    /** The longest buffer that one of so many connections keeps between its commands, where no limit counts it. */
    long keptBytes(int connections) {
        return limit / KEPT_SHARE / Math.max(1, connections);
    }

    private boolean tryTake(long bytes, long most) {
        long before = used.getAndAdd(bytes);
        boolean fits = before == 0 || before + bytes <= most;
        if (!fits) {
            used.addAndGet(-bytes);
            wanted = true;
        }
        return fits;
    }

    /** As {@link #tryTake}, for as long as a client listens. At most half goes there, so that requests and answers have the rest. */
    boolean tryTakeToListen(long bytes) {
        boolean fits = listening.addAndGet(bytes) <= limit / 2 && tryTake(bytes);
        if (!fits) {
            listening.addAndGet(-bytes);
        }
        return fits;
    }

    void giveFromListening(long bytes) {
        listening.addAndGet(-bytes);
        give(bytes);
    }

    void give(long bytes) {
        used.addAndGet(-bytes);
    }

    /** Whether anybody found too little since the last call. */
    boolean wasWanted() {
        boolean was = wanted;
        wanted = false;
        return was;
    }

    long used() {
        return used.get();
    }

    long limit() {
        return limit;
    }
}
