package io.balsa.redis.script;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A Lua string. Immutable. */
final class Bytes extends HeapObject {
    static final int OVERHEAD = 40;
    static final Bytes EMPTY = constant("");

    final byte[] array;
    /** 0 until it is needed. Threads that race compute the same. */
    private int hash;

    /** Takes the array over. */
    Bytes(byte[] array) {
        this.array = array;
    }

    /** @param text one character for each byte */
    static Bytes of(String text) {
        return new Bytes(text.getBytes(ISO_8859_1));
    }

    /** One that all runs share. */
    static Bytes constant(String text) {
        Bytes bytes = of(text);
        bytes.mark = SHARED;
        return bytes;
    }

    int length() {
        return array.length;
    }

    /** The length that C sees: up to the first zero byte. */
    int lengthInC() {
        int length = 0;
        while (length < array.length && array[length] != 0) {
            length++;
        }
        return length;
    }

    String toStringInC() {
        return new String(array, 0, lengthInC(), ISO_8859_1);
    }

    @Override
    long size() {
        return OVERHEAD + (long) array.length;
    }

    /** The function of Redis's Lua, which decides the order of {@code pairs}. */
    @Override
    public int hashCode() {
        int h = hash;
        if (h == 0) {
            h = array.length;
            for (int i = array.length - 1; i >= 0; i--) {
                h ^= (h << 5) + (h >>> 2) + (array[i] & 0xff);
            }
            hash = h;
        }
        return h;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other || other instanceof Bytes that && Arrays.equals(array, that.array);
    }

    @Override
    public String toString() {
        return new String(array, ISO_8859_1);
    }
}
