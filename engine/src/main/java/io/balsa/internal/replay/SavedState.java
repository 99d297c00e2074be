package io.balsa.internal.replay;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.balsa.api.CommandFeed;
import io.balsa.api.CommandFeed.Checkpoint;
import io.balsa.internal.client.feed.LogFeed;
import io.balsa.internal.client.feed.WholeSnapshot;
import io.balsa.internal.divergence.LeaderComparison.Hashes;
import io.balsa.internal.security.PrivateFiles;
import io.balsa.spi.Loggers;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.System.Logger.Level;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.jspecify.annotations.Nullable;

/**
 * The files from which a {@link LiveReplay} resumes. The user's file has a state that can be relied on. A newer one that may still turn out to be
 * wrong, or to be unreadable after a rollback, waits beside it until it is {@linkplain #confirm confirmed}.
 *
 * <p>Each is a {@link WholeSnapshot}, as the feed sends it. A replay uses neither the membership nor the id, so the head has the feed's
 * checkpoint in place of the configuration, and the {@link Hashes} in place of its index and of the id. 0.9.0 wrote 0 for those. One thread.
 */
final class SavedState {
    private static final System.Logger LOG = Loggers.getLogger("io.balsa.node");

    final Path file;

    private final Path unconfirmed;
    private final Path scratch;

    /** Of the state in the user's file. */
    long confirmedIndex;

    /** Of the newest state. */
    long index;

    /** Where a replay continues. */
    record Position(Checkpoint next, Hashes hashes) {}

    SavedState(Path file) {
        this.file = file.toAbsolutePath();
        unconfirmed = sibling(".unconfirmed");
        scratch = sibling(".state.tmp");
    }

    private Path sibling(String suffix) {
        return file.resolveSibling(file.getFileName() + suffix);
    }

    /** True also if that cannot be determined, so that {@link #read} reports the cause. */
    boolean exists() {
        return !Files.notExists(file);
    }

    /** Passes the newest state that it can restore to the reader. */
    Position read(LogFeed.ContentReader reader) throws IOException {
        try {
            SnapshotHead head = Files.exists(unconfirmed) ? readUnconfirmed(reader) : null;
            if (head == null) {
                head = read(file, reader);
                confirmedIndex = head.index();
            }
            index = head.index();
            return new Position(
                    Checkpoint.parse(new String(head.configuration(), US_ASCII)),
                    new Hashes(head.configurationIndex(), head.id()));
        } catch (IOException | IllegalArgumentException e) {
            throw new IOException(
                    "cannot resume from " + file + ": it is damaged, or this state machine cannot restore it. Put an"
                            + " intact copy there, or delete it to start from what the cluster still has",
                    e);
        }
    }

    /** @return null if it is outdated, damaged, or of a release that was rolled back. The cursor holds the log after the other state */
    private @Nullable SnapshotHead readUnconfirmed(LogFeed.ContentReader reader) throws IOException {
        confirmedIndex = read(file, (_, _) -> {}).index();
        try {
            if (read(unconfirmed, (_, _) -> {}).index() > confirmedIndex) {
                return read(unconfirmed, reader);
            }
        } catch (IOException | RuntimeException unusable) {
            LOG.log(
                    Level.INFO,
                    "resuming from " + file + ", because " + unconfirmed + " cannot be restored: " + unusable);
        }
        discardUnconfirmed();
        return null;
    }

    /** The state at index 0 is the initial one of any release. */
    private static SnapshotHead read(Path path, LogFeed.ContentReader reader) throws IOException {
        try (InputStream in = new FileInputStream(path.toFile())) {
            return WholeSnapshot.read(in, (head, content) -> {
                if (head.index() > 0) {
                    reader.read(head, content);
                }
            });
        }
    }

    /** Creates the file for a replay that begins at index 1. */
    void createEmpty(Checkpoint next) throws IOException {
        create(
                new SnapshotHead(0, 0, 0, 0, new byte[0], 0),
                new Content(InputStream.nullInputStream(), new byte[0], new byte[0]),
                next);
    }

    /** Fetches the cluster's snapshot, and creates the file with its bytes, which the release in force can read. */
    void createFrom(CommandFeed feed, HeadCheck check, LogFeed.ContentReader reader) throws IOException {
        try {
            LogFeed.of(feed)
                    .restoreWhole(
                            (head, content) -> {
                                check.accept(head);
                                copy(head, content, scratch);
                            },
                            FeedInput.SNAPSHOT_PART_TIMEOUT);
            read(scratch, reader);
            read(scratch, (head, content) -> create(head, content, feed.checkpoint()));
        } finally {
            Files.deleteIfExists(scratch);
        }
    }

    /** May refuse a snapshot before it is transferred. */
    interface HeadCheck {
        void accept(SnapshotHead head) throws IOException;
    }

    private void create(SnapshotHead at, SnapshotStore.Content content, Checkpoint next) throws IOException {
        discardUnconfirmed();
        replace(file, at, content, new Position(next, Hashes.NONE));
        confirmedIndex = at.index();
        index = at.index();
    }

    /** Writes the present state atomically and durably, as the unconfirmed one. */
    void write(Replayer replayer, Position position) throws IOException {
        Parts parts = new Parts(scratch);
        try {
            try (parts) {
                replayer.writeSnapshot(parts);
            }
            if (replayer.index() > confirmedIndex) {
                try (Content content = new Content(parts.readBack(), parts.sessions, parts.timers)) {
                    replace(unconfirmed, replayer.head(0), content, position);
                }
                index = replayer.index();
            }
        } finally {
            Files.deleteIfExists(scratch);
        }
    }

    /** Puts the unconfirmed state into the user's file, atomically and durably. */
    void confirm() throws IOException {
        Files.move(unconfirmed, file, StandardCopyOption.ATOMIC_MOVE);
        confirmedIndex = index;
        syncDirectory();
    }

    void discardUnconfirmed() throws IOException {
        if (Files.deleteIfExists(unconfirmed)) {
            syncDirectory();
        }
        index = confirmedIndex;
    }

    private void replace(Path target, SnapshotHead at, SnapshotStore.Content content, Position position)
            throws IOException {
        SnapshotHead head = new SnapshotHead(
                at.index(),
                at.term(),
                at.clusterTimeMs(),
                position.hashes.inputs(),
                position.next.toString().getBytes(US_ASCII),
                position.hashes.outputs());
        Path whole = sibling(".tmp");
        try {
            copy(head, content, whole);
            Files.move(whole, target, StandardCopyOption.ATOMIC_MOVE);
            syncDirectory();
        } finally {
            Files.deleteIfExists(whole);
        }
    }

    private static void copy(SnapshotHead head, SnapshotStore.Content content, Path to) throws IOException {
        try (FileOutputStream out =
                new FileOutputStream(PrivateFiles.replace(to).toFile())) {
            WholeSnapshot.encode(head, content).transferTo(out);
            out.getFD().sync();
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

    private record Content(InputStream state, byte[] sessions, byte[] timers) implements SnapshotStore.Content {
        @Override
        public void close() throws IOException {
            state.close();
        }
    }
}
