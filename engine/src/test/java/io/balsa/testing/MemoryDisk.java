package io.balsa.testing;

import io.balsa.spi.Recovered;
import io.balsa.spi.SnapshotHead;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What a {@link MemoryJournal} leaves behind: the stream of its writes, and how much of it a crash spares. One thread. */
public final class MemoryDisk {
    /** What a journal says of itself. */
    public enum Kind {
        SHIPPED,
        CUSTOM,
        WITHOUT_BATCHES
    }

    /** Of the journals on this disk. Set it before one is opened. */
    public Kind kind = Kind.CUSTOM;

    sealed interface Write {}

    record Entries(long firstIndex, List<byte[]> frames) implements Write {}

    record Truncate(long fromIndex) implements Write {}

    record Vote(long term, int votedFor) implements Write {}

    record Purge(long beforeIndex) implements Write {}

    record Beginning(SnapshotHead head) implements Write {}

    private record At(long position, Write write) {}

    private final List<At> stream = new ArrayList<>();
    private MemoryLog log = new MemoryLog();
    private long position;
    private long durable;
    private long incarnation;
    private long term;
    private int votedFor;
    private @Nullable Map<String, byte[]> notes;

    /** From the next life on it has room for notes, which are durable at once. */
    public void keepNotes() {
        notes = new TreeMap<>();
    }

    @Nullable
    Map<String, byte[]> notes() {
        return notes;
    }

    /** Loses every write that is not durable, as a power cut does. */
    public void crash() {
        while (!stream.isEmpty() && stream.getLast().position() > durable) {
            stream.removeLast();
        }
        position = stream.isEmpty() ? durable : stream.getLast().position();
        log = new MemoryLog();
        term = 0;
        votedFor = 0;
        stream.forEach(at -> apply(at.write()));
    }

    /** As {@link #crash}, but the writes up to that position have reached the disk without a sync. */
    public void crashAt(long survived) {
        madeDurable(survived);
        crash();
    }

    /** Frames held, in order of index. */
    public List<byte[]> entries() {
        return log.entries();
    }

    public long position() {
        return position;
    }

    public long durable() {
        return durable;
    }

    public long firstIndex() {
        return log.firstIndex();
    }

    public long lastIndex() {
        return log.lastIndex();
    }

    Recovered recover() {
        incarnation++;
        durable = position;
        return log.recovered(new Recovered(incarnation, term, votedFor, 1, 0, position, 0, List.of(), List.of(), null));
    }

    boolean wouldLoseEntriesAfter(SnapshotHead head) {
        return log.wouldLoseEntriesAfter(head);
    }

    long write(Write write, int length) {
        position += length;
        stream.add(new At(position, write));
        apply(write);
        return position;
    }

    private void apply(Write write) {
        switch (write) {
            case Entries added -> log.add(added.frames());
            case Truncate cut -> log.truncateFrom(cut.fromIndex());
            case Purge purge -> log.purgeBefore(purge.beforeIndex());
            case Beginning beginning -> log.beginAfter(beginning.head());
            case Vote vote -> {
                term = vote.term();
                votedFor = vote.votedFor();
            }
        }
    }

    void madeDurable(long upTo) {
        durable = Math.max(durable, upTo);
    }

    List<byte[]> copy(long fromIndex, long toIndex, int maxBytes) {
        return log.copy(fromIndex, toIndex, maxBytes);
    }
}
