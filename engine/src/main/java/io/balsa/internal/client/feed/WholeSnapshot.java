package io.balsa.internal.client.feed;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot as one stream, for {@link LogFeed#restoreWhole}. It has four sections: head, state, sessions and timers. A section is a series of
 * blocks, each an int32 length, a CRC-32C and the bytes, and ends with an empty block. Every member encodes a snapshot as the same bytes, so a
 * transfer can continue on another. A thread that may wait.
 */
public final class WholeSnapshot {
    private static final int BLOCK_BYTES = 64 * 1024;
    private static final int BLOCK_HEADER_LENGTH = 2 * Integer.BYTES;
    private static final int HEAD_LENGTH = 5 * Long.BYTES;

    private final LogFeed.ContentReader reader;
    private @Nullable SnapshotHead head;

    WholeSnapshot(LogFeed.ContentReader reader) {
        this.reader = reader;
    }

    /** Closing the result closes the content. */
    public static InputStream encode(SnapshotHead head, SnapshotStore.Content content) {
        return new Encoder(head, content);
    }

    /** As {@link #decode}, for a stream that does not come from a feed. */
    public static SnapshotHead read(InputStream stream, LogFeed.ContentReader reader) throws IOException {
        WholeSnapshot snapshot = new WholeSnapshot(reader);
        snapshot.decode(stream);
        return snapshot.head();
    }

    /** Passes what {@link #encode} returned to the reader, and then reads the stream to its end. */
    void decode(InputStream stream) throws IOException {
        byte[] bytes = new Section(stream).readAllBytes();
        if (bytes.length < HEAD_LENGTH) {
            throw damaged();
        }
        ByteBuffer fields = wrap(bytes);
        byte[] configuration = new byte[bytes.length - HEAD_LENGTH];
        fields.get(HEAD_LENGTH, configuration);
        head = new SnapshotHead(
                fields.getLong(),
                fields.getLong(),
                fields.getLong(),
                fields.getLong(),
                configuration,
                fields.getLong());
        Decoded content = new Decoded(stream);
        reader.read(head, content);
        content.timers();
        if (stream.read() >= 0) {
            throw damaged();
        }
    }

    /** After {@link #decode}. */
    SnapshotHead head() {
        return Objects.requireNonNull(head);
    }

    private static IOException damaged() {
        return new IOException("the snapshot arrived damaged; restore again");
    }

    private static ByteBuffer wrap(byte[] bytes) {
        return ByteBuffer.wrap(bytes).order(LITTLE_ENDIAN);
    }

    private static int checksum(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }

    /** A stream that is produced a block at a time. */
    private abstract static class Blocks extends InputStream {
        private ByteBuffer block = ByteBuffer.allocate(0);
        private boolean isOver;

        /** @return empty at the end */
        abstract byte[] nextBlock() throws IOException;

        private boolean fill() throws IOException {
            if (!block.hasRemaining() && !isOver) {
                block = ByteBuffer.wrap(nextBlock());
                isOver = !block.hasRemaining();
            }
            return !isOver;
        }

        @Override
        public int read() throws IOException {
            return fill() ? Byte.toUnsignedInt(block.get()) : -1;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            Objects.checkFromIndexSize(offset, length, into.length);
            if (length == 0) {
                return 0;
            }
            if (!fill()) {
                return -1;
            }
            int count = Math.min(length, block.remaining());
            block.get(into, offset, count);
            return count;
        }
    }

    private static final class Encoder extends Blocks {
        private final SnapshotStore.Content content;
        /** Null after the last. */
        private @Nullable InputStream section;

        private int sectionsDone;

        Encoder(SnapshotHead head, SnapshotStore.Content content) {
            this.content = content;
            section = new ByteArrayInputStream(wrap(new byte[HEAD_LENGTH + head.configuration().length])
                    .putLong(head.index())
                    .putLong(head.term())
                    .putLong(head.clusterTimeMs())
                    .putLong(head.configurationIndex())
                    .putLong(head.id())
                    .put(head.configuration())
                    .array());
        }

        @Override
        byte[] nextBlock() throws IOException {
            if (section == null) {
                return new byte[0];
            }
            byte[] bytes = section.readNBytes(BLOCK_BYTES);
            if (bytes.length == 0) {
                section = switch (++sectionsDone) {
                    case 1 -> content.state();
                    case 2 -> content.readSessions();
                    case 3 -> content.readTimers();
                    default -> null;
                };
            }
            return wrap(new byte[BLOCK_HEADER_LENGTH + bytes.length])
                    .putInt(bytes.length)
                    .putInt(checksum(bytes))
                    .put(bytes)
                    .array();
        }

        @Override
        public void close() throws IOException {
            content.close();
        }
    }

    /** The next section of a stream, which stays open. */
    private static final class Section extends Blocks {
        private final InputStream stream;

        Section(InputStream stream) {
            this.stream = stream;
        }

        @Override
        byte[] nextBlock() throws IOException {
            ByteBuffer header = wrap(readExactly(BLOCK_HEADER_LENGTH));
            int length = header.getInt();
            if (length < 0 || length > BLOCK_BYTES) {
                throw damaged();
            }
            byte[] bytes = readExactly(length);
            if (checksum(bytes) != header.getInt()) {
                throw damaged();
            }
            return bytes;
        }

        private byte[] readExactly(int length) throws IOException {
            byte[] bytes = new byte[length];
            if (stream.readNBytes(bytes, 0, length) < length) {
                throw new EOFException("the snapshot ended early; restore again");
            }
            return bytes;
        }
    }

    private static final class Decoded implements SnapshotStore.Content {
        private final InputStream stream;
        private final InputStream state;
        private byte @Nullable [] sessions;
        private byte @Nullable [] timers;

        Decoded(InputStream stream) {
            this.stream = stream;
            state = new Section(stream);
        }

        @Override
        public InputStream state() {
            return state;
        }

        @Override
        public byte[] sessions() throws IOException {
            if (sessions == null) {
                state.transferTo(OutputStream.nullOutputStream());
                sessions = new Section(stream).readAllBytes();
            }
            return sessions;
        }

        @Override
        public byte[] timers() throws IOException {
            if (timers == null) {
                sessions();
                timers = new Section(stream).readAllBytes();
            }
            return timers;
        }

        @Override
        public void close() {}
    }
}
