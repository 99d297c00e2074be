package io.balsa.internal.host.journal;

import io.balsa.spi.Journal;
import io.balsa.spi.JournalEvents;
import io.balsa.spi.Recovered;
import org.agrona.DirectBuffer;

/** An underlying journal that keeps nothing and allocates nothing. Every write is durable at the next poll. */
final class DiscardingJournal implements Journal {
    private final Recovered recovered = Recovered.empty(1);
    private long position;

    @Override
    public Recovered recovered() {
        return recovered;
    }

    @Override
    public String durability() {
        return "memory";
    }

    @Override
    public long append(DirectBuffer frames, int offset, int length, long firstIndex, long lastIndex) {
        position += length;
        return position;
    }

    @Override
    public long truncateFrom(long fromIndex) {
        throw new UnsupportedOperationException();
    }

    @Override
    public long storeVote(long term, int votedFor) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void flush() {}

    @Override
    public int poll(JournalEvents events) {
        events.onDurable(position);
        return 1;
    }

    @Override
    public void read(long token, long fromIndex, long toIndex, int maxBytes) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void purgeBefore(long index) {}

    @Override
    public void close() {}
}
