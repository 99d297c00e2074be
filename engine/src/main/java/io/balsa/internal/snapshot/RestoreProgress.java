package io.balsa.internal.snapshot;

import io.balsa.spi.SnapshotStore;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Whether a snapshot that has arrived is still being verified or restored, or that work hangs. Each step on the disk counts once. Other work
 * cannot be observed, such as a state machine that builds an index after its last read. It counts for as long as it lasts: otherwise a member with a
 * slow restore would lose the log during each one, and never catch up. {@code snapshots.max-catch-up-log} bounds what a hang there costs.
 *
 * <p>One thread at a time reports steps, and the loop thread calls {@link #take}.
 */
final class RestoreProgress {
    /** Grows with each step, and is odd during a wait for the disk. */
    private final AtomicLong steps = new AtomicLong();

    private long seenSteps;

    /** Also while a task waits for its thread, which an earlier task may block on the same disk. */
    void beginDiskWait() {
        steps.setOpaque((steps.getPlain() + 2) | 1);
    }

    void endDiskWait() {
        steps.setOpaque((steps.getPlain() + 2) & ~1L);
    }

    /** Whether there was progress since the last call. */
    boolean take() {
        long present = steps.getOpaque();
        boolean hasStepped = present != seenSteps;
        seenSteps = present;
        return hasStepped || (present & 1) == 0;
    }

    /** The work of a store that reports no steps is unobserved. */
    void finish(SnapshotStore.Receiving file) throws IOException {
        endDiskWait();
        file.finish(this::beginDiskWait);
        endDiskWait();
    }

    /** The same content, whose reads count as steps. */
    SnapshotStore.Content watch(SnapshotStore.Content content) {
        return new WatchedContent(content);
    }

    private final class WatchedContent implements SnapshotStore.Content {
        private final SnapshotStore.Content content;

        WatchedContent(SnapshotStore.Content content) {
            this.content = content;
        }

        @Override
        public InputStream state() {
            return new WatchedState(content.state());
        }

        @Override
        public byte[] sessions() throws IOException {
            return content.sessions();
        }

        @Override
        public InputStream readSessions() throws IOException {
            return content.readSessions();
        }

        @Override
        public byte[] timers() throws IOException {
            return content.timers();
        }

        @Override
        public InputStream readTimers() throws IOException {
            return content.readTimers();
        }

        @Override
        public boolean rewind() throws IOException {
            return content.rewind();
        }

        @Override
        public void close() throws IOException {
            content.close();
        }
    }

    private final class WatchedState extends FilterInputStream {
        WatchedState(InputStream state) {
            super(state);
        }

        @Override
        public int read() throws IOException {
            beginDiskWait();
            int value = in.read();
            endDiskWait();
            return value;
        }

        @Override
        public int read(byte[] bytes, int offset, int count) throws IOException {
            beginDiskWait();
            int read = in.read(bytes, offset, count);
            endDiskWait();
            return read;
        }
    }
}
