package io.balsa.internal.statemachine;

import io.balsa.internal.platform.FailureLog;
import io.balsa.spi.CommandNumber;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Keeps the results that sessions retain within {@code balsa.sessions.max-total-result-bytes} (Rule 91). The leader admits less as the limit
 * comes near. It cannot know the length of a result, so beyond the limit a replica drops results, and keeps that their commands were applied.
 * Each replica goes by its own limit: no hash covers retained results, and no later entry depends on them. Loop thread, where nothing else is
 * said.
 */
public final class ResultMemory {
    /** A session or group that retains no more than this is never held back. */
    private static final int SMALL_BYTES = 64 * 1024;

    /** However low the limit is, saving less than this in all is not worth refusing a client or forgetting an answer. */
    private static final int SMALL_TOTAL_BYTES = 512 * 1024;

    /** Dropping looks at every session, so it frees this fraction of the limit at once, and waits until as much was added. */
    private static final int STEPS = 8;

    private static final long DEFAULT_LIMIT = Runtime.getRuntime().maxMemory() / 4;
    private static final FailureLog LOG = new FailureLog("io.balsa.node");

    /** The groups of a host share one. */
    public static final class Total {
        /** Those that retain anything. */
        private final List<ResultMemory> groups = new ArrayList<>(0);

        private volatile long limit;
        private long bytes;
        private long addedSinceDrop;
        private long drops;
        private long droppedResults;

        /** Of sessions that were restored, and whose loops have not counted them yet. Guarded by this object. */
        private long restoredBytes;
    }

    /** A restore replaces them. */
    Sessions sessions;

    private Total total = new Total();
    private long held;

    /** Its part of {@link Total#restoredBytes}. */
    private volatile long restored;

    /** In {@link Total#groups}, while it holds anything. */
    private int slot;

    ResultMemory(Sessions sessions, long configuredLimit) {
        this.sessions = sessions;
        total.limit = configuredLimit == 0 ? DEFAULT_LIMIT : configuredLimit;
    }

    /** Before a restore, and before the first entry. */
    public void share(Total shared) {
        shared.limit = total.limit;
        total = shared;
    }

    /** In place of {@link #share}: the configured limit is not meant for these results, so they have the default to themselves. */
    public void keepApart() {
        total.limit = DEFAULT_LIMIT;
    }

    /** After each block of results, and once a turn. May drop the results of other groups. */
    public void update() {
        BlockPool pool = sessions.pool;
        long limit = limit();
        if (total.bytes >= limit / 2 && pool.freeBytes() > SMALL_BYTES) {
            pool.clear();
        }
        total.addedSinceDrop += pool.takeAddedBytes();
        total.droppedResults += pool.takeDropped();
        count(pool.retainedBytes() + pool.freeBytes());
        if (total.bytes > limit && total.addedSinceDrop > limit / STEPS) {
            drop(limit);
        }
    }

    /** The loop has ended. */
    public void close() {
        count(0);
    }

    private void count(long bytes) {
        List<ResultMemory> groups = total.groups;
        if (held == 0 && bytes > 0) {
            slot = groups.size();
            groups.add(this);
        } else if (held > 0 && bytes == 0) {
            groups.getLast().slot = slot;
            groups.set(slot, groups.getLast());
            groups.removeLast();
        }
        total.bytes += bytes - held;
        held = bytes;
        if (restored > 0) {
            reserveRestored(0);
        }
    }

    private void drop(long limit) {
        List<ResultMemory> groups = List.copyOf(total.groups);
        shrink(groups.stream().map(group -> group.sessions).toList(), limit - limit / STEPS);
        long dropped = 0;
        for (ResultMemory group : groups) {
            BlockPool pool = group.sessions.pool;
            pool.takeAddedBytes();
            dropped += pool.takeDropped();
            group.count(pool.retainedBytes());
        }
        total.addedSinceDrop = 0;
        total.droppedResults += dropped;
        if (dropped > 0) {
            LOG.warn(
                    "the results that sessions retain for retries exceed balsa.sessions.max-total-result-bytes = "
                            + limit + ", so " + dropped + " were dropped; a caller that lacks one of them is told that"
                            + " its command was applied",
                    ++total.drops);
        }
    }

    /**
     * Cuts the largest sessions down to a level, and lowers that until the rest fits. The level stays at an equal share or above. If answers
     * without results still take too much, the oldest are forgotten, as they are at {@code balsa.sessions.max-result-bytes}.
     */
    private static void shrink(List<Sessions> tables, long target) {
        tables.forEach(table -> table.pool.clear());
        long share =
                target / Math.max(1, tables.stream().mapToLong(Sessions::count).sum());
        long excess = tables.stream().mapToLong(Sessions::retainedBytes).sum() - target;
        for (long level = target; excess > 0 && level > 0; level = level > share ? Math.max(level / 2, share) : 0) {
            for (Sessions table : tables) {
                excess -= excess > 0 ? cut(table, level, excess) : 0;
            }
        }
        if (excess > 0 && target + excess > SMALL_TOTAL_BYTES) {
            long maxBytes = Math.max(share, SMALL_BYTES);
            tables.forEach(table -> table.forEach(session -> session.forgetAnswers(maxBytes, table.pool)));
        }
    }

    /** @return the bytes that it has freed */
    private static long cut(Sessions table, long level, long wanted) {
        long before = table.retainedBytes();
        table.forEach(session -> {
            if (table.retainedBytes() > before - wanted) {
                long above = session.heapBytes() - level;
                if (above > 0) {
                    session.dropResults(Math.max(before - wanted, table.retainedBytes() - above), table.pool);
                }
            }
        });
        return before - table.retainedBytes();
    }

    /**
     * Limits the sessions of one snapshot while they are read. The groups of a host took their snapshots at different times, so each may hold
     * the whole limit. A thread that may wait.
     */
    final class RestoreLimit implements Consumer<Sessions> {
        private long leftAfterDrop;

        @Override
        public void accept(Sessions sessions) {
            long room = Math.max(limit() - reserveRestored(sessions.retainedBytes()), SMALL_BYTES);
            if (sessions.retainedBytes() > Math.max(room, leftAfterDrop + room / STEPS)) {
                shrink(List.of(sessions), room - room / STEPS);
                leftAfterDrop = sessions.retainedBytes();
            }
        }
    }

    /** @return what the other groups have reserved */
    private long reserveRestored(long bytes) {
        synchronized (total) {
            total.restoredBytes += bytes - restored;
            restored = bytes;
            return total.restoredBytes - bytes;
        }
    }

    /** From half the limit on, a session that retains much must acknowledge results before it adds more, unless it needs them to make progress. */
    public boolean admits(long session, long sequence, int count) {
        Session known = total.bytes < limit() / 2 ? null : sessions.find(session);
        long number = CommandNumber.number(sequence);
        long lowest = CommandNumber.lowest(sequence);
        return known == null
                || number == lowest
                || !known.results.areNew(number, 1)
                || known.results.expectedHeapBytes(lowest, number + count - 1) <= SMALL_BYTES;
    }

    /** At the limit, what is left cannot be dropped, so there are no new sessions. A group that retains less than an equal share is exempt. */
    public boolean mayOpen() {
        long limit = Math.max(limit(), SMALL_TOTAL_BYTES);
        return total.bytes < limit || held <= SMALL_BYTES || held < limit / total.groups.size();
    }

    /** The heap that the node or host uses for retained results. */
    public long totalBytes() {
        return total.bytes;
    }

    /** The part of {@link #totalBytes} that could be dropped. Looks at every result. */
    public long droppableBytes() {
        long[] bytes = {0};
        for (ResultMemory group : total.groups) {
            group.sessions.forEach(session -> bytes[0] += session.droppableBytes());
        }
        return bytes[0];
    }

    /** By the node or host, since its start. */
    public long droppedResults() {
        return total.droppedResults;
    }

    private long limit() {
        return total.limit;
    }
}
