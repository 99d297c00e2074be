package io.balsa.typed.internal.table;

import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An inner page: children, each with a lower bound of its keys. Searches ignore the first bound. Like a {@link Leaf}, it compares the heads
 * that follow a common prefix. It changes only while its epoch is not shared.
 */
final class Branch {
    /** So wide that the branches of ten million rows fit the processor's caches. */
    static final int MAX_SIZE = 512;

    /** The greatest error of an interpolation at the quartiles, with which it still beats a binary search. */
    private static final int MAX_ERROR = 12;

    private static final int LEAF_BITS = Integer.numberOfTrailingZeros(Leaf.MAX_SIZE);
    private static final byte[] NO_PREFIX = {};

    final long epoch;
    /** Whether the children are leaves. */
    final boolean isBottom;

    int size;

    private long[] heads;
    private @Nullable Object[] children;
    /** For each leaf, its rows that are objects, or null. They are shared and copied with the leaf. */
    private @Nullable Object[] @Nullable [] objects;
    /** Null if the keys are numeric, and so equal to their heads. */
    private @Nullable Key @Nullable [] bounds;

    private byte[] prefix = NO_PREFIX;
    private int prefixLength;

    /** Half of the second head; halves do not overflow when they are subtracted. */
    private long origin;
    /** The positions per unit of such a half; negative if the heads are spread too unevenly. */
    private float density;
    /** Whether each head is a full leaf of consecutive keys after the previous one, so that a search need not read them. */
    private boolean isConsecutive;

    private long firstHead;

    Branch(long epoch, boolean isBottom, boolean hasNumericKeys, int capacity) {
        this.epoch = epoch;
        this.isBottom = isBottom;
        heads = new long[capacity];
        children = new Object[capacity];
        objects = new Object[capacity][];
        bounds = hasNumericKeys ? null : new Key[capacity];
    }

    Branch copy(long newEpoch) {
        Branch copy = new Branch(newEpoch, isBottom, bounds == null, heads.length);
        copyChildren(0, copy, 0, size);
        copy.size = size;
        copy.prefix = prefix;
        copy.prefixLength = prefixLength;
        copy.origin = origin;
        copy.density = density;
        copy.isConsecutive = isConsecutive;
        copy.firstHead = firstHead;
        return copy;
    }

    /** The last position whose head is at most this one, or else 0. */
    int floor(long head) {
        if (isConsecutive) {
            return head <= firstHead ? 0 : (int) Math.min((head - firstHead) >>> LEAF_BITS, size - 1);
        }
        return density < 0 ? bisect(head) : interpolate(head);
    }

    private int interpolate(long head) {
        long[] sorted = heads;
        int last = size - 1;
        int at = Math.max(0, Math.min(guess(head), last));
        while (at < last && sorted[at + 1] <= head) {
            at++;
        }
        while (at > 0 && sorted[at] > head) {
            at--;
        }
        return at;
    }

    private int guess(long head) {
        return (int) (((head >> 1) - origin) * density + 1);
    }

    private int bisect(long head) {
        long[] sorted = heads;
        int at = 0;
        for (int left = size; left > 1; left -= left >>> 1) {
            int middle = at + (left >>> 1);
            at = sorted[middle] <= head ? middle : at;
        }
        return at;
    }

    /** The last position whose bound is at most this key, or else 0. */
    int floor(Key key) {
        int order = key.compareToPrefix(prefix, 0, prefixLength);
        if (order != 0) {
            return order < 0 ? 0 : size - 1;
        }
        long head = key.head(prefixLength);
        int at = floor(head);
        return key.isNumber || at == 0 || heads[at] != head ? at : floorAmongEqualHeads(key, at);
    }

    private int floorAmongEqualHeads(Key key, int last) {
        int low = heads[last] == Long.MIN_VALUE ? 0 : floor(heads[last] - 1);
        int high = last;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (key.compareTo(bound(middle)) < 0) {
                high = middle - 1;
            } else {
                low = middle;
            }
        }
        return low;
    }

    /** Loads what a search for a head will probably read. The result means nothing. */
    long touch(long head) {
        if (isConsecutive) {
            return children[floor(head)] == null ? 1 : 0;
        }
        int at = density < 0 ? size >>> 1 : Math.max(0, Math.min(guess(head), size - 1));
        return heads[at] + (children[at] == null ? 1 : 0);
    }

    /** It means nothing for a key without the prefix. */
    long headOf(Key key) {
        return key.head(Math.min(prefixLength, key.length));
    }

    /** Whether the heads are spread evenly enough to interpolate between them. */
    boolean isEven() {
        return density >= 0;
    }

    /** The position of a head among so many rows of a leaf, if they are spread evenly between its bounds. */
    int guessRow(int slot, long head, int rows) {
        if (slot == 0 || slot == size - 1) {
            return rows / 2;
        }
        long low = head(slot) >> 1;
        float share = ((head >> 1) - low) / ((head(slot + 1) >> 1) - low + 0.5f);
        return Math.max(0, Math.min((int) (share * rows), rows - 1));
    }

    long head(int at) {
        return isConsecutive ? firstHead + ((long) at << LEAF_BITS) : heads[at];
    }

    Key bound(int at) {
        return bounds == null ? new Key(heads[at]) : Objects.requireNonNull(bounds[at]);
    }

    Branch branch(int at) {
        return (Branch) Objects.requireNonNull(children[at]);
    }

    /** Unlike {@link #leaf}, it does not wait for the child's memory. */
    @Nullable
    Object child(int at) {
        return children[at];
    }

    byte[] leaf(int at) {
        return (byte[]) Objects.requireNonNull(children[at]);
    }

    @Nullable
    Object @Nullable [] objects(int at) {
        return objects[at];
    }

    @Nullable
    Object object(int at, int row) {
        return Objects.requireNonNull(objects[at])[row];
    }

    Row.Pair pair(int at, int row) {
        return (Row.Pair) Objects.requireNonNull(object(at, row));
    }

    void setChild(int at, Object child) {
        children[at] = child;
    }

    void setObjects(int at, @Nullable Object @Nullable [] rows) {
        objects[at] = rows;
    }

    /** A branch may exceed {@link #MAX_SIZE} by one, until its caller splits it. */
    void insert(int at, Key bound, Object child) {
        open(at, 1);
        children[at] = child;
        objects[at] = null;
        setBound(at, bound);
    }

    /** Faster than {@link #insert}, but no search works until {@link #reindex}. */
    void append(Key bound, Object child) {
        open(size, 1);
        children[size - 1] = child;
        if (bounds == null) {
            heads[size - 1] = bound.number;
        } else {
            bounds[size - 1] = bound;
        }
    }

    void reindex() {
        findPrefix(true);
        measure();
    }

    void setBound(int at, Key bound) {
        if (bounds == null) {
            heads[at] = bound.number;
        } else {
            bounds[at] = bound;
            findPrefix(false);
            heads[at] = at == 0 ? 0 : bound.head(prefixLength);
        }
        measure();
    }

    /** The keys of the child fall to its left neighbour, or to the right one if it is the first. */
    void remove(int at) {
        if (at == 0) {
            children[0] = children[1];
            objects[0] = objects[1];
        }
        close(Math.max(at, 1), 1);
        findPrefix(false);
        measure();
    }

    /** Moves all but the first children to a new right sibling. */
    Branch split(int kept) {
        Branch right = new Branch(epoch, isBottom, bounds == null, size - kept);
        resize(kept, right);
        return right;
    }

    /** Moves children to or from the right sibling until this branch has a size. */
    void resize(int newSize, Branch right) {
        if (newSize < size) {
            move(newSize, right, 0, size - newSize);
        } else {
            right.move(0, this, size, newSize - size);
        }
        reindex();
        right.reindex();
    }

    private void move(int from, Branch target, int to, int count) {
        target.open(to, count);
        copyChildren(from, target, to, count);
        close(from, count);
    }

    private void findPrefix(boolean hasNewBounds) {
        if (bounds == null) {
            return;
        }
        int length = size < 2 ? 0 : bound(1).commonLength(bound(size - 1));
        prefix = size < 2 ? NO_PREFIX : bound(1).bytes;
        if (hasNewBounds || length != prefixLength) {
            prefixLength = length;
            for (int at = 1; at < size; at++) {
                heads[at] = bound(at).head(length);
            }
        }
    }

    private void measure() {
        // The first head may be stale, and above the second.
        isConsecutive = bounds == null && size > 1 && heads[0] < heads[1];
        firstHead = heads[0];
        for (int at = size - 1; at > 0 && isConsecutive; at--) {
            isConsecutive = heads[at] == firstHead + ((long) at << LEAF_BITS);
        }
        density = -1;
        if (size > 2 && heads[size - 1] >> 1 > heads[1] >> 1) {
            origin = heads[1] >> 1;
            density = (size - 2) / (float) ((heads[size - 1] >> 1) - origin);
            for (int quarter = 1; quarter < 4 && density > 0; quarter++) {
                int at = 1 + (size - 2) * quarter / 4;
                density = Math.abs(guess(heads[at]) - at) > MAX_ERROR ? -1 : density;
            }
        }
    }

    private void open(int at, int count) {
        if (size + count > heads.length) {
            int capacity = Math.max(size + count, Math.min(2 * size, MAX_SIZE + 1));
            heads = Arrays.copyOf(heads, capacity);
            children = Arrays.copyOf(children, capacity);
            objects = Arrays.copyOf(objects, capacity);
            bounds = bounds == null ? null : Arrays.copyOf(bounds, capacity);
        }
        copyChildren(at, this, at + count, size - at);
        size += count;
    }

    private void close(int at, int count) {
        copyChildren(at + count, this, at, size - at - count);
        size -= count;
        Arrays.fill(children, size, size + count, null);
        Arrays.fill(objects, size, size + count, null);
        if (bounds != null) {
            Arrays.fill(bounds, size, size + count, null);
        }
    }

    private void copyChildren(int from, Branch target, int to, int count) {
        System.arraycopy(heads, from, target.heads, to, count);
        System.arraycopy(children, from, target.children, to, count);
        System.arraycopy(objects, from, target.objects, to, count);
        if (bounds != null) {
            System.arraycopy(bounds, from, target.bounds, to, count);
        }
    }
}
