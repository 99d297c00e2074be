package io.balsa.simulator;

import io.balsa.spi.EntryFrame;
import io.balsa.spi.LogSource;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** The whole committed log of a simulation, as a continuous backup would keep it. Must observe it from its first step. */
final class RecordedLog implements LogSource, NodeObserver, StepObserver {
    /** By first index and term. */
    private final TreeMap<Long, TreeMap<Long, EntryFrame>> written = new TreeMap<>();

    private final List<EntryFrame> committed = new ArrayList<>();

    @Override
    public void onBatch(Node node, EntryFrame batch) {
        keep(batch);
    }

    @Override
    public void onAppend(Node node, EntryFrame entry, long position) {
        keep(entry);
    }

    private void keep(EntryFrame entry) {
        written.computeIfAbsent(entry.index(), _ -> new TreeMap<>()).computeIfAbsent(entry.term(), _ -> {
            byte[] copy = new byte[entry.frameLength()];
            entry.buffer().getBytes(entry.frameOffset(), copy);
            return new EntryFrame().wrap(new UnsafeBuffer(copy), 0);
        });
    }

    @Override
    public void afterStep(Simulation simulation, Step step) {
        Node node = step.turned();
        while (node != null && lastIndex() < node.commitIndex()) {
            long next = lastIndex() + 1;
            committed.add(Objects.requireNonNull(
                    Objects.requireNonNull(written.get(next)).get(node.termAt(next))));
            written.headMap(lastIndex(), true).clear();
        }
    }

    @Override
    public String name() {
        return "the committed log";
    }

    @Override
    public List<SnapshotHead> snapshots() {
        return List.of();
    }

    @Override
    public SnapshotStore.Content open(SnapshotHead head) throws IOException {
        throw new IOException(name() + " has no snapshots");
    }

    @Override
    public long firstIndex() {
        return 1;
    }

    @Override
    public long commitIndex() {
        return lastIndex();
    }

    @Override
    public long lastIndex() {
        return committed.isEmpty() ? 0 : committed.getLast().lastIndex();
    }

    @Override
    public LogSource.Entries read(long fromIndex) {
        Iterator<EntryFrame> rest = committed.stream()
                .filter(entry -> entry.lastIndex() >= fromIndex)
                .iterator();
        return new LogSource.Entries() {
            @Override
            public @Nullable EntryFrame next() {
                return rest.hasNext() ? rest.next() : null;
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public void close() {}
}
