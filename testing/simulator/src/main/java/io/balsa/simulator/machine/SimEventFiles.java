package io.balsa.simulator.machine;

import io.balsa.spi.DamagedSnapshotException;
import io.balsa.spi.EventStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** The files of one replica's events on a simulated disk. A power cut may lose or tear what was written since the last sync, and undo deletions. */
public final class SimEventFiles implements EventStore {
    /** As a process finds them. */
    private final TreeMap<Span, Content> files = new TreeMap<>();
    /** As of the last sync. */
    private final TreeMap<Span, Content> durable = new TreeMap<>();

    private final Chance chance;
    private final Step step;
    private final LongSupplier freeBytes;
    private BiConsumer<Span, IOException> damageListener = (_, _) -> {};
    /** Their files were deleted under the process that runs. */
    private final List<Span> gone = new ArrayList<>();

    private boolean hasFailedSync;
    private int harms;

    private boolean hasRefused;
    private boolean hasEverRefused;
    /** Bytes that the state machine has published, and that no write has taken since. */
    private long unwritten;

    private long mostUnwritten;
    private int longestEvent;

    /** What happens to the files. */
    public enum Harm {
        DAMAGE_ONE,
        DELETE_ONE,
        DELETE_ALL
    }

    /** Fails if the disk does, or if the process has ended. */
    interface Step {
        void take() throws IOException;
    }

    private static final class Content {
        final byte[] events;
        boolean isDamaged;

        Content(byte[] events) {
            this.events = events;
        }
    }

    SimEventFiles(Chance chance, Step step, LongSupplier freeBytes) {
        this.chance = chance;
        this.step = step;
        this.freeBytes = freeBytes;
    }

    // What happens to a disk.

    /** A life begins. */
    void open() {
        hasFailedSync = false;
        hasRefused = false;
        gone.clear();
        onRestored();
    }

    /** The state machine has published an event that takes so many bytes in a file. */
    public void onPublished(int length) {
        unwritten += length;
        longestEvent = Math.max(longestEvent, length);
        mostUnwritten = Math.max(mostUnwritten, unwritten - longestEvent);
    }

    /** The events of the earlier state need not be written. */
    public void onRestored() {
        unwritten = 0;
        mostUnwritten = 0;
    }

    /** The most bytes that have waited for a write since the last call, apart from the longest event. */
    public long takeMostUnwritten() {
        long most = mostUnwritten;
        mostUnwritten = 0;
        return most;
    }

    /** Whether a write or a deletion has failed in this life. */
    public boolean hasRefused() {
        return hasRefused;
    }

    /** The same in any life. */
    public boolean hasEverRefused() {
        return hasEverRefused;
    }

    /** Of the files whose last index is in that range. */
    public long bytesBetween(long after, long upTo) {
        return files.keySet().stream()
                .filter(span -> span.lastIndex() > after && span.lastIndex() <= upTo)
                .mapToLong(Span::length)
                .sum();
    }

    void losePower(PageCache fate) {
        TreeMap<Span, Content> named = new TreeMap<>(durable);
        named.putAll(files);
        named.forEach((span, content) -> {
            if (fate == PageCache.KEPT || files.get(span) == durable.get(span)) {
                return;
            }
            if (fate == PageCache.LOST || chance.below(3) == 0) {
                files.compute(span, (_, _) -> durable.get(span));
            } else if (files.containsKey(span)) {
                content.isDamaged |= chance.below(2) == 0;
            }
        });
        makeDurable();
    }

    private void makeDurable() {
        durable.clear();
        durable.putAll(files);
    }

    void wipe() {
        files.clear();
        durable.clear();
        gone.clear();
    }

    /** @return false when there is no file */
    public boolean harm(Harm harm) {
        List<Span> all = List.copyOf(files.keySet());
        if (all.isEmpty()) {
            return false;
        }
        harms++;
        for (Span span : harm == Harm.DELETE_ALL ? all : List.of(all.get(chance.below(all.size())))) {
            if (harm == Harm.DAMAGE_ONE) {
                Objects.requireNonNull(files.get(span)).isDamaged = true;
            } else {
                gone.add(span);
                files.remove(span);
                durable.remove(span);
            }
        }
        return true;
    }

    /** On a disk that never fails. */
    SimEventFiles copy() {
        SimEventFiles copy = new SimEventFiles(chance, () -> {}, () -> 0);
        copy.files.putAll(files);
        return copy;
    }

    /** How often {@link #harm} has hit. */
    public int harms() {
        return harms;
    }

    /** The files that are intact, and that a power cut would leave so. */
    public List<Span> safe() {
        return files.entrySet().stream()
                .filter(file -> !file.getValue().isDamaged && durable.get(file.getKey()) == file.getValue())
                .map(Map.Entry::getKey)
                .toList();
    }

    boolean isStuck() {
        return hasFailedSync;
    }

    void scrub(IntConsumer pace) {
        for (Span span : list()) {
            try {
                pace.accept(intact(span).length);
            } catch (DamagedSnapshotException damage) {
                damageListener.accept(span, damage);
            }
        }
    }

    private byte[] intact(Span span) throws DamagedSnapshotException {
        Content content = files.get(span);
        if (content == null || content.isDamaged) {
            throw new DamagedSnapshotException(span + (content == null ? " is gone" : " has a wrong checksum"));
        }
        return content.events;
    }

    // The port.

    @Override
    public List<Span> list() {
        return Stream.concat(files.keySet().stream(), gone.stream()).toList();
    }

    @Override
    public void write(Span span, byte[] events) throws IOException {
        change(() -> {
            step.take();
            if (freeBytes.getAsLong() <= span.length()) {
                throw new IOException("No space left on device (injected)");
            }
        });
        unwritten = Math.max(0, unwritten - span.length());
        gone.remove(span);
        files.put(span, new Content(Arrays.copyOf(events, span.length())));
    }

    private void change(Step attempt) throws IOException {
        try {
            attempt.take();
        } catch (IOException failure) {
            hasRefused = true;
            hasEverRefused = true;
            throw failure;
        }
    }

    @Override
    public void sync() throws IOException {
        if (hasFailedSync) {
            throw new IOException("events do not become durable any more");
        }
        if (!files.equals(durable)) {
            hasFailedSync = true;
            step.take();
            hasFailedSync = false;
            makeDurable();
        }
    }

    @Override
    public byte[] read(Span span) throws IOException {
        step.take();
        return intact(span).clone();
    }

    @Override
    public void delete(Span span) throws IOException {
        change(step);
        gone.remove(span);
        files.remove(span);
    }

    @Override
    public void onDamage(BiConsumer<Span, IOException> listener) {
        damageListener = listener;
    }
}
