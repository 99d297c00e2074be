package io.balsa.testing;

import io.balsa.spi.DamagedSnapshotException;
import io.balsa.spi.EventStore;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/** Files of events in memory. Outlives the lives of its node. Any thread. */
public final class MemoryEventStore implements EventStore {
    private final Map<Span, byte[]> files = new HashMap<>();
    private final Set<Span> unsynced = new HashSet<>();
    private final Set<Span> damaged = new HashSet<>();
    private BiConsumer<Span, IOException> damageListener = (_, _) -> {};
    private boolean isFull;

    /** Runs within each write. */
    public Runnable onWrite = () -> {};

    public synchronized void setFull(boolean full) {
        isFull = full;
    }

    public synchronized void losePower() {
        files.keySet().removeAll(unsynced);
        unsynced.clear();
    }

    public synchronized void damage(Span span) {
        damaged.add(span);
    }

    public synchronized void scrub() {
        damaged.forEach(span -> damageListener.accept(span, new DamagedSnapshotException("damaged")));
    }

    /** By their first index. */
    @Override
    public synchronized List<Span> list() {
        return files.keySet().stream().sorted().toList();
    }

    @Override
    public synchronized void write(Span span, byte[] events) throws IOException {
        if (isFull) {
            throw new IOException("No space left on device");
        }
        onWrite.run();
        files.put(span, Arrays.copyOf(events, span.length()));
        unsynced.add(span);
    }

    @Override
    public synchronized void sync() {
        unsynced.clear();
    }

    @Override
    public synchronized byte[] read(Span span) throws IOException {
        byte[] events = files.get(span);
        if (events == null || damaged.contains(span)) {
            throw new DamagedSnapshotException(span + " is damaged");
        }
        return events.clone();
    }

    @Override
    public synchronized void delete(Span span) {
        files.remove(span);
        damaged.remove(span);
    }

    @Override
    public synchronized void onDamage(BiConsumer<Span, IOException> listener) {
        damageListener = listener;
    }
}
