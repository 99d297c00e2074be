package io.balsa.journal.snapshot;

import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.ByteBuffer;

/** A whole snapshot in memory. Its arrays are never changed. */
public record SmallSnapshot(SnapshotHead head, byte[] state, byte[] sessions, byte[] timers) {
    /** Of state, sessions and timers together. A longer snapshot gets a file of its own. */
    static final int MAX_BYTES = 4096;

    /** Opens it for reading. */
    public SnapshotStore.Content content() {
        InputStream stream = new ByteArrayInputStream(state);
        return new SnapshotStore.Content() {
            @Override
            public InputStream state() {
                return stream;
            }

            @Override
            public byte[] sessions() {
                return sessions.clone();
            }

            @Override
            public byte[] timers() {
                return timers.clone();
            }

            @Override
            public void close() {}
        };
    }

    /** The bytes that its own file would have. */
    byte[] asFile() {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        ByteBuffer block = SnapshotFormat.buffer();
        int previous = SnapshotFormat.putPreamble(block, SnapshotFormat.VERSION);
        file.write(block.array(), 0, SnapshotFormat.PREAMBLE_LENGTH);
        previous = append(file, block, SnapshotFormat.HEAD, SnapshotFormat.putHead(head, block), previous);
        long blocks = 1;
        int section = SnapshotFormat.STATE;
        for (byte[] content : new byte[][] {state, sessions, timers}) {
            if (content.length > 0) {
                block.put(SnapshotFormat.BLOCK_HEADER, content);
                previous = append(file, block, section, content.length, previous);
                blocks++;
            }
            section++;
        }
        append(file, block, SnapshotFormat.END, SnapshotFormat.putEnd(block, blocks, file.size(), previous), previous);
        return file.toByteArray();
    }

    private static int append(ByteArrayOutputStream file, ByteBuffer block, int section, int length, int previous) {
        int checksum = SnapshotFormat.putHeader(block, section, length, previous);
        file.write(block.array(), 0, SnapshotFormat.BLOCK_HEADER + length);
        return checksum;
    }
}
