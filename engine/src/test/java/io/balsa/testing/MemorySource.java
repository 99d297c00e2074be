package io.balsa.testing;

import io.balsa.spi.EntryFrame;
import io.balsa.spi.EventStore;
import io.balsa.spi.LogSource;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** A copy of entries, and a store of snapshots, as a source to restore from. */
public final class MemorySource implements LogSource {
    public final List<EntryFrame> entries;
    public final MemorySnapshotStore store;
    public long commitIndex;

    /** Whether it has the store's events, which a backup of 0.10.0 lacks. */
    public boolean isDirectory;

    public @Nullable LogSource beforeGap;

    /** The entry that begins at this index cannot be read; 0 for none. */
    public long damagedIndex;

    /** All entries count as committed. */
    public MemorySource(List<byte[]> frames, MemorySnapshotStore store) {
        this.entries = frames.stream()
                .map(frame -> new EntryFrame().wrap(new UnsafeBuffer(frame), 0))
                .toList();
        this.store = store;
        commitIndex = lastIndex();
    }

    @Override
    public String name() {
        return "the source";
    }

    @Override
    public List<SnapshotHead> snapshots() {
        return store.list();
    }

    @Override
    public SnapshotStore.Content open(SnapshotHead head) throws IOException {
        return store.open(head);
    }

    @Override
    public @Nullable EventStore events() {
        return isDirectory ? store.events() : null;
    }

    @Override
    public long firstIndex() {
        return entries.isEmpty() ? lastIndex() + 1 : entries.getFirst().index();
    }

    @Override
    public @Nullable LogSource beforeGap() {
        return beforeGap;
    }

    @Override
    public long commitIndex() {
        return commitIndex;
    }

    @Override
    public long lastIndex() {
        if (entries.isEmpty()) {
            return store.list().isEmpty() ? 0 : store.list().getFirst().index();
        }
        return entries.getLast().lastIndex();
    }

    @Override
    public Entries read(long fromIndex) {
        Iterator<EntryFrame> rest =
                entries.stream().filter(entry -> entry.lastIndex() >= fromIndex).iterator();
        return new Entries() {
            @Override
            public @Nullable EntryFrame next() throws IOException {
                EntryFrame entry = rest.hasNext() ? rest.next() : null;
                if (entry != null && entry.index() == damagedIndex) {
                    throw new IOException("a file is damaged");
                }
                return entry;
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public void close() {}
}
