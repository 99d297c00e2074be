package io.balsa.journal.snapshot;

import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The state in a snapshot. It ends only where the whole file was found intact, so the sections behind it are read twice, and never held. One thread. */
final class StateStream extends InputStream implements SnapshotStore.Content {
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private final SnapshotInUse file;
    private final SnapshotHead head;
    private final Section sessions = new Section();
    private final Section timers = new Section();
    private final Section held = new Section();
    private BlockReader blocks;
    private ByteBuffer content = NOTHING;
    private boolean isAtEnd;
    private @Nullable IOException failure;

    StateStream(SnapshotInUse file, SnapshotHead head) throws IOException {
        this.file = file;
        this.head = head;
        this.blocks = file.blocksAfter(head);
    }

    @Override
    public int read() throws IOException {
        return hasContent() ? content.get() & 0xff : -1;
    }

    @Override
    public int read(byte[] bytes, int offset, int count) throws IOException {
        Objects.checkFromIndexSize(offset, count, bytes.length);
        if (count == 0) {
            return 0;
        }
        if (!hasContent()) {
            return -1;
        }
        int part = Math.min(count, content.remaining());
        content.get(bytes, offset, part);
        return part;
    }

    @Override
    public int available() {
        return content.remaining();
    }

    private boolean hasContent() throws IOException {
        if (failure != null) {
            throw new IOException(failure.getMessage(), failure);
        }
        if (!content.hasRemaining() && !isAtEnd) {
            nextBlock();
        }
        return content.hasRemaining();
    }

    private void nextBlock() throws IOException {
        content = NOTHING;
        try {
            BlockReader.Position before = blocks.position();
            int section = blocks.next();
            while (section != SnapshotFormat.STATE && section != SnapshotFormat.END) {
                (section == SnapshotFormat.SESSIONS ? sessions : section == SnapshotFormat.TIMERS ? timers : held)
                        .add(before, blocks.content().remaining());
                before = blocks.position();
                section = blocks.next();
            }
            isAtEnd = section == SnapshotFormat.END;
            content = isAtEnd ? NOTHING : blocks.content();
        } catch (IOException cause) {
            failure = cause;
            throw cause;
        }
    }

    @Override
    public InputStream state() {
        return this;
    }

    @Override
    public byte[] sessions() throws IOException {
        return readAll(open(sessions));
    }

    @Override
    public InputStream readSessions() throws IOException {
        return open(sessions);
    }

    @Override
    public byte[] timers() throws IOException {
        return readAll(open(timers));
    }

    @Override
    public InputStream readTimers() throws IOException {
        return open(timers);
    }

    @Override
    public InputStream readHeld() throws IOException {
        return open(held);
    }

    private InputStream open(Section section) throws IOException {
        skipState();
        return section.start == null
                ? InputStream.nullInputStream()
                : new SectionStream(file.blocks().seek(section.start), section.length);
    }

    private static byte[] readAll(InputStream section) throws IOException {
        byte[] bytes = new byte[section.available()];
        section.readNBytes(bytes, 0, bytes.length);
        return bytes;
    }

    @Override
    public boolean rewind() throws IOException {
        blocks = file.blocksAfter(head);
        sessions.reset();
        timers.reset();
        held.reset();
        content = NOTHING;
        isAtEnd = false;
        return true;
    }

    private void skipState() throws IOException {
        while (hasContent()) {
            content = NOTHING;
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }

    /** Where a section behind the state lies. */
    private static final class Section {
        private BlockReader.@Nullable Position start;
        private long length;

        void add(BlockReader.Position block, int blockLength) {
            start = start == null ? block : start;
            length += blockLength;
        }

        void reset() {
            start = null;
            length = 0;
        }
    }

    private static final class SectionStream extends InputStream {
        private final BlockReader reader;
        private ByteBuffer block = NOTHING;
        private long left;

        SectionStream(BlockReader reader, long length) {
            this.reader = reader;
            this.left = length;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] bytes, int offset, int count) throws IOException {
            if (left == 0) {
                return count == 0 ? 0 : -1;
            }
            if (!block.hasRemaining()) {
                reader.next();
                block = reader.content();
            }
            int part = Math.min(count, block.remaining());
            block.get(bytes, offset, part);
            left -= part;
            return part;
        }

        @Override
        public int available() {
            return (int) Math.min(left, Integer.MAX_VALUE);
        }
    }
}
