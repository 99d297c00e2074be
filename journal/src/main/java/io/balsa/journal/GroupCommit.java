package io.balsa.journal;

import io.balsa.spi.JournalException;
import java.io.IOException;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One sync for all that was written while the last one ran. The loop requests, one other thread syncs, the loop reads the
 * watermark. A failure is kept and nothing is synced after it: a sync that failed once may report success the next time
 * although pages were lost.
 */
final class GroupCommit implements JournalThreads.Sync, RecordStore.Listener {
    private final RecordStore store;
    private final VoteCopies votes;
    private final Queue<Long> rolled = new ConcurrentLinkedQueue<>();
    private volatile long segment;
    private volatile long requested;
    private volatile long durable;
    private volatile @Nullable JournalException failure;
    private volatile Runnable listener = () -> {};
    private volatile LongConsumer times = tookNs -> {};

    // Of the thread that syncs: what the present step covers.
    private long target;
    private long current;

    GroupCommit(RecordStore store, long position, VoteCopies votes) {
        this.votes = votes;
        this.store = store;
        this.requested = position;
        this.durable = position;
    }

    /** The loop writes to another segment from now on; the one before must be synced first. */
    void segmentBegins(long next) {
        if (segment != 0) {
            rolled.add(segment);
        }
        segment = next;
    }

    /** A segment was deleted: there is nothing to sync. Any thread. */
    void segmentEnds(long deleted) {
        rolled.remove(deleted);
    }

    /** Run after each sync, also one that failed, by the thread that syncs. */
    void onProgress(Runnable newListener) {
        listener = newListener;
    }

    /** Told how many nanoseconds each sync took, by the thread that syncs. */
    void onSync(LongConsumer newTimes) {
        times = newTimes;
    }

    /** Everything up to that position should become durable. */
    void request(long position) {
        requested = position;
    }

    @Override
    public boolean hasWork() {
        return requested > durable && failure == null;
    }

    @Override
    public void begin() {
        // In this order: a segment that rolls between the two reads is forced as the current one.
        target = requested;
        votes.beginSync();
        current = segment;
    }

    @Override
    public void complete() {
        long beganNs = System.nanoTime();
        try {
            for (Long before = rolled.poll(); before != null; before = rolled.poll()) {
                store.force(before);
            }
            store.force(current);
            // The mark first: it shares a file with the copy, whose sync then covers it too.
            store.mark(target);
            votes.write();
            durable = target;
            times.accept(System.nanoTime() - beganNs);
        } catch (IOException | RuntimeException | Error cause) {
            fail(failedSync(store.nameOf(current), cause));
        }
        listener.run();
    }

    private JournalException failedSync(String name, Throwable cause) {
        return new JournalException(
                "a sync of " + name + " failed (" + cause.getMessage() + "); nothing written after position " + durable
                        + " is acknowledged, the node must stop",
                cause);
    }

    /** Keeps the failure of a write, as that of a sync. @return what to throw */
    JournalException failedWrite(String name, Throwable cause) {
        JournalException failed = cause instanceof JournalException known
                ? known
                : new JournalException(
                        "a write to " + name + " failed (" + cause.getMessage() + "); the node must stop", cause);
        fail(failed);
        return failed;
    }

    @Override
    public void onFailedSync(String name, IOException cause) {
        fail(failedSync(name, cause));
        listener.run();
    }

    @Override
    public void onThreadFailure(Throwable cause) {
        fail(new JournalException(
                "the thread " + Thread.currentThread().getName() + " has failed (" + cause + "); the node must stop",
                cause));
        listener.run();
    }

    @Override
    public void onReady() {
        listener.run();
    }

    /** Keeps the first failure. Any thread. */
    synchronized void fail(JournalException cause) {
        if (failure == null) {
            failure = cause;
        }
    }

    /** Position up to which everything is durable. Any thread. */
    long durable() {
        return durable;
    }

    @Nullable
    JournalException failure() {
        return failure;
    }
}
