package io.balsa.typed.internal.table;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A node of the tree: sorted keys, each with a value or a child. In a branch, a key is a lower bound of its child's keys, and searches
 * ignore the first one. Only the tree whose epoch a page has may change it.
 */
final class Page {
    static final int MAX_SIZE = 64;

    private static final Object[] NO_OBJECTS = {};

    final Object epoch;
    final Layout layout;
    final boolean isLeaf;
    /** Less than the maximum only in a table of one page. */
    final int capacity;

    int size;

    private final int valuesOffset;
    /** Empty if the keys are numeric. */
    private final @Nullable Object[] keys;
    /** Numeric keys, and then packed values. */
    private long[] cells;
    /** The cells of one value; 0 if the values are objects. */
    private int width;
    /** Children, or values that are not packed. */
    private @Nullable Object[] values;

    /** Only a hint for {@link #floorOfNumber}. */
    private long firstNumber;
    /** Likewise: the positions per unit of a numeric key. */
    private float density;

    private Page(Object epoch, Layout layout, boolean isLeaf, int capacity, int width) {
        this.epoch = epoch;
        this.layout = layout;
        this.isLeaf = isLeaf;
        this.capacity = capacity;
        this.width = width;
        valuesOffset = layout.hasNumericKeys ? capacity : 0;
        cells = new long[valuesOffset + capacity * width];
        keys = layout.hasNumericKeys ? NO_OBJECTS : new Object[capacity];
        values = width > 0 ? NO_OBJECTS : new Object[capacity];
    }

    static Page leaf(Object epoch, Layout layout, int capacity) {
        return new Page(epoch, layout, true, capacity, layout.packing.width);
    }

    static Page branch(Object epoch, List<Page> children) {
        Page branch = new Page(epoch, children.getFirst().layout, false, MAX_SIZE, 0);
        children.forEach(child -> branch.insertChild(branch.size, child));
        return branch;
    }

    Page copy(Object newEpoch, int newCapacity) {
        Page copy = new Page(newEpoch, layout, isLeaf, newCapacity, width);
        copyRows(0, copy, 0, size);
        copy.size = size;
        copy.updateHints();
        return copy;
    }

    /** The last position whose key is at most this one, or else 0. */
    int floor(Object key) {
        if (layout.hasNumericKeys) {
            return floorOfNumber(layout.toNumber(key));
        }
        int low = 0;
        int high = size - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (layout.order.compare(key, key(middle)) < 0) {
                high = middle - 1;
            } else {
                low = middle;
            }
        }
        return low;
    }

    /**
     * An interpolation search. In a large table nearly every load misses the cache, and a good guess lets the processor fetch the key and
     * its value together. A bad one costs a scan of the page.
     */
    private int floorOfNumber(long key) {
        int at = Math.max(0, Math.min((int) ((float) (key - firstNumber) * density), size - 1));
        while (at > 0 && cells[at] > key) {
            at--;
        }
        while (at + 1 < size && cells[at + 1] <= key) {
            at++;
        }
        return at;
    }

    /** In a leaf: the position of a key, or the complement of the position at which it belongs. */
    int search(Object key) {
        int at = floor(key);
        int order = compare(key, at);
        return order == 0 ? at : ~(order < 0 ? at : at + 1);
    }

    int compare(Object key, int at) {
        return layout.hasNumericKeys
                ? Long.compare(layout.toNumber(key), cells[at])
                : layout.order.compare(key, key(at));
    }

    Object key(int at) {
        return layout.hasNumericKeys ? layout.toKey(cells[at]) : Objects.requireNonNull(keys[at]);
    }

    @Nullable
    Object value(int at) {
        return width > 0 ? layout.packing.unpack(cells, valuesOffset + at * width) : values[at];
    }

    Page child(int at) {
        return (Page) Objects.requireNonNull(values[at]);
    }

    long keyHash(int at) {
        return layout.hasNumericKeys ? cells[at] : RowType.hashOf(keys[at]);
    }

    long valueHash(int at) {
        return width > 0 ? layout.packing.hash(cells, valuesOffset + at * width) : RowType.hashOf(values[at]);
    }

    boolean isPacked() {
        return width > 0;
    }

    void setKey(int at, Object key) {
        if (layout.hasNumericKeys) {
            cells[at] = layout.toNumber(key);
            updateHints();
        } else {
            keys[at] = key;
        }
    }

    /** Stores a value: its cells in a packed leaf, or else the object. */
    void setValue(int at, @Nullable Object value, long[] packed) {
        if (width == 0) {
            values[at] = value;
        }
        for (int i = 0; i < width; i++) {
            cells[valuesOffset + at * width + i] = packed[i];
        }
    }

    void setChild(int at, Page child) {
        values[at] = child;
    }

    /** Turns packed values into objects, so that the leaf can hold a value of any class. */
    void unpack() {
        if (width > 0) {
            @Nullable Object[] objects = new Object[capacity];
            for (int i = 0; i < size; i++) {
                objects[i] = value(i);
            }
            cells = Arrays.copyOf(cells, valuesOffset);
            values = objects;
            width = 0;
        }
    }

    /** The caller sets the value. */
    void insertKey(int at, Object key) {
        open(at, 1);
        setKey(at, key);
    }

    void insertChild(int at, Page child) {
        insertKey(at, child.key(0));
        setChild(at, child);
    }

    void remove(int at, int count) {
        copyRows(at + count, this, at, size - at - count);
        size -= count;
        updateHints();
        if (!layout.hasNumericKeys) {
            Arrays.fill(keys, size, size + count, null);
        }
        if (width == 0) {
            Arrays.fill(values, size, size + count, null);
        }
    }

    /** Moves all but the first rows to a new right sibling. */
    Page split(int kept) {
        Page right = new Page(epoch, layout, isLeaf, MAX_SIZE, width);
        moveRows(kept, right, 0, size - kept);
        return right;
    }

    /** Moves rows to or from the right sibling until this page has a size. */
    void resize(int newSize, Page right) {
        if (width != right.width) {
            unpack();
            right.unpack();
        }
        if (newSize < size) {
            moveRows(newSize, right, 0, size - newSize);
        } else {
            right.moveRows(0, this, size, newSize - size);
        }
    }

    private void moveRows(int from, Page target, int to, int count) {
        target.open(to, count);
        copyRows(from, target, to, count);
        target.updateHints();
        remove(from, count);
    }

    private void updateHints() {
        if (layout.hasNumericKeys && size > 1) {
            firstNumber = cells[0];
            density = (size - 1) / (float) (cells[size - 1] - firstNumber);
        }
    }

    private void open(int at, int count) {
        if (at < size) {
            copyRows(at, this, at + count, size - at);
        }
        size += count;
    }

    private void copyRows(int from, Page target, int to, int count) {
        if (layout.hasNumericKeys) {
            System.arraycopy(cells, from, target.cells, to, count);
        } else {
            System.arraycopy(keys, from, target.keys, to, count);
        }
        if (width > 0) {
            System.arraycopy(
                    cells, valuesOffset + from * width, target.cells, target.valuesOffset + to * width, count * width);
        } else {
            System.arraycopy(values, from, target.values, to, count);
        }
    }
}
