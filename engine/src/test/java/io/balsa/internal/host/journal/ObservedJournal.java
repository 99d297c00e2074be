package io.balsa.internal.host.journal;

import io.balsa.spi.Journal;
import io.balsa.spi.JournalEvents;
import io.balsa.spi.Recovered;
import io.balsa.spi.SnapshotStore;
import io.balsa.testing.MemoryJournal;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** An underlying journal that counts calls, and behaves in the least convenient ways that the contract allows. */
final class ObservedJournal implements Journal {
    final MemoryJournal memory;
    int maxReadyLength = Integer.MAX_VALUE;
    /** Appends that it is ready for. */
    long readyFor = Long.MAX_VALUE;
    /** A purge leaves this many entries more than it has to. */
    int purgeLag;

    int appends;
    int flushes;
    int reads;
    int pacedReads;
    int urgentReads;
    long appendedBytes;

    ObservedJournal(MemoryJournal memory) {
        this.memory = memory;
    }

    @Override
    public Recovered recovered() {
        return memory.recovered();
    }

    @Override
    public String durability() {
        return memory.durability();
    }

    @Override
    public boolean storesBatches() {
        return true;
    }

    @Override
    public long append(DirectBuffer frames, int offset, int length, long firstIndex, long lastIndex) {
        appends++;
        readyFor--;
        appendedBytes += length;
        return memory.append(frames, offset, length, firstIndex, lastIndex);
    }

    @Override
    public boolean isReady(int length) {
        return readyFor > 0;
    }

    @Override
    public int maxReadyLength() {
        return maxReadyLength;
    }

    @Override
    public long truncateFrom(long fromIndex) {
        throw new AssertionError("the underlying journal is never truncated");
    }

    @Override
    public long storeVote(long term, int votedFor) {
        throw new AssertionError("the underlying journal has no vote");
    }

    @Override
    public void flush() {
        flushes++;
        memory.flush();
    }

    @Override
    public int poll(JournalEvents events) {
        return memory.poll(events);
    }

    @Override
    public void read(long token, long fromIndex, long toIndex, int maxBytes) {
        reads++;
        memory.read(token, fromIndex, toIndex, maxBytes);
    }

    @Override
    public void readToCompact(long token, long fromIndex, long toIndex, int maxBytes, boolean isUrgent) {
        pacedReads += isUrgent ? 0 : 1;
        urgentReads += isUrgent ? 1 : 0;
        read(token, fromIndex, toIndex, maxBytes);
    }

    @Override
    public @Nullable SnapshotStore snapshots() {
        return memory.snapshots();
    }

    @Override
    public long firstIndex() {
        return memory.firstIndex();
    }

    @Override
    public void purgeBefore(long index) {
        if (index - purgeLag > memory.firstIndex()) {
            memory.purgeBefore(index - purgeLag);
        }
    }

    @Override
    public void close() {
        memory.close();
    }
}
