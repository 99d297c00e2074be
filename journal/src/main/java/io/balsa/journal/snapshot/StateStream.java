package io.balsa.journal.snapshot;

import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The state in a snapshot. It ends only where the whole file was found intact, and what lies behind the state is known. One thread. */
final class StateStream extends InputStream implements SnapshotStore.Content {
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private final SnapshotInUse file;
    private final SnapshotHead head;
    private final ByteArrayOutputStream sessions = new ByteArrayOutputStream();
    private final ByteArrayOutputStream timers = new ByteArrayOutputStream();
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
            int section = blocks.next();
            while (section != SnapshotFormat.STATE && section != SnapshotFormat.END) {
                ByteBuffer block = blocks.content();
                ByteArrayOutputStream kept = section == SnapshotFormat.SESSIONS ? sessions : timers;
                kept.write(block.array(), block.position(), block.remaining());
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
        skipState();
        return sessions.toByteArray();
    }

    @Override
    public byte[] timers() throws IOException {
        skipState();
        return timers.toByteArray();
    }

    @Override
    public boolean rewind() throws IOException {
        blocks = file.blocksAfter(head);
        sessions.reset();
        timers.reset();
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
}
