package io.balsa.spi;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Stores the snapshots of one node. A snapshot appears atomically, and from then on survives a machine crash. The two newest are kept, so
 * that the older one can replace a corrupt one.
 *
 * <p>All methods except {@link #list} block on the disk, so the event loop never calls them. Any thread may. At most one snapshot is
 * written, and one received, at a time.
 */
public interface SnapshotStore extends Closeable {
    /** The complete snapshots, highest index first. Does not block. */
    List<SnapshotHead> list();

    /** Bytes that the disk has free for this process; {@link Long#MAX_VALUE} where that is not known. */
    default long freeBytes() throws IOException {
        return Long.MAX_VALUE;
    }

    /**
     * What the disk lacks while the journal reports it as full: {@code space}, {@code inodes} or {@code quota}. Does not block.
     *
     * @hidden Internal, not part of the API.
     */
    default String shortage() {
        return "space";
    }

    /** Starts writing a snapshot. An earlier unfinished one is discarded. */
    Writing write(SnapshotHead head) throws IOException;

    /**
     * As {@link #write}, for a group of a host. If the snapshot is small, {@link Writing#finish} may leave it to the next {@link #flush} of the
     * host's store. It is listed only then, when {@link Writing#durable} completes.
     *
     * @hidden Internal, not part of the API.
     */
    default Writing writeShared(SnapshotHead head) throws IOException {
        return write(head);
    }

    /**
     * Whether {@link #flush} has something to write. Does not block.
     *
     * @hidden Internal, not part of the API.
     */
    default boolean needsFlush() {
        return false;
    }

    /**
     * Writes the snapshots that groups have {@linkplain #writeShared left to it}, which learn of a failure themselves, and replaces what a scrub has
     * found damaged among them. One thread at a time.
     *
     * @hidden Internal, not part of the API.
     */
    default void flush() throws IOException {}

    /**
     * Reads the state in a snapshot. Each part is verified before it is returned.
     *
     * @throws IOException when the snapshot is gone or damaged, here or while it is read; the message names its file
     */
    InputStream read(SnapshotHead head) throws IOException;

    /** As {@link #read}, with the sessions and timers that the engine stores after the state. */
    default Content open(SnapshotHead head) throws IOException {
        InputStream state = read(head);
        return new Content() {
            @Override
            public InputStream state() {
                return state;
            }

            @Override
            public void close() throws IOException {
                state.close();
            }
        };
    }

    /** Sets a corrupt snapshot aside, and keeps it for inspection. */
    void reject(SnapshotHead head) throws IOException;

    /** Sets aside an intact snapshot of a state that has diverged from the other members', and keeps it for inspection. */
    default void keepAsEvidence(SnapshotHead head) throws IOException {
        reject(head);
    }

    /**
     * Deletes an intact snapshot that is not needed. Transfers of it continue.
     *
     * @hidden Internal, not part of the API.
     */
    default void delete(SnapshotHead head) throws IOException {
        keepAsEvidence(head);
    }

    /** Opens the raw bytes of a snapshot, to send them to another node. The snapshot stays on disk until the result is closed. */
    Sending send(SnapshotHead head) throws IOException;

    /**
     * Starts or resumes receiving a snapshot from another node. Bytes of the same snapshot that were received earlier, even before a
     * restart, need not be sent again. Bytes of another snapshot are discarded.
     *
     * @param length total length in bytes
     */
    Receiving receive(SnapshotHead head, long length) throws IOException;

    /**
     * The indexes of the snapshots that were set aside since this store was opened, also by the opening itself. Does not block.
     *
     * @hidden Internal, not part of the API.
     */
    default List<Long> rejectedIndexes() {
        return List.of();
    }

    /**
     * Reads every snapshot, also those of a host's groups, from the disk itself where possible. Failures go to {@link #onDamage}.
     *
     * @param pace is given the length of each read before it is made. It may block, or throw to end the scrub
     * @hidden Internal, not part of the API.
     */
    default void scrub(IntConsumer pace) {}

    /**
     * Sets the listener for snapshots that {@link #scrub} cannot read. It runs on the scrubbing thread, and does not block.
     *
     * @hidden Internal, not part of the API.
     */
    default void onDamage(BiConsumer<SnapshotHead, IOException> listener) {}

    /**
     * The files of the feed's events beside these snapshots; null if this store keeps none. Does not block.
     *
     * @hidden Internal, not part of the API.
     */
    default @Nullable EventStore events() {
        return null;
    }

    /**
     * Opens the stores of a host's groups that have any files, and returns their ids, ascending. Called once, before {@link #ofGroup}.
     *
     * @hidden Internal, not part of the API.
     */
    default int[] openGroups() throws IOException {
        return new int[0];
    }

    /**
     * As {@link #openGroups()}, but need not read the files of obsolete groups, which the caller deletes. Their ids are returned too.
     *
     * @hidden Internal, not part of the API.
     */
    default int[] openGroups(IntPredicate isObsolete) throws IOException {
        return openGroups();
    }

    /**
     * The store of one group of a host; null if this store keeps none for groups. Does not block. Closing this store closes it too.
     *
     * @hidden Internal, not part of the API.
     */
    default @Nullable SnapshotStore ofGroup(int groupId) {
        return null;
    }

    /**
     * Closes the store of a group and deletes all its files. Idempotent.
     *
     * @hidden Internal, not part of the API.
     */
    default void deleteGroup(int groupId) throws IOException {}

    /** Aborts operations in progress and rejects new ones. The journal that owns this store calls it when it closes. */
    @Override
    default void close() throws IOException {}

    /** A snapshot being written. Closing it before {@link #finish} discards it. */
    interface Writing extends Closeable {
        /** The stream to write the state to. */
        OutputStream state();

        /** Stores the client sessions, if there are any, after the whole state. */
        default void keepSessions(byte[] sessions) throws IOException {
            throw new IOException("this store keeps no sessions");
        }

        /**
         * As {@link #keepSessions}, without an array that holds them all. They are complete when the stream is closed.
         *
         * @hidden Internal, not part of the API.
         */
        default OutputStream writeSessions() throws IOException {
            return new ByteArrayOutputStream() {
                @Override
                public void close() throws IOException {
                    keepSessions(toByteArray());
                }
            };
        }

        /** Stores the state machine's timers, if there are any, after the sessions. */
        default void keepTimers(byte[] timers) throws IOException {
            throw new IOException("this store keeps no timers");
        }

        /**
         * As {@link #writeSessions}, for {@link #keepTimers}.
         *
         * @hidden Internal, not part of the API.
         */
        default OutputStream writeTimers() throws IOException {
            return new ByteArrayOutputStream() {
                @Override
                public void close() throws IOException {
                    keepTimers(toByteArray());
                }
            };
        }

        /**
         * For {@link Content#readHeld}, after the timers. The stream need not be closed.
         *
         * @hidden Internal, not part of the API.
         */
        default OutputStream writeHeld() throws IOException {
            throw new IOException("this store is not a backup");
        }

        /**
         * Reads the state that was written, before {@link #finish}. Nothing more may be written.
         *
         * @return null if this store can read only finished snapshots
         * @hidden Internal, not part of the API.
         */
        default @Nullable InputStream readBack() throws IOException {
            return null;
        }

        /**
         * Writes the rest at full speed, even if that delays the journal's syncs. Called by the thread that writes.
         *
         * @hidden Internal, not part of the API.
         */
        default void hurry() {}

        /**
         * For how long the thread that writes has waited for the disk so far. Called by that thread.
         *
         * @hidden Internal, not part of the API.
         */
        default long waitedNs() {
            return 0;
        }

        /** Makes the snapshot durable and adds it to {@link #list}, unless that has two with a higher index. */
        void finish() throws IOException;

        /**
         * After {@link #finish}. It is still incomplete only for {@link #writeShared}.
         *
         * @hidden Internal, not part of the API.
         */
        default CompletableFuture<Void> durable() {
            return CompletableFuture.completedFuture(null);
        }
    }

    /** The content of a snapshot. Each part is verified before it is returned. */
    interface Content extends Closeable {
        /** The state, to be read first. */
        InputStream state();

        /** The stored client sessions; empty if there were none. Reads to the end of the snapshot. */
        default byte[] sessions() throws IOException {
            return new byte[0];
        }

        /**
         * As {@link #sessions}, without an array that holds them all. Each call begins at their start. {@link InputStream#available} is all
         * that is left. The stream need not be closed.
         *
         * @hidden Internal, not part of the API.
         */
        default InputStream readSessions() throws IOException {
            return new ByteArrayInputStream(sessions());
        }

        /** The stored timers; empty if there were none. Reads to the end of the snapshot. */
        default byte[] timers() throws IOException {
            return new byte[0];
        }

        /**
         * As {@link #readSessions}, for {@link #timers}.
         *
         * @hidden Internal, not part of the API.
         */
        default InputStream readTimers() throws IOException {
            return new ByteArrayInputStream(timers());
        }

        /**
         * As {@link #readSessions}, for the part of the feed that a backup stores with a snapshot.
         *
         * @hidden Internal, not part of the API.
         */
        default InputStream readHeld() throws IOException {
            return InputStream.nullInputStream();
        }

        /**
         * Goes back to the start, also if the snapshot has been replaced since it was opened. Call {@link #state} again afterwards.
         *
         * @return false if this store cannot, so that the snapshot has to be opened again
         * @hidden Internal, not part of the API.
         */
        default boolean rewind() throws IOException {
            return false;
        }
    }

    /** The bytes of a snapshot, as they are on the disk. */
    interface Sending extends Closeable {
        /** The total length in bytes. */
        long length();

        /**
         * Reads bytes, starting at a position.
         *
         * @return the number of bytes read; fewer than {@code count} only at the end
         */
        int read(long position, byte[] buffer, int offset, int count) throws IOException;
    }

    /** A snapshot being received from another node. Closing it keeps the bytes received so far. */
    interface Receiving extends Closeable {
        /**
         * The offset of the next bytes. Written bytes survive a process crash, except for an incomplete last part, and a power cut may lose
         * more. So the position may be a little lower after a restart.
         */
        long position();

        /** Writes bytes at {@link #position}. */
        void write(byte[] bytes, int offset, int count) throws IOException;

        /**
         * Verifies the whole snapshot, makes it durable and adds it to {@link #list}, unless that has two with a higher index.
         *
         * @throws IOException if it is corrupt or cannot be made durable; it is then discarded, and may be received again from the start
         */
        void finish() throws IOException;

        /**
         * As {@link #finish()}. A store may run the callback before each short step on its disk, so that a hang differs from a long verification.
         *
         * @hidden Internal, not part of the API.
         */
        default void finish(Runnable beforeStep) throws IOException {
            finish();
        }
    }
}
