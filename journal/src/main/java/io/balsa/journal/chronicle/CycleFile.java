package io.balsa.journal.chronicle;

import io.balsa.journal.DamageException;
import io.balsa.journal.SegmentBytes;
import io.balsa.spi.JournalException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A cycle file, read through its channel a window at a time. Not through a mapping: a page that the disk cannot give, or that
 * somebody cut off, would be a SIGBUS there, which ends the process where an intrinsic or a native copy meets it.
 *
 * <p>Knows of Chronicle's format only that four bytes of header precede each excerpt, and where the first one lies; it believes
 * neither those headers nor Chronicle's index, so that damage to them does no harm.
 */
final class CycleFile implements SegmentBytes {
    /** Where Chronicle puts the first excerpt with the settings of {@link SegmentRollCycle}; checked by both writers. */
    static final int FIRST_RECORD = 404;

    /** Bytes of Chronicle's header before each excerpt. */
    static final int GAP = 4;

    /** Chronicle's mark that no excerpt follows in this file. */
    static final int END_OF_DATA = 0xC000_0000;

    /** Bytes of the first read: a cold read of a few entries needs no more. */
    private static final int FIRST_WINDOW = 32 * 1024;

    /** Most bytes that are read ahead; they should stay in the processor's cache until they were looked at. */
    private static final int LARGEST_WINDOW = 256 * 1024;

    /** Windows of files that were closed. Fresh memory would cost more than reading into it. */
    private static final Queue<ByteBuffer> SPARE = new ArrayBlockingQueue<>(2);

    private final Path file;
    private final FileChannel channel;
    private final int length;
    private final UnsafeBuffer buffer = new UnsafeBuffer(0, 0);
    private final ByteBuffer usual = spare();
    /** Of records that are longer than the usual window. */
    private Arena arena = Arena.ofConfined();

    private ByteBuffer window = usual;
    private int ahead = FIRST_WINDOW;
    private int start;
    private int held;
    private @Nullable FormerSectors former;
    private boolean isFormerKnown;

    CycleFile(Path file) throws IOException {
        this.file = file;
        this.channel = FileChannel.open(file, StandardOpenOption.READ);
        buffer.wrap(window);
        try {
            length = (int) Math.min(Integer.MAX_VALUE, channel.size());
        } catch (IOException failure) {
            close();
            throw failure;
        }
    }

    private static ByteBuffer spare() {
        ByteBuffer spare = SPARE.poll();
        return spare == null ? ByteBuffer.allocateDirect(LARGEST_WINDOW) : spare;
    }

    @Override
    public DirectBuffer buffer() {
        return buffer;
    }

    @Override
    public int length() {
        return length;
    }

    @Override
    public int load(int offset, int wanted) {
        if (offset < start || offset - start > held - wanted) {
            fill(offset, wanted);
        }
        return offset - start;
    }

    private void fill(int offset, int wanted) {
        int size = Math.min(length - offset, Math.max(wanted, ahead));
        ahead = Math.min(LARGEST_WINDOW, ahead * 2);
        if (size > window.capacity()) {
            grow(size);
        }
        start = offset;
        held = 0;
        window.clear().limit(size);
        try {
            while (window.hasRemaining() && channel.read(window, offset + window.position()) > 0) {
                held = window.position();
            }
        } catch (IOException failure) {
            String said = failure.getMessage();
            throw unreadable(offset + window.position(), said == null ? failure.toString() : said, failure);
        }
        if (held < wanted) {
            throw unreadable(offset + held, "it had " + length + " bytes and was truncated by another program", null);
        }
    }

    @SuppressWarnings("MustBeClosedChecker") // The arena is closed with this file.
    private void grow(int size) {
        arena.close();
        arena = Arena.ofConfined();
        window = arena.allocate(size, Long.BYTES).asByteBuffer();
        buffer.wrap(window);
    }

    private JournalException unreadable(int offset, String why, @org.jspecify.annotations.Nullable Throwable cause) {
        return new DamageException(
                file + " cannot be read at offset " + offset + " (" + why + "); check its disk, and put back"
                        + " exactly the file that was there",
                cause);
    }

    @Override
    public int recordAt(int from) {
        return recordAt(this, from);
    }

    /** {@link SegmentBytes#recordAt} for any view of a cycle file. */
    static int recordAt(SegmentBytes file, int from) {
        int record = from == 0 ? FIRST_RECORD : from + GAP;
        if (record > file.length() - Integer.BYTES) {
            return NONE;
        }
        int at = file.load(record - GAP, GAP + Integer.BYTES);
        DirectBuffer buffer = file.buffer();
        int header = buffer.getInt(at);
        boolean untouched = header == 0 && buffer.getInt(at + GAP) == 0;
        return untouched || header == END_OF_DATA ? NONE : record;
    }

    @Override
    public boolean isAsBefore(int offset) {
        int sector = offset / FormerSectors.SECTOR;
        int first = sector * FormerSectors.SECTOR;
        FormerSectors before = former();
        return before != null
                && first + FormerSectors.SECTOR <= length
                && before.holds(sector, buffer, load(first, FormerSectors.SECTOR));
    }

    @Override
    public int afterHole(int offset) {
        return (int) Math.min(length, Holes.endOf(file, offset));
    }

    private @Nullable FormerSectors former() {
        if (!isFormerKnown) {
            try {
                former = FormerSectors.in(channel, length);
            } catch (IOException failure) {
                throw unreadable(length, String.valueOf(failure.getMessage()), failure);
            }
            isFormerKnown = true;
        }
        return former;
    }

    @Override
    public void close() {
        buffer.wrap(0, 0);
        arena.close();
        if (channel.isOpen()) {
            SPARE.offer(usual);
        }
        try {
            channel.close();
        } catch (IOException failure) {
            throw new JournalException(file + " could not be closed: " + failure.getMessage(), failure);
        }
    }
}
