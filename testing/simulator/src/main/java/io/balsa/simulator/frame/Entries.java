package io.balsa.simulator.frame;

import io.balsa.spi.EntryFrame;
import java.util.Iterator;
import java.util.NoSuchElementException;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Entries that lie back to back in a buffer. It is its own iterator, and one flyweight shows every entry, so a loop allocates nothing. */
final class Entries implements Iterable<EntryFrame>, Iterator<EntryFrame> {
    private final EntryFrame entry = new EntryFrame();
    private DirectBuffer buffer = new UnsafeBuffer(0, 0);
    private int firstOffset;
    private int count;
    private int nextOffset;
    private int left;

    Entries wrap(DirectBuffer newBuffer, int offsetOfFirst, int numberOfEntries) {
        buffer = newBuffer;
        firstOffset = offsetOfFirst;
        count = numberOfEntries;
        return this;
    }

    @Override
    public Iterator<EntryFrame> iterator() {
        nextOffset = firstOffset;
        left = count;
        return this;
    }

    @Override
    public boolean hasNext() {
        return left > 0;
    }

    @Override
    public EntryFrame next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        entry.wrap(buffer, nextOffset);
        nextOffset += entry.frameLength();
        left--;
        return entry;
    }
}
