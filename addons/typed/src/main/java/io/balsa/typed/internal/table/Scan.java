package io.balsa.typed.internal.table;

import org.jspecify.annotations.Nullable;

/** A cursor that moves in one direction, up to a bound. Leaves are not linked, because copying one would then copy all. */
final class Scan extends Cursor {
    private final int step;
    private final @Nullable Key end;
    private final boolean includesEnd;

    /** The first position in the leaf that is beyond its rows, or beyond the bound. */
    private int limit;

    private byte @Nullable [] keyBytes;

    /** @param end null for none */
    Scan(Tree tree, boolean isDescending, @Nullable Key end, boolean includesEnd) {
        super(tree);
        this.step = isDescending ? -1 : 1;
        this.end = end;
        this.includesEnd = includesEnd;
    }

    /** Moves to the first row from a key on, or to the first of all for null. Returns whether there is one. */
    boolean seek(@Nullable Key key, boolean isInclusive) {
        return tree.size > 0 && seekBelow(tree.root, key, isInclusive) && findLimit();
    }

    /** Returns whether there is another row. */
    boolean advance() {
        if (at + step == limit) {
            return leaveLeaf();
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

    private boolean leaveLeaf() {
        if (has(Leaf.size(leaf), limit)) {
            return false;
        }
        if (has(parent.size, slot + step)) {
            return enter(parent, slot + step, null, true) && findLimit();
        }
        return !tree.root.isBottom && seek(storedKey(), false);
    }

    private boolean seekBelow(Branch branch, @Nullable Key key, boolean isInclusive) {
        int position = key == null ? first(branch.size) : branch.floor(key);
        return enter(branch, position, key, isInclusive)
                || (has(branch.size, position + step) && enter(branch, position + step, null, true));
    }

    private boolean enter(Branch branch, int position, @Nullable Key key, boolean isInclusive) {
        if (!branch.isBottom) {
            return seekBelow(branch.branch(position), key, isInclusive);
        }
        parent = branch;
        slot = position;
        leaf = branch.leaf(position);
        at = key == null ? first(Leaf.size(leaf)) : firstFrom(key, isInclusive);
        return has(Leaf.size(leaf), at);
    }

    /** Returns whether the row is before the limit. */
    private boolean findLimit() {
        limit = end != null ? firstFrom(end, !includesEnd) : (step > 0 ? Leaf.size(leaf) : -1);
        return (limit - at) * step > 0;
    }

    private int firstFrom(Key key, boolean isInclusive) {
        int found = tree.search(parent, slot, key);
        if (found >= 0) {
            return isInclusive ? found : found + step;
        }
        return step > 0 ? ~found : ~found - 1;
    }

    private int first(int size) {
        return step > 0 ? 0 : size - 1;
    }

    private static boolean has(int size, int position) {
        return position >= 0 && position < size;
    }
}
