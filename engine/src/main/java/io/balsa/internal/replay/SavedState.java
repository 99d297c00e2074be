package io.balsa.internal.replay;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.balsa.api.CommandFeed.Checkpoint;
import io.balsa.internal.client.feed.LogFeed;
import io.balsa.internal.client.feed.WholeSnapshot;
import io.balsa.internal.security.PrivateFiles;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/**
 * The file from which a {@link LiveReplay} resumes: a {@link WholeSnapshot}, as the feed sends it. Its head has the feed's checkpoint in place
 * of the membership, which a replay does not use. One thread.
 */
final class SavedState {
    final Path file;

    SavedState(Path file) {
        this.file = file.toAbsolutePath();
    }

    /** True also if that cannot be determined, so that {@link #read} reports the cause. */
    boolean exists() {
        return !Files.notExists(file);
    }

    /** @return where the feed continues */
    Checkpoint read(LogFeed.ContentReader reader) throws IOException {
        try (InputStream in = new FileInputStream(file.toFile())) {
            return Checkpoint.parse(new String(WholeSnapshot.read(in, reader).configuration(), US_ASCII));
        } catch (IOException | IllegalArgumentException e) {
            throw new IOException(
                    "cannot resume from " + file + ": it is damaged, or this state machine cannot restore it. Put an"
                            + " intact copy there, or delete it to start from what the cluster still has",
                    e);
        }
    }

    /** Replaces the file atomically and durably. */
    void write(Replayer replayer, Checkpoint next) throws IOException {
        SnapshotHead at = replayer.head(0);
        SnapshotHead head = new SnapshotHead(
                at.index(), at.term(), at.clusterTimeMs(), 0, next.toString().getBytes(US_ASCII), 0);
        Path state = file.resolveSibling(file.getFileName() + ".state.tmp");
        Path whole = file.resolveSibling(file.getFileName() + ".tmp");
        try {
            Parts parts = new Parts(state);
            try (parts) {
                replayer.writeSnapshot(parts);
            }
            try (InputStream encoded = WholeSnapshot.encode(head, new Content(parts.readBack(), parts));
                    FileOutputStream out =
                            new FileOutputStream(PrivateFiles.replace(whole).toFile())) {
                encoded.transferTo(out);
                out.getFD().sync();
            }
            Files.move(whole, file, StandardCopyOption.ATOMIC_MOVE);
            syncDirectory();
        } finally {
            Files.deleteIfExists(state);
            Files.deleteIfExists(whole);
        }
    }

    /** A reader that was interrupted saves once more, and the interrupt would close the channel. */
    private void syncDirectory() throws IOException {
        boolean wasInterrupted = Thread.interrupted();
        try (FileChannel directory = FileChannel.open(file.getParent())) {
            directory.force(true);
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Keeps the state in a file of its own, from which the state machine verifies it. */
    private static final class Parts implements SnapshotStore.Writing {
        private final Path path;
        private final OutputStream state;
        byte[] sessions = {};
        byte[] timers = {};

        Parts(Path path) throws IOException {
            this.path = path;
            state = new BufferedOutputStream(
                    new FileOutputStream(PrivateFiles.replace(path).toFile()));
        }

        @Override
        public OutputStream state() {
            return state;
        }

        @Override
        public void keepSessions(byte[] bytes) {
            sessions = bytes;
        }

        @Override
        public void keepTimers(byte[] bytes) {
            timers = bytes;
        }

        @Override
        public InputStream readBack() throws IOException {
            return new BufferedInputStream(new FileInputStream(path.toFile()));
        }

        @Override
        public void finish() {}

        @Override
        public void close() throws IOException {
            state.close();
        }
    }

    private record Content(InputStream state, Parts of) implements SnapshotStore.Content {
        @Override
        public byte[] sessions() {
            return of.sessions;
        }

        @Override
        public byte[] timers() {
            return of.timers;
        }

        @Override
        public void close() throws IOException {
            state.close();
        }
    }
}
