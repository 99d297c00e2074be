package io.balsa.journal.backup;

import io.balsa.spi.Checksum;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.LogSource;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Reads the entries of one range from its segments, and checks that each is intact and continues the one before. One thread. */
final class SegmentReader implements LogSource.Entries {
    private static final int READ_LENGTH = 256 << 10;

    private final GroupFiles files;
    private final Manifest.Range range;
    private final long fromIndex;
    private final EntryFrame entry = new EntryFrame();
    private final Checksum checksum = new Checksum();
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[0]);

    private @Nullable FileChannel channel;
    private Path file;
    /** Offset in the file of the buffer's first byte. */
    private long bufferOffset;

    private int at;
    private int limit;
    private long nextIndex;

    /** A segment is missing or has wrong bytes. Any other failure may pass. */
    static final class Damage extends IOException {
        private static final long serialVersionUID = 1;

        Damage(String message) {
            super(message);
        }
    }

    SegmentReader(GroupFiles files, Manifest.Range range, long fromIndex) throws IOException {
        this.files = files;
        this.range = range;
        this.fromIndex = fromIndex;
        file = files.path;
        Long segment = fromIndex > range.lastIndex() ? null : files.segments().floor(fromIndex);
        nextIndex = segment == null ? fromIndex : segment;
    }

    @Override
    public @Nullable EntryFrame next() throws IOException {
        while (nextIndex <= range.lastIndex()) {
            if (!entry.wrap(buffer, at).isFramed(limit - at)) {
                load();
            }
            if (!entry.isValid(limit - at, checksum)) {
                throw damage("the entry there does not match its checksum");
            }
            // A snapshot may end within a batch.
            boolean isFirst = bufferOffset + at == GroupFiles.HEADER_LENGTH;
            if (entry.index() != nextIndex
                    && !(isFirst && entry.index() < nextIndex && entry.lastIndex() >= nextIndex)) {
                throw damage("the entry there has index " + entry.index());
            }
            at += entry.frameLength();
            nextIndex = entry.lastIndex() + 1;
            if (nextIndex > fromIndex) {
                return entry;
            }
        }
        return null;
    }

    /** Where the last entry that was read ends in its segment. */
    long offset() {
        return bufferOffset + at;
    }

    /** Brings the next entry into the buffer, from the next segment if this one has ended. */
    private void load() throws IOException {
        FileChannel open = channel;
        if (open == null || (bufferOffset + at == open.size() && bufferOffset + at > GroupFiles.HEADER_LENGTH)) {
            open = openSegment();
        }
        long left = open.size() - bufferOffset - at;
        fill(open, (int) Math.min(left, READ_LENGTH));
        if (limit >= EntryFrame.HEADER_LENGTH
                && entry.wrap(buffer, 0).frameLength() > limit
                && entry.isFramed((int) Math.min(left, Integer.MAX_VALUE))) {
            fill(open, entry.frameLength());
        }
        if (!entry.wrap(buffer, 0).isFramed(limit)) {
            throw damage("the entry there is cut off, or has an impossible length");
        }
    }

    private FileChannel openSegment() throws IOException {
        close();
        Path previous = file;
        file = files.segment(nextIndex);
        if (Files.notExists(file)) {
            throw new Damage("the backup lacks the log from index " + nextIndex + ": " + file + " is missing"
                    + (previous.equals(files.path) ? "" : ", or " + previous + " is cut off") + advice());
        }
        FileChannel open = FileChannel.open(file);
        channel = open;
        bufferOffset = 0;
        limit = 0;
        at = 0;
        fill(open, GroupFiles.HEADER_LENGTH);
        if (!ByteBuffer.wrap(buffer.byteArray(), 0, limit).equals(files.header(nextIndex))) {
            throw damage("its header is not that of this segment of this backup");
        }
        at = limit;
        return open;
    }

    /** Moves the unread bytes to the front, and reads until there are {@code wanted} or the file ends. */
    private void fill(FileChannel open, int wanted) throws IOException {
        if (wanted > buffer.capacity()) {
            buffer.wrap(Arrays.copyOf(buffer.byteArray(), wanted));
        }
        byte[] bytes = buffer.byteArray();
        System.arraycopy(bytes, at, bytes, 0, limit - at);
        bufferOffset += at;
        limit -= at;
        at = 0;
        while (limit < wanted) {
            int count;
            try {
                count = open.read(ByteBuffer.wrap(bytes, limit, wanted - limit), bufferOffset + limit);
            } catch (IOException cause) {
                throw new IOException(file + " cannot be read (" + cause.getMessage() + ")", cause);
            }
            if (count < 0) {
                return;
            }
            limit += count;
        }
    }

    private IOException damage(String what) {
        return new Damage(file + " is damaged at offset " + (bufferOffset + at) + ", where index " + nextIndex
                + " belongs: " + what + advice());
    }

    private String advice() {
        return "; restore to an index before it, or from a later snapshot";
    }

    @Override
    public void close() throws IOException {
        if (channel != null) {
            channel.close();
            channel = null;
        }
    }
}
