package io.balsa.journal;

import io.balsa.codec.RecordHeaderDecoder;
import java.util.Arrays;
import org.agrona.DirectBuffer;

/**
 * Decides whether a record that cannot be read may be the torn end of the stream. Two questions, both must speak for it: no
 * later record says that this position had been durable, and what is missing of the record is missing by whole sectors, which
 * read as what was there before: zeros, or what a file held that is written again. See docs/journal.md. One thread.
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
     * Looks for intact records at or after {@code from}, of whatever chain.
     *
     * @return the highest position that one of them knew to be durable; 0 for none
     */
    long durableAccordingTo(SegmentBytes bytes, int from) {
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

    /** Where a record may begin, at or after {@code from}; beyond {@code last} when none does. */
    private int nextMagic(SegmentBytes bytes, int from, int last) {
        int at = from;
        int zerosFrom = from;
        while (at <= last) {
            int length = Math.min(PART, last - at + Integer.BYTES);
            int start = bytes.load(at, length);
            DirectBuffer buffer = bytes.buffer();
            int zeros = zerosAt(buffer, start, length);
            for (int done = zeros & ~3; done <= length - Integer.BYTES; done += Integer.BYTES) {
                if (buffer.getInt(start + done) == RecordView.MAGIC) {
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
    boolean mayBeEnd(SegmentBytes bytes, int offset) {
        return isIntact(bytes, offset) ? bytes.isAsBefore(offset) : mayBeTorn(bytes, offset);
    }

    /** Whether a whole record lies at {@code offset}. */
    boolean isIntact(SegmentBytes bytes, int offset) {
        return candidate.wrap(bytes, offset);
    }

    /** Whether what lies at {@code offset} can be a record of which something never reached the disk. */
    boolean mayBeTorn(SegmentBytes bytes, int offset) {
        if (bytes.length() - offset < RecordView.OVERHEAD) {
            return true;
        }
        int start = bytes.load(offset, RecordView.HEADER_LENGTH);
        header.wrap(bytes.buffer(), start, RecordView.HEADER_LENGTH, RecordHeaderDecoder.SCHEMA_VERSION);
        if (header.magic() == 0) {
            return true;
        }
        if (header.magic() != RecordView.MAGIC) {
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
