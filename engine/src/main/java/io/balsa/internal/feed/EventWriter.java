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

    private final Queue<Write> writes = new ConcurrentLinkedQueue<>();
    private final Queue<Span> deletions = new ConcurrentLinkedQueue<>();
    private final EventStore store;
    private final BackgroundTasks tasks;
    private volatile boolean isClosed;
    private boolean isWorking;
    private boolean wantsSync;
    private boolean isFailing;
    private long startedNs;
    private long failures;

    private record Write(EventRange range, byte[] events) {}

    EventWriter(EventStore store, BackgroundTasks tasks) {
        this.store = store;
        this.tasks = tasks;
    }

    void write(EventRange range, EventBlock block) {
        writes.add(new Write(range, block.array()));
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

    boolean isFailing() {
        return isFailing;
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
            LOG.failed(
                    "the feed's events could not be stored, and wait in memory. When that is used up, this replica"
                            + " stops applying commands until they are; check its disk",
                    ++failures,
                    failure);
        });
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
            Write next = writes.element();
            deleteQueued();
            if (!next.range.isDropped) {
                if (isClosed) {
                    throw new IOException("the replica has ended before its events were stored");
                }
                store.write(next.range.span, next.events);
                next.range.isWritten = true;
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
