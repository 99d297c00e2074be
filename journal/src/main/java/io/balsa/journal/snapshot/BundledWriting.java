package io.balsa.journal.snapshot;

import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Writes a snapshot to memory, for a bundle. One that turns out to be too long goes on in a file of its own. One thread. */
final class BundledWriting implements SnapshotStore.Writing {
    /** With a longer one, a snapshot would not fit into the buffer of {@link BundleFormat}. */
    static final int MAX_CONFIGURATION_BYTES = 16 * 1024;

    private final SnapshotHead head;
    private final SnapshotStore files;
    private final Function<SmallSnapshot, CompletableFuture<Void>> stage;
    private final Section state = new Section(SnapshotStore.Writing::state);
    private final Section sessions = new Section(SnapshotStore.Writing::writeSessions);
    private final Section timers = new Section(SnapshotStore.Writing::writeTimers);
    private CompletableFuture<Void> durable = CompletableFuture.completedFuture(null);
    private SnapshotStore.@Nullable Writing file;
    private long length;

    private interface Opener {
        OutputStream open(SnapshotStore.Writing file) throws IOException;
    }

    /** @param stage takes a finished snapshot that is small, and says when it is durable */
    BundledWriting(SnapshotHead head, SnapshotStore files, Function<SmallSnapshot, CompletableFuture<Void>> stage) {
        this.head = head;
        this.files = files;
        this.stage = stage;
    }

    @Override
    public OutputStream state() {
        return state;
    }

    @Override
    public void keepSessions(byte[] content) throws IOException {
        try (sessions) {
            sessions.write(content);
        }
    }

    @Override
    public OutputStream writeSessions() {
        return sessions;
    }

    @Override
    public void keepTimers(byte[] content) throws IOException {
        try (timers) {
            timers.write(content);
        }
    }

    @Override
    public OutputStream writeTimers() {
        return timers;
    }

    @Override
    public @Nullable InputStream readBack() throws IOException {
        return file == null ? new ByteArrayInputStream(state.bytes.toByteArray()) : file.readBack();
    }

    @Override
    public void hurry() {
        if (file != null) {
            file.hurry();
        }
    }

    @Override
    public long waitedNs() {
        return file == null ? 0 : file.waitedNs();
    }

    @Override
    public void finish() throws IOException {
        if (file != null) {
            file.finish();
        } else {
            durable = stage.apply(new SmallSnapshot(
                    head, state.bytes.toByteArray(), sessions.bytes.toByteArray(), timers.bytes.toByteArray()));
        }
    }

    @Override
    public CompletableFuture<Void> durable() {
        return durable;
    }

    @Override
    public void close() throws IOException {
        if (file != null) {
            file.close();
        }
    }

    /** Moves the sections up to the one that is being written. */
    private void moveToFile(Section present) throws IOException {
        file = files.write(head);
        for (Section section : new Section[] {state, sessions, timers}) {
            section.target = section.opener.open(file);
            section.bytes.writeTo(section.target);
            if (section.equals(present)) {
                return;
            }
            if (!section.equals(state)) {
                section.close();
            }
        }
    }

    private final class Section extends OutputStream {
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        private final Opener opener;
        private @Nullable OutputStream target;

        Section(Opener opener) {
            this.opener = opener;
        }

        private OutputStream targetFor(int count) throws IOException {
            length += count;
            if (file == null && length > SmallSnapshot.MAX_BYTES) {
                moveToFile(this);
            }
            if (target == null && file != null) {
                target = opener.open(file);
            }
            return target == null ? bytes : target;
        }

        @Override
        public void write(int oneByte) throws IOException {
            targetFor(1).write(oneByte);
        }

        @Override
        public void write(byte[] content, int offset, int count) throws IOException {
            targetFor(count).write(content, offset, count);
        }

        @Override
        public void close() throws IOException {
            if (target != null) {
                target.close();
            }
        }
    }
}
