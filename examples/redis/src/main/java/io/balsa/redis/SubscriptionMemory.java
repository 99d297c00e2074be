package io.balsa.redis;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** What the names take of the heap that one client listens to. It is part of {@link ClientMemory}. Any thread. */
final class SubscriptionMemory {
    /** Of a name beside its bytes: its places in the tables of the connection and of the node. */
    private static final int OVERHEAD = 400;

    private final ClientMemory all;
    private final long limit;
    private final AtomicLong taken = new AtomicLong();

    /** @param limit bytes that this client may take */
    SubscriptionMemory(ClientMemory all, long limit) {
        this.all = all;
        this.limit = limit;
    }

    static long of(String name) {
        return OVERHEAD + name.length();
    }

    /** Takes so much. @return what the client is told when there is not as much; null when there is */
    @Nullable
    String take(long bytes) {
        if (bytes > limit - taken.get()) {
            return ErrorText.TOO_MANY_SUBSCRIPTIONS;
        }
        if (!all.tryTakeToListen(bytes)) {
            return ErrorText.NO_MEMORY_FOR_SUBSCRIPTIONS;
        }
        taken.addAndGet(bytes);
        return null;
    }

    /** Gives so much back, or what is left after {@link #giveAll}. */
    void give(long bytes) {
        long before = taken.getAndUpdate(present -> Math.max(0, present - bytes));
        all.giveFromListening(Math.min(before, bytes));
    }

    void giveAll() {
        all.giveFromListening(taken.getAndSet(0));
    }
}
