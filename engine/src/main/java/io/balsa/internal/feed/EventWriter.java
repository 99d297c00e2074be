package io.balsa.internal.feed;

import io.balsa.internal.eventloop.BackgroundTasks;
import io.balsa.internal.platform.FailureLog;
import io.balsa.spi.EventStore;
import io.balsa.spi.EventStore.Span;
import java.io.IOException;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Writes and deletes the files of an {@link EventLog} in the background. Loop thread, except for {@link #drain}. */
final class EventWriter {
    private static final FailureLog LOG = new FailureLog("io.balsa.node");
    private static final long RETRY_NS = 200_000_000;

    private final Queue<EventRange> writes = new ConcurrentLinkedQueue<>();
    private final Queue<Span> deletions = new ConcurrentLinkedQueue<>();
    private final EventStore store;
    private final BackgroundTasks tasks;
    private volatile boolean isClosed;
    private boolean isWorking;
    private boolean wantsSync;
    private boolean isFailing;
    private long startedNs;
    private long failures;

    EventWriter(EventStore store, BackgroundTasks tasks) {
        this.store = store;
        this.tasks = tasks;
    }

    void write(EventRange range) {
        writes.add(range);
    }

    void delete(Span span) {
        deletions.add(span);
    }

    /** What is queued becomes durable soon. */
    void syncLater() {
        wantsSync = true;
    }

    /** No further file is written, so a snapshot that needs one fails. */
    void close() {
        isClosed = true;
    }

    /** Whether it needs turns of the loop. */
    boolean hasWaitingWork() {
        return !isWorking && (wantsSync || !writes.isEmpty() || !deletions.isEmpty());
    }

    boolean isDone() {
        return !isWorking && !hasWaitingWork();
    }

    void poll(long nowNs) {
        if (!hasWaitingWork() || (isFailing && nowNs - startedNs < RETRY_NS)) {
            return;
        }
        boolean syncs = wantsSync;
        wantsSync = false;
        isWorking = true;
        startedNs = nowNs;
        tasks.submit(() -> run(syncs), _ -> onEnded(false), failure -> {
            wantsSync |= syncs;
            onEnded(true);
            report(failure);
        });
    }

    private void report(Throwable failure) {
        LOG.failed("the feed's events could not be stored, and wait in memory; check the disk", ++failures, failure);
    }

    /** As {@link #drain}, on the loop. @return false if that has failed */
    boolean drainNow() {
        try {
            drain();
            return true;
        } catch (IOException failure) {
            report(failure);
            return false;
        }
    }

    private void onEnded(boolean hasFailed) {
        isWorking = false;
        isFailing = hasFailed;
    }

    private boolean run(boolean syncs) throws IOException {
        drain();
        if (syncs) {
            store.sync();
        }
        return syncs;
    }

    /** Does what is queued. A deletion precedes every write that was queued after it, because the two may name the same file. A thread that may wait. */
    synchronized void drain() throws IOException {
        for (int left = writes.size(); left > 0; left--) {
            EventRange next = writes.element();
            EventBlock block = next.block;
            deleteQueued();
            if (!next.isDropped) {
                if (isClosed || block == null) {
                    throw new IOException("the replica has ended before its events were stored");
                }
                store.write(next.span, block.array());
                next.isWritten = true;
            }
            writes.remove();
        }
        deleteQueued();
    }

    private void deleteQueued() throws IOException {
        while (!deletions.isEmpty()) {
            store.delete(deletions.element());
            deletions.remove();
        }
    }
}
