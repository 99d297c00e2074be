package io.balsa.typed.internal.table;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Goes through the leaves of a table or of its copy for a snapshot. */
public final class PageScan {
    private final Leaves scan;

    public PageScan(Object table) {
        scan = new Leaves(Tables.treeOf(table));
    }

    /** Whether a table is so large that its rows are bytes. */
    public static boolean suits(Object table) {
        Tree tree = Tables.treeOf(table);
        return tree.size > 0 && tree.size >= tree.smallSize;
    }

    /** The class of all keys. */
    public Class<?> keyType() {
        return scan.tree.layout.keyType;
    }

    /** The class of each tag from {@link Forms#FIRST_CLASS} on. */
    public List<Class<?>> classes() {
        return scan.tree.forms().classes();
    }

    /** Whether a leaf is packed while all its rows have the first of those classes. */
    public boolean packs() {
        return scan.tree.layout.packs;
    }

    /** Moves to the first or next row. Returns whether there is one. */
    public boolean next() {
        return (scan.isFound() && ++scan.at < Leaf.size(scan.leaf)) || scan.next();
    }

    /** Moves before the first row of the first or next leaf. Returns whether there is one. */
    public boolean nextLeaf() {
        boolean hasNext = scan.next();
        scan.at = -1;
        return hasNext;
    }

    /** Moves to the next row of this leaf that is an object. Returns whether there is one. */
    public boolean nextObject() {
        while (!Leaf.isPacked(scan.leaf) && ++scan.at < Leaf.size(scan.leaf)) {
            if (Forms.isObject(Leaf.slotTag(scan.leaf, scan.at))) {
                return true;
            }
        }
        return false;
    }

    public int storedLength() {
        return Leaf.storedLength(scan.leaf);
    }

    /** Copies the leaf as a snapshot holds it, which takes {@link #storedLength} bytes. */
    public void storeTo(byte[] target) {
        Leaf.store(scan.leaf, target);
    }

    public Object key() {
        return scan.key();
    }

    public @Nullable Object value() {
        return scan.value();
    }

    /** The row's share in the hash of its table. */
    public long rowHash() {
        return RowType.hashOfRow(scan.keyHash(), scan.valueHash());
    }
}
