package io.balsa.journal;

import io.balsa.codec.EntriesRecordDecoder;
import io.balsa.codec.RecordHeaderDecoder;
import io.balsa.codec.RecordType;
import io.balsa.spi.Checksum;
import io.balsa.spi.CommandBatch;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.JournalRepair.TermStart;
import io.balsa.spi.LogEnd;
import org.jspecify.annotations.Nullable;

/** Finds the intact entries of a record. Each entry has its own checksum, so a damaged record may hold intact ones. One thread. */
final class RecordEntries {
    private static final int FIRST_ENTRY = RecordView.HEADER_LENGTH + EntriesRecordDecoder.BLOCK_LENGTH;
    private static final int ENTRY_HEAD = EntryFrame.HEADER_LENGTH + CommandBatch.HEADER_LENGTH;

    private final RecordHeaderDecoder header = new RecordHeaderDecoder();
    private final EntriesRecordDecoder body = new EntriesRecordDecoder();
    private final EntryFrame entry = new EntryFrame();
    private final Checksum checksum = new Checksum();

    /** Takes an entry, which is valid during the call, and the term of the one before it or {@link TermStart#UNKNOWN}. */
    interface Sink {
        void accept(EntryFrame entry, long termBefore);
    }

    /**
     * A damaged ENTRIES record whose lengths and indexes all agree with each other, so that it hides no other record.
     *
     * @param end of the log after it; the term is {@link TermStart#UNKNOWN} if the last entry is the damaged one
     */
    record Outline(long position, int length, LogEnd end) {}

    /** What the header and the body of a damaged record claim. */
    private record Claim(long position, int length, long first, long last, short type, int checksum) {
        boolean isEntries() {
            return type == RecordType.ENTRIES.value();
        }

        /** Whether such a record can hold that entry at that distance from its start. Indexes and bytes must run out together. */
        boolean hasRoomFor(EntryFrame entry, int distance) {
            long bytesLeft = (long) length - RecordView.TRAILER_LENGTH - distance - entry.frameLength();
            long indexesLeft = last - entry.lastIndex();
            return (isEntries() || type == RecordType.PATCH.value())
                    && (indexesLeft == 0 ? bytesLeft == 0 : indexesLeft > 0 && indexesLeft < bytesLeft);
        }
    }

    void ofIntact(RecordView record, Sink sink) {
        if (!record.isKnownFormat() || record.type() != RecordType.ENTRIES && record.type() != RecordType.PATCH) {
            return;
        }
        long termBefore = record.termBefore();
        int end = record.bodyOffset() + record.bodyLength();
        for (int at = record.start() + FIRST_ENTRY; at < end; at += entry.frameLength()) {
            sink.accept(entry.wrap(record.buffer(), at), termBefore);
            termBefore = entry.term();
        }
    }

    /** Where the log ends after an intact record. Returns {@code before} for a record that does not change or state that. */
    @Nullable
    LogEnd endAfter(RecordView record, @Nullable LogEnd before) {
        return switch (record.type()) {
            case ENTRIES -> lastEntryOf(record);
            case TRUNCATE ->
                new LogEnd(record.truncate().termBefore(), record.truncate().fromIndex() - 1);
            case SEGMENT -> SegmentStart.logEnd(record);
            default -> before;
        };
    }

    private LogEnd lastEntryOf(RecordView record) {
        int end = record.bodyOffset() + record.bodyLength();
        for (int at = record.start() + FIRST_ENTRY; at < end; ) {
            at += entry.wrap(record.buffer(), at).frameLength();
        }
        return new LogEnd(entry.term(), entry.lastIndex());
    }

    /**
     * Follows the lengths from the start of a damaged record. It never searches, because commands may contain bytes that look like entries.
     * A misdirected sector can put such bytes after a header, so the entries must agree with the header or lead to its trailer.
     *
     * @param offset where a record of this journal is known to start
     * @return null unless the record is explained completely
     */
    @Nullable
    Outline ofDamaged(SegmentBytes bytes, int offset, Sink sink) {
        if (bytes.length() - offset < FIRST_ENTRY) {
            return null;
        }
        Claim claim = claimAt(bytes, offset);
        boolean areAllIntact = leadsToTrailer(bytes, offset + FIRST_ENTRY, claim);
        long next = claim.first();
        long term = TermStart.UNKNOWN;
        int at = offset + FIRST_ENTRY;
        for (; loadEntry(bytes, at); at += entry.frameLength()) {
            boolean isIntact = entry.isValid(entry.frameLength(), checksum);
            if (areAllIntact && at == offset + FIRST_ENTRY) {
                next = entry.index();
            }
            boolean belongs = entry.index() == next && (areAllIntact || claim.hasRoomFor(entry, at - offset));
            if (isIntact && !belongs) {
                return null;
            }
            if (isIntact) {
                sink.accept(entry, term);
            }
            term = isIntact ? entry.term() : TermStart.UNKNOWN;
            next += entry.indexCount();
        }
        boolean agrees = claim.isEntries()
                && claim.length() == at + RecordView.TRAILER_LENGTH - offset
                && claim.length() <= bytes.length() - offset
                && claim.last() == next - 1
                && claim.first() <= claim.last();
        return agrees ? new Outline(claim.position(), claim.length(), new LogEnd(term, claim.last())) : null;
    }

    /** Whether intact, consecutive entries reach from that offset to a copy of the header's checksum. */
    private boolean leadsToTrailer(SegmentBytes bytes, int from, Claim claim) {
        int at = from;
        for (long next = 0; loadEntry(bytes, at); at += entry.frameLength()) {
            if (!entry.isValid(entry.frameLength(), checksum) || at > from && entry.index() != next) {
                return false;
            }
            next = entry.lastIndex() + 1;
        }
        if (claim.checksum() == 0 || bytes.length() - at < RecordView.TRAILER_LENGTH) {
            return false;
        }
        int trailer = bytes.load(at, RecordView.TRAILER_LENGTH);
        return bytes.buffer().getInt(trailer) == claim.checksum();
    }

    private Claim claimAt(SegmentBytes bytes, int offset) {
        int start = bytes.load(offset, FIRST_ENTRY);
        header.wrap(bytes.buffer(), start, RecordView.HEADER_LENGTH, RecordHeaderDecoder.SCHEMA_VERSION);
        body.wrap(
                bytes.buffer(),
                start + RecordView.HEADER_LENGTH,
                EntriesRecordDecoder.BLOCK_LENGTH,
                EntriesRecordDecoder.SCHEMA_VERSION);
        return new Claim(
                header.position(),
                header.length(),
                body.firstIndex(),
                body.lastIndex(),
                header.recordTypeRaw(),
                header.checksum());
    }

    private boolean loadEntry(SegmentBytes bytes, int offset) {
        int available = bytes.length() - offset;
        if (available < EntryFrame.HEADER_LENGTH) {
            return false;
        }
        int head = bytes.load(offset, Math.min(available, ENTRY_HEAD));
        if (!entry.wrap(bytes.buffer(), head).isFramed(available)) {
            return false;
        }
        int whole = bytes.load(offset, entry.frameLength());
        entry.wrap(bytes.buffer(), whole);
        return true;
    }
}
