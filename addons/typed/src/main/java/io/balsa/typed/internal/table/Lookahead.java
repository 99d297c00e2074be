package io.balsa.typed.internal.table;

import java.lang.ref.WeakReference;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Searches one tree for many keys together, and keeps their {@linkplain Position positions} for the commands that announced them. Each step runs for all keys, in a
 * loop so short that the processor overlaps its cache misses. Java has no prefetch instruction, so the loops add up what they load.
 */
final class Lookahead {
    /** Further keys are ignored. What so many load still fits the second-level cache. */
    private static final int CAPACITY = 256;

    private final Hints hints;
    private final int[] commands = new int[CAPACITY];
    /** The numeric keys, or else the heads of the keys in their bottom branches. */
    private final long[] numbers = new long[CAPACITY];
    /** Reused, and so valid only until the next hints. */
    private final @Nullable Key[] keys = new Key[CAPACITY];

    /** Without their rows. */
    private final long[] positions = new long[CAPACITY];
    /** In the end, the result of the search for a number. For another key, the number of rows with a lower head. */
    private final int[] rows = new int[CAPACITY];
    /** Only during a descent, like the leaves. */
    private @Nullable Branch[] parents = new Branch[CAPACITY];
    /** Not arrays of bytes, because checking the class of a leaf would wait for it. */
    private @Nullable Object[] leaves = new Object[CAPACITY];

    private final int[] starts = new int[CAPACITY];
    private final int[] ends = new int[CAPACITY];

    /** Until the descent. */
    private @Nullable Tree tree;
    /** Afterwards. The commands may never be applied, and their hints must not keep a discarded state alive. */
    private WeakReference<@Nullable Tree> descended = new WeakReference<>(null);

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
        if (descended.get() instanceof Tree searched && searched.lookahead == this) {
            searched.lookahead = null;
        }
        tree = null;
        thread = null;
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
        return thread == Thread.currentThread()
                && descended.refersTo(searched)
                && modifications == searched.modifications;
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
        if (hints.renewsArrays()) {
            parents = new Branch[CAPACITY];
            leaves = new Object[CAPACITY];
        }
        Tree searched = Objects.requireNonNull(tree);
        Layout layout = searched.layout;
        findParents(searched.root, layout.hasNumericKeys);
        if (layout.hasNumericKeys) {
            findNumbers(layout);
        } else {
            findKeys();
        }
        if (!layout.packs) {
            touchEntries();
        }
        Arrays.fill(parents, 0, count, null);
        Arrays.fill(leaves, 0, count, null);
        descended = descended.refersTo(searched) ? descended : new WeakReference<>(searched);
        tree = null;
        searched.lookahead = this;
    }

    /** The branches above the bottom ones are so few that they stay in the cache. */
    private void findParents(Branch root, boolean areNumbers) {
        for (int i = 0; i < count; i++) {
            long position = 0;
            Branch branch = root;
            for (int level = 0; !branch.isBottom; level++) {
                int slot = areNumbers ? branch.floor(numbers[i]) : branch.floor(key(i));
                position = Position.withBranch(position, level, slot);
                branch = branch.branch(slot);
            }
            positions[i] = position;
            parents[i] = branch;
            if (!areNumbers) {
                numbers[i] = branch.headOf(key(i));
            }
        }
        long sum = 0;
        for (int i = 0; i < count; i++) {
            sum += parent(i).touch(numbers[i]);
        }
        loaded += sum;
    }

    private void findNumbers(Layout layout) {
        boolean areConsecutive = true;
        for (int i = 0; i < count; i++) {
            Branch parent = parent(i);
            int slot = parent.floor(numbers[i]);
            long row = numbers[i] - parent.head(slot);
            areConsecutive &= row >= 0 && row < Leaf.MAX_SIZE;
            rows[i] = (int) row;
            enter(i, parent, slot);
        }
        if (areConsecutive) {
            touchSlots(layout.stride);
        } else {
            guessRows(layout.stride);
        }
        for (int i = 0; i < count; i++) {
            rows[i] = Leaf.searchFrom(leaf(i), numbers[i], rows[i]);
        }
    }

    private void findKeys() {
        boolean areEven = true;
        for (int i = 0; i < count; i++) {
            Branch parent = parent(i);
            areEven &= parent.isEven();
            enter(i, parent, parent.floor(key(i)));
        }
        if (areEven) {
            guessRows(Leaf.SLOT);
        } else {
            touchGroups();
        }
        for (int i = 0; i < count; i++) {
            rows[i] = areEven ? Leaf.countBelow(leaf(i), key(i), rows[i]) : Leaf.countBelow(leaf(i), key(i));
        }
    }

    private void enter(int i, Branch parent, int slot) {
        positions[i] = Position.withSlot(positions[i], slot);
        leaves[i] = parent.child(slot);
    }

    /** Interpolates between the bounds of each leaf. Memory delivers only so many lines at once, and this needs half as many as a search. */
    private void guessRows(int stride) {
        for (int i = 0; i < count; i++) {
            rows[i] = Leaf.size(leaf(i));
        }
        for (int i = 0; i < count; i++) {
            rows[i] = parent(i).guessRow(Position.slot(positions[i]), numbers[i], rows[i]);
        }
        long sum = 0;
        for (int i = 0; i < count; i++) {
            sum += Leaf.touchAround(leaf(i), rows[i], stride);
        }
        loaded += sum;
    }

    private void touchSlots(int stride) {
        long sum = 0;
        for (int i = 0; i < count; i++) {
            sum += Leaf.touchSlot(leaf(i), rows[i], stride);
        }
        loaded += sum;
    }

    private void touchGroups() {
        long sum = 0;
        for (int i = 0; i < count; i++) {
            sum += Leaf.touchGroups(leaf(i));
        }
        loaded += sum;
    }

    private void touchEntries() {
        boolean hasObjects = false;
        for (int i = 0; i < count; i++) {
            int row = Math.min(nearRow(i), Leaf.size(leaf(i)) - 1);
            starts[i] = Leaf.entryOffset(leaf(i), row);
            ends[i] = Leaf.entryOffset(leaf(i), row - 1);
            hasObjects |= (Leaf.slotTag(leaf(i), row) & Forms.MAX_TAG) < Forms.LIST;
        }
        long sum = 0;
        for (int i = 0; i < count; i++) {
            sum += leaf(i)[starts[i]] + leaf(i)[ends[i]];
        }
        for (int i = 0; i < count && hasObjects; i++) {
            @Nullable Object[] objects = parent(i).objects(Position.slot(positions[i]));
            sum += objects != null && nearRow(i) < objects.length && objects[nearRow(i)] instanceof Row.Pair ? 1 : 0;
        }
        loaded += sum;
    }

    /** The position of a key that the present command has announced, or else {@link Position#NONE}. */
    long positionOf(long key) {
        int command = hints.command();
        for (int i = firstOf(command); i < count && commands[i] == command; i++) {
            if (numbers[i] == key) {
                return Position.withRow(positions[i], rows[i]);
            }
        }
        return Position.NONE;
    }

    /** Searches on from the position of a key, if the present command has announced it or an equal one. */
    @SuppressWarnings("ReferenceEquality")
    Cursor find(Tree searched, Object key) {
        int command = hints.command();
        for (int i = firstOf(command); i < count && commands[i] == command; i++) {
            if (key(i).object == key) {
                return searched.findFrom(Position.withRow(positions[i], rows[i]), key(i));
            }
        }
        return findEqual(searched, searched.layout.encode(key), command);
    }

    private Cursor findEqual(Tree searched, Key key, int command) {
        for (int i = first; i < count && commands[i] == command && !key.isStopped; i++) {
            if (key.compareTo(key(i)) == 0) {
                return searched.findFrom(Position.withRow(positions[i], rows[i]), key);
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

    private int nearRow(int number) {
        return rows[number] < 0 ? ~rows[number] : rows[number];
    }

    private Branch parent(int number) {
        return Objects.requireNonNull(parents[number]);
    }

    private byte[] leaf(int number) {
        return (byte[]) Objects.requireNonNull(leaves[number]);
    }

    private Key key(int number) {
        return Objects.requireNonNull(keys[number]);
    }
}
