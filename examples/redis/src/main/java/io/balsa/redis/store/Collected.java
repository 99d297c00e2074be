package io.balsa.redis.store;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/**
 * A value with members. It keeps a hash of its content and what it takes on the heap up to date with each change. {@link #copy} takes
 * constant time; afterwards the original stays as it is, for a snapshot to read.
 */
abstract sealed class Collected permits HashValue, ListValue, SetValue, SortedSetValue {
    /** Depends on the content alone, not on what led to it. */
    long contentHash;
    /** On the heap, as {@link HeapCost} counts. */
    long heapBytes = HeapCost.COLLECTION;
    /** Length of the longest member so far. */
    int longest;

    /** Takes over what the other has counted. */
    final void countAs(Collected other) {
        contentHash = other.contentHash;
        heapBytes = other.heapBytes;
        longest = other.longest;
    }

    abstract ValueType type();

    abstract int size();

    /** The members by name; null when they have none. */
    @Nullable
    Members<?> named() {
        return null;
    }

    abstract Collected copy();

    /** May throw an {@link UncheckedIOException}. */
    abstract void writeTo(DataOutputStream out) throws IOException;

    /** What {@link #writeTo} wrote of a value of that type. */
    static Collected readFrom(DataInputStream in, ValueType type) throws IOException {
        return switch (type) {
            case HASH -> HashValue.readFrom(in);
            case LIST -> ListValue.readFrom(in);
            case SET -> SetValue.readFrom(in);
            case SORTED_SET -> SortedSetValue.readFrom(in);
            case STRING -> throw new IllegalArgumentException("a string has no members");
        };
    }

    static void write(DataOutputStream out, byte[] bytes) {
        try {
            out.writeInt(bytes.length);
            out.write(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static void write(DataOutputStream out, double number) {
        try {
            out.writeDouble(number);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static byte[] readBytes(DataInputStream in) throws IOException {
        return in.readNBytes(in.readInt());
    }
}
