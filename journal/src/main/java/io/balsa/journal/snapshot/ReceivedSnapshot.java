package io.balsa.journal.snapshot;

import io.balsa.journal.disk.DiskScheduler;
import io.balsa.spi.CarrierSafeLogger;
import io.balsa.spi.DiskWork;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.BiConsumer;

/**
 * A snapshot that comes from another node, under a name of its own until it is whole and checked. What {@link #write} returned from
 * survives the end of the process, except for a block that is not complete; a power cut also takes what was not synced, at most
 * {@link GrowingFile#SYNCED_EACH}. One thread; any may close it.
 */
final class ReceivedSnapshot implements SnapshotStore.Receiving {
    private final Folder folder;
    private final SnapshotHead head;
    private final long length;
    private final BiConsumer<SnapshotHead, Path> onWhole;
    private final GrowingFile file;

    /**
     * @param position where the file goes on
     * @param onWhole  told the file once it is checked and durable
     */
    ReceivedSnapshot(
            Folder folder, SnapshotHead head, long length, long position, BiConsumer<SnapshotHead, Path> onWhole)
            throws IOException {
        this.folder = folder;
        this.head = head;
        this.length = length;
        this.onWhole = onWhole;
        this.file = new GrowingFile(folder, SnapshotName.received(head, length), position, DiskWork.SNAPSHOT_RECEIVE);
    }

    /** How much of a file that an earlier life left is whole blocks: a power cut may have taken any part, and only checksums tell. */
    static long wholeBlocks(Path file, DiskScheduler scheduler) throws IOException {
        if (!Files.exists(file)) {
            return 0;
        }
        BlockReader blocks = null;
        try (SnapshotInUse left = new SnapshotInUse(file, () -> {}).scheduledAs(DiskWork.SNAPSHOT_VERIFY, scheduler)) {
            blocks = left.blocks();
            blocks.readToEnd();
            return blocks.offset();
        } catch (IOException endOfWhatIsWhole) {
            if (!(endOfWhatIsWhole instanceof DamagedSnapshot)) {
                new CarrierSafeLogger(ReceivedSnapshot.class.getName())
                        .log(
                                System.Logger.Level.WARNING,
                                "{0}. The rest is received again",
                                endOfWhatIsWhole.getMessage());
            }
            return blocks == null ? 0 : blocks.offset();
        }
    }

    /** Where the same file can go on within this life; -1 when it is another, or lost something. */
    long positionIn(Path other) throws IOException {
        boolean isWhole = file.path().equals(other) && Files.exists(other) && Files.size(other) >= position();
        return isWhole ? position() : -1;
    }

    @Override
    public long position() {
        return file.length();
    }

    @Override
    public void write(byte[] bytes, int offset, int count) throws IOException {
        if (count > length - position()) {
            throw new IOException("more bytes arrived for the snapshot " + file.path() + " than the " + length
                    + " that were announced; it will be fetched again");
        }
        try {
            file.write(ByteBuffer.wrap(bytes, offset, count));
        } catch (IOException failure) {
            if (file.hasFailedSync()) {
                giveUp();
            }
            throw failure;
        }
    }

    @Override
    public void finish() throws IOException {
        finish(() -> {});
    }

    @Override
    public void finish(Runnable beforeStep) throws IOException {
        if (position() != length) {
            throw new IllegalStateException(
                    "of the snapshot " + file.path() + " " + position() + " of " + length + " bytes are here");
        }
        Path whole = folder.file(SnapshotName.of(head) + SnapshotName.WHOLE);
        try {
            beforeStep.run();
            file.sync();
            requireIntact(beforeStep);
            file.close();
            folder.rename(file.path(), whole);
        } catch (IOException failure) {
            if (file.isOpen()) {
                giveUp();
            }
            throw failure;
        }
        onWhole.accept(head, whole);
    }

    private void requireIntact(Runnable beforeStep) throws IOException {
        try (SnapshotInUse received = file.readBack()) {
            BlockReader blocks = received.blocksAfter(head);
            do {
                beforeStep.run();
            } while (blocks.next() != SnapshotFormat.END);
        }
    }

    boolean isOpen() {
        return file.isOpen();
    }

    private void giveUp() throws IOException {
        file.close();
        folder.delete(file.path());
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
