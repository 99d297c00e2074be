package io.balsa.journal;

import org.agrona.DirectBuffer;

/**
 * A segment as it is stored, for one thread to read, damaged or not. What cannot be read at all ends in a {@link
 * io.balsa.spi.JournalException} that names file and offset: nothing here touches a mapped page of a file, for a bad sector
 * under one would end the process.
 *
 * @hidden Internal, not part of the API.
 */
public interface SegmentBytes extends AutoCloseable {
    /** There is no record. */
    int NONE = -1;

    /** Where {@link #load} puts bytes; valid until {@link #close}. */
    DirectBuffer buffer();

    /** Bytes that are there. */
    int length();

    /**
     * Makes bytes readable, all of which must be there. A store whose {@link #buffer()} holds the whole segment has nothing to do.
     *
     * @param offset in the segment
     * @return where the first of them lies in {@link #buffer()}; they stay until the next call, or {@link #recordAt}
     */
    default int load(int offset, int length) {
        return offset;
    }

    /**
     * Where the record lies that follows {@code from}, the end of the record before it or 0 for the first. Says nothing about
     * what is there.
     *
     * @return offset of its first byte, or {@link #NONE} when the segment ends before
     */
    int recordAt(int from);

    /**
     * Whether the sector of that byte holds what was there before the segment was written: in a file that is written again, a power cut brings
     * that back where it takes a sector. False where zeros were before.
     */
    default boolean isAsBefore(int offset) {
        return false;
    }

    /** Passes over bytes that were never written and read as zeros, where that is known without reading them. @return {@code offset} or more */
    default int afterHole(int offset) {
        return offset;
    }

    @Override
    void close();
}
