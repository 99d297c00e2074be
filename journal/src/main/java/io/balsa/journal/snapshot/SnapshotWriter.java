package io.balsa.journal.snapshot;

import io.balsa.spi.DiskWork;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;

/**
 * Writes a snapshot block by block. Until it is complete the file has a name that the next start
 * deletes. One thread; any thread may close it.
 */
final class SnapshotWriter implements SnapshotStore.Writing {
    private final Folder folder;
    private final SnapshotHead head;
    private final BiConsumer<SnapshotHead, Path> onWhole;
    private final GrowingFile file;
    private final Path whole;
    private final ByteBuffer block = SnapshotFormat.buffer();
    private final OutputStream state = new Output(SnapshotFormat.STATE);
    private final AtomicBoolean isEnded = new AtomicBoolean();
    /** Of the bytes in {@link #block}. */
    private int openSection = SnapshotFormat.STATE;

    private int previous;
    private long blocks;
    private boolean hasEnd;

    /** @param onWhole called with the file once it is durable */
    SnapshotWriter(Folder folder, SnapshotHead head, BiConsumer<SnapshotHead, Path> onWhole) throws IOException {
        this(
                folder,
                head,
                SnapshotName.of(head) + SnapshotName.WRITTEN,
                folder.file(SnapshotName.of(head) + SnapshotName.WHOLE),
                onWhole);
    }

    /** With other names than a data directory uses. */
    SnapshotWriter(
            Folder folder, SnapshotHead head, String unfinished, Path whole, BiConsumer<SnapshotHead, Path> onWhole)
            throws IOException {
        this.whole = whole;
        this.folder = folder;
        this.head = head;
        this.onWhole = onWhole;
        this.file = new GrowingFile(folder, unfinished, 0, DiskWork.SNAPSHOT_WRITE);
        try {
            previous = SnapshotFormat.putPreamble(block, SnapshotFormat.VERSION);
            file.write(block.clear().limit(SnapshotFormat.PREAMBLE_LENGTH));
            writeBlock(SnapshotFormat.HEAD, SnapshotFormat.putHead(head, block));
            beginBlock();
        } catch (IOException | RuntimeException failure) {
            close();
            throw failure;
        }
    }

    @Override
    public OutputStream state() {
        return state;
    }

    @Override
    public void hurry() {
        file.hurry();
    }

    @Override
    public long waitedNs() {
        return file.waitedNs();
    }

    @Override
    public void keepSessions(byte[] sessions) throws IOException {
        writeSection(SnapshotFormat.SESSIONS, sessions);
    }

    @Override
    public OutputStream writeSessions() {
        return new Output(SnapshotFormat.SESSIONS);
    }

    @Override
    public void keepTimers(byte[] timers) throws IOException {
        writeSection(SnapshotFormat.TIMERS, timers);
    }

    @Override
    public OutputStream writeTimers() {
        return new Output(SnapshotFormat.TIMERS);
    }

    @Override
    public OutputStream writeHeld() {
        return new Output(SnapshotFormat.HELD);
    }

    @Override
    public InputStream readBack() throws IOException {
        writeEnd();
        SnapshotInUse written = file.readBack();
        try {
            return new StateStream(written, head);
        } catch (IOException | RuntimeException failure) {
            written.close();
            throw failure;
        }
    }

    @Override
    public void finish() throws IOException {
        if (isEnded.getAndSet(true)) {
            throw new IOException("the snapshot " + file.path() + " was already finished or aborted");
        }
        try {
            writeEnd();
            file.close();
            folder.rename(file.path(), whole);
        } catch (IOException failure) {
            giveUp();
            throw failure;
        }
        onWhole.accept(head, whole);
    }

    @Override
    public void close() throws IOException {
        if (!isEnded.getAndSet(true)) {
            giveUp();
        }
    }

    boolean isEnded() {
        return isEnded.get();
    }

    private void giveUp() throws IOException {
        file.close();
        folder.delete(file.path());
    }

    private void beginBlock() {
        block.clear().position(SnapshotFormat.BLOCK_HEADER);
    }

    private void writeBlock(int section, int length) throws IOException {
        previous = SnapshotFormat.putHeader(block, section, length, previous);
        file.write(block.clear().limit(SnapshotFormat.BLOCK_HEADER + length));
        blocks++;
    }

    private void endBlock() throws IOException {
        int length = block.position() - SnapshotFormat.BLOCK_HEADER;
        if (length > 0) {
            writeBlock(openSection, length);
            beginBlock();
        }
    }

    /** Writes what belongs into a section behind the state. No more state may follow. */
    private void writeSection(int section, byte[] content) throws IOException {
        new Output(section).write(content);
    }

    /** Writes what is left of the last section, and the end; durable on return. */
    private void writeEnd() throws IOException {
        if (hasEnd) {
            return;
        }
        endBlock();
        writeBlock(SnapshotFormat.END, SnapshotFormat.putEnd(block, blocks, file.length(), previous));
        file.sync();
        hasEnd = true;
    }

    /** Closing it does nothing, because a state machine may do that before the snapshot is finished. */
    private final class Output extends OutputStream {
        private final int section;

        Output(int section) {
            this.section = section;
        }

        @Override
        public void write(int oneByte) throws IOException {
            write(new byte[] {(byte) oneByte}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int count) throws IOException {
            Objects.checkFromIndexSize(offset, count, bytes.length);
            if (section != openSection && count > 0) {
                endBlock();
                openSection = section;
            }
            int at = offset;
            while (at < offset + count) {
                int part = Math.min(block.remaining(), offset + count - at);
                block.put(bytes, at, part);
                at += part;
                if (!block.hasRemaining()) {
                    endBlock();
                }
            }
        }
    }
}
