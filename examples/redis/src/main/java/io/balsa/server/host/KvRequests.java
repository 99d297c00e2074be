package io.balsa.server.host;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.api.Outcome;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the requests of a {@link KvStateMachine} and decodes its results. A request is one byte for the operation, and then its fields. A
 * field is a big-endian 32-bit length and that many bytes; the length -1 means "no value". A result starts with one byte for the status.
 */
public final class KvRequests {
    /** A query with a key. The result is {@link #YES} and the value, or {@link #NO}. */
    static final byte GET = 1;
    /** A command with a key and a value. */
    static final byte PUT = 2;
    /** A command with a key, the expected value and the new one. */
    static final byte COMPARE_AND_SET = 3;

    static final byte NO = 0;
    static final byte YES = 1;
    /** The request is malformed, and has changed nothing. */
    static final byte INVALID = 2;

    static final int ABSENT = -1;

    private KvRequests() {}

    /** A query; {@link #value} reads its result. */
    public static byte[] get(String key) {
        return encode(GET, key.getBytes(UTF_8), List.of());
    }

    /** A command. A null value removes the key. */
    public static byte[] put(String key, byte @Nullable [] value) {
        return encode(PUT, key.getBytes(UTF_8), Collections.singletonList(value));
    }

    /** A command that puts the value only if the key has the expected one, or none for null; {@link #wasSet} reads its result. */
    public static byte[] compareAndSet(String key, byte @Nullable [] expected, byte @Nullable [] value) {
        return encode(COMPARE_AND_SET, key.getBytes(UTF_8), Arrays.asList(expected, value));
    }

    /** The value that a {@link #get} found; null for none. */
    public static byte @Nullable [] value(Outcome outcome) {
        byte[] result = valid(outcome);
        return result[0] == YES ? Arrays.copyOfRange(result, 1, result.length) : null;
    }

    /** Whether a {@link #put} or {@link #compareAndSet} stored its value. */
    public static boolean wasSet(Outcome outcome) {
        return valid(outcome)[0] == YES;
    }

    private static byte[] valid(Outcome outcome) {
        byte[] result = outcome.asBytes();
        if (result.length == 0 || (result[0] != YES && result[0] != NO)) {
            throw new IllegalArgumentException(
                    "the group did not understand the request; check that its type is kv, and that only get is a"
                            + " query");
        }
        return result;
    }

    private static byte[] encode(byte operation, byte[] key, List<byte @Nullable []> values) {
        int length = 1 + Integer.BYTES + key.length;
        for (byte[] value : values) {
            length += Integer.BYTES + (value == null ? 0 : value.length);
        }
        ByteBuffer request =
                ByteBuffer.allocate(length).put(operation).putInt(key.length).put(key);
        for (byte[] value : values) {
            if (value == null) {
                request.putInt(ABSENT);
            } else {
                request.putInt(value.length).put(value);
            }
        }
        return request.array();
    }
}
