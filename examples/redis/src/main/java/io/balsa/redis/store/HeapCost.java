package io.balsa.redis.store;

import io.balsa.spi.ArrayCost;

/**
 * What keys and values take on the heap, counted alike on every node whatever its collector: a little too much rather than too
 * little.
 */
public final class HeapCost {
    /** Of an entry without key and value: its object, both array headers, and its share of the table, which doubles while it grows. */
    public static final int ENTRY = 192;

    /** Of a collection without its members. */
    public static final int COLLECTION = 256;

    /** Of the score of a member. */
    static final int SCORE = 48;

    /** Of one array in a collection, its bytes aside: its header, and its places in nodes that are not full. */
    private static final int MEMBER = 40;

    private HeapCost() {}

    /** Of a name, a value or an element in a collection. */
    static int ofMember(int length) {
        return MEMBER + ofArray(length);
    }

    static int ofMember(byte[] bytes) {
        return ofMember(bytes.length);
    }

    /** Bytes that an array of so many bytes takes, its header aside. */
    public static int ofArray(int length) {
        return (int) ArrayCost.of(length);
    }
}
