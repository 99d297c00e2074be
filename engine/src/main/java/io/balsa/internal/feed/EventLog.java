package io.balsa.internal.feed;

import io.balsa.internal.eventloop.BackgroundTasks;
import io.balsa.internal.eventloop.LoopPart;
import io.balsa.internal.platform.FailureLog;
import io.balsa.internal.statemachine.FeedEvents;
import io.balsa.internal.wire.NewEvent;
import io.balsa.spi.DamagedSnapshotException;
import io.balsa.spi.EventStore;
import io.balsa.spi.EventStore.Place;
import io.balsa.spi.EventStore.Span;
import java.io.Flushable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The events of a replica's feed (Rule 43). The newest are in the tail, a block of memory. A full block becomes a file, and divides an index only
 * if that fills a block alone. Files are synced only before a snapshot, because a replay computes the later ones again. Damage, installed snapshots and
 * a disk without room leave holes, which an {@link EventCopier} fills. Without a store, the blocks stay in memory up to its limit. Loop thread.
 */
public final class EventLog implements FeedEvents.Sink, EventMemory.Holder, LoopPart {
    private static final FailureLog LOG = new FailureLog("io.balsa.node");
    private static final EventBlock EMPTY = new EventBlock(new byte[0]);
    private static final Place NOWHERE = Place.before(Long.MAX_VALUE);

    /** By their first place. They do not overlap, and end before the tail. */
    private NavigableMap<Place, EventRange> ranges = Collections.emptyNavigableMap();
    /** Those that have a block, in the order of their writes. */
    private List<EventRange> inMemory = List.of();

    private final EventMemory memory;
    private final @Nullable EventStore store;
    private final @Nullable BackgroundTasks tasks;
    /** Null until there is a file, because a host has very many loops. */
    private @Nullable EventWriter writer;

    /** Null until there is an event. */
    private @Nullable EventForecast forecast;

    private EventBlock tail = EMPTY;
    /** Every event after this place is in the tail. */
    private Place tailFrom = NOWHERE;
    /** No hole begins at this index or after it; 0 if that has to be found again. */
    private long wholeFrom;

    /** The first index whose events a cursor holds, and that found no room here. Only a replay can compute them again. */
    private volatile long unstoredFrom = Long.MAX_VALUE;

    // Of the last event.
    private long lastIndex;
    private int lastNumber;

    // As of the mark.
    private long markedIndex;
    private int markedNumber;
    private long markedBytes;

    /** As of the last {@link #poll}. */
    private long wholeIndex;

    private boolean isDiskFull;
    private long addedBytes;
    private long storedBytes;
    private LongSupplier heldFrom = () -> Long.MAX_VALUE;
    private long losses;
    private long damagedFiles;
    private Runnable onBackedUp = () -> {};

    /** @param store null for a journal that stores no events; {@code tasks} may be null then */
    public EventLog(EventMemory memory, @Nullable EventStore store, @Nullable BackgroundTasks tasks) {
        this.memory = memory;
        this.store = store;
        this.tasks = tasks;
        if (store != null) {
            store.onDamage((span, failure) -> tasks().post(() -> onDamaged(span, failure)));
            store.list().stream().sorted().forEach(this::addFile);
        }
    }

    /** A file that reaches into the next one was written before a restart from an older snapshot. */
    private void addFile(Span span) {
        cutAt(span.from());
        put(new EventRange(span, null));
    }

    /** The collections are made on demand, because a host has very many loops. */
    private void put(EventRange range) {
        if (ranges.isEmpty()) {
            ranges = new TreeMap<>();
            inMemory = new ArrayList<>();
        }
        ranges.put(range.span.from(), range);
        storedBytes += range.diskBytes();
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

    /** Sets the lowest index that a cursor holds. Earlier events make room for later ones if the disk has none. */
    public void holdFrom(LongSupplier index) {
        heldFrom = index;
    }

    /** Once a turn. */
    public void onDisk(boolean isFull) {
        isDiskFull = isFull;
    }

    /** Whether nothing more should be applied until the disk has taken some events. On a full one, only a later entry may make room. */
    public boolean isBackedUp() {
        return store != null && lastIndex != 0 && !isDiskFull && memory.isBackedUp();
    }

    /**
     * The state machine has a new state. The events after it are computed again, so no file of them stays: it may be torn, or of another build.
     *
     * @param wholeIndex up to which the state before it has had all its events
     */
    public void onRestored(FeedEvents state, long wholeIndex) {
        completeBefore(Math.min(wholeIndex + 1, state.quietFrom()));
        tailFrom = Place.before(state.quietFrom());
        cutAt(tailFrom);
        unstoredFrom = Long.MAX_VALUE;
        lastIndex = 0;
        losses++;
        if (writer != null) {
            writer.syncLater();
        }
        state.recordTo(this);
    }

    /** Ends the tail, and keeps its events before that index. */
    private void completeBefore(long index) {
        if (tail != EMPTY || tailFrom.events() > 0) {
            complete(Place.before(index), tail.find(index, 0), EMPTY);
        }
    }

    private void cutAt(Place place) {
        while (!ranges.isEmpty() && !ranges.lastKey().isBefore(place)) {
            drop(ranges.lastEntry().getValue());
        }
        if (!ranges.isEmpty() && place.isBefore(ranges.lastEntry().getValue().to)) {
            ranges.lastEntry().getValue().to = place;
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
        completeBefore(index);
        tailFrom = NOWHERE;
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
        return tailFrom.index() != Long.MAX_VALUE;
    }

    @Override
    public void add(NewEvent event) {
        long index = event.index;
        if (index < tailFrom.index() && index == lastIndex) {
            // The earlier events of this index were discarded.
            return;
        }
        if (index < tailFrom.index()) {
            tailFrom = Place.before(index);
            cutAt(tailFrom);
        }
        int length = event.length();
        while (length > tail.capacity() - tail.length()) {
            extendTail(index, length);
        }
        event.write(tail.bytes(), tail.reserve(length));
        lastIndex = index;
        lastNumber = event.number;
        addedBytes += length;
    }

    @Override
    public void mark() {
        markedIndex = lastIndex;
        markedNumber = lastNumber;
        markedBytes = addedBytes;
    }

    /** The events may be larger than the heap, so they were stored like any others. No reader has seen them, because their index is not applied. */
    @Override
    public void rollBack(long index, int number) {
        lastIndex = markedIndex;
        lastNumber = markedNumber;
        addedBytes = markedBytes;
        if (index < tailFrom.index()) {
            // They were discarded.
            return;
        }
        if (tail != EMPTY) {
            tail.truncate(tail.find(index, number));
        }
        if (!isInTail(index, number)) {
            tailFrom = new Place(index, number);
            cutAt(tailFrom);
            if (!ranges.isEmpty()
                    && tailFrom.isBefore(ranges.lastEntry().getValue().span.to())) {
                rewrite(ranges.lastEntry().getValue());
            }
        }
    }

    /** Replaces a file that reaches beyond its range. Otherwise a restart that misses the next file would serve the rest. */
    private void rewrite(EventRange range) {
        EventBlock block = range.block;
        try {
            block = block == null ? read(range.span) : block;
        } catch (IOException failure) {
            LOG.failed("a file of the feed's events could not be read", ++losses, failure);
        }
        // While this waits for the disk, another group of the host may make room.
        if (!range.isDropped) {
            drop(range);
            if (block != null) {
                fill(new Span(range.span.from(), range.to, block.find(range.to.index(), range.to.events())), block);
            }
        }
    }

    /** Of all events that the state machine has had in this process. They count as log. */
    public long addedBytes() {
        return addedBytes;
    }

    /** Moves to a longer block, or to the next one. That takes the earlier events of the index along, unless they fill the present one. */
    private void extendTail(long index, int length) {
        int bytes = tail.length() == 0 ? length : (int) Math.min((long) tail.length() + length, memory.blockLength);
        // While this waits for the disk, another group of the host may run, and end the tail.
        EventBlock next = memory.newTail(this, bytes);
        if (tail.length() == 0 || length <= next.capacity() - tail.length()) {
            next.append(tail, 0);
            complete(tailFrom, 0, next);
        } else if (tail.indexAt(0) == index) {
            complete(new Place(index, lastNumber), tail.length(), next);
        } else {
            int offset = tail.find(index, 0);
            next.append(tail, offset);
            complete(Place.before(index), offset, next);
        }
        if (isBackedUp()) {
            onBackedUp.run();
        }
    }

    /** Another group of the host needs the memory of the tail. */
    @Override
    public void endTail() {
        Place end = lastIndex <= wholeIndex ? Place.before(lastIndex + 1) : new Place(lastIndex, lastNumber);
        complete(end, tail.length(), EMPTY);
        if (store != null) {
            // This group may be asleep.
            tasks().post(() -> {});
        }
    }

    /** The first bytes of the tail become a range up to that place, where the next tail begins. */
    private void complete(Place to, int length, EventBlock next) {
        EventBlock block = tail;
        tail = next;
        memory.onTailEnded(this, block, next == EMPTY);
        memory.release(block, false);
        if (tailFrom.isBefore(to)) {
            keep(new Span(tailFrom, to, length), block);
            tailFrom = to;
        }
    }

    /** Adds a range where there is none. */
    void fill(Span span, EventBlock block) {
        memory.makeRoom(block.capacity());
        keep(span, block);
    }

    private void keep(Span span, EventBlock block) {
        EventRange range = new EventRange(span, block);
        put(range);
        inMemory.add(range);
        memory.add(block);
        memory.writers.add(this);
        wholeFrom = span.firstIndex() < wholeFrom ? 0 : wholeFrom;
        if (store != null) {
            writer().write(range);
        }
    }

    /** If the disk takes none, events go: first those that no cursor holds, and then the newest. */
    @Override
    public void freeMemory(int bytes) {
        if (store == null) {
            drop(inMemory.getFirst());
            return;
        }
        boolean isWritten = writer().drainNow();
        if (!isWritten) {
            purgeBefore(heldFrom.getAsLong());
            isWritten = writer().drainNow();
        }
        releaseWritten();
        if (!isWritten && !inMemory.isEmpty() && !memory.hasRoom(bytes)) {
            giveUp(inMemory.getLast());
        }
    }

    private void giveUp(EventRange range) {
        unstoredFrom = Math.min(unstoredFrom, range.span.firstIndex());
        drop(range);
        LOG.warn(describeUnstored(), ++losses);
    }

    private String describeUnstored() {
        return "the disk has not taken the feed's events from index " + unstoredFrom + ", which a cursor holds. This"
                + " replica takes no snapshot until it has copied them from another member, or the cursor has passed"
                + " them. If no member has them, add disk space and restart one, which computes them again";
    }

    private void drop(EventRange range) {
        ranges.remove(range.span.from());
        storedBytes -= range.diskBytes();
        range.isDropped = true;
        wholeFrom = 0;
        release(range, false);
        if (store != null) {
            writer().delete(range.span);
        }
    }

    private void release(EventRange range, boolean isReusable) {
        if (range.block instanceof EventBlock block) {
            inMemory.remove(range);
            memory.release(block, isReusable);
            range.block = null;
        }
        if (inMemory.isEmpty()) {
            memory.writers.remove(this);
        }
    }

    private void releaseWritten() {
        while (!inMemory.isEmpty() && inMemory.getFirst().isWritten) {
            release(inMemory.getFirst(), true);
        }
    }

    private boolean isHeld() {
        return store != null && heldFrom.getAsLong() != Long.MAX_VALUE;
    }

    /** How many indexes a leader may have appended and not applied, so that no event which a cursor holds lacks room. */
    public long mostUnapplied() {
        return forecast == null || !isHeld() ? Long.MAX_VALUE : forecast.mostUnapplied();
    }

    /**
     * Once a turn.
     *
     * @param appliedWhole the last index of the last entry that is applied whole
     * @param admittedIndex the end of the log on a leader, and otherwise 0
     */
    public void poll(long appliedWhole, long admittedIndex, long nowNs) {
        if (addedBytes > 0) {
            forecast = forecast == null ? new EventForecast(memory) : forecast;
            forecast.onTurn(appliedWhole - wholeIndex, addedBytes, isHeld() ? admittedIndex - appliedWhole : 0);
        }
        wholeIndex = appliedWhole;
        releaseWritten();
        if (unstoredFrom != Long.MAX_VALUE) {
            Place missing = missingFrom(Math.max(unstoredFrom, heldFrom.getAsLong()));
            unstoredFrom = missing == null ? Long.MAX_VALUE : missing.index();
        }
        if (writer != null) {
            writer.poll(nowNs);
        }
    }

    /**
     * A snapshot of the state at that index begins.
     *
     * @param isQuietStored whether it says where the last event was. If not, a file has to say that none came later
     * @param isHeld whether a cursor holds the log. Otherwise a service that has had no event needs no such file
     * @return what makes the events that it covers durable; null if there are none
     */
    public @Nullable Flushable onSnapshot(long index, boolean isQuietStored, boolean isHeld) {
        boolean isEmpty = tail == EMPTY && ranges.isEmpty() && unstoredFrom == Long.MAX_VALUE;
        if (store == null || (isEmpty && (isQuietStored || !isHeld))) {
            return null;
        }
        if (isQuietStored) {
            completeBefore(lastIndex + 1);
        } else {
            complete(Place.before(index + 1), tail.length(), EMPTY);
        }
        EventWriter files = writer();
        return () -> {
            files.drain();
            store.sync();
            if (unstoredFrom <= index) {
                throw new IOException(describeUnstored());
            }
        };
    }

    /** What its files take, also those that are still to be written. */
    public long storedBytes() {
        return storedBytes;
    }

    /** The lowest index from which the files that end before that one take at most so many bytes. */
    public long firstIndexWithin(long index, long bytes) {
        long left = bytes;
        for (EventRange range :
                ranges.headMap(Place.before(index), false).reversed().values()) {
            left -= range.lastIndex() < index ? range.span.length() : 0;
            if (left < 0) {
                return range.lastIndex() + 1;
            }
        }
        return 0;
    }

    /** Drops the ranges that end before that index. */
    public void purgeBefore(long index) {
        while (!ranges.isEmpty() && ranges.firstEntry().getValue().lastIndex() < index) {
            drop(ranges.firstEntry().getValue());
        }
    }

    /** The range of the events after a {@link Place}; null if they belong to the tail or to a hole. */
    @Nullable
    EventRange rangeOf(long index, int events) {
        if (isInTail(index, events)) {
            return null;
        }
        Place place = new Place(index, events);
        Map.Entry<Place, EventRange> before = ranges.floorEntry(place);
        return before != null && place.isBefore(before.getValue().to) ? before.getValue() : null;
    }

    private boolean isInTail(long index, int events) {
        return index == tailFrom.index() ? events >= tailFrom.events() : index > tailFrom.index();
    }

    /** The tail, if the events after a {@link Place} belong there. */
    @Nullable
    EventBlock tailOf(long index, int events) {
        return isInTail(index, events) ? tail : null;
    }

    /** The end of the hole that a {@link Place} is in, whose index may be {@link Long#MAX_VALUE}; null if the events after it are known. */
    @Nullable
    Place holeEnd(long index, int events) {
        if (isInTail(index, events) || rangeOf(index, events) != null) {
            return null;
        }
        return Objects.requireNonNullElse(ranges.higherKey(new Place(index, events)), tailFrom);
    }

    /** The beginning of the first hole from that index on; null for none. */
    @Nullable
    Place missingFrom(long index) {
        if (wholeFrom == 0) {
            Place from = tailFrom;
            for (EventRange range : ranges.descendingMap().values()) {
                from = range.to.equals(from) ? range.span.from() : from;
            }
            wholeFrom = from.firstWholeIndex();
        }
        if (index >= wholeFrom) {
            return null;
        }
        Place at = Place.before(index);
        for (EventRange range = rangeOf(index, 0); range != null; range = rangeOf(at.index(), at.events())) {
            at = range.to;
        }
        return at;
    }

    /** Since the start. */
    public long damagedFiles() {
        return damagedFiles;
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
        EventBlock block = EventBlock.of(Objects.requireNonNull(store).read(span), span.from(), span.to());
        if (block == null) {
            throw new DamagedSnapshotException("the file has events that this release cannot read");
        }
        return block;
    }

    private void onDamaged(Span span, IOException failure) {
        EventRange range = ranges.get(span.from());
        if (range != null && range.span.equals(span) && range.isWritten) {
            drop(range);
            losses++;
            damagedFiles++;
            LOG.warn(
                    "the feed's events from index " + span.firstIndex() + " to " + range.lastIndex()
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
        memory.releaseSpare();
    }

    /** The loop has ended. The other groups of a host go on using the memory. */
    public void close() {
        complete(tailFrom, 0, EMPTY);
        if (forecast != null) {
            forecast.onTurn(0, addedBytes, 0);
        }
        if (writer != null) {
            writer.close();
        }
        while (!inMemory.isEmpty()) {
            release(inMemory.getFirst(), false);
        }
    }
}
