package io.balsa.internal.statemachine;

import io.balsa.api.Identity;
import io.balsa.codec.CursorChange;
import io.balsa.codec.FeedMode;
import io.balsa.internal.stored.FeedSection;
import io.balsa.internal.stored.SnapshotSections;
import io.balsa.internal.wire.CallerCodec;
import io.balsa.internal.wire.FeedModes;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.SnapshotStore;
import io.balsa.spi.TimeStamps;
import java.io.IOException;
import java.io.InputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * What a feed needs besides the log (Rule 43). An entry does not show whether it was applied or rejected, who its caller id stood for, or which session it
 * resumed: that depended on the state of its time. So this is recorded as entries are applied, for as long as the log has them. The record is exact from
 * {@link #firstIndex} on, and no feed is served from before that.
 *
 * <p>Snapshots hold all this once the cluster has used a cursor. Only the cursors, and whether
 * {@linkplain FeedEvents events} were requested, are equal on all replicas; the rest is true for all, but begins at different indexes. Loop thread.
 */
public final class FeedState {
    /** The log that cursors may hold is measured in so many stretches. */
    private static final int STRETCHES = 128;

    /** Null until the first entry about a cursor. */
    private @Nullable Cursors cursors;
    /** Of that entry, or of the later one that requested events; 0 if it came before the snapshot that this state was read from. */
    private long storedSince;
    /** 0 until {@link #onRestored}, unless a snapshot said it. */
    private long firstIndex;

    /** First and last index of each run of commands that were not applied. */
    private final Pairs skipped = new Pairs();

    /** Each pair is an index divided by 64, and a bit for each rejected command among those indexes. */
    private final Pairs rejected = new Pairs();

    private final FeedEvents events = new FeedEvents();

    private List<Definition> definitions = List.of();

    /** By the session that entries name; null until a resumed one has a command. */
    private @Nullable Long2ObjectHashMap<Resumed> resumed;

    /** Last index and bytes of each stretch from {@link #holdableFrom} on. */
    private final Pairs stretches = new Pairs();

    private long holdableFrom = 1;
    private long holdableBytes;
    private long openStretchBytes;
    private long maxHoldableBytes = Long.MAX_VALUE;

    /** @param payload of the entry that defined the id */
    private record Definition(long index, int id, DirectBuffer payload) {}

    /** A session that continues an earlier one, by whose id the state machine knows it. */
    private static final class Resumed {
        long publicId;
        /** Of its last entry. */
        long lastIndex;
    }

    /** The lowest index from which the record has what pages of that mode need. */
    public long firstIndex(FeedMode mode) {
        return FeedModes.hasCommands(mode) ? firstIndex : 1;
    }

    public FeedEvents events() {
        return events;
    }

    /** Null while the cluster has never had a cursor. */
    public @Nullable Cursors cursors() {
        return cursors;
    }

    /** Snapshots before this index lack a part of this state that later ones have. */
    public long storedSince() {
        return storedSince;
    }

    /** The state machine has the state after that index, from a snapshot or from the start. */
    public void onRestored(long index) {
        events.onRestored(index);
        // A replay can write a backup inside a batch, and its restore uses the other indexes again.
        skipped.cutAfter(index);
        if (firstIndex == 0) {
            firstIndex = index + 1;
            holdableFrom = firstIndex;
        }
    }

    /** The commands of this entry are not applied: they were before, or never will be. */
    public void skip(EntryFrame entry) {
        skip(entry.index(), entry.lastIndex());
    }

    void skip(long fromIndex, long toIndex) {
        int last = skipped.size() - 1;
        if (last >= 0 && skipped.second(last) == fromIndex - 1) {
            skipped.second(last, toIndex);
        } else {
            skipped.add(fromIndex, toIndex);
        }
    }

    /** Whether the command at an index, which the record covers, was not applied. */
    public boolean isSkipped(long index) {
        int run = skipped.search(index, 1);
        return run < skipped.size() && skipped.first(run) <= index;
    }

    /** The state machine has rejected the command at that index. */
    void onRejected(long index) {
        int last = rejected.size() - 1;
        if (last >= 0 && rejected.first(last) == index / Long.SIZE) {
            rejected.second(last, rejected.second(last) | 1L << index);
        } else {
            rejected.add(index / Long.SIZE, 1L << index);
        }
    }

    /** The index of the first rejected command from that one on; {@link Long#MAX_VALUE} if there is none. */
    public long nextRejected(long index) {
        for (int at = rejected.search(index / Long.SIZE, 0); at < rejected.size(); at++) {
            long bits = rejected.second(at) & (rejected.first(at) == index / Long.SIZE ? -1L << index : -1L);
            if (bits != 0) {
                return rejected.first(at) * Long.SIZE + Long.numberOfTrailingZeros(bits);
            }
        }
        return Long.MAX_VALUE;
    }

    /** The state machine sees the commands of an entry under another session than the entry names. */
    void onResumed(long session, long publicId, long index) {
        resumed = resumed == null ? new Long2ObjectHashMap<>() : resumed;
        Resumed known = resumed.computeIfAbsent(session, (long unused) -> new Resumed());
        known.publicId = publicId;
        known.lastIndex = index;
    }

    /** The session under which the state machine saw the commands of an applied entry. */
    public long sessionOf(EntryFrame entry) {
        Resumed known = resumed == null || !entry.isOnce() ? null : resumed.get(entry.session());
        return known == null ? entry.session() : known.publicId;
    }

    void define(long index, int id, Identity caller) {
        definitions = definitions.isEmpty() ? new ArrayList<>(1) : definitions;
        definitions.add(new Definition(index, id, new UnsafeBuffer(CallerCodec.encode(caller))));
    }

    /** The payload of the entry that defined the caller of an applied entry, which has one. The same object for the same definition. */
    public DirectBuffer callerOf(EntryFrame entry) {
        int last = definitionsBefore(entry.index()) - 1;
        // Each leader defines its ids in order, from 1.
        int at = last < 0 ? -1 : last - (definitions.get(last).id() - entry.callerId());
        if (at < 0 || at > last || definitions.get(at).id() != entry.callerId()) {
            throw new IllegalStateException(entry + " names caller " + entry.callerId() + ", which is not recorded");
        }
        return definitions.get(at).payload();
    }

    private int definitionsBefore(long index) {
        int low = 0;
        int high = definitions.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (definitions.get(middle).index() < index) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    void changeCursor(EntryFrame entry, @Nullable Identity caller, ResultBuffer result) {
        if (cursors == null) {
            cursors = new Cursors();
            storedSince = entry.index();
        }
        if (cursors.apply(entry, caller, result) == CursorChange.KEEP_EVENTS && !events.isRequested()) {
            events.onRequested();
            storedSince = entry.index();
        }
    }

    /** So many bytes of log were applied since the last call, up to that index. Cursors may hold {@code maxBytes}. */
    public void onApplied(long index, long bytes, long maxBytes) {
        maxHoldableBytes = maxBytes;
        onOutput(events.lastIndex(), events.lastTimeMs());
        holdableBytes += bytes;
        openStretchBytes += bytes;
        if (openStretchBytes > maxBytes / STRETCHES) {
            stretches.add(index, openStretchBytes);
            openStretchBytes = 0;
        }
        while (stretches.size() > 0 && holdableBytes - stretches.second(0) >= maxBytes) {
            holdableFrom = stretches.first(0) + 1;
            holdableBytes -= stretches.second(0);
            stretches.removeFirst(1);
        }
    }

    /** The commands of an entry are being applied. */
    public void onCommands(EntryFrame entry) {
        onOutput(events.lastIndex(), events.lastTimeMs());
        onOutput(entry.lastIndex(), TimeStamps.millis(entry.clusterTimeMs()));
    }

    private void onOutput(long index, long timeMs) {
        if (cursors != null) {
            cursors.onOutput(index, timeMs);
        }
    }

    /** A reader that has passed this index has a reason to commit its cursor, even if nothing was for it. */
    public long outputIndex() {
        return cursors == null ? 0 : cursors.outputIndex;
    }

    /** For each cursor, how much of what it may hold lies behind it. 100 once it has lost its hold. */
    public Map<String, Integer> lagPercents() {
        Map<String, Integer> percents = new TreeMap<>();
        if (cursors != null) {
            cursors.indexes().forEach((name, index) -> percents.put(name, lagPercent(index)));
        }
        return percents;
    }

    private int lagPercent(long index) {
        if (index < holdableFrom && holdableBytes >= maxHoldableBytes) {
            return 100;
        }
        long bytes = openStretchBytes;
        for (int stretch = stretches.search(index, 0); stretch < stretches.size(); stretch++) {
            bytes += stretches.second(stretch);
        }
        return (int) Math.min(99, 100.0 * bytes / maxHoldableBytes);
    }

    /** Changes whenever {@link #lagPercents} have grown by about one. */
    public long measuredIndex() {
        return stretches.size() == 0 ? 0 : stretches.first(stretches.size() - 1);
    }

    /** For each cursor, the cluster time of the oldest command or event that it has not passed; {@link Long#MAX_VALUE} if there is none. */
    public Map<String, Long> oldestUnreadMs() {
        return cursors == null ? Map.of() : cursors.oldestUnreadMs();
    }

    /** The lowest index from which readers may hold the log. */
    public long holdableFrom() {
        return holdableFrom;
    }

    /** The lowest index that the log keeps for cursors; {@link Long#MAX_VALUE} if there is none. */
    public long neededFrom() {
        return cursors == null ? Long.MAX_VALUE : Math.max(cursors.lowest(), holdableFrom);
    }

    /** The log begins at that index now. */
    public void onPurged(long index) {
        firstIndex = Math.max(firstIndex, index);
        skipped.removeFirst(skipped.search(firstIndex, 1));
        rejected.removeFirst(rejected.search(firstIndex / Long.SIZE, 0));
        if (resumed != null) {
            resumed.values().removeIf(session -> session.lastIndex < firstIndex);
        }
        int last = definitionsBefore(firstIndex) - 1;
        int superseded = last < 0 ? 0 : last - (definitions.get(last).id() - 1);
        if (superseded > 0) {
            definitions.subList(0, superseded).clear();
        }
    }

    /** Its section of a snapshot; empty for none. */
    byte[] toSection() {
        if (cursors == null) {
            return new byte[0];
        }
        byte[] named = cursors.toSnapshot();
        int length = 4 * Long.BYTES + skipped.length() + stretches.length() + Integer.BYTES + named.length;
        int resumedCount = resumed == null ? 0 : resumed.size();
        length += Integer.BYTES + resumedCount * 3 * Long.BYTES;
        for (Definition definition : definitions) {
            length += Long.BYTES + 2 * Integer.BYTES + definition.payload().capacity();
        }
        length += events.isRequested() ? FeedEvents.LENGTH : 0;
        ByteBuffer bytes = wrap(new byte[length]);
        bytes.putLong(firstIndex).putLong(holdableFrom).putLong(holdableBytes).putLong(openStretchBytes);
        skipped.write(bytes);
        stretches.write(bytes);
        bytes.putInt(resumedCount);
        if (resumed != null) {
            resumed.forEach(
                    (id, session) -> bytes.putLong(id).putLong(session.publicId).putLong(session.lastIndex));
        }
        bytes.putInt(definitions.size());
        for (Definition definition : definitions) {
            int payloadLength = definition.payload().capacity();
            bytes.putLong(definition.index()).putInt(definition.id()).putInt(payloadLength);
            definition.payload().getBytes(0, bytes, payloadLength);
        }
        if (events.isRequested()) {
            events.write(bytes);
        }
        return new FeedSection(bytes.put(named), cursors.hasOwners(), events.isRequested()).toBytes();
    }

    /** Its later section of a snapshot, which only members of 0.10.0 read. Without cursors, the record of rejections begins anew like the rest. */
    byte[] toOutputs() {
        Pairs kept = cursors == null ? new Pairs() : rejected;
        ByteBuffer bytes = wrap(new byte[FeedEvents.LENGTH + kept.length()]);
        events.write(bytes);
        kept.write(bytes);
        return SnapshotSections.ofOutputs(bytes.array());
    }

    /**
     * Reads what {@link #toSection} returned.
     *
     * @param outputs the content of the section from {@link #toOutputs}; empty for none
     * @param callers of the same snapshot, for one that has no such state
     * @return null if the bytes are damaged
     */
    static @Nullable FeedState of(@Nullable FeedSection section, byte[] outputs, Callers callers) {
        FeedState state = new FeedState();
        try {
            if (section == null) {
                callers.defineIn(state);
            } else {
                state.read(section.content(), section.hasOwners(), section.hasEvents());
            }
            if (outputs.length > 0) {
                ByteBuffer from = wrap(outputs);
                state.events.read(from);
                state.rejected.read(from);
            }
            return state;
        } catch (BufferUnderflowException | IllegalArgumentException damaged) {
            return null;
        }
    }

    /** The cursors in the sessions of a snapshot, and what they may hold. */
    public static FeedState cursorsOf(SnapshotStore.Content snapshot) throws IOException {
        InputStream sessions = SnapshotSections.open(snapshot);
        SnapshotSections.readSchemas(sessions);
        FeedState state = of(FeedSection.read(sessions), new byte[0], new Callers());
        if (state == null) {
            throw new IOException("the snapshot has cursors that this release cannot read");
        }
        return state;
    }

    private void read(ByteBuffer from, boolean hasOwners, boolean hasEvents) {
        firstIndex = from.getLong();
        holdableFrom = from.getLong();
        holdableBytes = from.getLong();
        openStretchBytes = from.getLong();
        skipped.read(from);
        stretches.read(from);
        for (int left = from.getInt(); left > 0; left--) {
            onResumed(from.getLong(), from.getLong(), from.getLong());
        }
        for (int left = from.getInt(); left > 0; left--) {
            long index = from.getLong();
            int id = from.getInt();
            byte[] payload = new byte[Math.clamp(from.getInt(), 0, from.remaining())];
            from.get(payload);
            define(index, id, CallerCodec.decode(payload));
        }
        if (hasEvents) {
            events.onRequested();
            events.read(from);
        }
        cursors = Cursors.read(from, hasOwners);
    }

    private static ByteBuffer wrap(byte[] content) {
        return ByteBuffer.wrap(content).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** A list of pairs of numbers, which takes no memory while it is empty. */
    private static final class Pairs {
        private static final long[] NONE = {};
        private static final int FIRST_SIZE = 8;

        private long[] numbers = NONE;
        private int size;

        int size() {
            return size;
        }

        long first(int pair) {
            return numbers[2 * pair];
        }

        long second(int pair) {
            return numbers[2 * pair + 1];
        }

        void second(int pair, long number) {
            numbers[2 * pair + 1] = number;
        }

        void add(long first, long second) {
            if (2 * size == numbers.length) {
                numbers = Arrays.copyOf(numbers, 2 * Math.max(FIRST_SIZE, 2 * size));
            }
            numbers[2 * size] = first;
            second(size++, second);
        }

        /** The first pair whose first (0) or second (1) number is at least that; {@link #size} for none. Those numbers ascend. */
        int search(long number, int which) {
            int low = 0;
            int high = size;
            while (low < high) {
                int middle = (low + high) >>> 1;
                if (numbers[2 * middle + which] < number) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
            return low;
        }

        /** Of runs that have their first and last number. */
        void cutAfter(long number) {
            size = search(number + 1, 0);
            if (size > 0) {
                second(size - 1, Math.min(second(size - 1), number));
            }
        }

        void removeFirst(int count) {
            size -= count;
            System.arraycopy(numbers, 2 * count, numbers, 0, 2 * size);
        }

        /** Bytes that {@link #write} takes. */
        int length() {
            return Integer.BYTES + 2 * size * Long.BYTES;
        }

        void write(ByteBuffer into) {
            into.putInt(size);
            for (int i = 0; i < 2 * size; i++) {
                into.putLong(numbers[i]);
            }
        }

        void read(ByteBuffer from) {
            for (int left = from.getInt(); left > 0; left--) {
                add(from.getLong(), from.getLong());
            }
        }
    }
}
