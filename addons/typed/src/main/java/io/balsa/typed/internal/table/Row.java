package io.balsa.typed.internal.table;

import org.jspecify.annotations.Nullable;

/** A row on its way into a leaf. Its bytes lie in a {@link RowWriter} or in another leaf. */
final class Row {
    /** Added to a tag: the bytes begin with a length and the key itself, because its sort key is {@linkplain RowWriter#isLossy lossy}. */
    static final int HAS_KEY = Forms.MAX_TAG + 1;

    /** What a leaf refers to in a small table, or if the bytes cannot give the key back. */
    record Pair(Object key, long keyHash, @Nullable Object value, long valueHash) {}

    final Key key;
    int tag;
    byte[] bytes;
    int offset;
    int length;
    /** Null unless the tag is {@link Forms#OBJECT} or {@link Forms#PAIR}. */
    @Nullable
    Object object;

    /** For a new row: its hash, and its value as a read would return it. */
    long hash;

    @Nullable
    Object value;

    Row(Key key, byte[] bytes, int offset) {
        this.key = key;
        this.bytes = bytes;
        this.offset = offset;
    }
}
