package io.balsa.journal.snapshot;

import io.balsa.journal.scrub.DirectFile;
import io.balsa.spi.SnapshotHead;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/** Reads a snapshot block by block, and checks each before anything of it is used. One thread. */
final class BlockReader {
    private final Path file;
    private final Source channel;
    private final long start;
    private final long maxLength;
    private final ByteBuffer block = SnapshotFormat.buffer();
    private int previous;
    private int section;
    private long blocks;
    private long offset;

    /** What is needed of a {@link FileChannel}. */
    interface Source {
        int read(ByteBuffer into, long position) throws IOException;

        long size() throws IOException;
    }

    private record Direct(DirectFile file) implements Source {
        @Override
        public int read(ByteBuffer into, long position) throws IOException {
            ByteBuffer bytes = file.read(position, into.remaining());
            int count = bytes.remaining();
            into.put(bytes);
            return count == 0 ? -1 : count;
        }

        @Override
        public long size() {
            return file.size();
        }
    }

    /** Reads the preamble of a whole file, past the page cache. */
    BlockReader(Path file, DirectFile direct) throws IOException {
        this(file, new Direct(direct), 0, Long.MAX_VALUE);
    }

    /** Reads the preamble of a snapshot that lies within a file. It ends with the file at the latest. */
    BlockReader(Path file, Source channel, long start, long maxLength) throws IOException {
        this.start = start;
        this.maxLength = maxLength;
        this.file = file;
        this.channel = channel;
        fill(0, SnapshotFormat.PREAMBLE_LENGTH);
        if (block.limit() < SnapshotFormat.PREAMBLE_LENGTH
                || !SnapshotFormat.hasMagic(block)
                || !SnapshotFormat.isPreambleIntact(block)) {
            throw damage("it has no snapshot header");
        }
        if (SnapshotFormat.version(block) != SnapshotFormat.VERSION) {
            throw unknownFormat("format version " + SnapshotFormat.version(block));
        }
        previous = SnapshotFormat.preambleChecksum(block);
        offset = SnapshotFormat.PREAMBLE_LENGTH;
    }

    /** Where a reader is, between two blocks. */
    record Position(int previous, int section, long blocks, long offset) {}

    Position position() {
        return new Position(previous, section, blocks, offset);
    }

    /** Goes on where another reader of the same snapshot was. */
    BlockReader seek(Position position) {
        previous = position.previous();
        section = position.section();
        blocks = position.blocks();
        offset = position.offset();
        return this;
    }

    /** End of the last block that was read and is whole. */
    long offset() {
        return offset;
    }

    /**
     * Reads the next block.
     *
     * @return its section; {@link SnapshotFormat#END} once, after which nothing may be read
     */
    int next() throws IOException {
        fill(offset, block.capacity());
        requireWholeBlock();
        int read = SnapshotFormat.section(block);
        requireKnown(read);
        boolean isInOrder = section == 0
                ? read == SnapshotFormat.HEAD
                : read == SnapshotFormat.END || read > section || read == section && section != SnapshotFormat.HEAD;
        if (!isInOrder) {
            throw damage("a block of section " + read + " after one of section " + section);
        }
        if (read == SnapshotFormat.END) {
            requireRightEnd();
        }
        previous = SnapshotFormat.blockChecksum(block);
        offset += SnapshotFormat.BLOCK_HEADER + SnapshotFormat.contentLength(block);
        section = read;
        blocks++;
        return read;
    }

    /** Reads and checks all remaining blocks. */
    void readToEnd() throws IOException {
        while (next() != SnapshotFormat.END) {
            continue;
        }
    }

    /** Of the last block; valid until the next. */
    ByteBuffer content() {
        int length = SnapshotFormat.contentLength(block);
        return block.clear().position(SnapshotFormat.BLOCK_HEADER).limit(SnapshotFormat.BLOCK_HEADER + length);
    }

    /** Reads the first block. */
    SnapshotHead head() throws IOException {
        next();
        if (!SnapshotFormat.holdsHead(content())) {
            throw damage("its header is too short");
        }
        return SnapshotFormat.readHead(content());
    }

    private void requireWholeBlock() throws IOException {
        if (block.limit() < SnapshotFormat.BLOCK_HEADER) {
            throw damage("it is truncated there");
        }
        int length = SnapshotFormat.contentLength(block);
        if (length < 1 || length > SnapshotFormat.MAX_CONTENT) {
            throw damage("a block of " + length + " bytes is invalid");
        }
        if (block.limit() < SnapshotFormat.BLOCK_HEADER + length) {
            throw damage("it ends within a block");
        }
        if (!SnapshotFormat.continues(block, previous)) {
            throw damage("a block has a wrong checksum, or does not continue the one before");
        }
    }

    private void requireKnown(int read) throws IOException {
        if (read < SnapshotFormat.HEAD || read > SnapshotFormat.HELD) {
            throw unknownFormat("content in section " + read);
        }
    }

    private void requireRightEnd() throws IOException {
        ByteBuffer content = content();
        long end = offset + SnapshotFormat.END_LENGTH;
        if (content.remaining() != SnapshotFormat.END_LENGTH - SnapshotFormat.BLOCK_HEADER
                || content.getLong() != blocks
                || content.getLong() != end
                || content.getInt() != previous) {
            throw damage("its trailer has the wrong number of blocks or bytes");
        }
        if (size() != end) {
            throw damage("data follows its trailer");
        }
    }

    /** Checks the end alone, as far as that is possible without what lies between. */
    void requireEnd() throws IOException {
        long size = size();
        long endAt = size - SnapshotFormat.END_LENGTH;
        fill(Math.max(endAt, 0), SnapshotFormat.END_LENGTH);
        boolean isEnd = endAt >= offset
                && block.limit() == SnapshotFormat.END_LENGTH
                && SnapshotFormat.section(block) == SnapshotFormat.END
                && SnapshotFormat.contentLength(block) == SnapshotFormat.END_LENGTH - SnapshotFormat.BLOCK_HEADER
                && SnapshotFormat.continues(block, block.getInt(SnapshotFormat.END_LENGTH - Integer.BYTES))
                && block.getLong(SnapshotFormat.END_LENGTH - Integer.BYTES - Long.BYTES) == size;
        if (!isEnd) {
            throw new DamagedSnapshot(file, start + Math.max(endAt, 0), "its trailer is missing or damaged");
        }
    }

    private IOException unknownFormat(String what) {
        return new IOException("the snapshot " + file + " has " + what
                + ", which this release of Balsa does not know (it reads format version " + SnapshotFormat.VERSION
                + "); run the release that wrote it, or a later one");
    }

    private DamagedSnapshot damage(String what) {
        return new DamagedSnapshot(file, start + offset, what);
    }

    private long size() throws IOException {
        try {
            return Math.min(maxLength, channel.size() - start);
        } catch (IOException cause) {
            throw Failures.reading(file, offset, cause);
        }
    }

    /** Reads so many bytes into the buffer, or all that are left. */
    private void fill(long from, int count) throws IOException {
        block.clear().limit(Math.clamp(maxLength - from, 0, count));
        try {
            while (block.hasRemaining() && channel.read(block, start + from + block.position()) >= 0) {
                continue;
            }
        } catch (IOException cause) {
            throw Failures.reading(file, from, cause);
        }
        block.flip();
    }
}
