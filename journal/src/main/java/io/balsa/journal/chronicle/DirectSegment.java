package io.balsa.journal.chronicle;

import io.balsa.journal.DamageException;
import io.balsa.journal.SegmentBytes;
import io.balsa.journal.disk.DiskScheduler;
import io.balsa.journal.errors.FileErrors;
import io.balsa.journal.scrub.DirectFile;
import io.balsa.spi.JournalException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.function.IntConsumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** As {@link CycleFile}, read past the page cache. */
final class DirectSegment implements SegmentBytes {
    private final Path path;
    private final DirectFile file;
    private final UnsafeBuffer buffer = new UnsafeBuffer(0, 0);

    DirectSegment(Path path, IntConsumer pace, DiskScheduler scheduler) throws IOException {
        this.path = path;
        this.file = DirectFile.open(path, pace, scheduler);
    }

    @Override
    public DirectBuffer buffer() {
        return buffer;
    }

    @Override
    public int length() {
        return (int) Math.min(Integer.MAX_VALUE, file.size());
    }

    @Override
    public int load(int offset, int length) {
        buffer.wrap(0, 0);
        ByteBuffer bytes;
        try {
            bytes = file.read(offset, length);
        } catch (IOException failure) {
            throw unreadable(offset, FileErrors.describe(failure), failure);
        }
        if (bytes.remaining() < length) {
            throw unreadable(offset, "it was truncated by another program", null);
        }
        buffer.wrap(bytes);
        return 0;
    }

    private JournalException unreadable(int offset, String why, @Nullable Throwable cause) {
        return new DamageException(path + " cannot be read at offset " + offset + " (" + why + ")", cause);
    }

    @Override
    public int recordAt(int from) {
        return CycleFile.recordAt(this, from);
    }

    @Override
    public void close() {
        buffer.wrap(0, 0);
        try {
            file.close();
        } catch (IOException failure) {
            throw new JournalException(path + " could not be closed: " + failure.getMessage(), failure);
        }
    }
}
