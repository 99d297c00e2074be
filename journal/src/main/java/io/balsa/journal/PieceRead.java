package io.balsa.journal;

import io.balsa.spi.EntryFrame;
import io.balsa.spi.JournalRepair.Range;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** One read of entries by index and term, as far as they are intact. Runs off the loop. */
final class PieceRead {
    private final ExpandableArrayBuffer frames = new ExpandableArrayBuffer();
    private final Salvage.Piece piece;
    private final int maxBytes;
    private long next;
    private long last;
    private int length;

    PieceRead(Salvage.Piece piece, Range wanted, int maxBytes) {
        this.piece = piece;
        this.maxBytes = maxBytes;
        next = wanted.first();
        last = Math.min(wanted.last(), piece.last());
    }

    /** Returns the frames; none if the first one is damaged. */
    DirectBuffer run(SegmentBytes bytes) {
        RecordView record = new RecordView();
        RecordEntries entries = new RecordEntries();
        record.expect(piece.salt());
        int offset = piece.offset();
        while (offset != SegmentBytes.NONE && next <= last) {
            if (!record.wrap(bytes, offset)) {
                entries.ofDamaged(bytes, offset, this::take);
                break;
            }
            entries.ofIntact(record, this::take);
            offset = next <= last ? bytes.recordAt(record.end()) : SegmentBytes.NONE;
        }
        return new UnsafeBuffer(frames.byteArray(), 0, length);
    }

    private void take(EntryFrame entry, long termBefore) {
        if (next > last || entry.term() != piece.term() || entry.index() > next || entry.lastIndex() < next) {
            return;
        }
        if (length > 0 && entry.frameLength() > maxBytes - length) {
            last = next - 1;
            return;
        }
        frames.putBytes(length, entry.buffer(), entry.frameOffset(), entry.frameLength());
        length += entry.frameLength();
        next = entry.lastIndex() + 1;
    }
}
