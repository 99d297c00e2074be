package io.balsa.typed.internal.table;

import org.jspecify.annotations.Nullable;

/** Goes through the rows of a table or of its copy for a snapshot, and presents those that are bytes without building them. */
public final class PageScan {
    private final Leaves scan;
    private final RowReader reader;
    private final byte[] key = new byte[RowWriter.MAX_LENGTH + 2 * Bytes.PADDING];

    public PageScan(Object table) {
        Tree tree = Tables.treeOf(table);
        scan = new Leaves(tree);
        reader = new RowReader(key, 0, tree.forms());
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

    /** Moves to the first or next row. Returns whether there is one. */
    public boolean next() {
        return (scan.isFound() && ++scan.at < Leaf.size(scan.leaf)) || scan.next();
    }

    /** A reader at the key, which has no tag; null if the key is an object. */
    public @Nullable RowReader keyBytes() {
        Layout layout = scan.tree.layout;
        if (layout.hasNumericKeys) {
            Bytes.putNumber(key, 0, Leaf.head(scan.leaf, scan.at), layout.keys.packedLength());
            return readerAt(key, 0);
        }
        int tag = Leaf.slotTag(scan.leaf, scan.at);
        if (tag == Forms.PAIR) {
            return null;
        }
        if (tag >= Row.HAS_KEY) {
            return readerAt(scan.leaf, Leaf.rowOffset(scan.leaf, scan.at) + 1);
        }
        Leaf.copyKey(scan.leaf, scan.at, key);
        return readerAt(key, 0);
    }

    public Object key() {
        return scan.key();
    }

    public int valueTag() {
        return Leaf.tag(scan.leaf, scan.at) & Forms.MAX_TAG;
    }

    /** A reader at what follows the {@link #valueTag}; null if the value is null or an object. */
    public @Nullable RowReader valueBytes() {
        return valueTag() < Forms.LIST ? null : readerAt(scan.leaf, scan.valueOffset());
    }

    public @Nullable Object value() {
        return scan.value();
    }

    private RowReader readerAt(byte[] bytes, int offset) {
        return reader.at(bytes, offset, reader.forms);
    }
}
