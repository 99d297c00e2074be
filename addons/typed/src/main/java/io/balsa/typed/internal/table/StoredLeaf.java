package io.balsa.typed.internal.table;

import java.util.Arrays;

/** Holds the leaves of a snapshot one after another, checks their bounds and order, and finds the bytes of their rows. It needs no class. */
public final class StoredLeaf {
    public static final int MAX_SIZE = Leaf.MAX_SIZE;

    private static final int KEY_ROOM = RowWriter.MAX_LENGTH + 2 * Bytes.PADDING;

    /** Laid out as any leaf. */
    byte[] bytes = {};

    private final int numberWidth;
    private final byte[] key = new byte[KEY_ROOM];
    private final RowReader inKey = new RowReader(key, 0, Forms.NONE);
    private final RowReader inLeaf = new RowReader(bytes, 0, Forms.NONE);

    private final byte[] earlierKey = new byte[KEY_ROOM];
    /** Negative before the first leaf. */
    private int earlierLength = -1;
    /** Of the last {@link #key} or {@link #value}. */
    private int end;

    /** @param numberWidth the bytes of a {@code Long} or {@code Integer} key; 0 for any other */
    public StoredLeaf(int numberWidth) {
        this.numberWidth = numberWidth;
    }

    /** @throws IllegalArgumentException unless these bytes are a leaf whose keys ascend, and follow those of the one before */
    public void load(byte[] stored, int length) {
        bytes = Leaf.load(stored, length, bytes, hasNumericKeys());
        inLeaf.bytes = bytes;
        boolean isOrdered = earlierLength < 0 || followsEarlierKey(0);
        long before = Leaf.head(bytes, 0);
        for (int at = 1, size = size(); at < size && isOrdered; at++) {
            long head = Leaf.head(bytes, at);
            if (head <= before) {
                earlierLength = copySortKey(at - 1, earlierKey);
                isOrdered = followsEarlierKey(at);
            }
            before = head;
        }
        Leaf.require(isOrdered, "its keys are out of order");
        earlierLength = copySortKey(size() - 1, earlierKey);
    }

    /** The bytes of a key that is an object may cover only its start. */
    private boolean followsEarlierKey(int at) {
        int order = Arrays.compareUnsigned(key, 0, copySortKey(at, key), earlierKey, 0, earlierLength);
        return order > 0 || (order == 0 && Leaf.tag(bytes, at) == Forms.PAIR);
    }

    private int copySortKey(int at, byte[] target) {
        if (hasNumericKeys()) {
            Bytes.putNumber(target, 0, number(at), Long.BYTES);
            return Long.BYTES;
        }
        Leaf.copyKey(bytes, at, target);
        return Leaf.keyLength(bytes, at);
    }

    public int size() {
        return Leaf.size(bytes);
    }

    public boolean isPacked() {
        return Leaf.isPacked(bytes);
    }

    public boolean hasNumericKeys() {
        return numberWidth > 0;
    }

    /** A numeric key, which is also its hash. */
    public long number(int at) {
        return Leaf.head(bytes, at);
    }

    /** Of a row's value. */
    public int tag(int at) {
        return Leaf.tag(bytes, at) & Forms.MAX_TAG;
    }

    /** A reader of the key of a row that is not an object. */
    public RowReader key(int at) {
        if (hasNumericKeys()) {
            Bytes.putNumber(key, 0, number(at), numberWidth);
            return select(inKey, 0, numberWidth);
        }
        if (Leaf.slotTag(bytes, at) < Row.HAS_KEY) {
            return select(inKey, 0, copySortKey(at, key));
        }
        int offset = Leaf.rowOffset(bytes, at);
        return select(inLeaf, offset + 1, bytes[offset] & 0xFF);
    }

    /** A reader of what follows the {@link #tag} of such a row. */
    public RowReader value(int at) {
        int offset = Leaf.rowOffset(bytes, at);
        int keyBytes = Leaf.tag(bytes, at) < Row.HAS_KEY ? 0 : 1 + (bytes[offset] & 0xFF);
        return select(inLeaf, offset + keyBytes, Leaf.rowLength(bytes, at) - keyBytes);
    }

    private RowReader select(RowReader reader, int offset, int length) {
        reader.offset = offset;
        end = offset + length;
        return reader;
    }

    /** Throws unless the reader of the last key or value has consumed exactly its bytes. */
    public void expectEnd(RowReader reader) {
        Leaf.require(reader.offset == end, "a key or row has the wrong length");
    }

    /**
     * Hashes the rows of a packed leaf, which are records of primitives. It takes one component of all rows at a time, so that their
     * multiplications overlap.
     */
    public void hashPacked(long seed, int[] widths, long[] hashes) {
        byte[] leaf = bytes;
        int size = size();
        int stride = Long.BYTES + Leaf.rowLength(leaf, 0);
        int first = Leaf.packedOffset(0, stride);
        int offset = first;
        Arrays.fill(hashes, seed);
        for (int width : widths) {
            for (int at = 0; at < size; at++) {
                hashes[at] = RowType.mixIn(hashes[at], Bytes.getNumber(leaf, offset + at * stride, width));
            }
            offset += width;
        }
        Leaf.require(offset - first == stride - Long.BYTES, "its rows have the wrong length");
        for (int at = 0; at < size; at++) {
            hashes[at] = RowType.hashOfRow(Bytes.getLong(leaf, first - Long.BYTES + at * stride), hashes[at]);
        }
    }
}
