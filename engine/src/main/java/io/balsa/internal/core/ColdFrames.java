package io.balsa.internal.core;

import io.balsa.spi.EntryFrame;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Entries that were read from the journal for one member, because they had left memory. One read brings more than one append
 * carries, and the next is under way while they leave, so that a member that is far behind does not wait for the journal. What the
 * link has no room for is kept until it has, so that a link that is down or slow costs two reads. They are forgotten when the leader
 * goes back, or when the member needs nothing from the journal.
 */
final class ColdFrames {
    /** Bytes that are read at once; more where one append may be longer. */
    static final int READ_BYTES = 1024 * 1024;

    /** Made at the first read: most groups of a host never need one. */
    private @Nullable EntryFrame reader;

    private Run present = new Run();
    /** Begins where the present one ends. */
    private Run following = new Run();

    private int runLength;
    private int runEntries;
    private boolean reading;

    /** What one read brought. */
    private static final class Run {
        final UnsafeBuffer frames = new UnsafeBuffer(0, 0);
        long nextIndex;
        long lastIndex;
        long indexCount;
        int length;
        int offset;

        void keep(long first, long last, DirectBuffer source, int from, int count) {
            if (frames.capacity() < count) {
                // Most reads of a member that is far behind are nearly full, and those of one that missed a few entries
                // are short.
                frames.wrap(new byte[Math.max(count, Math.min(2 * count, READ_BYTES))]);
            }
            frames.putBytes(0, source, from, count);
            length = count;
            nextIndex = first;
            lastIndex = last;
            indexCount = last - first + 1;
            offset = 0;
        }

        boolean contains(long index) {
            return length > 0 && index >= nextIndex && index <= lastIndex;
        }

        void clear() {
            if (frames.capacity() > 0) {
                frames.wrap(0, 0);
            }
            length = 0;
        }
    }

    /** Whether the journal was asked and has not answered. That lasts across leaderships: there is one read at a time. */
    boolean isReading() {
        return reading;
    }

    /** Whether the journal was asked, and the entry is not here yet. */
    boolean isAwaiting(long index) {
        return reading && !contains(index);
    }

    void onAsked() {
        reading = true;
    }

    void onAnswered() {
        reading = false;
    }

    /** Keeps a copy of frames whose first has the index {@code first}: beside those that are here, if they go on where those end. */
    void keep(long first, long last, DirectBuffer source, int offset, int length) {
        if (isContinuedBy(first)) {
            following.keep(first, last, source, offset, length);
        } else {
            present.keep(first, last, source, offset, length);
            following.clear();
        }
    }

    /** Whether there are entries here, and they end right before that one. */
    boolean isContinuedBy(long index) {
        return present.length > 0 && index == present.lastIndex + 1;
    }

    /** Where to read ahead from, when {@link #contains} holds; 0 when that is here already. */
    long missing() {
        return following.length > 0 ? 0 : present.lastIndex + 1;
    }

    void clear() {
        present.clear();
        following.clear();
    }

    /** Whether the entry is here. Calls between two {@link #keep keeps} never go back behind a {@link #run}. */
    boolean contains(long index) {
        if (following.contains(index)) {
            Run done = present;
            present = following;
            following = done;
            done.length = 0;
        }
        return present.contains(index);
    }

    /**
     * Finds the longest run from the entry that covers {@code from}, which is {@link #contains contained}, of at most {@code maxBytes} but at least
     * one entry. {@link #runOffset} and {@link #runLength} tell where.
     *
     * @return its last index
     */
    long run(long from, int maxBytes) {
        reader = reader == null ? new EntryFrame() : reader;
        EntryFrame entry = reader;
        while (entry.wrap(present.frames, present.offset).lastIndex() < from) {
            present.nextIndex = entry.lastIndex() + 1;
            present.offset += entry.frameLength();
        }
        long last;
        runLength = 0;
        runEntries = 0;
        do {
            last = entry.lastIndex();
            runLength += entry.frameLength();
            runEntries++;
        } while (last < present.lastIndex
                && runLength
                                + entry.wrap(present.frames, present.offset + runLength)
                                        .frameLength()
                        <= maxBytes);
        return last;
    }

    /** Bytes that so many indexes take, if they are like those that are here; 0 when none are. */
    long estimateBytes(long indexes) {
        return present.length == 0 ? 0 : (long) ((double) indexes * present.length / present.indexCount);
    }

    int runEntries() {
        return runEntries;
    }

    int runOffset() {
        return present.offset;
    }

    int runLength() {
        return runLength;
    }

    DirectBuffer buffer() {
        return present.frames;
    }
}
