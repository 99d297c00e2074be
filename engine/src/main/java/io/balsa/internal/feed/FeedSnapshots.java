package io.balsa.internal.feed;

import io.balsa.codec.FeedMode;
import io.balsa.codec.FeedStatus;
import io.balsa.internal.client.feed.FeedFetch;
import io.balsa.internal.client.feed.WholeSnapshot;
import io.balsa.internal.eventloop.BackgroundTasks;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.agrona.CloseHelper;
import org.jspecify.annotations.Nullable;

/** Streams a snapshot, or only its state, to feed readers, a part for each request. Files are read in the background. Loop thread. */
public final class FeedSnapshots {

    private static final int PART_BYTES = 256 * 1024;

    private final SnapshotStore store;
    private final BackgroundTasks tasks;
    private final BiConsumer<SnapshotHead, IOException> onFailure;
    private final List<Transfer> transfers = new ArrayList<>(0);

    /** One snapshot on its way to one reader. */
    static final class Transfer {
        final SnapshotHead head;
        private final FeedMode mode;

        private boolean isReading;
        private boolean isEnded;

        // Owned by the background while it reads.
        private SnapshotStore.@Nullable Content stored;
        /** What is sent of {@link #stored}. */
        private @Nullable InputStream state;

        private long partOffset;
        private byte[] part = {};

        private Transfer(SnapshotHead head, FeedFetch request) {
            this.head = head;
            this.mode = request.mode;
        }

        boolean serves(FeedFetch request) {
            return mode == request.mode && isWanted(head, request);
        }

        boolean isReading() {
            return isReading;
        }
    }

    /** @param onFailure called in the background with a snapshot that could not be read */
    public FeedSnapshots(SnapshotStore store, BackgroundTasks tasks, BiConsumer<SnapshotHead, IOException> onFailure) {
        this.onFailure = onFailure;
        this.store = store;
        this.tasks = tasks;
    }

    /** The lowest index that a reader needs once its snapshot has arrived; {@link Long#MAX_VALUE} for none. */
    public long neededFrom() {
        long needed = Long.MAX_VALUE;
        for (int i = 0; i < transfers.size(); i++) {
            needed = Math.min(needed, transfers.get(i).head.index() + 1);
        }
        return needed;
    }

    /** 0 for none. */
    long newestIndex() {
        List<SnapshotHead> kept = store.list();
        return kept.isEmpty() ? 0 : kept.getFirst().index();
    }

    /** @return null if this node does not have the snapshot that is asked for */
    @Nullable
    Transfer begin(FeedFetch request) {
        for (SnapshotHead head : store.list()) {
            if (request.wantedSnapshot == FeedFetch.NEWEST_SNAPSHOT || isWanted(head, request)) {
                Transfer transfer = new Transfer(head, request);
                transfers.add(transfer);
                return transfer;
            }
        }
        return null;
    }

    private static boolean isWanted(SnapshotHead head, FeedFetch request) {
        return head.index() == request.wantedSnapshot && head.id() == request.wantedSnapshotId;
    }

    /** @param then takes what writes the answer into a fetch, in a later turn */
    void read(Transfer transfer, long offset, Consumer<Consumer<FeedFetch>> then) {
        transfer.isReading = true;
        tasks.submit(
                () -> readPart(transfer, offset),
                part -> {
                    onRead(transfer);
                    then.accept(answer -> fill(answer, transfer.head, part));
                },
                failure -> {
                    onRead(transfer);
                    then.accept(answer -> answer.status = FeedStatus.NO_SNAPSHOT);
                });
    }

    private static void fill(FeedFetch answer, SnapshotHead head, byte[] part) {
        answer.status = FeedStatus.SNAPSHOT;
        answer.snapshotIndex = head.index();
        answer.snapshotId = head.id();
        answer.term = head.term();
        answer.next = answer.from + part.length;
        int at = answer.reserve(part.length);
        answer.page().putBytes(at, part);
    }

    /** In the background. The last part is kept, because its answer may be lost. An earlier one is read again. */
    private byte[] readPart(Transfer transfer, long offset) throws IOException {
        if (transfer.state != null && offset == transfer.partOffset) {
            return transfer.part;
        }
        try {
            InputStream state = transfer.state;
            long position = transfer.partOffset + transfer.part.length;
            if (state == null || offset < position) {
                state = fromStart(transfer);
                transfer.state = state;
                position = 0;
            }
            skip(transfer, state, offset - position);
            transfer.part = state.readNBytes(PART_BYTES);
            transfer.partOffset = offset;
            return transfer.part;
        } catch (IOException failure) {
            closeFile(transfer);
            onFailure.accept(transfer.head, failure);
            throw failure;
        } catch (RuntimeException failure) {
            // The stream is in the middle of a part.
            closeFile(transfer);
            throw failure;
        }
    }

    /** The file stays open, because a snapshot that has been replaced meanwhile cannot be opened again. */
    private InputStream fromStart(Transfer transfer) throws IOException {
        SnapshotStore.Content stored = transfer.stored;
        if (stored == null || !stored.rewind()) {
            closeFile(transfer);
            stored = store.open(transfer.head);
            transfer.stored = stored;
        }
        return transfer.mode == FeedMode.LOG ? WholeSnapshot.encode(transfer.head, stored) : stored.state();
    }

    /** An offset beyond the state is the reader's mistake, and says nothing about the file. */
    private static void skip(Transfer transfer, InputStream state, long count) throws IOException {
        try {
            state.skipNBytes(count);
        } catch (EOFException beyond) {
            closeFile(transfer);
            throw new IllegalArgumentException("the offset is beyond the end of the state", beyond);
        }
    }

    private static Transfer closeFile(Transfer transfer) {
        CloseHelper.quietClose(transfer.stored);
        transfer.stored = null;
        transfer.state = null;
        return transfer;
    }

    private void onRead(Transfer transfer) {
        transfer.isReading = false;
        if (transfer.isEnded) {
            end(transfer);
        }
    }

    void end(Transfer transfer) {
        transfer.isEnded = true;
        transfers.remove(transfer);
        if (!transfer.isReading) {
            tasks.submit(() -> closeFile(transfer), closed -> {}, failure -> {});
        }
    }

    /** The loop has ended. */
    void close() {
        transfers.forEach(FeedSnapshots::closeFile);
        transfers.clear();
    }
}
