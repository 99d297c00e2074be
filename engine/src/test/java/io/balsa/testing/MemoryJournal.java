package io.balsa.testing;

import io.balsa.spi.EntryFrame;
import io.balsa.spi.Journal;
import io.balsa.spi.JournalEvents;
import io.balsa.spi.JournalException;
import io.balsa.spi.Recovered;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A journal on a {@link MemoryDisk}, which outlives it: open another on the same disk for the next life. By default every
 * flushed write is durable at the next poll; the switches hold durability back, fail writes and syncs, and delay reads.
 * One thread.
 */
public final class MemoryJournal implements Journal {
    private final MemoryDisk disk;
    private final @Nullable SnapshotStore snapshots;
    private final Recovered recovered;
    private final EntryFrame frame = new EntryFrame();
    private final Deque<Read> reads = new ArrayDeque<>();
    private final UnsafeBuffer delivered = new UnsafeBuffer(0, 0);
    private long flushed;
    private long reported;
    private volatile boolean holdDurability;
    private int syncPolls;
    private int pollsLeft;
    private long syncing;
    private boolean holdReads;
    private boolean failSync;
    private long spareBytes = UNLIMITED;
    private boolean ignoresPurges;
    private long maxSyncDelayNs;
    private boolean closed;
    private @Nullable String failure;

    /** The next life of that disk; what an earlier life did not make durable stays. Use {@link MemoryDisk#crash} to lose it. */
    public MemoryJournal(MemoryDisk disk) {
        this(disk, null);
    }

    /** The same with snapshots beside it, which outlive it too; null for none. */
    public MemoryJournal(MemoryDisk disk, @Nullable SnapshotStore snapshots) {
        this.disk = disk;
        this.snapshots = snapshots;
        this.recovered = disk.recover();
        this.flushed = recovered.position();
        this.reported = recovered.position();
    }

    /** A journal on a disk of its own. */
    public MemoryJournal() {
        this(new MemoryDisk());
    }

    public MemoryDisk disk() {
        return disk;
    }

    /** Each sync takes so many further polls, and covers only what was flushed when it began. */
    public void syncPolls(int polls) {
        syncPolls = polls;
    }

    /** While held, nothing becomes durable. Any thread. */
    public void holdDurability(boolean hold) {
        holdDurability = hold;
    }

    /** Before a node is made of it. */
    public void maxSyncDelayNs(long ns) {
        maxSyncDelayNs = ns;
    }

    @Override
    public long maxSyncDelayNs() {
        return maxSyncDelayNs;
    }

    /** While held, reads stay under way. */
    public void holdReads(boolean hold) {
        holdReads = hold;
    }

    /** The next sync fails. */
    public void failNextSync() {
        failSync = true;
    }

    /** Reads under way. */
    public int pendingReads() {
        return reads.size();
    }

    /** Whether anything written is not reported durable yet. */
    public boolean isBehind() {
        return reported < disk.position();
    }

    @Override
    public Recovered recovered() {
        return recovered;
    }

    @Override
    public boolean storesBatches() {
        return disk.kind != MemoryDisk.Kind.WITHOUT_BATCHES;
    }

    @Override
    public boolean isShipped() {
        return disk.kind == MemoryDisk.Kind.SHIPPED;
    }

    @Override
    public String durability() {
        return "memory";
    }

    @Override
    public long append(DirectBuffer frames, int offset, int length, long firstIndex, long lastIndex) {
        beforeWrite();
        if (firstIndex != disk.lastIndex() + 1) {
            throw new IllegalArgumentException(
                    "entries begin at " + firstIndex + ", the journal ends at " + disk.lastIndex());
        }
        List<byte[]> entries = split(frames, offset, length);
        if (frame.lastIndex() != lastIndex) {
            throw new IllegalArgumentException(entries.size() + " frames for " + firstIndex + " to " + lastIndex);
        }
        return disk.write(new MemoryDisk.Entries(firstIndex, entries), length);
    }

    private List<byte[]> split(DirectBuffer frames, int offset, int length) {
        List<byte[]> entries = new ArrayList<>();
        for (int at = offset; at < offset + length; at += frame.frameLength()) {
            frame.wrap(frames, at);
            byte[] entry = new byte[frame.frameLength()];
            frames.getBytes(at, entry);
            entries.add(entry);
        }
        return entries;
    }

    @Override
    public long truncateFrom(long fromIndex) {
        beforeWrite();
        if (fromIndex < disk.firstIndex()) {
            throw new IllegalArgumentException(
                    "truncation from " + fromIndex + ", the journal begins at " + disk.firstIndex());
        }
        return fromIndex > disk.lastIndex() ? disk.position() : disk.write(new MemoryDisk.Truncate(fromIndex), 1);
    }

    @Override
    public long storeVote(long term, int votedFor) {
        beforeWrite();
        return disk.write(new MemoryDisk.Vote(term, votedFor), 1);
    }

    @Override
    public void flush() {
        throwIfFailed();
        flushed = disk.position();
    }

    @Override
    public int poll(JournalEvents events) {
        throwIfFailed();
        return pollDurable(events) + pollReads(events);
    }

    private int pollDurable(JournalEvents events) {
        if (holdDurability || reported >= flushed) {
            return 0;
        }
        if (failSync) {
            throw fail("sync of the memory journal failed (injected)");
        }
        if (syncing <= reported) {
            syncing = flushed;
            pollsLeft = syncPolls;
        }
        if (pollsLeft-- > 0) {
            return 0;
        }
        reported = syncing;
        disk.madeDurable(reported);
        events.onDurable(reported);
        return 1;
    }

    private int pollReads(JournalEvents events) {
        int count = 0;
        while (!holdReads && !reads.isEmpty()) {
            reads.removeFirst().deliver(events);
            count++;
        }
        return count;
    }

    @Override
    public void read(long token, long fromIndex, long toIndex, int maxBytes) {
        throwIfFailed();
        if (fromIndex < disk.firstIndex() || toIndex > disk.lastIndex() || fromIndex > toIndex) {
            throw new IllegalArgumentException("read of " + fromIndex + " to " + toIndex + ", the journal holds "
                    + disk.firstIndex() + " to " + disk.lastIndex());
        }
        reads.add(new Read(token, disk.copy(fromIndex, toIndex, maxBytes)));
    }

    @Override
    public @Nullable SnapshotStore snapshots() {
        return snapshots;
    }

    @Override
    public long beginAfter(SnapshotHead head) {
        beforeWrite();
        if (disk.wouldLoseEntriesAfter(head)) {
            throw new IllegalArgumentException("the journal goes on behind index " + head.index());
        }
        return disk.write(new MemoryDisk.Beginning(head), 1);
    }

    @Override
    public byte @Nullable [] note(String name) {
        Map<String, byte[]> notes = disk.notes();
        return notes == null ? null : notes.getOrDefault(name, new byte[0]);
    }

    @Override
    public void keepNote(String name, byte[] note) {
        Objects.requireNonNull(disk.notes()).put(name, note);
    }

    @Override
    public long firstIndex() {
        return disk.firstIndex();
    }

    /** As a journal whose entries are all in the segment that it writes. */
    public void ignorePurges(boolean ignores) {
        ignoresPurges = ignores;
    }

    @Override
    public void purgeBefore(long index) {
        if (ignoresPurges) {
            return;
        }
        disk.write(new MemoryDisk.Purge(index), 1);
        flush();
    }

    @Override
    public void close() {
        if (!closed && failure == null && !holdDurability && !failSync) {
            disk.madeDurable(disk.position());
        }
        closed = true;
    }

    private void beforeWrite() {
        throwIfFailed();
    }

    private void throwIfFailed() {
        if (closed) {
            throw new JournalException("the memory journal is closed");
        }
        if (failure != null) {
            throw new JournalException(failure);
        }
    }

    private JournalException fail(String message) {
        failure = message;
        return new JournalException(message);
    }

    private final class Read {
        private final long token;

        private final List<byte[]> entries;

        Read(long token, List<byte[]> entries) {
            this.token = token;

            this.entries = entries;
        }

        void deliver(JournalEvents events) {
            byte[] bytes =
                    new byte[entries.stream().mapToInt(entry -> entry.length).sum()];
            int at = 0;
            for (byte[] entry : entries) {
                System.arraycopy(entry, 0, bytes, at, entry.length);
                at += entry.length;
            }
            delivered.wrap(bytes);
            long first = frame.wrap(delivered, 0).index();
            long last = frame.wrap(new UnsafeBuffer(entries.getLast()), 0).lastIndex();
            events.onRead(token, first, last, delivered, 0, bytes.length);
        }
    }

    /** What it reports of its disk from now on. */
    public void spareBytes(long bytes) {
        spareBytes = bytes;
    }

    @Override
    public long spareBytes() {
        return spareBytes;
    }
}
