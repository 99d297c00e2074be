package io.balsa.testing;

import io.balsa.spi.Journal;
import io.balsa.spi.JournalEvents;
import io.balsa.spi.Recovered;
import org.agrona.DirectBuffer;

/** Counts the bytes and forgets them: for runs that restart nothing and must not run out of memory. */
public final class CountingJournal implements Journal {
    private long position;
    private long reported;

    public long position() {
        return position;
    }

    @Override
    public Recovered recovered() {
        return Recovered.empty(1);
    }

    @Override
    public boolean storesBatches() {
        return true;
    }

    @Override
    public String durability() {
        return "none";
    }

    @Override
    public long append(DirectBuffer frames, int offset, int length, long firstIndex, long lastIndex) {
        position += length;
        return position;
    }

    @Override
    public long truncateFrom(long fromIndex) {
        return ++position;
    }

    @Override
    public long storeVote(long term, int votedFor) {
        return ++position;
    }

    @Override
    public void flush() {}

    @Override
    public int poll(JournalEvents events) {
        if (reported == position) {
            return 0;
        }
        reported = position;
        events.onDurable(position);
        return 1;
    }

    @Override
    public void read(long token, long fromIndex, long toIndex, int maxBytes) {
        throw new UnsupportedOperationException("nothing was kept");
    }

    @Override
    public void purgeBefore(long index) {}

    @Override
    public void close() {}
}
