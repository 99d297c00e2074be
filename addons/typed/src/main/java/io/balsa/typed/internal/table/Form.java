package io.balsa.typed.internal.table;

import org.jspecify.annotations.Nullable;

/**
 * How the values of one class are held as bytes in a page. Snapshots store them, so a change needs a new layout in
 * {@code architecture/internals/table-format.md}. For the classes of keys, they sort like the values, and none is a prefix of another.
 */
interface Form {
    /** Stops the writer if the value has no such bytes. */
    void write(Object value, RowWriter out);

    @Nullable
    Object read(RowReader in);

    /** Equals {@link RowType#hashOf} of what {@link #read} returns, and consumes the same bytes. */
    default long hash(RowReader in) {
        return RowType.hashOf(read(in));
    }

    /** The form of a record's component, or of its box. */
    default Form component(int position) {
        return Forms.OPAQUE;
    }

    /** The number of a record's components; else 0. */
    default int componentCount() {
        return 0;
    }

    /** The length of every value if they consist of primitives, which are faster as bytes even in a small table; else 0. */
    default int packedLength() {
        return 0;
    }

    /**
     * Replaces a value of {@link #packedLength} in place, and touches no other byte.
     *
     * @param checks notes what the constructor does
     * @return false, with nothing written, unless the value is known to come back unchanged
     */
    default boolean overwrite(byte[] bytes, int offset, Object value, RowWriter checks) {
        return false;
    }

    /**
     * Whether a value differs from a stored one only in its primitives, and is known to come back unchanged.
     *
     * @param old of the same class, as it was read from its bytes
     * @param checks notes what the constructor does
     */
    default boolean canPatch(Object old, Object value, RowWriter checks) {
        return false;
    }

    /** Replaces those primitives in place, and returns what the hash of the table gains. */
    default long patch(byte[] bytes, int offset, Forms forms, Object value, long keyHash) {
        throw new UnsupportedOperationException();
    }

    default @Nullable Object readAt(byte[] bytes, int offset, Forms forms) {
        return read(new RowReader(bytes, offset, forms));
    }

    default long hashAt(byte[] bytes, int offset, Forms forms) {
        return hash(new RowReader(bytes, offset, forms));
    }
}
