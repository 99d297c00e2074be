package io.balsa.journal;

import io.balsa.codec.EntriesRecordDecoder;
import io.balsa.codec.RecordType;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.JournalEvents;
import io.balsa.spi.JournalException;
import java.nio.file.NoSuchFileException;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** One read of entries from one segment: planned by the loop, run elsewhere, delivered by the loop. */
final class ColdRead {
    private final long token;
    private final long segment;
    private final Salt salt;
    private final int startOffset;
    private final long fromIndex;
    private final long toIndex;
    private final int maxBytes;
    private final UnsafeBuffer frames = new UnsafeBuffer(new byte[0]);

    private final EntryFrame frame = new EntryFrame();
    private int length;
    private long firstIndex;
    private long nextIndex;
    private boolean full;
    private @Nullable JournalException failure;

    /** Plans it; {@code mark} of the index leads to {@code fromIndex}. */
    ColdRead(EntryIndex index, int mark, long token, long fromIndex, long toIndex, int maxBytes) {
        this.token = token;
        this.segment = index.segmentOf(mark);
        this.salt = index.saltOf(segment);
        this.startOffset = index.offsetOf(mark);
        this.fromIndex = fromIndex;
        this.toIndex = Math.min(toIndex, index.lastIndexFrom(mark));
        this.maxBytes = maxBytes;
        this.firstIndex = fromIndex;
        this.nextIndex = fromIndex;
    }

    long segment() {
        return segment;
    }

    long fromIndex() {
        return fromIndex;
    }

    long toIndex() {
        return toIndex;
    }

    long token() {
        return token;
    }

    int maxBytes() {
        return maxBytes;
    }

    /** What is wrong, if the read has met a damaged or missing segment; otherwise null. */
    @Nullable
    String damage() {
        Throwable cause = failure == null ? null : failure.getCause();
        boolean isDamage = cause instanceof DamageException || cause instanceof NoSuchFileException;
        return failure != null && isDamage ? failure.getMessage() : null;
    }

    /** Collects the frames. */
    void run(SegmentBytes bytes) {
        RecordView record = new RecordView();
        record.expect(salt);
        for (int offset = startOffset; nextIndex <= toIndex && !full; offset = bytes.recordAt(record.end())) {
            if (offset == SegmentBytes.NONE || !record.wrap(bytes, offset)) {
                throw new DamageException(
                        "no intact record at offset " + offset
                                + " where there had been one; the disk or the file is damaged",
                        null);
            }
            if (record.type() == RecordType.ENTRIES) {
                collect(record);
            }
        }
    }

    /** Copies what is wanted of a record in one piece. What does not fit whole is left to the next read, which so begins where a record does. */
    private void collect(RecordView record) {
        int block = EntriesRecordDecoder.BLOCK_LENGTH;
        DirectBuffer buffer = record.buffer();
        EntriesRecordDecoder entries = record.entries();
        long last = entries.lastIndex();
        if (last < nextIndex || entries.firstIndex() > nextIndex) {
            return;
        }
        int end = record.bodyOffset() + record.bodyLength();
        int from = record.bodyOffset() + block;
        while (frame.wrap(buffer, from).lastIndex() < nextIndex) {
            from += frame.frameLength();
        }
        firstIndex = Math.min(firstIndex, frame.index());
        full = end - from > maxBytes - length;
        if (full && length > 0) {
            return;
        }
        if (full || last > toIndex) {
            end = cut(buffer, from, end);
        } else {
            nextIndex = last + 1;
        }
        add(buffer, from, end - from);
    }

    /** Goes on from {@link #frame}, the first that is wanted, as far as entries are wanted and fit. @return where they end */
    private int cut(DirectBuffer buffer, int from, int end) {
        int at = from;
        do {
            at += frame.frameLength();
            nextIndex = frame.lastIndex() + 1;
        } while (at < end && nextIndex <= toIndex && at + frame.wrap(buffer, at).frameLength() - from <= maxBytes);
        return at;
    }

    private void add(DirectBuffer buffer, int offset, int added) {
        if (length + added > frames.capacity()) {
            int needed = length + added;
            // The first record is often all that there is.
            byte[] longer = new byte[length == 0 ? added : Math.max(needed, (int) Math.min(maxBytes, 2L * needed))];
            frames.getBytes(0, longer, 0, length);
            frames.wrap(longer);
        }
        frames.putBytes(length, buffer, offset, added);
        length += added;
    }

    /** Takes over the memory of a read that was delivered. Before it runs. */
    void reuse(ColdRead delivered) {
        frames.wrap(delivered.frames);
    }

    void fail(JournalException cause) {
        failure = cause;
    }

    void deliver(JournalEvents events, UnsafeBuffer view) {
        if (failure != null) {
            throw failure;
        }
        view.wrap(frames, 0, length);
        events.onRead(token, firstIndex, nextIndex - 1, view, 0, length);
    }
}
