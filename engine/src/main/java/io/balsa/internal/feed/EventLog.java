package io.balsa.internal.feed;

import io.balsa.internal.eventloop.BackgroundTasks;
import io.balsa.internal.eventloop.LoopPart;
import io.balsa.internal.platform.FailureLog;
import io.balsa.internal.statemachine.FeedEvents;
import io.balsa.internal.wire.NewEvent;
import io.balsa.spi.DamagedSnapshotException;
import io.balsa.spi.EventStore;
import io.balsa.spi.EventStore.Span;
import java.io.Flushable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The events of a replica's feed, for as long as the log has their entries (Rule 43). The newest are in the tail, a block of memory. A full block
 * becomes a file, and never divides an index. Files are synced only before a snapshot, because a replay computes the later ones again. Damage and
 * installed snapshots leave holes, which an {@link EventCopier} fills. Without a store, the blocks stay in memory up to its limit. Loop thread.
 */
public final class EventLog implements FeedEvents.Sink, LoopPart {
    private static final FailureLog LOG = new FailureLog("io.balsa.node");
    private static final EventBlock EMPTY = new EventBlock(new byte[0]);
    private static final int FIRST_CAPACITY = 256;

    /** By their first index. They do not overlap, and end before the tail. */
    private NavigableMap<Long, EventRange> ranges = Collections.emptyNavigableMap();
    /** Those that have a block, in the order of their writes. */
    private List<EventRange> inMemory = List.of();

    private final EventMemory memory;
    private final @Nullable EventStore store;
    private final @Nullable BackgroundTasks tasks;
    /** Null until there is a file, because a host has very many loops. */
    private @Nullable EventWriter writer;

    private EventBlock tail = EMPTY;
    private EventBlock spare = EMPTY;
    /** Every event from this index on is in the tail. */
    private long tailFrom = Long.MAX_VALUE;
    /** No hole begins at this index or after it; 0 if that has to be found again. */
    private long wholeFrom;

    private long lastIndex;
    private long completedBytes;
    private long addedBytes;
    private long losses;
    private Runnable onBackedUp = () -> {};

    /** @param store null for a journal that stores no events; {@code tasks} may be null then */
    public EventLog(EventMemory memory, @Nullable EventStore store, @Nullable BackgroundTasks tasks) {
        this.memory = memory;
        this.store = store;
        this.tasks = tasks;
        if (store != null) {
            store.onDamage((span, failure) -> tasks().post(() -> onDamaged(span, failure)));
            List<Span> files = store.list();
            if (!files.isEmpty()) {
                files.stream()
                        .sorted(Comparator.comparingLong(Span::firstIndex).thenComparingLong(Span::lastIndex))
                        .forEach(this::addFile);
            }
        }
    }

    /** A file that reaches into the next one was written before a restart from an older snapshot. */
    private void addFile(Span span) {
        cutBefore(span.firstIndex());
        put(new EventRange(span, null));
    }

    /** The collections are made on demand, because a host has very many loops. */
    private void put(EventRange range) {
        if (ranges.isEmpty()) {
            ranges = new TreeMap<>();
            inMemory = new ArrayList<>();
        }
        ranges.put(range.firstIndex(), range);
    }

    private BackgroundTasks tasks() {
        return Objects.requireNonNull(tasks);
    }

    private EventWriter writer() {
        writer = writer == null ? new EventWriter(Objects.requireNonNull(store), tasks()) : writer;
        return writer;
    }

    /** Sets what ends the present slice of the state machine's work. */
    public void onBackedUp(Runnable action) {
        onBackedUp = action;
    }

    /** Whether nothing more may be applied until the disk has taken some events. */
    public boolean isBackedUp() {
        return writer != null && !inMemory.isEmpty() && memory.isExceeded(writer.isFailing());
    }

    /**
     * The state machine has a new state. The events after it are computed again, so no file of them stays: it may be torn, or of another build.
     *
     * @param wholeIndex up to which the state before it has had all its events
     */
    public void onRestored(FeedEvents state, long wholeIndex) {
        if (tail.length() > 0) {
            long last = Math.min(wholeIndex, state.quietFrom() - 1);
            complete(last, tail.find(last + 1));
        }
        tailFrom = state.quietFrom();
        cutBefore(tailFrom);
        lastIndex = 0;
        losses++;
        if (writer != null) {
            writer.syncLater();
        }
        state.recordTo(this);
    }

    private void cutBefore(long index) {
        while (!ranges.isEmpty() && ranges.lastKey() >= index) {
            drop(ranges.lastEntry().getValue());
        }
        if (!ranges.isEmpty()) {
            EventRange last = ranges.lastEntry().getValue();
            last.lastIndex = Math.min(last.lastIndex, index - 1);
        }
        wholeFrom = 0;
    }

    /**
     * The state has diverged, so its events from that index on may be wrong too. There is no tail afterwards.
     *
     * @param index at most one beyond the last entry that is applied whole
     * @return whether none of them is left, also after a power cut
     */
    public boolean discardFrom(long index) {
        if (tail != EMPTY) {
            complete(index - 1, tail.find(index));
        }
        tailFrom = Long.MAX_VALUE;
        wholeFrom = 0;
        while (!ranges.isEmpty() && ranges.lastEntry().getValue().span.lastIndex() >= index) {
            drop(ranges.lastEntry().getValue());
            if (store != null) {
                writer().syncLater();
            }
        }
        return writer == null || writer.isDone();
    }

    /** False from {@link #discardFrom} until the next event or state. */
    public boolean hasTail() {
        return tailFrom != Long.MAX_VALUE;
    }

    @Override
    public void add(NewEvent event) {
        long index = event.index;
        if (index < tailFrom && index == lastIndex) {
            // The earlier events of this index were discarded.
            return;
        }
        if (index < tailFrom) {
            tailFrom = index;
            cutBefore(index);
        }
        if (index != lastIndex) {
            completeIfFull();
            lastIndex = index;
        }
        if (tail == EMPTY) {
            tail = spare == EMPTY ? new EventBlock(new byte[FIRST_CAPACITY]) : spare;
            spare = EMPTY;
            memory.fillers++;
        }
        int offset = tail.reserve(event.length());
        event.write(tail.bytes(), offset);
        addedBytes += event.length();
    }

    /** Of all events that the state machine has had in this process. */
    long addedBytes() {
        return addedBytes;
    }

    /** A sixteenth of the block is left for its last index, so that its array seldom doubles once more. */
    private void completeIfFull() {
        if (tail.length() > memory.blockLength() / 16 * 15) {
            completedBytes += tail.length();
            complete(lastIndex, tail.length());
            if (isBackedUp()) {
                onBackedUp.run();
            }
        }
    }

    /** The first bytes of the tail become a range up to that index, and the next tail begins after it. */
    private void complete(long toIndex, int length) {
        EventBlock block = tail;
        releaseTail();
        if (toIndex >= tailFrom) {
            keep(new Span(tailFrom, toIndex, length), block);
            tailFrom = toIndex + 1;
        }
    }

    private void releaseTail() {
        memory.fillers -= tail == EMPTY ? 0 : 1;
        tail = EMPTY;
    }

    /** Adds a range where there is none. */
    void keep(Span span, EventBlock block) {
        EventRange range = new EventRange(span, block);
        put(range);
        inMemory.add(range);
        memory.waiting += span.length();
        wholeFrom = span.firstIndex() < wholeFrom ? 0 : wholeFrom;
        if (store != null) {
            writer().write(range, block);
        }
        while (store == null && !inMemory.isEmpty() && memory.isExceeded(false)) {
            drop(inMemory.getFirst());
        }
    }

    private void drop(EventRange range) {
        ranges.remove(range.firstIndex());
        range.isDropped = true;
        wholeFrom = 0;
        if (range.block != null) {
            release(range);
        }
        if (store != null) {
            writer().delete(range.span);
        }
    }

    private void release(EventRange range) {
        inMemory.remove(range);
        memory.waiting -= range.span.length();
        range.block = null;
    }

    /** Once a turn. @param wholeIndex the last index of the last entry that is applied whole */
    public void poll(long wholeIndex, long nowNs) {
        if (tail != EMPTY && lastIndex <= wholeIndex) {
            completeIfFull();
        }
        while (!inMemory.isEmpty() && inMemory.getFirst().isWritten) {
            EventBlock block = Objects.requireNonNull(inMemory.getFirst().block);
            release(inMemory.getFirst());
            if (block != EMPTY && block.array().length <= memory.blockLength()) {
                block.clear();
                spare = block;
            }
        }
        if (writer != null) {
            writer.poll(nowNs);
        }
    }

    /** Bytes of the blocks that have filled up since this was asked last. They count as log, so that snapshots and cursors bound them too. */
    public long takeCompletedBytes() {
        long bytes = completedBytes;
        completedBytes = 0;
        return bytes;
    }

    /**
     * A snapshot of the state at that index begins.
     *
     * @param isQuietStored whether it says where the last event was. If not, a file has to say that none came later
     * @param isHeld whether a cursor holds the log. Otherwise a service that has had no event needs no such file
     * @return what makes the events that it covers durable; null if there are none
     */
    public @Nullable Flushable onSnapshot(long index, boolean isQuietStored, boolean isHeld) {
        if (store == null || (tail == EMPTY && ranges.isEmpty() && (isQuietStored || !isHeld))) {
            return null;
        }
        if (tail != EMPTY || !isQuietStored) {
            complete(isQuietStored ? lastIndex : index, tail.length());
        }
        EventWriter files = writer();
        return () -> {
            files.drain();
            store.sync();
        };
    }

    /** Drops the ranges that end before that index. */
    public void purgeBefore(long index) {
        while (!ranges.isEmpty() && ranges.firstEntry().getValue().lastIndex < index) {
            drop(ranges.firstEntry().getValue());
        }
    }

    /** The range of an index; null if that belongs to the tail or to a hole. */
    @Nullable
    EventRange rangeOf(long index) {
        Map.Entry<Long, EventRange> before = index >= tailFrom ? null : ranges.floorEntry(index);
        return before == null || before.getValue().lastIndex < index ? null : before.getValue();
    }

    /** The tail, if the events of that index belong there. */
    @Nullable
    EventBlock tailOf(long index) {
        return index >= tailFrom ? tail : null;
    }

    /** The lowest index from that one on whose events are known; {@link Long#MAX_VALUE} for none. */
    long knownFrom(long index) {
        if (index >= tailFrom || rangeOf(index) != null) {
            return index;
        }
        Long next = ranges.higherKey(index);
        return next == null ? tailFrom : next;
    }

    /** The lowest index from that one on whose events are missing; {@link Long#MAX_VALUE} for none. */
    long missingFrom(long index) {
        if (wholeFrom == 0) {
            wholeFrom = tailFrom;
            for (EventRange range = rangeOf(wholeFrom - 1); range != null; range = rangeOf(wholeFrom - 1)) {
                wholeFrom = range.firstIndex();
            }
        }
        if (index >= wholeFrom) {
            return Long.MAX_VALUE;
        }
        long at = index;
        for (EventRange range = rangeOf(at); range != null; range = rangeOf(at)) {
            at = range.lastIndex + 1;
        }
        return at;
    }

    /** Rises whenever a hole may have appeared. */
    long losses() {
        return losses;
    }

    /** Whether it stores events on a disk. */
    boolean hasStore() {
        return store != null;
    }

    boolean hasUnwritten() {
        return !inMemory.isEmpty();
    }

    void syncLater() {
        writer().syncLater();
    }

    /** Reads the file of a range in the background. {@code then} gets null if that fails. */
    void load(EventRange range, Consumer<@Nullable EventBlock> then) {
        tasks().submit(() -> read(range.span), then::accept, failure -> {
            if (failure instanceof DamagedSnapshotException damage) {
                onDamaged(range.span, damage);
            } else {
                LOG.failed("a file of the feed's events could not be read", ++losses, failure);
            }
            then.accept(null);
        });
    }

    private EventBlock read(Span span) throws IOException {
        EventBlock block = EventBlock.of(Objects.requireNonNull(store).read(span), span.firstIndex(), span.lastIndex());
        if (block == null) {
            throw new DamagedSnapshotException("the file has events that this release cannot read");
        }
        return block;
    }

    private void onDamaged(Span span, IOException failure) {
        EventRange range = ranges.get(span.firstIndex());
        if (range != null && range.span.equals(span) && range.isWritten) {
            drop(range);
            losses++;
            LOG.warn(
                    "the feed's events from index " + span.firstIndex() + " to " + range.lastIndex
                            + " are damaged here, and come from other members instead: " + failure.getMessage(),
                    1);
        }
    }

    @Override
    public boolean isIdle() {
        return writer == null || !writer.hasWaitingWork();
    }

    @Override
    public void releaseBuffers() {
        spare = EMPTY;
    }

    /** The loop has ended. The other groups of a host go on using the memory. */
    public void close() {
        releaseTail();
        if (writer != null) {
            writer.close();
        }
        while (!inMemory.isEmpty()) {
            release(inMemory.getFirst());
        }
    }
}
