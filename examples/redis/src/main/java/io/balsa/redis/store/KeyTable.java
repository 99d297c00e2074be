package io.balsa.redis.store;

import io.balsa.api.TimeReset;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Keys to entries, and the entries in the order they were inserted. An index points into dense arrays of entries; an insertion takes the next number and the next slot, a removal leaves a hole, and holes go when
 * the arrays are full. Numbers never change and are never reused, so they serve as cursors, and both the order and the
 * cursors are the same on every replica that applied the same commands.
 *
 * <p>Growing copies the arrays at once, about 20 ns per key.
 */
final class KeyTable {
    private static final int INITIAL_SLOTS = 16;

    private SlotIndex index = new SlotIndex(INITIAL_SLOTS);
    private @Nullable Entry[] slots = new @Nullable Entry[INITIAL_SLOTS];
    /** Number of the entry in each slot, holes included; rising. */
    private long[] numbers = new long[INITIAL_SLOTS];

    private int used;
    private int generation;
    /** Index of the command that is applied; 0 until every member records it. */
    private long changeIndex;
    /** Whether a snapshot reads entries of earlier generations. Its thread says when it is done. */
    private volatile boolean isRead;

    private Totals totals = new Totals();
    private boolean hashesByWords;
    private long lastNumber;
    private Expiries expiries = new Expiries();
    /** The cluster's time, as the log has told it: what expired by then is not found. */
    private long nowMs;

    private final KeyEvents events = new KeyEvents();
    private @Nullable Consumer<byte[]> missing;
    /** How to take back what was done since {@link #beginUndoable}, the last step first; null when nothing will be. */
    private @Nullable ArrayDeque<Runnable> undo;

    @Nullable
    Entry find(DirectBuffer buffer, int offset, int length) {
        return find(buffer, offset, length, Hash64.of(buffer, offset, length));
    }

    @Nullable
    Entry find(DirectBuffer buffer, int offset, int length, long hash) {
        Entry entry = findAny(buffer, offset, length, hash);
        return entry == null || entry.isExpired(nowMs) ? null : entry;
    }

    private @Nullable Entry findAny(DirectBuffer buffer, int offset, int length, long hash) {
        Entry entry = index.find(slots, buffer, offset, length, hash);
        if (entry == null && missing != null) {
            byte[] key = new byte[length];
            buffer.getBytes(offset, key);
            missing.accept(key);
        }
        return entry;
    }

    /** Whom to tell which keys are looked for and not there. */
    void onMissing(Consumer<byte[]> whom) {
        missing = whom;
    }

    /** The key and its value for another table to change; null when there is none. */
    @Nullable
    Entry lend(byte[] key) {
        Entry entry = find(new UnsafeBuffer(key), 0, key.length);
        return entry == null ? null : writable(entry).lend();
    }

    /** Adds what another table lent. */
    void addCopy(Entry lent) {
        Entry entry = addNumbered(lastNumber + 1, lent.key);
        entry.takeValue(lent);
        valueChanged(entry);
    }

    /** Adds a key that is not there. The caller gives it a value and calls {@link #valueChanged}. */
    Entry add(DirectBuffer buffer, int offset, int length, long hash) {
        if (isAnyExpired()) {
            Entry expired = findAny(buffer, offset, length, hash);
            if (expired != null) {
                expire(expired);
            }
        }
        if (used == slots.length) {
            resize();
        }
        byte[] key = new byte[length];
        buffer.getBytes(offset, key);
        Entry entry = new Entry(key, hash, used, generation);
        slots[used] = entry;
        numbers[used++] = ++lastNumber;
        totals.size++;
        index.insert(entry);
        if (undo != null) {
            undo.push(() -> {
                expiries.remove(entry);
                index.remove(entry);
                slots[--used] = null;
            });
        }
        return entry;
    }

    /** The entry of that key to change; a new one when it is not there, as {@link #add} makes it. */
    Entry writableAt(DirectBuffer buffer, int offset, int length) {
        long hash = Hash64.of(buffer, offset, length);
        Entry entry = find(buffer, offset, length, hash);
        return entry != null ? writable(entry) : add(buffer, offset, length, hash);
    }

    /** The entry to change in the place of this one: a snapshot may read the one that was there before it was taken. */
    Entry writable(Entry entry) {
        if (entry.generation == generation || !isRead && undo == null) {
            return entry;
        }
        Entry copy = entry.copy(generation);
        slots[entry.slot] = copy;
        expiries.replace(copy);
        if (undo != null) {
            undo.push(() -> {
                expiries.remove(copy);
                putBack(entry);
            });
        }
        return copy;
    }

    private void putBack(Entry entry) {
        slots[entry.slot] = entry;
        entry.expiryPlace = -1;
        expiries.changed(entry);
    }

    /** What is done until {@link #endUndoable} may be taken back. Entries are copied before they change, as for a snapshot. */
    void beginUndoable() {
        generation++;
        events.hold();
        undo = new ArrayDeque<>();
        Totals totalsBefore = totals.copy();
        long lastNumberBefore = lastNumber;
        int classesBefore = events.classes();
        undo.push(() -> {
            totals = totalsBefore;
            lastNumber = lastNumberBefore;
            events.restoreClasses(classesBefore);
        });
    }

    /** @param isKept whether what was done stays; else all is as it was before, and nobody hears of it */
    void endUndoable(boolean isKept) {
        ArrayDeque<Runnable> steps = undo;
        undo = null;
        if (!isKept && steps != null) {
            steps.forEach(Runnable::run);
        }
        events.release(isKept);
    }

    /**
     * The entries as they are now, in their order, for another thread to read. Copies 12 bytes a key: about a millisecond for a million.
     * One at a time.
     */
    KeyTableView view() {
        isRead = true;
        generation++;
        return new KeyTableView(
                Arrays.copyOf(slots, used),
                Arrays.copyOf(numbers, used),
                totals.size,
                lastNumber,
                totals.longestValue,
                () -> isRead = false);
    }

    /** Adds a key of another table, with its number there; they come in their order. The caller goes on as after {@link #add}. */
    Entry addNumbered(long number, byte[] key) {
        UnsafeBuffer buffer = new UnsafeBuffer(key);
        lastNumber = number - 1;
        return add(buffer, 0, key.length, Hash64.of(buffer, 0, key.length));
    }

    long changeIndex() {
        return changeIndex;
    }

    /** What {@link Entry#changedAt} becomes with the changes that follow. */
    void changeIndex(long index) {
        changeIndex = index;
    }

    /**
     * Every member knows that version of {@link Operation}. All replicas change how they hash long strings at the same entry, so that members of
     * two releases show the same state hash. That takes one pass over the entries, like growing.
     */
    void reachVersion(int version) {
        if (hashesByWords || version < Operation.WORD_HASH_VERSION) {
            return;
        }
        hashesByWords = true;
        for (int i = 0; i < used; i++) {
            Entry entry = slots[i];
            if (entry != null && entry.isLongString()) {
                totals.valueChanged(entry, true);
            }
        }
    }

    /** The log has come to that time. */
    void reach(long clusterTimeMs) {
        nowMs = Math.max(nowMs, clusterTimeMs);
    }

    /**
     * The cluster time is set back. Keys that had expired are removed first, or they would be found again. The others keep their order of expiry,
     * and do not count as changed, so a {@code WATCH} holds.
     */
    void reset(TimeReset reset) {
        reach(reset.fromMs());
        removeExpired(Integer.MAX_VALUE);
        nowMs = reset.toMs();
        for (int place = 0; !reset.keepDeadlines() && place < expiries.size(); place++) {
            Entry entry = writable(expiries.at(place));
            entry.expiresAtMs = reset.deadlineMs(entry.expiresAtMs);
            totals.valueChanged(entry, hashesByWords);
        }
    }

    long nowMs() {
        return nowMs;
    }

    /** When the next entry expires, or {@link Expiries#NEVER}. */
    long nextExpiryMs() {
        return expiries.nextAtMs();
    }

    /** Whether entries wait to be removed that are not found any more. */
    boolean isAnyExpired() {
        return expiries.nextAtMs() <= nowMs;
    }

    /** Removes entries that expired, the earliest first. @return how many */
    int removeExpired(int most) {
        int removed = 0;
        for (; removed < most && isAnyExpired(); removed++) {
            expire(expiries.first());
        }
        return removed;
    }

    private void expire(Entry entry) {
        remove(entry);
        events.raise(EventClasses.EXPIRED, "expired", entry.key);
    }

    /** Whom to tell what happens to keys. */
    KeyEvents events() {
        return events;
    }

    /** Takes over what another table holds, which must not be used any more. */
    void takeOver(KeyTable other, long itsLastNumber, int itsLongestValue) {
        index = other.index;
        slots = other.slots;
        numbers = other.numbers;
        used = other.used;
        totals = other.totals;
        hashesByWords = other.hashesByWords;
        totals.longestValue = itsLongestValue;
        lastNumber = itsLastNumber;
        expiries = other.expiries;
        nowMs = other.nowMs;
        generation = other.generation;
        isRead = false;
    }

    /** Records a change of an entry: when it was, and what it means to its expiry, the state hash and the bytes in use. */
    void valueChanged(Entry entry) {
        expiries.changed(entry);
        entry.changedAt = changeIndex;
        totals.valueChanged(entry, hashesByWords);
    }

    void remove(Entry entry) {
        totals.removed(entry);
        expiries.remove(entry);
        index.remove(entry);
        slots[entry.slot] = null;
        if (undo != null) {
            undo.push(() -> {
                putBack(entry);
                index.insert(entry);
            });
        }
        if (slots.length > INITIAL_SLOTS && totals.size < slots.length / 8) {
            resize();
        }
    }

    void clear() {
        if (undo != null) {
            Expiries expiriesBefore = expiries;
            undo.push(() -> expiries = expiriesBefore);
            undo.push(restoring());
        }
        index = new SlotIndex(INITIAL_SLOTS);
        slots = new @Nullable Entry[INITIAL_SLOTS];
        numbers = new long[INITIAL_SLOTS];
        expiries = new Expiries();
        used = 0;
        totals = new Totals();
    }

    int size() {
        return totals.size;
    }

    /** What keys and values take on the heap, as {@link HeapCost} counts. */
    long usedBytes() {
        return totals.usedBytes;
    }

    /** Length of the longest value since the table was empty. */
    int longestValue() {
        return totals.longestValue;
    }

    /** Bytes of the largest collection since the table was empty. */
    long largestCollection() {
        return totals.largestCollection;
    }

    /** Depends on the keys and values alone, not on the order of what led to them. */
    long stateHash() {
        return totals.stateHash();
    }

    /** The highest slot in use, or -1. */
    int lastSlot() {
        return used - 1;
    }

    /** The highest slot whose entry is numbered {@code number} or less, or -1. */
    int slotAtOrBelow(long number) {
        int found = Arrays.binarySearch(numbers, 0, used, number);
        return found >= 0 ? found : -found - 2;
    }

    /** The entry in a slot; null for a hole, and for an entry that expired. */
    @Nullable
    Entry entryAt(int slot) {
        Entry entry = slots[slot];
        return entry == null || entry.isExpired(nowMs) ? null : entry;
    }

    /** The number of the entry that is or was in the slot. */
    long numberAt(int slot) {
        return numbers[slot];
    }

    /** Puts the present arrays back, which are about to be replaced. */
    private Runnable restoring() {
        SlotIndex indexBefore = index;
        @Nullable Entry[] slotsBefore = slots;
        long[] numbersBefore = numbers;
        int usedBefore = used;
        return () -> {
            index = indexBefore;
            slots = slotsBefore;
            numbers = numbersBefore;
            used = usedBefore;
            for (int i = 0; i < used; i++) {
                Entry entry = slots[i];
                if (entry != null) {
                    entry.slot = i;
                }
            }
        };
    }

    /** Drops the holes, and leaves room for as many entries again (for half as many when that suffices). */
    private void resize() {
        if (undo != null) {
            undo.push(restoring());
        }
        int length = Math.max(INITIAL_SLOTS, Integer.highestOneBit((int) (totals.size * 4L / 3) | 1) * 2);
        @Nullable Entry[] oldSlots = slots;
        long[] oldNumbers = numbers;
        int oldUsed = used;
        slots = new @Nullable Entry[length];
        numbers = new long[length];
        index = new SlotIndex(length);
        used = 0;
        for (int i = 0; i < oldUsed; i++) {
            Entry entry = oldSlots[i];
            if (entry != null) {
                entry.slot = used;
                slots[used] = entry;
                numbers[used++] = oldNumbers[i];
                index.insert(entry);
            }
        }
    }
}
