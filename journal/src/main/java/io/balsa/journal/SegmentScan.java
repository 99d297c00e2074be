package io.balsa.journal;

import io.balsa.codec.RecordHeaderDecoder;
import io.balsa.codec.RecordType;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.JournalRepair.TermStart;
import io.balsa.spi.LogEnd;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads all that is intact in a segment, also after damage. {@link StreamWalk} stops at the first damage instead. One thread, once. */
final class SegmentScan {
    /** Bytes of records that one {@link Salvage.Piece} spans, unless a single record is longer. */
    private static final int PIECE_BYTES = 256 * 1024;

    private final RecordView record = new RecordView();
    private final RecordEntries entries = new RecordEntries();
    private final TailCheck tail = new TailCheck();
    private final List<Salvage.Piece> pieces = new ArrayList<>();
    private final long segment;
    private final Visitor visitor;
    private Salt salt;
    /** Records below this position are left over from an earlier use of the file. */
    private long leastPosition;

    private long position = -1;
    /** Checksum of the last intact record. */
    private int chain;
    /** Where the log ends at {@link #position}; null if that is not known. */
    private @Nullable LogEnd logEnd;
    /** The same before the record that is being read; null unless that is known to start at {@link #position}. */
    private @Nullable LogEnd link;

    private int offset;
    /** Offset from which all records up to {@link #offset} are intact. A piece spans no damage. */
    private int intactFrom;

    /** Is told what the scan meets, in the order of the file. */
    interface Visitor {
        /** An intact record. */
        default void onRecord(RecordView record) {}

        /** The records do not go on here, as at the end of every segment. */
        default void onBreak(int offset, boolean mayBeTorn) {}

        /** The record at the last break is damaged, but its extent is known. */
        default void onOutline(RecordEntries.Outline outline) {}
    }

    /** @param salt for a segment whose first record is damaged */
    SegmentScan(long segment, Salt salt, long leastPosition, Visitor visitor) {
        this.segment = segment;
        this.salt = salt;
        this.leastPosition = leastPosition;
        this.visitor = visitor;
    }

    /** Whether the first record is the intact SEGMENT record of that segment. */
    static boolean wrapStart(RecordView record, SegmentBytes bytes, long segment) {
        return record.wrapFirst(bytes)
                && (!record.isKnownFormat()
                        || record.type() == RecordType.SEGMENT
                                && SegmentStart.read(record).segment() == segment);
    }

    /** Returns the intact entries. What follows a read error counts as lost. */
    List<Salvage.Piece> run(SegmentBytes bytes) {
        try {
            int from = start(bytes);
            while (from != SegmentBytes.NONE) {
                from = search(bytes, from);
            }
        } catch (DamageException unreadable) {
            visitor.onBreak(offset, false);
        }
        return pieces;
    }

    /** Returns where to search on. */
    private int start(SegmentBytes bytes) {
        if (!wrapStart(record, bytes, segment)) {
            record.expect(salt);
            visitor.onBreak(0, tail.mayBeBeginning(bytes));
            return 0;
        }
        salt = record.salt();
        leastPosition = record.position();
        return follow(bytes, accept());
    }

    /** Goes from record to record. Returns where to search on. */
    private int follow(SegmentBytes bytes, int end) {
        for (int from = end; ; ) {
            offset = bytes.recordAt(from);
            if (offset == SegmentBytes.NONE) {
                visitor.onBreak(from, true);
                return from;
            }
            boolean isIntact = record.wrap(bytes, offset);
            if (isIntact && record.position() == position) {
                from = accept();
                continue;
            }
            visitor.onBreak(offset, tail.mayBeEnd(bytes, salt, offset));
            RecordEntries.Outline outline = isIntact ? null : salvage(bytes);
            if (outline == null || outline.position() != position) {
                return isIntact ? offset : offset + Integer.BYTES;
            }
            visitor.onOutline(outline);
            position += outline.length();
            logEnd = outline.end();
            chain = 0;
            from = offset + outline.length();
        }
    }

    /** Looks for the next record. Without a salt, commands could pass for records. Returns where to search on. */
    private int search(SegmentBytes bytes, int from) {
        offset = salt.isNone() ? SegmentBytes.NONE : tail.nextMagic(bytes, salt, from);
        intactFrom = offset;
        if (offset == SegmentBytes.NONE) {
            return SegmentBytes.NONE;
        }
        if (!record.wrap(bytes, offset)) {
            salvage(bytes);
            return offset + Integer.BYTES;
        }
        return record.position() < leastPosition ? record.end() : follow(bytes, accept());
    }

    private int accept() {
        offset = record.offset();
        link = record.position() == position ? logEnd : null;
        position = record.endPosition();
        chain = record.checksum();
        visitor.onRecord(record);
        entries.ofIntact(record, this::add);
        logEnd = record.isKnownFormat() ? entries.endAfter(record, link) : null;
        return record.end();
    }

    /** Either the magic or the position shows that a record starts here, and not the contents of a command. */
    private RecordEntries.@Nullable Outline salvage(SegmentBytes bytes) {
        intactFrom = offset + 1;
        if (bytes.length() - offset < RecordView.OVERHEAD) {
            return null;
        }
        int at = bytes.load(offset, RecordView.HEADER_LENGTH);
        RecordHeaderDecoder header = new RecordHeaderDecoder()
                .wrap(bytes.buffer(), at, RecordView.HEADER_LENGTH, RecordHeaderDecoder.SCHEMA_VERSION);
        boolean isRecord = header.position() == position || !salt.isNone() && header.magic() == salt.magic();
        link = header.position() == position || chain != 0 && header.previous() == chain ? logEnd : null;
        return isRecord ? entries.ofDamaged(bytes, offset, this::add) : null;
    }

    /** Records of earlier releases store no term before their first entry, and that of a damaged record cannot be trusted. */
    private long termBefore(EntryFrame entry, long stored) {
        LogEnd before = link;
        if (stored != TermStart.UNKNOWN || before == null) {
            return stored;
        }
        return before.term() > 0 && before.index() + 1 == entry.index() ? before.term() : TermStart.UNKNOWN;
    }

    private void add(EntryFrame entry, long stored) {
        Salvage.Piece last = pieces.isEmpty() ? null : pieces.getLast();
        boolean isNear = last != null
                && (last.offset() == offset || last.offset() >= intactFrom && offset - last.offset() < PIECE_BYTES);
        if (last != null && isNear && last.term() == entry.term() && last.last() + 1 == entry.index()) {
            pieces.set(pieces.size() - 1, last.upTo(entry.lastIndex()));
        } else {
            long termBefore = termBefore(entry, stored);
            long before = entry.index() == 1 ? 0 : termBefore == entry.term() ? TermStart.UNKNOWN : termBefore;
            pieces.add(
                    new Salvage.Piece(segment, salt, offset, entry.index(), entry.lastIndex(), entry.term(), before));
        }
    }
}
