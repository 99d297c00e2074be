package io.balsa.journal;

import io.balsa.codec.RecordHeaderDecoder;
import java.util.Arrays;
import org.agrona.DirectBuffer;

/**
 * Decides whether a record that cannot be read may be the torn end of the stream. Two questions, both must speak for it: no
 * later record says that this position had been durable, and what is missing of the record is missing by whole sectors, which
 * read as what was there before: zeros, or what a file held that is written again. See architecture/internals/crash-safety.md. One thread.
 */
final class TailCheck {
    /** Least unit that a disk writes as a whole, bytes. */
    static final int SECTOR = 512;

    /** Bytes that are looked through at a time. */
    private static final int PART = 4096;

    /** After so many zeros the file system is asked for the end of a hole. Linking that call costs more than reading so many bytes. */
    private static final int LIKELY_HOLE = 1 << 20;

    private static final byte[] ZEROS = new byte[PART];

    private final byte[] part = new byte[PART];
    private final RecordView candidate = new RecordView();
    private final RecordHeaderDecoder header = new RecordHeaderDecoder();

    /**
     * The highest position that a record behind the end of the stream, in the segment where it ends, knew to be durable; 0 for none.
     *
     * @param from     offset at which the next record would be
     * @param position of the stream there
     */
    long durableBehind(SegmentBytes bytes, Salt salt, int from, long position) {
        candidate.expect(salt);
        return salt.isNone() ? followLengths(bytes, from, position) : search(bytes, from);
    }

    /**
     * The same for a segment that lies wholly behind the end of the stream.
     *
     * @param known the salt of the stream; without one, that in the first record of this segment counts
     */
    long durableIn(SegmentBytes bytes, Salt known) {
        int first = bytes.recordAt(0);
        long durable = candidate.wrapFirst(bytes) ? candidate.durable() : 0;
        Salt salt = known.isNone() ? candidate.salt() : known;
        if (!salt.isNone()) {
            candidate.expect(salt);
            return Math.max(durable, search(bytes, 0));
        }
        return loadHeader(bytes, first) ? followLengths(bytes, first, header.position()) : 0;
    }

    /**
     * For a segment without a salt, where a search would find records in the values of clients. Goes from header to header instead, past
     * damaged bodies, as long as each header has the position that follows from the one before.
     */
    private long followLengths(SegmentBytes bytes, int from, long position) {
        long durable = 0;
        long expected = position;
        int at = from;
        while (loadHeader(bytes, at) && header.magic() == RecordView.MAGIC && header.position() == expected) {
            int length = header.length();
            if (length < RecordView.OVERHEAD || length > bytes.length() - at) {
                break;
            }
            if (candidate.wrap(bytes, at)) {
                durable = Math.max(durable, candidate.durable());
            }
            expected += length;
            at = bytes.recordAt(at + length);
        }
        return durable;
    }

    /** Returns false where no record has room. */
    private boolean loadHeader(SegmentBytes bytes, int offset) {
        if (offset == SegmentBytes.NONE || bytes.length() - offset < RecordView.OVERHEAD) {
            return false;
        }
        int start = bytes.load(offset, RecordView.HEADER_LENGTH);
        header.wrap(bytes.buffer(), start, RecordView.HEADER_LENGTH, RecordHeaderDecoder.SCHEMA_VERSION);
        return true;
    }

    /** Looks for intact records with the expected salt at or after {@code from}, of whatever chain. */
    private long search(SegmentBytes bytes, int from) {
        long durable = 0;
        int last = bytes.length() - RecordView.OVERHEAD;
        for (int at = nextMagic(bytes, from & ~3, last); at <= last; at = nextMagic(bytes, at, last)) {
            if (candidate.wrap(bytes, at)) {
                durable = Math.max(durable, candidate.durable());
                at = candidate.end();
            } else {
                at += Integer.BYTES;
            }
        }
        return durable;
    }

    /** Where a record with that salt may begin, at or after {@code from}; {@link SegmentBytes#NONE} when none does. */
    int nextMagic(SegmentBytes bytes, Salt salt, int from) {
        candidate.expect(salt);
        int last = bytes.length() - RecordView.OVERHEAD;
        int at = nextMagic(bytes, from & ~3, last);
        return at <= last ? at : SegmentBytes.NONE;
    }

    /** Where a record may begin, at or after {@code from}; beyond {@code last} when none does. */
    private int nextMagic(SegmentBytes bytes, int from, int last) {
        int at = from;
        int zerosFrom = from;
        int magic = candidate.salt().magic();
        while (at <= last) {
            int length = Math.min(PART, last - at + Integer.BYTES);
            int start = bytes.load(at, length);
            DirectBuffer buffer = bytes.buffer();
            int zeros = zerosAt(buffer, start, length);
            for (int done = zeros & ~3; done <= length - Integer.BYTES; done += Integer.BYTES) {
                if (buffer.getInt(start + done) == magic) {
                    return at + done;
                }
            }
            at += length & ~3;
            if (zeros < length) {
                zerosFrom = at;
            } else if (at - zerosFrom >= LIKELY_HOLE) {
                at = Math.max(at, bytes.afterHole(at) & ~3);
                zerosFrom = at;
            }
        }
        return at;
    }

    /** How many of these bytes are zeros before the first other one. Files that were made ahead hold nothing else. */
    private int zerosAt(DirectBuffer buffer, int start, int length) {
        buffer.getBytes(start, part, 0, length);
        int other = Arrays.mismatch(part, 0, length, ZEROS, 0, length);
        return other < 0 ? length : other;
    }

    /** Whether what lies at {@code offset} may be left when a power cut takes the end of the stream, or is there since before it was written. */
    boolean mayBeEnd(SegmentBytes bytes, Salt salt, int offset) {
        candidate.expect(salt);
        return candidate.wrap(bytes, offset) ? bytes.isAsBefore(offset) : mayBeTorn(bytes, offset);
    }

    /** Whether the first record of a segment is whole, torn or not there. */
    boolean mayBeBeginning(SegmentBytes bytes) {
        return candidate.wrapFirst(bytes) || mayBeTorn(bytes, bytes.recordAt(0));
    }

    /** Whether what lies at {@code offset} can be a record of which something never reached the disk. */
    private boolean mayBeTorn(SegmentBytes bytes, int offset) {
        if (!loadHeader(bytes, offset) || header.magic() == 0) {
            return true;
        }
        if (header.magic() != candidate.salt().magic()) {
            return bytes.isAsBefore(offset);
        }
        long end = offset + Math.max(RecordView.OVERHEAD, (long) header.length());
        return end > bytes.length() || hasMissingSector(bytes, offset, (int) end);
    }

    private static boolean hasMissingSector(SegmentBytes bytes, int offset, int end) {
        for (int from = offset; from < end; ) {
            int sectorEnd = Math.min(end, (from / SECTOR + 1) * SECTOR);
            if (endsInZeros(bytes, from, sectorEnd) || bytes.isAsBefore(from)) {
                return true;
            }
            from = sectorEnd;
        }
        return false;
    }

    private static boolean endsInZeros(SegmentBytes bytes, int from, int to) {
        int last = Math.max(from, to - 8);
        int start = bytes.load(last, to - last);
        for (int at = 0; at < to - last; at++) {
            if (bytes.buffer().getByte(start + at) != 0) {
                return false;
            }
        }
        return true;
    }
}
