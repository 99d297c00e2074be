package io.balsa.simulator.machine;

import io.balsa.spi.Journal;
import io.balsa.spi.JournalEvents;
import io.balsa.spi.JournalRepair;
import io.balsa.spi.Recovered;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.util.function.BooleanSupplier;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;

/** Passes everything on to a journal, and tells an observer of it. */
public final class ObservedJournal implements Journal {
    /** Position of a write that nobody will call durable. */
    private static final long NEVER = Long.MAX_VALUE;

    private final Journal journal;
    private final JournalObserver observer;
    private final boolean storesBatches;
    private final BooleanSupplier allStoreBatches;
    private final long maxSyncDelayNs;
    private final Reports reports = new Reports();
    private long purgedHolesUpTo;

    /**
     * {@code storesBatches}: false to act as a journal of an earlier release. {@code allStoreBatches}: while false, it acts as a custom journal, with
     * which a new cluster waits for every member. It is asked late, because a test changes the journal of one node while the others are up.
     */
    public ObservedJournal(
            Journal journal,
            JournalObserver observer,
            boolean storesBatches,
            BooleanSupplier allStoreBatches,
            long maxSyncDelayNs) {
        this.allStoreBatches = allStoreBatches;
        this.maxSyncDelayNs = maxSyncDelayNs;
        this.storesBatches = storesBatches;
        this.journal = journal;
        this.observer = observer;
    }

    private final class Reports implements JournalEvents {
        private JournalEvents events = this;

        @Override
        public void onDurable(long position) {
            observer.onDurable(position);
            events.onDurable(position);
        }

        @Override
        public void onRead(long token, long firstIndex, long lastIndex, DirectBuffer frames, int offset, int length) {
            events.onRead(token, firstIndex, lastIndex, frames, offset, length);
        }
    }

    @Override
    public Recovered recovered() {
        return journal.recovered();
    }

    @Override
    public String durability() {
        return journal.durability();
    }

    @Override
    public long maxSyncDelayNs() {
        return journal.maxSyncDelayNs() == 0 ? 0 : maxSyncDelayNs;
    }

    @Override
    public boolean storesBatches() {
        return storesBatches && journal.storesBatches();
    }

    @Override
    public boolean isShipped() {
        return allStoreBatches.getAsBoolean() && journal.isShipped();
    }

    @Override
    public long append(DirectBuffer frames, int offset, int length, long firstIndex, long lastIndex) {
        long position = NEVER;
        try {
            position = journal.append(frames, offset, length, firstIndex, lastIndex);
            return position;
        } finally {
            // One that failed may still be in the log after a restart.
            observer.onAppend(frames, offset, length, position);
        }
    }

    @Override
    public boolean isReady(int length) {
        return journal.isReady(length);
    }

    @Override
    public long spareBytes() {
        return journal.spareBytes();
    }

    @Override
    public int maxReadyLength() {
        return journal.maxReadyLength();
    }

    @Override
    public int maxEntryLength() {
        return journal.maxEntryLength();
    }

    @Override
    public long truncateFrom(long fromIndex) {
        long position = NEVER;
        try {
            position = journal.truncateFrom(fromIndex);
            return position;
        } finally {
            // One that failed may still have happened.
            observer.onTruncate(fromIndex, position);
        }
    }

    @Override
    public long storeVote(long term, int votedFor) {
        long position = journal.storeVote(term, votedFor);
        observer.onVote(term, votedFor, position);
        return position;
    }

    @Override
    public void flush() {
        journal.flush();
    }

    @Override
    public int poll(JournalEvents events) {
        reports.events = events;
        return journal.poll(reports);
    }

    @Override
    public void read(long token, long fromIndex, long toIndex, int maxBytes) {
        journal.read(token, fromIndex, toIndex, maxBytes);
    }

    @Override
    public byte @Nullable [] note(String name) {
        return journal.note(name);
    }

    @Override
    public void keepNote(String name, byte[] content) {
        journal.keepNote(name, content);
    }

    @Override
    public @Nullable MutableDirectBuffer replayRecord(int groupId) {
        return journal.replayRecord(groupId);
    }

    @Override
    public boolean hasKeptNotes() {
        return journal.hasKeptNotes();
    }

    @Override
    public void awaitNotes() {
        journal.awaitNotes();
    }

    @Override
    public @Nullable JournalRepair repair() {
        return journal.repair();
    }

    @Override
    public long firstIndex() {
        return journal.firstIndex();
    }

    @Override
    public @Nullable SnapshotStore snapshots() {
        return journal.snapshots();
    }

    @Override
    public long beginAfter(SnapshotHead head) {
        long position = journal.beginAfter(head);
        observer.onBeginAfter(head, position);
        return position;
    }

    @Override
    public void purgeBefore(long index) {
        JournalRepair repair = journal.repair();
        purgedHolesUpTo = Math.max(purgedHolesUpTo, repair == null ? 0 : repair.damagedUpTo());
        journal.purgeBefore(index);
    }

    /** The highest index of a hole that the log had when it was purged; 0 for none. */
    public long purgedHolesUpTo() {
        return purgedHolesUpTo;
    }

    @Override
    public void close() {
        journal.close();
    }
}
