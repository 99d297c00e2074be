package io.balsa.typed.internal.table;

import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Searches one tree for many keys together, and keeps their positions for the commands that announced them. Each step runs for all keys, in a
 * loop so short that the processor overlaps its cache misses. Java has no prefetch instruction, so the loops add up what they load.
 *
 * <p>A position is a number: the slots of the branches on the way down, and the row of the leaf at which the search goes on. So it outlasts
 * the copying of pages, and only an insertion or a removal makes it stale.
 */
final class Lookahead {
    static final long NO_POSITION = -1;

    /** Further keys are ignored. What so many load still fits the second-level cache. */
    private static final int CAPACITY = 256;

    private static final int ROW_BITS = 7;
    private static final int SLOT_BITS = 10;
    private static final int SLOT_MASK = (1 << SLOT_BITS) - 1;

    private final Hints hints;
    private final int[] commands = new int[CAPACITY];
    private final long[] numbers = new long[CAPACITY];
    /** Reused, and so valid only until the next hints. */
    private final @Nullable Key[] keys = new Key[CAPACITY];

    private final long[] positions = new long[CAPACITY];
    /** Only during a descent. Not arrays of bytes, because checking the class of a leaf would wait for it. */
    private final @Nullable Object[] leaves = new Object[CAPACITY];

    private final int[] starts = new int[CAPACITY];
    private final int[] ends = new int[CAPACITY];

    private @Nullable Tree tree;
    private @Nullable Thread thread;
    private int modifications;
    private int count;
    /** No key before this one belongs to the command that is applied. */
    private int first;

    /** Keeps the JIT from removing the loads. */
    @SuppressWarnings("UnusedVariable")
    private long loaded;

    Lookahead(Hints hints) {
        this.hints = hints;
    }

    void attach(Tree to) {
        tree = to;
        thread = Thread.currentThread();
        modifications = to.modifications;
    }

    void detach() {
        Objects.requireNonNull(tree).lookahead = null;
        tree = null;
        for (int i = 0; i < count && keys[i] != null; i++) {
            key(i).object = null;
        }
        count = 0;
        first = 0;
    }

    boolean isFor(Tree other) {
        return tree == other;
    }

    /** Other threads may share the reads of a tree, and must not use these positions. */
    @SuppressWarnings("ReferenceEquality")
    boolean isValidFor(Tree searched) {
        return thread == Thread.currentThread() && tree == searched && modifications == searched.modifications;
    }

    void addNumber(long key) {
        if (count < CAPACITY) {
            numbers[count] = key;
            commands[count++] = hints.command();
        }
    }

    /** Ignores a key that is compared as an object, which runs the application's code. */
    void addObject(Object key) {
        if (count == CAPACITY) {
            return;
        }
        if (keys[count] == null) {
            keys[count] = new Key(null, Layout.USUAL_KEY_LENGTH);
        }
        Objects.requireNonNull(tree).layout.encodeInto(key(count), key);
        if (!key(count).isStopped) {
            commands[count++] = hints.command();
        }
    }

    void descend() {
        Tree searched = Objects.requireNonNull(tree);
        if (searched.layout.hasNumericKeys) {
            findLeavesOfNumbers(searched.root);
            findRowsOfNumbers(searched.root, searched.layout);
        } else {
            findLeavesOfKeys(searched.root);
            findRowsOfKeys(searched.root);
        }
        Arrays.fill(leaves, 0, count, null);
        searched.lookahead = this;
    }

    /** The branches above the bottom ones are so few that they stay in the cache. */
    private void findLeavesOfNumbers(Branch root) {
        long sum = 0;
        for (int i = 0; i < count; i++) {
            long position = 0;
            Branch branch = root;
            for (int shift = ROW_BITS + SLOT_BITS; !branch.isBottom; shift += SLOT_BITS) {
                int slot = branch.floor(numbers[i]);
                position |= (long) slot << shift;
                branch = branch.branch(slot);
            }
            positions[i] = position;
            sum += branch.touch(numbers[i]);
        }
        loaded += sum;
    }

    private void findRowsOfNumbers(Branch root, Layout layout) {
        boolean areConsecutive = true;
        for (int i = 0; i < count; i++) {
            Branch parent = parentAt(root, positions[i]);
            int slot = parent.floor(numbers[i]);
            long guess = numbers[i] - parent.head(slot);
            areConsecutive &= guess >= 0 && guess < Leaf.MAX_SIZE;
            positions[i] |= (long) slot << ROW_BITS | (guess & (Leaf.MAX_SIZE - 1));
            leaves[i] = parent.child(slot);
        }
        long sum = 0;
        for (int i = 0; i < count; i++) {
            sum += Leaf.touchSlot(leaf(i), rowAt(positions[i]), layout.stride);
        }
        for (int i = 0; i < count && !areConsecutive; i++) {
            int row = Leaf.guess(leaf(i), numbers[i]);
            positions[i] += row - rowAt(positions[i]);
            sum += Leaf.head(leaf(i), row);
        }
        loaded += sum;
        if (!layout.packs) {
            for (int i = 0; i < count; i++) {
                int found = Leaf.searchFrom(leaf(i), numbers[i], rowAt(positions[i]));
                positions[i] += (found < 0 ? ~found : found) - rowAt(positions[i]);
            }
            touchRows(root);
        }
    }

    private void findLeavesOfKeys(Branch root) {
        for (int i = 0; i < count; i++) {
            long position = 0;
            Branch branch = root;
            for (int shift = ROW_BITS + SLOT_BITS; !branch.isBottom; shift += SLOT_BITS) {
                int slot = branch.floor(key(i));
                position |= (long) slot << shift;
                branch = branch.branch(slot);
            }
            positions[i] = position;
        }
        long sum = 0;
        for (int i = 0; i < count; i++) {
            sum += parentAt(root, positions[i]).touch(key(i));
        }
        for (int i = 0; i < count; i++) {
            Branch parent = parentAt(root, positions[i]);
            int slot = parent.floor(key(i));
            positions[i] |= (long) slot << ROW_BITS;
            leaves[i] = parent.child(slot);
        }
        loaded += sum;
    }

    private void findRowsOfKeys(Branch root) {
        long sum = 0;
        for (int i = 0; i < count; i++) {
            sum += Leaf.touchGroups(leaf(i));
        }
        for (int i = 0; i < count; i++) {
            positions[i] |= Leaf.countBelow(leaf(i), key(i));
        }
        loaded += sum;
        touchRows(root);
    }

    private void touchRows(Branch root) {
        boolean hasObjects = false;
        for (int i = 0; i < count; i++) {
            int row = Math.min(rowAt(positions[i]), Leaf.size(leaf(i)) - 1);
            starts[i] = Leaf.entryOffset(leaf(i), row);
            ends[i] = Leaf.entryOffset(leaf(i), row - 1);
            hasObjects |= (Leaf.slotTag(leaf(i), row) & Forms.MAX_TAG) < Forms.LIST;
        }
        long sum = 0;
        for (int i = 0; i < count; i++) {
            sum += leaf(i)[starts[i]] + leaf(i)[ends[i]];
        }
        for (int i = 0; i < count && hasObjects; i++) {
            @Nullable Object[] objects = parentAt(root, positions[i]).objects(slotAt(positions[i]));
            int row = rowAt(positions[i]);
            sum += objects != null && row < objects.length && objects[row] instanceof Row.Pair ? 1 : 0;
        }
        loaded += sum;
    }

    /** The position of a key that the present command has announced, or else {@link #NO_POSITION}. */
    long positionOf(long key) {
        int command = hints.command();
        for (int i = firstOf(command); i < count && commands[i] == command; i++) {
            if (numbers[i] == key) {
                return positions[i];
            }
        }
        return NO_POSITION;
    }

    /** Searches on from the position of a key, if the present command has announced it or an equal one. */
    @SuppressWarnings("ReferenceEquality")
    Cursor find(Tree searched, Object key) {
        int command = hints.command();
        for (int i = firstOf(command); i < count && commands[i] == command; i++) {
            if (key(i).object == key) {
                return searched.findFrom(positions[i], key(i));
            }
        }
        return findEqual(searched, searched.layout.encode(key), command);
    }

    private Cursor findEqual(Tree searched, Key key, int command) {
        for (int i = first; i < count && commands[i] == command && !key.isStopped; i++) {
            if (key.compareTo(key(i)) == 0) {
                return searched.findFrom(positions[i], key);
            }
        }
        return searched.find(key);
    }

    private int firstOf(int command) {
        while (first < count && commands[first] < command) {
            first++;
        }
        return first;
    }

    private byte[] leaf(int number) {
        return (byte[]) Objects.requireNonNull(leaves[number]);
    }

    private Key key(int number) {
        return Objects.requireNonNull(keys[number]);
    }

    /** The parent of a position's leaf. */
    static Branch parentAt(Branch root, long position) {
        Branch branch = root;
        for (long slots = position >>> (ROW_BITS + SLOT_BITS); !branch.isBottom; slots >>>= SLOT_BITS) {
            branch = branch.branch((int) slots & SLOT_MASK);
        }
        return branch;
    }

    static int slotAt(long position) {
        return (int) (position >>> ROW_BITS) & SLOT_MASK;
    }

    static int rowAt(long position) {
        return (int) position & ((1 << ROW_BITS) - 1);
    }
}
