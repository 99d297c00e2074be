package io.balsa.journal.snapshot;

import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Adds the section {@link SnapshotFormat#HELD} to the snapshot with which an unfinished backup file ends. One thread. */
public final class HeldSection extends OutputStream {
    private final FileChannel file;
    private final long start;
    private final ByteBuffer block = SnapshotFormat.buffer();
    private int previous;
    private long blocks;

    /** Supplies the entries and events that the cursors of a snapshot hold. */
    @FunctionalInterface
    public interface Source {
        Source NONE = (_, _, _, _) -> {};

        /** @param snapshot can be read until the first write. If there is none, the snapshot stays as it is */
        void write(int groupId, SnapshotHead head, SnapshotStore.Content snapshot, OutputStream section)
                throws IOException;
    }

    private HeldSection(FileChannel file, long start) {
        this.file = file;
        this.start = start;
    }

    /** @param start where the snapshot begins */
    static void append(Path path, long start, int groupId, Source source) throws IOException {
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
                SnapshotInUse snapshot = new SnapshotInUse(path, start, Files.size(path) - start);
                OutputStream section =
                        new BufferedOutputStream(new HeldSection(file, start), SnapshotFormat.MAX_CONTENT)) {
            SnapshotHead head = snapshot.blocks().head();
            source.write(groupId, head, new StateStream(snapshot, head), section);
        }
    }

    @Override
    public void write(int oneByte) throws IOException {
        write(new byte[] {(byte) oneByte}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int count) throws IOException {
        if (blocks == 0) {
            replaceEnd();
        }
        for (int done = 0; done < count; done += SnapshotFormat.MAX_CONTENT) {
            int length = Math.min(count - done, SnapshotFormat.MAX_CONTENT);
            block.clear().put(SnapshotFormat.BLOCK_HEADER, bytes, offset + done, length);
            writeBlock(SnapshotFormat.HELD, length);
        }
    }

    /** The end has all that is needed to continue the chain of checksums. */
    private void replaceEnd() throws IOException {
        long endAt = file.size() - SnapshotFormat.END_LENGTH;
        ByteBuffer end = HostBackupFile.read(file, endAt, SnapshotFormat.END_LENGTH);
        blocks = end.getLong(SnapshotFormat.BLOCK_HEADER);
        previous = end.getInt(SnapshotFormat.END_LENGTH - Integer.BYTES);
        file.position(endAt);
    }

    private void writeBlock(int section, int length) throws IOException {
        previous = SnapshotFormat.putHeader(block, section, length, previous);
        for (block.clear().limit(SnapshotFormat.BLOCK_HEADER + length); block.hasRemaining(); ) {
            file.write(block);
        }
        blocks++;
    }

    @Override
    public void close() throws IOException {
        if (blocks > 0) {
            writeBlock(SnapshotFormat.END, SnapshotFormat.putEnd(block, blocks, file.position() - start, previous));
        }
    }
}
