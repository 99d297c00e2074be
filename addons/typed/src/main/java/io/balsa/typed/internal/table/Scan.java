package io.balsa.typed.internal.table;

import org.jspecify.annotations.Nullable;

/**
 * A cursor that moves in one direction, up to a bound. Leaves are not linked, because copying one would then copy all. Its bounds are
 * results of {@link Tree#encode}.
 */
final class Scan extends Cursor {
    private final byte step;
    private final @Nullable Object end;
    private final boolean includesEnd;

    /** The first position in the leaf that is beyond its rows, or beyond the bound. */
    private int limit;
    /** Whether the limit is only the next position, so that a read of one row need not search for the bound. */
    private boolean isLimitProvisional;

    private byte @Nullable [] keyBytes;

    /** @param end null for none */
    Scan(Tree tree, boolean isDescending, @Nullable Object end, boolean includesEnd) {
        super(tree);
        this.step = (byte) (isDescending ? -1 : 1);
        this.end = end;
        this.includesEnd = includesEnd;
        // The key of every row in the range starts with these bytes, so a copy of it leaves them as they are.
        keyBytes = end instanceof PrefixKey prefix ? prefix.bytes : null;
    }

    /** Moves to the first row from a bound on, or to the first of all for null. Returns whether there is one. */
    boolean seek(@Nullable Object from, boolean isInclusive) {
        return tree.size > 0 && seekBelow(tree.root, from, aim(from, isInclusive)) && arrive();
    }

    /** Returns whether there is another row. */
    boolean advance() {
        if (at + step == limit) {
            return passLimit();
        }
        at += step;
        return true;
    }

    /** The row before this one, which must exist. */
    Cursor previous() {
        if (has(Leaf.size(leaf), at - step)) {
            return new Cursor(tree, parent, slot, leaf, at - step);
        }
        Scan back = new Scan(tree, step > 0, null, true);
        var _ = back.seek(storedKey(), false);
        return back;
    }

    @Override
    byte[] roomForKey() {
        int length = Leaf.keyLength(leaf, at) + Bytes.PADDING;
        if (keyBytes == null || keyBytes.length < length) {
            keyBytes = new byte[2 * length];
        }
        return keyBytes;
    }

    private boolean passLimit() {
        if (isLimitProvisional && end != null) {
            isLimitProvisional = false;
            limit = firstFrom(end, aim(end, !includesEnd));
            return advance();
        }
        if (has(Leaf.size(leaf), limit)) {
            return false;
        }
        if (has(parent.size, slot + step)) {
            return enter(parent, slot + step, null, 0) && arrive();
        }
        return !tree.root.isBottom && seek(storedKey(), false);
    }

    /** The side of the rows that equal a bound on which a search for the first row from it on must land. */
    private int aim(@Nullable Object bound, boolean isInclusive) {
        int side = isInclusive ? -step : step;
        if (bound instanceof PrefixKey prefix) {
            prefix.side = (byte) side;
        }
        return side;
    }

    private boolean seekBelow(Branch branch, @Nullable Object from, int side) {
        int position = from instanceof Key key ? branch.floor(key) : first(branch.size);
        return enter(branch, position, from, side)
                || (has(branch.size, position + step) && enter(branch, position + step, null, 0));
    }

    private boolean enter(Branch branch, int position, @Nullable Object from, int side) {
        if (!branch.isBottom) {
            return seekBelow(branch.branch(position), from, side);
        }
        parent = branch;
        slot = position;
        leaf = branch.leaf(position);
        at = from == null ? first(Leaf.size(leaf)) : firstFrom(from, side);
        return has(Leaf.size(leaf), at);
    }

    /** At the first row that it visits in a leaf. Returns whether that is within the bound. */
    private boolean arrive() {
        if (end == null) {
            limit = step > 0 ? Leaf.size(leaf) : -1;
            return true;
        }
        limit = at + step;
        isLimitProvisional = true;
        int side = aim(end, !includesEnd);
        int order = tree.compare(end, parent, slot, at);
        return (order == 0 ? side : order) > 0 == step > 0;
    }

    private int firstFrom(Object bound, int side) {
        int found = bound instanceof Key key
                ? tree.search(parent, slot, key)
                : tree.searchObjects(parent, slot, bound, side);
        int above = found < 0 ? ~found : (side < 0 ? found : found + 1);
        return step > 0 ? above : above - 1;
    }

    private int first(int size) {
        return step > 0 ? 0 : size - 1;
    }

    private static boolean has(int size, int position) {
        return position >= 0 && position < size;
    }
}
