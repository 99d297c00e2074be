package io.balsa.internal.request;

import io.balsa.config.LimitsConfig;
import org.jspecify.annotations.Nullable;

/** The heap that a loop holds for remote clients, counted against {@code balsa.limits.max-client-buffer-bytes}. Loop thread. */
public final class ClientMemory {
    /** A quarter of the limit is kept for buffers up to this length, so that stalled clients do not hold up the others. */
    static final int SMALL_BUFFER = 128 * 1024;

    private static final int MIN_RESULTS = 8;

    /** The groups of a host share one. */
    public static final class Budget {
        private final long limit;
        private long used;
        private @Nullable Budget ofMembers;

        public Budget(LimitsConfig limits) {
            this(Math.max(
                    limits.clientBufferShare(), (long) MIN_RESULTS * Math.max(SMALL_BUFFER, limits.maxResultLength())));
        }

        private Budget(long limit) {
            this.limit = limit;
        }
    }

    private final Budget budget;
    private long held;
    private boolean isClosed;

    public ClientMemory(Budget budget) {
        this.budget = budget;
    }

    /** For the replies to one member. All members have as much again, so that stalled clients take none of it. */
    ClientMemory ofMember() {
        budget.ofMembers = budget.ofMembers == null ? new Budget(budget.limit) : budget.ofMembers;
        return new ClientMemory(budget.ofMembers);
    }

    /** Negative for what was released. */
    public void add(long bytes) {
        if (!isClosed) {
            held += bytes;
            budget.used += bytes;
        }
    }

    public long held() {
        return held;
    }

    /** Whether a buffer may grow to that length. The last one may exceed the limit. */
    public boolean allows(long length) {
        return budget.used < (length <= SMALL_BUFFER ? budget.limit : budget.limit / 4 * 3);
    }

    /** Whether buffers are to be released after each use. Otherwise they are kept, so that nothing is allocated. */
    public boolean isScarce() {
        return budget.used > budget.limit / 2;
    }

    /** The loop has ended, and all its buffers with it. */
    void close() {
        add(-held);
        isClosed = true;
    }
}
