package io.balsa.internal.feed;

import io.balsa.spi.EventStore.Span;
import org.jspecify.annotations.Nullable;

/** Consecutive indexes whose events a member has, in one file or one block of memory. Loop thread, except for the two marks. */
final class EventRange {
    /** Its file, which may reach beyond {@link #lastIndex}. */
    final Span span;

    long lastIndex;

    /** Null once it is only on the disk. */
    @Nullable
    EventBlock block;

    volatile boolean isWritten;
    volatile boolean isDropped;

    /** @param block null for a file that exists */
    EventRange(Span span, @Nullable EventBlock block) {
        this.span = span;
        this.block = block;
        lastIndex = span.lastIndex();
        isWritten = block == null;
    }

    long firstIndex() {
        return span.firstIndex();
    }
}
