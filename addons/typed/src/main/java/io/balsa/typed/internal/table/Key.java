package io.balsa.typed.internal.table;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A key as pages compare it: a number, or bytes that sort like the key. If the writer has stopped, they cover only the start of the key, and
 * keys with equal bytes are compared as objects.
 */
class Key extends RowWriter {
    final boolean isNumber;
    long number;
    /** The key or a {@link Prefix}. May be null if the bytes are complete. */
    @Nullable
    Object object;

    /** A number, which has no bytes. */
    Key(long number) {
        super(null);
        this.isNumber = true;
        this.number = number;
    }

    Key(@Nullable Object object, int capacity) {
        super(null);
        this.isNumber = false;
        this.object = object;
        this.bytes = new byte[capacity + Bytes.PADDING];
    }

    /** The key of a row in a leaf, whose bytes the caller fills in. @param object null unless the leaf holds it */
    static Key stored(@Nullable Object object, int length) {
        Key key = new Key(object, length);
        key.length = length;
        key.isStopped = object != null; // it may have been, and comparing the objects is never wrong
        return key;
    }

    /** True of a key that has no form, which is always compared as an object. */
    boolean isUnencoded() {
        return isStopped && length == 0;
    }

    /** Its order against the keys that it equals. */
    int side() {
        return 0;
    }

    /** Its order against longer keys that start with its bytes. */
    int compareToLonger() {
        return -1;
    }

    /** The eight bytes after a prefix that this key has, as a number that sorts like them. */
    long head(int prefixLength) {
        return isNumber ? number : Bytes.head(bytes, prefixLength, length - prefixLength);
    }

    /** Zero if this key starts with the prefix; else its order against all keys that do. */
    int compareToPrefix(byte[] prefix, int offset, int prefixLength) {
        int order = Bytes.compare(bytes, 0, prefix, offset, Math.min(length, prefixLength));
        return order == 0 && length < prefixLength ? compareToLonger() : order;
    }

    int compareTo(Key stored) {
        if (isNumber) {
            return Long.compare(number, stored.number);
        }
        int order = compareToPrefix(stored.bytes, 0, stored.length);
        if (order != 0) {
            return order;
        }
        return length > stored.length ? 1 : breakTie(stored.object);
    }

    /** The order against a stored key with the same bytes. */
    int breakTie(@Nullable Object stored) {
        int order = isStopped && object != null && stored != null ? Prefix.compare(object, stored) : 0;
        return order != 0 ? order : side();
    }

    int commonLength(Key other) {
        int mismatch = Arrays.mismatch(bytes, 0, length, other.bytes, 0, other.length);
        return mismatch < 0 ? length : mismatch;
    }
}
