package io.balsa.typed.internal.table;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The layout of a leaf, which is one array of bytes: a header, and then a slot for each row in the order of the keys. A slot begins with
 * the key's <i>head</i>, the eight bytes after the prefix that all keys of the leaf share, so that most comparisons read only slots.
 *
 * <pre>
 * header   epoch (8), size, length of the prefix, tag of a packed leaf or 0, length of a slot, position in {@link SavedLeaves} (8)
 * packed   header | key, row | key, row | ... free
 * slotted  header | head, distance (2), length of the key, tag | ... free ... | entry 1 | entry 0 | prefix | padding
 * </pre>
 *
 * An entry is the rest of a key and its row. It begins at its distance before the padding, and entries have no gaps between them. A packed
 * leaf has numeric keys and rows of one class and length. Rows that are objects lie in an array of the parent, at their positions.
 *
 * <p>Snapshots {@linkplain #store store} the slots and entries, so a change of them needs a new layout in {@code architecture/internals/table-format.md}.
 */
final class Leaf {
    /** With the longest keys and rows, the distances still fit two bytes. */
    static final int MAX_SIZE = 64;

    static final int SLOT = 12;

    private static final int SIZE = 8;
    private static final int PREFIX = 9;
    private static final int PACKED_TAG = 10;
    private static final int STRIDE = 11;
    private static final int SAVED_AT = 12;
    private static final int HEADER = 20;
    private static final int STORED_HEADER = SAVED_AT - SIZE;

    private static final int DISTANCE = 8;
    private static final int KEY_LENGTH = 10;
    private static final int TAG = 11;

    /** A search first compares every eighth slot. Those loads do not depend on each other, so their cache misses overlap. */
    private static final int GROUP = 8;

    private static final int PREFIX_STEP = 4;
    private static final int LEAST_SHRUNK = 512;
    private static final int MAX_SPARE_ROWS = 16;

    private Leaf() {}

    /** A leaf of at least one row, with room for so many more of their average length. */
    static byte[] of(List<Row> rows, Layout layout, long epoch, int spareRows) {
        Key first = rows.getFirst().key;
        int prefix = first.isNumber ? 0 : prefixOf(rows);
        boolean isPacked = layout.packs;
        int content = 0;
        for (Row row : rows) {
            isPacked &= row.tag == Layout.PACKED_TAG;
            content += suffixLength(row.key.length, prefix) + row.length;
        }
        content += rows.size() * (isPacked ? Long.BYTES : SLOT);
        byte[] leaf = new byte[HEADER + content + content * spareRows / rows.size() + prefix + Bytes.PADDING];
        setEpoch(leaf, epoch);
        leaf[PREFIX] = (byte) prefix;
        leaf[PACKED_TAG] = (byte) (isPacked ? Layout.PACKED_TAG : 0);
        leaf[STRIDE] = (byte) (isPacked ? layout.stride : SLOT);
        leaf[SIZE] = (byte) rows.size();
        if (isPacked) {
            fillPacked(leaf, rows);
        } else {
            fillSlotted(leaf, rows, prefix + content - rows.size() * SLOT);
            System.arraycopy(first.bytes, 0, leaf, end(leaf) - prefix, prefix);
        }
        return leaf;
    }

    private static void fillPacked(byte[] leaf, List<Row> rows) {
        for (int at = 0; at < rows.size(); at++) {
            Row row = rows.get(at);
            int slot = HEADER + at * stride(leaf);
            Bytes.putLong(leaf, slot, row.key.number);
            Bytes.copyWords(row.bytes, row.offset, leaf, slot + Long.BYTES, row.length);
        }
    }

    /** From the last row on, so that each entry overwrites what was copied beyond the one before. */
    private static void fillSlotted(byte[] leaf, List<Row> rows, int lastDistance) {
        int prefix = prefixLength(leaf);
        int distance = lastDistance;
        for (int at = rows.size() - 1; at >= 0; at--) {
            Row row = rows.get(at);
            int suffix = suffixLength(row.key.length, prefix);
            putSlot(leaf, HEADER + at * SLOT, row, distance);
            Bytes.copyWords(row.key.bytes, prefix + Long.BYTES, leaf, end(leaf) - distance, suffix);
            Bytes.copyWords(row.bytes, row.offset, leaf, end(leaf) - distance + suffix, row.length);
            distance -= suffix + row.length;
        }
    }

    private static void putSlot(byte[] leaf, int slot, Row row, int distance) {
        Bytes.putLong(leaf, slot, row.key.head(prefixLength(leaf)));
        Bytes.putChar(leaf, slot + DISTANCE, distance);
        leaf[slot + KEY_LENGTH] = (byte) row.key.length;
        leaf[slot + TAG] = (byte) row.tag;
    }

    /** No longer than it takes to save bytes, and rounded down, so that neighbouring leaves and new keys mostly have the same. */
    private static int prefixOf(List<Row> rows) {
        int longest = 0;
        for (Row row : rows) {
            longest = Math.max(longest, row.key.length);
        }
        int common = rows.getFirst().key.commonLength(rows.getLast().key);
        return common >= longest - Long.BYTES ? Math.max(0, longest - Long.BYTES) : common & -PREFIX_STEP;
    }

    /** Whether some adjacent rows would have a much longer prefix in a leaf of their own. */
    static boolean gainsPrefix(byte[] leaf, int from, int to) {
        return !isPacked(leaf)
                && Long.numberOfLeadingZeros(head(leaf, from) ^ head(leaf, to - 1)) >= PREFIX_STEP * Byte.SIZE
                && suffixLength(Math.max(keyLength(leaf, from), keyLength(leaf, to - 1)), prefixLength(leaf)) > 0;
    }

    /** A leaf with some rows of another, its prefix, and room for half as many again. */
    static byte[] slice(byte[] leaf, int from, int to) {
        int slots = (to - from) * stride(leaf);
        int entries = isPacked(leaf) ? 0 : distance(leaf, to - 1) - distance(leaf, from - 1);
        int prefix = prefixLength(leaf);
        byte[] slice = new byte[HEADER + (slots + entries) * 3 / 2 + prefix + Bytes.PADDING];
        System.arraycopy(leaf, 0, slice, 0, HEADER);
        System.arraycopy(leaf, HEADER + from * stride(leaf), slice, HEADER, slots);
        slice[SIZE] = (byte) (to - from);
        if (!isPacked(leaf)) {
            System.arraycopy(leaf, end(leaf) - distance(leaf, to - 1), slice, end(slice) - prefix - entries, entries);
            System.arraycopy(leaf, end(leaf) - prefix, slice, end(slice) - prefix, prefix);
            addToDistances(slice, 0, prefix - distance(leaf, from - 1));
        }
        return slice;
    }

    static boolean canJoin(byte[] left, byte[] right) {
        return isPacked(left) == isPacked(right)
                && Arrays.equals(
                        left,
                        end(left) - prefixLength(left),
                        end(left),
                        right,
                        end(right) - prefixLength(right),
                        end(right));
    }

    /** A leaf with the rows of two that {@linkplain #canJoin can be joined}. */
    static byte[] join(byte[] left, byte[] right, long epoch) {
        int slots = size(right) * stride(right);
        int entries = isPacked(right) ? 0 : distance(right, size(right) - 1) - prefixLength(right);
        byte[] joined = withRoom(copy(left, epoch), slots + entries);
        System.arraycopy(right, HEADER, joined, HEADER + size(left) * stride(left), slots);
        joined[SIZE] += right[SIZE];
        if (!isPacked(right)) {
            int before = distance(left, size(left) - 1);
            System.arraycopy(
                    right, end(right) - prefixLength(right) - entries, joined, end(joined) - before - entries, entries);
            addToDistances(joined, size(left), before - prefixLength(right));
        }
        return joined;
    }

    static byte[] copy(byte[] leaf, long epoch) {
        byte[] copy = leaf.clone();
        setEpoch(copy, epoch);
        return copy;
    }

    static int storedLength(byte[] leaf) {
        return STORED_HEADER + slotsEnd(leaf) - HEADER + entriesLength(leaf);
    }

    /** Leaves out the fields of this process, and the free bytes, in which removed rows remain. */
    static void store(byte[] leaf, byte[] target) {
        int slots = slotsEnd(leaf) - HEADER;
        int entries = entriesLength(leaf);
        System.arraycopy(leaf, SIZE, target, 0, STORED_HEADER);
        System.arraycopy(leaf, HEADER, target, STORED_HEADER, slots);
        System.arraycopy(leaf, end(leaf) - entries, target, STORED_HEADER + slots, entries);
    }

    /**
     * Reverses {@link #store}, and checks the header and the slots.
     *
     * @param room becomes the leaf, if it is long enough
     */
    static byte[] load(byte[] stored, int length, byte[] room, boolean hasNumericKeys) {
        require(length >= STORED_HEADER, "it has no header");
        int needed = HEADER + length + Bytes.PADDING;
        byte[] leaf = room.length >= needed ? room : new byte[needed];
        System.arraycopy(stored, 0, leaf, SIZE, STORED_HEADER);
        int slots = slotsEnd(leaf) - HEADER;
        int entries = length - STORED_HEADER - slots;
        boolean hasKnownSlots = isPacked(leaf)
                ? hasNumericKeys && leaf[PACKED_TAG] == Layout.PACKED_TAG && stride(leaf) > Long.BYTES
                : stride(leaf) == SLOT;
        require(hasKnownSlots && (!hasNumericKeys || prefixLength(leaf) == 0), "its header is malformed");
        require(size(leaf) > 0 && size(leaf) <= MAX_SIZE && entries >= 0, "its number of rows is wrong");
        System.arraycopy(stored, STORED_HEADER, leaf, HEADER, slots);
        System.arraycopy(stored, STORED_HEADER + slots, leaf, end(leaf) - entries, entries);
        require(entries == entriesLength(leaf), "its length is wrong");
        for (int at = isPacked(leaf) ? -1 : size(leaf) - 1; at >= 0; at--) {
            require(rowLength(leaf, at) >= 0 && hasValidKey(leaf, at, hasNumericKeys), "a slot is malformed");
        }
        return leaf;
    }

    private static boolean hasValidKey(byte[] leaf, int at, boolean isNumeric) {
        int rest = keyLength(leaf, at) - prefixLength(leaf);
        if (isNumeric) {
            return rest == 0 && slotTag(leaf, at) != Forms.PAIR && slotTag(leaf, at) < Row.HAS_KEY;
        }
        // The head of a short key ends with zeros.
        return rest >= Long.BYTES || (rest >= 0 && (head(leaf, at) ^ Long.MIN_VALUE) << (Byte.SIZE * rest) == 0);
    }

    static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalArgumentException(problem);
        }
    }

    static long epoch(byte[] leaf) {
        return Bytes.getLong(leaf, 0);
    }

    static void setEpoch(byte[] leaf, long epoch) {
        Bytes.putLong(leaf, 0, epoch);
    }

    static long savedAt(byte[] leaf) {
        return Bytes.getLong(leaf, SAVED_AT);
    }

    static void setSavedAt(byte[] leaf, long position) {
        Bytes.putLong(leaf, SAVED_AT, position);
    }

    static int size(byte[] leaf) {
        return leaf[SIZE];
    }

    static boolean isPacked(byte[] leaf) {
        return leaf[PACKED_TAG] != 0;
    }

    static long head(byte[] leaf, int at) {
        return Bytes.getLong(leaf, HEADER + at * stride(leaf));
    }

    static int tag(byte[] leaf, int at) {
        return isPacked(leaf) ? leaf[PACKED_TAG] : slotTag(leaf, at);
    }

    /** For a leaf that is not packed. */
    static int slotTag(byte[] leaf, int at) {
        return leaf[HEADER + at * SLOT + TAG] & 0xFF;
    }

    /** Reads no byte of the leaf, so that the processor need not wait for its header. */
    static int packedOffset(int at, int stride) {
        return HEADER + at * stride + Long.BYTES;
    }

    static int rowOffset(byte[] leaf, int at) {
        return isPacked(leaf)
                ? packedOffset(at, stride(leaf))
                : end(leaf) - distance(leaf, at) + suffixLength(keyLength(leaf, at), prefixLength(leaf));
    }

    static int rowLength(byte[] leaf, int at) {
        return isPacked(leaf) ? stride(leaf) - Long.BYTES : end(leaf) - distance(leaf, at - 1) - rowOffset(leaf, at);
    }

    static int keyLength(byte[] leaf, int at) {
        return leaf[HEADER + at * SLOT + KEY_LENGTH] & 0xFF;
    }

    /** Copies the bytes of a key that is not numeric to the start of a padded array. */
    static void copyKey(byte[] leaf, int at, byte[] target) {
        int prefix = prefixLength(leaf);
        Bytes.copyWords(leaf, end(leaf) - prefix, target, 0, prefix);
        Bytes.putNumber(target, prefix, head(leaf, at), Long.BYTES);
        int suffix = suffixLength(keyLength(leaf, at), prefix);
        Bytes.copyWords(leaf, end(leaf) - distance(leaf, at), target, prefix + Long.BYTES, suffix);
    }

    /**
     * The position of a numeric key, or the complement of the position at which it belongs. Among consecutive keys, the parent's bound gives
     * the position, so the processor fetches the row without waiting for the header.
     */
    static int search(byte[] leaf, long key, long lowerBound, int usualStride) {
        long guess = key - lowerBound;
        if (guess >= 0
                && guess < size(leaf)
                && stride(leaf) == usualStride
                && Bytes.getLong(leaf, HEADER + (int) guess * usualStride) == key) {
            return (int) guess;
        }
        return searchFrom(leaf, key, guess(leaf, key));
    }

    /** The position of a numeric key if the keys are spread evenly. */
    private static int guess(byte[] leaf, long key) {
        int last = size(leaf) - 1;
        long first = Bytes.getLong(leaf, HEADER) >> 1;
        long span = (head(leaf, last) >> 1) - first;
        return Math.max(0, Math.min((int) ((float) ((key >> 1) - first) * last / (span + 0.5f)), last));
    }

    /** As {@link #search}, from any position. A bad guess costs a scan of the slots. */
    static int searchFrom(byte[] leaf, long key, int guess) {
        int stride = stride(leaf);
        int last = size(leaf) - 1;
        int at = Math.min(guess, last);
        long found = Bytes.getLong(leaf, HEADER + at * stride);
        while (found < key && at < last) {
            found = Bytes.getLong(leaf, HEADER + ++at * stride);
        }
        while (found > key && at > 0) {
            found = Bytes.getLong(leaf, HEADER + --at * stride);
        }
        return found == key ? at : ~(found < key ? at + 1 : at);
    }

    /** As for a numeric key. */
    static int search(Branch parent, int slot, Key key) {
        return searchFrom(parent, slot, key, countBelow(parent.leaf(slot), key));
    }

    /** The rest of a search. @param below the result of {@link #countBelow} */
    static int searchFrom(Branch parent, int slot, Key key, int below) {
        byte[] leaf = parent.leaf(slot);
        int size = size(leaf);
        int prefix = prefixLength(leaf);
        int order = key.compareToPrefix(leaf, end(leaf) - prefix, prefix);
        if (order != 0) {
            return order < 0 ? ~0 : ~size;
        }
        long head = key.head(prefix);
        int low = below;
        int high = low;
        while (high < size && Bytes.getLong(leaf, HEADER + high * SLOT) == head) {
            high++;
        }
        while (low < high) {
            int middle = (low + high) >>> 1;
            order = compareSuffix(key, parent, slot, middle);
            if (order == 0) {
                return middle;
            }
            low = order > 0 ? middle + 1 : low;
            high = order > 0 ? high : middle;
        }
        return ~low;
    }

    /** The number of rows with a lower head. It means nothing for a key without the leaf's prefix. */
    static int countBelow(byte[] leaf, Key key) {
        int size = size(leaf);
        long head = key.head(Math.min(prefixLength(leaf), key.length));
        int start = 0;
        for (int at = GROUP - 1; at < size; at += GROUP) {
            start += Bytes.getLong(leaf, HEADER + at * SLOT) < head ? GROUP : 0;
        }
        int count = start;
        for (int at = start; at < Math.min(size, start + GROUP - 1); at++) {
            count += Bytes.getLong(leaf, HEADER + at * SLOT) < head ? 1 : 0;
        }
        return count;
    }

    /** The same, by a scan from a position. */
    static int countBelow(byte[] leaf, Key key, int guess) {
        long head = key.head(Math.min(prefixLength(leaf), key.length));
        int count = guess;
        while (count < size(leaf) && Bytes.getLong(leaf, HEADER + count * SLOT) < head) {
            count++;
        }
        while (count > 0 && Bytes.getLong(leaf, HEADER + (count - 1) * SLOT) >= head) {
            count--;
        }
        return count;
    }

    /** Loads the header and a slot, without waiting for the first. The result means nothing. */
    static int touchSlot(byte[] leaf, int at, int usualStride) {
        int offset = HEADER + at * usualStride;
        return offset + usualStride > leaf.length ? 0 : leaf[STRIDE] + leaf[offset] + leaf[offset + usualStride - 1];
    }

    /** Likewise for the slots on both sides of a position. */
    static int touchAround(byte[] leaf, int at, int usualStride) {
        int offset = HEADER + at * usualStride;
        return leaf[Math.clamp(offset - 2 * SLOT, 0, leaf.length - 1)]
                + leaf[Math.min(offset + 3 * SLOT, leaf.length - 1)];
    }

    /** Likewise for the slots that {@link #countBelow} reads first, in a leaf that is three quarters full. */
    static int touchGroups(byte[] leaf) {
        int step = GROUP * SLOT;
        int at = HEADER + step - SLOT;
        return leaf.length <= at + 5 * step
                ? 0
                : leaf[STRIDE]
                        + leaf[at]
                        + leaf[at + step]
                        + leaf[at + 2 * step]
                        + leaf[at + 3 * step]
                        + leaf[at + 4 * step]
                        + leaf[at + 5 * step];
    }

    /** Where the entry of a row begins in a leaf that is not packed. It ends at that of the row before. */
    static int entryOffset(byte[] leaf, int at) {
        return end(leaf) - distance(leaf, at);
    }

    /** The order of a key against that of a row. */
    static int compare(Key key, Branch parent, int slot, int at) {
        byte[] leaf = parent.leaf(slot);
        int prefix = prefixLength(leaf);
        int order = key.compareToPrefix(leaf, end(leaf) - prefix, prefix);
        order = order != 0 ? order : Long.compare(key.head(prefix), head(leaf, at));
        return order != 0 || key.isNumber ? order : compareSuffix(key, parent, slot, at);
    }

    /** Likewise, if their heads are equal. */
    private static int compareSuffix(Key key, Branch parent, int slot, int at) {
        byte[] leaf = parent.leaf(slot);
        int length = keyLength(leaf, at);
        int from = prefixLength(leaf) + Long.BYTES;
        int order = Bytes.compare(
                key.bytes, from, leaf, end(leaf) - distance(leaf, at), Math.min(key.length, length) - from);
        if (order != 0) {
            return order;
        }
        if (key.length != length) {
            return key.length < length ? key.compareToLonger() : 1;
        }
        return key.breakTie(
                key.isStopped && tag(leaf, at) == Forms.PAIR
                        ? parent.pair(slot, at).key()
                        : null);
    }

    /** Whether a row can be stored without laying out the other rows again. */
    static boolean suits(byte[] leaf, Row row) {
        int prefix = prefixLength(leaf);
        return isPacked(leaf)
                ? row.tag == leaf[PACKED_TAG]
                : row.key.compareToPrefix(leaf, end(leaf) - prefix, prefix) == 0;
    }

    /** For a leaf that is not packed: the bytes of the prefix, a head and an entry. */
    static int wholeLength(byte[] leaf, int at) {
        return prefixLength(leaf) + Long.BYTES + distance(leaf, at) - distance(leaf, at - 1);
    }

    /** Copies those to a padded array, where they begin with the bytes of the key. @return the row's offset among them */
    static int copyWhole(byte[] leaf, int at, byte[] target, int offset, int length) {
        int head = prefixLength(leaf);
        int entry = head + Long.BYTES;
        Bytes.copyWords(leaf, end(leaf) - head, target, offset, head);
        Bytes.putNumber(target, offset + head, Bytes.getLong(leaf, HEADER + at * SLOT), Long.BYTES);
        System.arraycopy(leaf, entryOffset(leaf, at), target, offset + entry, length - entry);
        return Math.max(entry, keyLength(leaf, at));
    }

    /** The bytes that {@link #insert} takes. */
    static int lengthOf(byte[] leaf, Row row) {
        return isPacked(leaf) ? stride(leaf) : SLOT + suffixLength(row.key.length, prefixLength(leaf)) + row.length;
    }

    /** The leaf itself if it has so many free bytes, or else a longer copy. For 0 bytes, a leaf that is mostly empty gets a shorter copy. */
    static byte[] withRoom(byte[] leaf, int bytes) {
        int needed = usedLength(leaf) + bytes;
        boolean fits = bytes > 0 ? needed <= leaf.length : leaf.length < Math.max(LEAST_SHRUNK, 4 * needed);
        return fits ? leaf : resize(leaf, needed);
    }

    private static byte[] resize(byte[] leaf, int needed) {
        // Room for some more rows, up to a full leaf. Rows of a slotted leaf may also grow.
        int spareRows = Math.min(Math.min(2 * size(leaf) + 1, MAX_SPARE_ROWS), MAX_SIZE - 1 - size(leaf));
        int spare = isPacked(leaf) ? spareRows * stride(leaf) : needed * Math.max(2, spareRows) / (size(leaf) + 1);
        return withLength(leaf, needed + spare);
    }

    /** A copy with at least the {@link #usedLength}. */
    static byte[] withLength(byte[] leaf, int length) {
        int entries = entriesLength(leaf);
        byte[] copy = new byte[length];
        System.arraycopy(leaf, 0, copy, 0, slotsEnd(leaf));
        System.arraycopy(leaf, end(leaf) - entries, copy, end(copy) - entries, entries);
        return copy;
    }

    /** The row must {@linkplain #suits suit} the leaf, and have room. */
    static void insert(byte[] leaf, int at, Row row) {
        if (isPacked(leaf)) {
            insertPacked(leaf, at, row.key.number, row.bytes, row.offset);
        } else {
            insertSlotted(leaf, at, row);
        }
    }

    static void insertPacked(byte[] leaf, int at, long key, byte[] row, int offset) {
        int slot = openSlot(leaf, at);
        Bytes.putLong(leaf, slot, key);
        System.arraycopy(row, offset, leaf, slot + Long.BYTES, stride(leaf) - Long.BYTES);
    }

    private static int openSlot(byte[] leaf, int at) {
        int slot = HEADER + at * stride(leaf);
        if (at < size(leaf)) {
            System.arraycopy(leaf, slot, leaf, slot + stride(leaf), slotsEnd(leaf) - slot);
        }
        leaf[SIZE]++;
        return slot;
    }

    private static void insertSlotted(byte[] leaf, int at, Row row) {
        int prefix = prefixLength(leaf);
        int suffix = suffixLength(row.key.length, prefix);
        shift(leaf, at, suffix + row.length);
        int distance = distance(leaf, at - 1) + suffix + row.length;
        putSlot(leaf, openSlot(leaf, at), row, distance);
        if (suffix > 0) {
            System.arraycopy(row.key.bytes, prefix + Long.BYTES, leaf, end(leaf) - distance, suffix);
        }
        if (row.length > 0) {
            System.arraycopy(row.bytes, row.offset, leaf, end(leaf) - distance + suffix, row.length);
        }
    }

    /** Keeps the key. The row must {@linkplain #suits suit} the leaf, which must have room for the bytes by which it grows. */
    static void replace(byte[] leaf, int at, Row row, int growth) {
        if (growth != 0) {
            int start = end(leaf) - distance(leaf, at);
            int suffix = rowOffset(leaf, at) - start;
            // The entries after this one lie before its suffix, and move with it.
            int first = end(leaf) - distance(leaf, size(leaf) - 1);
            System.arraycopy(leaf, first, leaf, first - growth, start + suffix - first);
            addToDistances(leaf, at, growth);
        }
        putRow(leaf, at, row);
    }

    static void remove(byte[] leaf, int at) {
        if (!isPacked(leaf)) {
            shift(leaf, at + 1, distance(leaf, at - 1) - distance(leaf, at));
        }
        int slot = HEADER + at * stride(leaf);
        leaf[SIZE]--;
        System.arraycopy(leaf, slot + stride(leaf), leaf, slot, (size(leaf) - at) * stride(leaf));
    }

    /** The array of a leaf's rows that are objects; null if there are none. */
    static @Nullable Object @Nullable [] objectsOf(List<Row> rows) {
        @Nullable Object[] objects = null;
        for (int i = 0; i < rows.size(); i++) {
            if (rows.get(i).object != null) {
                objects = objects == null ? new Object[rows.size()] : objects;
                objects[i] = rows.get(i).object;
            }
        }
        return objects;
    }

    /** Null if none of those rows is an object. */
    static @Nullable Object @Nullable [] sliceOf(@Nullable Object[] objects, int from, int to) {
        for (int i = from; i < to; i++) {
            if (objects[i] != null) {
                @Nullable Object[] slice = new Object[MAX_SIZE];
                System.arraycopy(objects, from, slice, 0, to - from);
                return slice;
            }
        }
        return null;
    }

    /** An array of objects with at least so many positions. */
    static @Nullable Object[] withRoom(@Nullable Object @Nullable [] objects, int size) {
        if (objects != null && objects.length >= size) {
            return objects;
        }
        int length = Math.min(MAX_SIZE, 2 * size + 2);
        return Objects.isNull(objects) ? new Object[length] : Arrays.copyOf(objects, length);
    }

    private static void putRow(byte[] leaf, int at, Row row) {
        if (!isPacked(leaf)) {
            leaf[HEADER + at * SLOT + TAG] = (byte) row.tag;
        }
        if (row.length > 0) {
            System.arraycopy(row.bytes, row.offset, leaf, rowOffset(leaf, at), row.length);
        }
    }

    /** Moves the entries from a position on further from the end. */
    private static void shift(byte[] leaf, int from, int bytes) {
        if (bytes != 0 && from < size(leaf)) {
            int last = distance(leaf, size(leaf) - 1);
            System.arraycopy(leaf, end(leaf) - last, leaf, end(leaf) - last - bytes, last - distance(leaf, from - 1));
            addToDistances(leaf, from, bytes);
        }
    }

    private static void addToDistances(byte[] leaf, int from, int bytes) {
        int end = HEADER + size(leaf) * SLOT;
        for (int offset = HEADER + from * SLOT + DISTANCE; offset < end; offset += SLOT) {
            Bytes.putChar(leaf, offset, Bytes.getChar(leaf, offset) + bytes);
        }
    }

    static int usedLength(byte[] leaf) {
        return slotsEnd(leaf) + entriesLength(leaf) + Bytes.PADDING;
    }

    private static int slotsEnd(byte[] leaf) {
        return HEADER + size(leaf) * stride(leaf);
    }

    /** With the prefix. */
    private static int entriesLength(byte[] leaf) {
        return isPacked(leaf) ? 0 : distance(leaf, size(leaf) - 1);
    }

    /** Position -1 stands for the prefix. */
    private static int distance(byte[] leaf, int at) {
        return at < 0 ? prefixLength(leaf) : Bytes.getChar(leaf, HEADER + at * SLOT + DISTANCE);
    }

    private static int suffixLength(int keyLength, int prefixLength) {
        return Math.max(0, keyLength - prefixLength - Long.BYTES);
    }

    private static int prefixLength(byte[] leaf) {
        return leaf[PREFIX] & 0xFF;
    }

    private static int stride(byte[] leaf) {
        return leaf[STRIDE] & 0xFF;
    }

    private static int end(byte[] leaf) {
        return leaf.length - Bytes.PADDING;
    }
}
