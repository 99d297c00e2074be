package io.balsa.simulator.machine;

import io.balsa.spi.SnapshotHead;
import org.agrona.DirectBuffer;

/** Told what goes into a journal and what comes out of it, once that succeeded. Buffers are valid only during the call. */
public interface JournalObserver {
    /** Entries were written: templates {@code Entry}, back to back. */
    default void onAppend(DirectBuffer frames, int offset, int length, long position) {}

    /** Entries from there on were removed. */
    default void onTruncate(long fromIndex, long position) {}

    /** The log began anew behind a snapshot: every entry from before was removed. */
    default void onBeginAfter(SnapshotHead head, long position) {}

    /** Term and vote were written. */
    default void onVote(long term, int votedFor, long position) {}

    /** The node was told that everything up to a position is durable. */
    default void onDurable(long position) {}
}
