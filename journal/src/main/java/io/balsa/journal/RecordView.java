package io.balsa.journal;

import io.balsa.codec.EntriesRecordDecoder;
import io.balsa.codec.PurgeRecordDecoder;
import io.balsa.codec.RecordHeaderDecoder;
import io.balsa.codec.RecordType;
import io.balsa.codec.TruncateRecordDecoder;
import io.balsa.codec.VoteRecordDecoder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * One record as bytes (template {@code RecordHeader}, a body, a trailer). A flyweight; believes nothing it has not checked.
 * Not thread safe.
 */
final class RecordView {
    /**
     * Of records without a {@link Salt}. A magic is stored last, so that a record whose filling in a mapping was cut short by the end of the
     * process has none.
     */
    static final int MAGIC = 0x4c41_4244;

    /** Of the records of a segment that has a salt. Long entries are left to their own checksums, see {@link RecordChecksum}. */
    static final byte FORMAT_VERSION = 4;

    /** With a salt, and a checksum over every byte. Only read. */
    static final byte FIRST_SALTED_VERSION = 3;

    static final byte UNSALTED_VERSION = 2;
    static final int HEADER_LENGTH = RecordHeaderDecoder.BLOCK_LENGTH;
    /** A copy of the checksum, so that the last sector of a whole record does not end in zeros. */
    static final int TRAILER_LENGTH = 4;

    static final int OVERHEAD = HEADER_LENGTH + TRAILER_LENGTH;
    static final int CHECKED_FROM = RecordHeaderDecoder.lengthEncodingOffset();

    /** A record that claims to be longer is looked at from its end first: a damaged length must not make anybody read all the rest. */
    private static final int LONG = 1 << 20;

    private final RecordHeaderDecoder header = new RecordHeaderDecoder();
    private final EntriesRecordDecoder entries = new EntriesRecordDecoder();
    private final TruncateRecordDecoder truncate = new TruncateRecordDecoder();
    private final VoteRecordDecoder vote = new VoteRecordDecoder();
    private final PurgeRecordDecoder purge = new PurgeRecordDecoder();
    private final RecordChecksum checksum = new RecordChecksum();
    private DirectBuffer buffer = new UnsafeBuffer(0, 0);
    private Salt salt = Salt.NONE;
    private int at;
    private int offset;
    private int length;
    private int sum;
    private int previous;
    private long position;
    private long durable;
    private short type;
    private short formatVersion;

    /** From now on only records with that salt are whole. */
    void expect(Salt ofSegment) {
        salt = ofSegment;
    }

    /** The salt that is expected. */
    Salt salt() {
        return salt;
    }

    /** As {@link #wrap(SegmentBytes, int)}, for the first record of a segment. If that is whole, the salt in it is expected from now on. */
    boolean wrapFirst(SegmentBytes bytes) {
        salt = Salt.NONE;
        int first = bytes.recordAt(0);
        if (first == SegmentBytes.NONE || !wrap(bytes, first)) {
            return false;
        }
        salt = Salt.of(header.saltHigh(), header.saltLow());
        return true;
    }

    /**
     * Looks at what lies at {@code offset} of a segment, reading nothing beyond its end.
     *
     * @return whether it is a whole record with a right checksum; of which stream and where in it is the caller's to check. Its
     *     body can be read until the segment loads something else, all else for as long as this view stays there
     */
    boolean wrap(SegmentBytes bytes, int offset) {
        int available = bytes.length() - offset;
        if (available < OVERHEAD || !hasHeader(bytes, offset, available)) {
            return false;
        }
        int claimed = header.length();
        if (claimed > LONG && !endsAsItBegins(bytes, offset, claimed)) {
            return false;
        }
        int start = bytes.load(offset, claimed);
        return isWhole(bytes.buffer(), start, offset, claimed);
    }

    /** As {@link #wrap(SegmentBytes, int)}, for a copy of one record at the beginning of a buffer. */
    boolean wrap(DirectBuffer copy, int length) {
        return length >= OVERHEAD && isWhole(copy, 0, 0, length);
    }

    private boolean hasHeader(SegmentBytes bytes, int offset, int available) {
        int start = bytes.load(offset, HEADER_LENGTH);
        header.wrap(bytes.buffer(), start, HEADER_LENGTH, RecordHeaderDecoder.SCHEMA_VERSION);
        return header.magic() == salt.magic() && isLengthPossible(available);
    }

    private boolean endsAsItBegins(SegmentBytes bytes, int offset, int claimed) {
        int expected = header.checksum();
        int trailer = bytes.load(offset + claimed - TRAILER_LENGTH, TRAILER_LENGTH);
        return bytes.buffer().getInt(trailer) == expected;
    }

    private boolean isWhole(DirectBuffer from, int start, int offsetInSegment, int limit) {
        buffer = from;
        at = start;
        header.wrap(buffer, at, HEADER_LENGTH, RecordHeaderDecoder.SCHEMA_VERSION);
        if (header.magic() != salt.magic() || !isLengthPossible(limit) || !isIntact()) {
            return false;
        }
        keep(offsetInSegment);
        return true;
    }

    /** What is asked for after the segment may have loaded something else. */
    private void keep(int offsetInSegment) {
        offset = offsetInSegment;
        length = header.length();
        sum = header.checksum();
        previous = header.previous();
        position = header.position();
        durable = header.durable();
        formatVersion = header.formatVersion();
        type = header.recordTypeRaw();
    }

    private boolean isLengthPossible(int available) {
        int claimed = header.length();
        return claimed >= OVERHEAD && claimed <= available && claimed % 8 == TRAILER_LENGTH;
    }

    private boolean isIntact() {
        int end = header.length() - TRAILER_LENGTH;
        int computed = salt.checksum(checksum.verify(buffer, at, end));
        return computed == header.checksum() && computed == buffer.getInt(at + end) && checksum.areEntriesIntact();
    }

    /** Whether this version of the code can read it. */
    boolean isKnownFormat() {
        return formatVersion == FORMAT_VERSION
                || formatVersion == FIRST_SALTED_VERSION
                || formatVersion == UNSALTED_VERSION;
    }

    RecordType type() {
        return RecordType.get(type);
    }

    int checksum() {
        return sum;
    }

    int previous() {
        return previous;
    }

    long position() {
        return position;
    }

    long durable() {
        return durable;
    }

    /** Of an ENTRIES record: the term of the entry before its first; -1 in records of earlier releases. Valid as long as the body is. */
    long termBefore() {
        return Salt.of(header.saltHigh(), header.saltLow()).bits() - 1;
    }

    /** Where the body can be read; see {@link #wrap(SegmentBytes, int)}. */
    DirectBuffer buffer() {
        return buffer;
    }

    /** Of the record in its segment. */
    int offset() {
        return offset;
    }

    /** Offset in the segment after the record. */
    int end() {
        return offset + length;
    }

    int length() {
        return length;
    }

    /** Where the record begins in {@link #buffer()}. */
    int start() {
        return at;
    }

    /** Where its body begins in {@link #buffer()}. */
    int bodyOffset() {
        return at + HEADER_LENGTH;
    }

    int bodyLength() {
        return length - OVERHEAD;
    }

    /** Position of the stream after this record. */
    long endPosition() {
        return position + length;
    }

    /** The body of a record of that type; valid as long as {@link #buffer()} is. The same holds for the next three. */
    EntriesRecordDecoder entries() {
        return entries.wrap(
                buffer, bodyOffset(), EntriesRecordDecoder.BLOCK_LENGTH, EntriesRecordDecoder.SCHEMA_VERSION);
    }

    TruncateRecordDecoder truncate() {
        return truncate.wrap(
                buffer, bodyOffset(), TruncateRecordDecoder.BLOCK_LENGTH, TruncateRecordDecoder.SCHEMA_VERSION);
    }

    VoteRecordDecoder vote() {
        return vote.wrap(buffer, bodyOffset(), VoteRecordDecoder.BLOCK_LENGTH, VoteRecordDecoder.SCHEMA_VERSION);
    }

    PurgeRecordDecoder purge() {
        return purge.wrap(buffer, bodyOffset(), PurgeRecordDecoder.BLOCK_LENGTH, PurgeRecordDecoder.SCHEMA_VERSION);
    }
}
