package io.balsa.typed.internal.table;

import org.jspecify.annotations.Nullable;

/** A position in a tree that moves in one direction. Leaves are not linked, because copying one would then copy all. */
final class Cursor {
    Page leaf;
    int at;

    private final Tree tree;
    private final boolean isDescending;

    Cursor(Tree tree, boolean isDescending) {
        this.tree = tree;
        this.isDescending = isDescending;
        this.leaf = tree.root;
    }

    /** Moves to the first row from a key on, or to the first of all for null. Returns whether there is one. */
    boolean seek(@Nullable Object key, boolean isInclusive) {
        return tree.size > 0 && seekBelow(tree.root, key, isInclusive);
    }

    /** Returns whether there is another row. */
    boolean advance() {
        if (has(leaf, at + step())) {
            at += step();
            return true;
        }
        return seek(key(), false);
    }

    Object key() {
        return leaf.key(at);
    }

    @Nullable
    Object value() {
        return leaf.value(at);
    }

    private boolean seekBelow(Page page, @Nullable Object key, boolean isInclusive) {
        int edge = isDescending ? page.size - 1 : 0;
        int position = key == null ? edge : page.floor(key);
        if (!page.isLeaf) {
            return seekBelow(page.child(position), key, isInclusive)
                    || (has(page, position + step()) && seekBelow(page.child(position + step()), null, true));
        }
        int order = key == null ? -1 : Integer.signum(page.compare(key, position)) * step();
        leaf = page;
        at = order > 0 || (order == 0 && !isInclusive) ? position + step() : position;
        return has(page, at);
    }

    private int step() {
        return isDescending ? -1 : 1;
    }

    private static boolean has(Page page, int position) {
        return position >= 0 && position < page.size;
    }
}
