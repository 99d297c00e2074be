package io.balsa.typed.internal.table;

import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/** Estimates the heap that the pages of tables take once they are restored, without spare room, and reports the keys and values that are objects beside them. */
public final class Footprint {
    /** The header of a leaf's array, and its entries in its parent. */
    private static final int LEAF_BYTES = 40;
    /** A bound that is not a number, without its own bytes. */
    private static final int BOUND_BYTES = 64;

    private static final int PAIR_BYTES = 40;

    private final int referenceBytes;
    private final ObjIntConsumer<Object> objects;
    private long bytes;

    /** @param objects is given each with 0 for a key, or 1 for a value */
    public Footprint(int referenceBytes, ObjIntConsumer<Object> objects) {
        this.referenceBytes = referenceBytes;
        this.objects = objects;
    }

    public long bytes() {
        return bytes;
    }

    public void add(Object table) {
        for (Leaves leaves = new Leaves(Tables.treeOf(table)); leaves.nextInPlace(); ) {
            addLeaf(leaves);
        }
    }

    private void addLeaf(Cursor cursor) {
        int overhead =
                LEAF_BYTES + (cursor.tree.layout.hasNumericKeys ? 0 : BOUND_BYTES + Leaf.keyLength(cursor.leaf, 0));
        int rows = Leaf.size(cursor.leaf);
        bytes += Leaf.usedLength(cursor.leaf) + overhead;
        @Nullable Object[] held = cursor.parent.objects(cursor.slot);
        if (held == null) {
            return;
        }
        bytes += (rows + 4L) * referenceBytes;
        for (Object each : held) {
            Object value = each;
            if (each instanceof Row.Pair pair) {
                bytes += PAIR_BYTES;
                objects.accept(pair.key(), 0);
                value = pair.value();
            }
            if (ImmutableValues.peek(value) instanceof Object present) {
                objects.accept(present, 1);
            }
        }
    }
}
