package io.balsa.redis.store;

import java.util.Arrays;

/** A member's name as a request gives it, to search for. A flyweight. */
final class Name {
    private static final int LONGEST_KEPT = 1 << 16;

    private byte[] own = {};
    /** The name and perhaps more. */
    byte[] bytes = own;

    int length;
    /** {@link Hash64} of it. */
    long hash;

    /** Reads the next blob. */
    Name read(RequestReader request) {
        request.readBlob();
        length = request.blobLength();
        if (own.length < length || own.length > LONGEST_KEPT) {
            own = new byte[length];
        }
        bytes = own;
        request.buffer().getBytes(request.blobOffset(), bytes, 0, length);
        hash = Hash64.of(bytes, length);
        return this;
    }

    /** Is a name that somebody else keeps. */
    Name wrap(byte[] other) {
        bytes = other;
        length = other.length;
        hash = Hash64.of(other, length);
        return this;
    }

    byte[] toByteArray() {
        return Arrays.copyOf(bytes, length);
    }
}
