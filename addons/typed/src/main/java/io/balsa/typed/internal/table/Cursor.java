package io.balsa.typed.internal.table;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A position in a tree, which reads the row there. After a page was {@linkplain Tree#copies replaced}, it must be refreshed. */
class Cursor {
    private static final byte[] NO_LEAF = {};

    final Tree tree;
    Branch parent;
    /** The leaf's position in its parent. */
    int slot;

    byte[] leaf;
    /** The row's position in the leaf; after a search that failed, the complement of the position at which the key belongs. */
    int at;
    /** The key that was searched for, unless it is numeric or was not encoded. A {@link Scan} has none. */
    @Nullable
    Key searched;

    /** At no row. */
    Cursor(Tree tree) {
        this(tree, tree.root, 0, NO_LEAF, ~0);
    }

    Cursor(Tree tree, Branch parent, int slot, byte[] leaf, int at) {
        this.tree = tree;
        this.parent = parent;
        this.slot = slot;
        this.leaf = leaf;
        this.at = at;
    }

    /** For a rare path, so that the JIT can keep the original in registers on the usual one. */
    final Cursor copy() {
        Cursor copy = new Cursor(tree, parent, slot, leaf, at);
        copy.searched = searched;
        return copy;
    }

    final boolean isFound() {
        return at >= 0;
    }

    /** Moves to its row in the pages that have replaced its own. No row may have been added or removed. */
    final void refresh() {
        leaf = parent.leaf(slot); // even a parent that was replaced has a leaf that matches its objects
        refresh(storedKey());
    }

    /** Likewise, for the result of a search. */
    final void refresh(Key key) {
        Cursor found = tree.find(key);
        parent = found.parent;
        slot = found.slot;
        leaf = found.leaf;
    }

    final Key sortKey() {
        return searched != null ? searched : storedKey();
    }

    /** Refers to no object that the leaf does not hold. */
    final Key storedKey() {
        if (tree.layout.hasNumericKeys) {
            return new Key(Leaf.head(leaf, at));
        }
        Object object = Leaf.tag(leaf, at) == Forms.PAIR ? parent.pair(slot, at).key() : null;
        Key key = Key.stored(object, Leaf.keyLength(leaf, at));
        Leaf.copyKey(leaf, at, key.bytes);
        return key;
    }

    final Object key() {
        return tree.layout.hasNumericKeys ? tree.layout.toKey(Leaf.head(leaf, at)) : keyOfBytes();
    }

    private Object keyOfBytes() {
        return Leaf.slotTag(leaf, at) == Forms.PAIR ? parent.pair(slot, at).key() : decodeKey();
    }

    private Object decodeKey() {
        Form keys = tree.layout.keys;
        return Objects.requireNonNull(
                Leaf.slotTag(leaf, at) >= Row.HAS_KEY
                        ? keys.readAt(leaf, Leaf.rowOffset(leaf, at) + 1, Forms.NONE)
                        : keys.readAt(keyBytes(), 0, Forms.NONE));
    }

    final long keyHash() {
        return tree.layout.hasNumericKeys ? Leaf.head(leaf, at) : hashOfKeyBytes();
    }

    private long hashOfKeyBytes() {
        int tag = Leaf.slotTag(leaf, at);
        if (tag == Forms.PAIR) {
            return parent.pair(slot, at).keyHash();
        }
        return tag >= Row.HAS_KEY
                ? tree.layout.keys.hashAt(leaf, Leaf.rowOffset(leaf, at) + 1, Forms.NONE)
                : tree.layout.keys.hashAt(keyBytes(), 0, Forms.NONE);
    }

    private byte[] keyBytes() {
        if (searched != null) {
            return searched.bytes;
        }
        byte[] bytes = roomForKey();
        Leaf.copyKey(leaf, at, bytes);
        return bytes;
    }

    byte[] roomForKey() {
        return new byte[Leaf.keyLength(leaf, at) + Bytes.PADDING];
    }

    final @Nullable Object value() {
        return Leaf.isPacked(leaf) ? tree.packedValue(leaf, at) : slottedValue();
    }

    private @Nullable Object slottedValue() {
        int tag = Leaf.slotTag(leaf, at) & Forms.MAX_TAG;
        return tag < Forms.LIST ? ImmutableValues.fromStored(storedValue(tag)) : decodeValue(tag);
    }

    private @Nullable Object decodeValue(int tag) {
        Forms forms = tree.forms();
        return forms.get(tag).readAt(leaf, valueOffset(), forms);
    }

    final long valueHash() {
        int tag = Leaf.tag(leaf, at) & Forms.MAX_TAG;
        if (tag == Forms.PAIR) {
            return parent.pair(slot, at).valueHash();
        }
        if (tag < Forms.LIST) {
            return RowType.hashOf(ImmutableValues.peek(storedValue(tag)));
        }
        Forms forms = tree.forms();
        return forms.get(tag).hashAt(leaf, valueOffset(), forms);
    }

    final @Nullable Object storedValue(int tag) {
        if (tag == Forms.OBJECT) {
            return parent.object(slot, at);
        }
        return tag == Forms.NULL ? null : parent.pair(slot, at).value();
    }

    final int valueOffset() {
        int offset = Leaf.rowOffset(leaf, at);
        return Leaf.tag(leaf, at) < Row.HAS_KEY ? offset : offset + 1 + (leaf[offset] & 0xFF);
    }

    /** The row as it is stored, for another leaf. */
    final Row row() {
        Row row = new Row(storedKey(), leaf, Leaf.rowOffset(leaf, at));
        row.tag = Leaf.tag(leaf, at);
        row.length = Leaf.rowLength(leaf, at);
        row.object = parent.objects(slot) == null ? null : parent.object(slot, at);
        return row;
    }
}
