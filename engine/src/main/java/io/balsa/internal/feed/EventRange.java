package io.balsa.internal.feed;

import io.balsa.spi.EventStore.Place;
import io.balsa.spi.EventStore.Span;
import org.jspecify.annotations.Nullable;

/** Consecutive events that a member has, in one file or one block of memory. Loop thread, except for the volatile fields. */
final class EventRange {
    /** The block of a usual file system. */
    private static final int DISK_BLOCK = 4096;

    /** Its file, which may reach beyond {@link #to}. */
    final Span span;

    Place to;

    /** Null once it is only on the disk. */
    @Nullable
    volatile EventBlock block;

    volatile boolean isWritten;
    volatile boolean isDropped;

    /** @param block null for a file that exists */
    EventRange(Span span, @Nullable EventBlock block) {
        this.span = span;
        this.block = block;
        to = span.to();
        isWritten = block == null;
    }

    long diskBytes() {
        return ((long) span.length() / DISK_BLOCK + 1) * DISK_BLOCK;
    }

    /** The last index of which it has events, or knows that there are none. */
    long lastIndex() {
        return to.firstWholeIndex() - 1;
    }
}
