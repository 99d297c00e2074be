package io.balsa.typed.internal.table;

/** A {@link Prefix} as bytes. It lies just before or just after all keys that start with them, and one {@link Scan} uses it for both. */
final class PrefixKey extends Key {
    /** -1 for before, 1 for after. */
    byte side;

    PrefixKey(Prefix prefix) {
        super(prefix, Layout.USUAL_KEY_LENGTH);
        prefix.write(this);
    }

    @Override
    int side() {
        return side;
    }

    /** If it has stopped, so have the keys that start with it, at the same length. */
    @Override
    int compareToLonger() {
        return isStopped ? -1 : side;
    }

    /** After the keys, it is filled up with ones instead of zeros. */
    @Override
    long head(int prefixLength) {
        int rest = length - prefixLength;
        long ones = compareToLonger() > 0 && rest < Long.BYTES ? -1L >>> (Byte.SIZE * rest) : 0;
        return super.head(prefixLength) + ones;
    }
}
