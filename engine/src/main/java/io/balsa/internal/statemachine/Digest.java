package io.balsa.internal.statemachine;

import io.balsa.api.CommandStream;
import java.nio.ByteOrder;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.agrona.DirectBuffer;

/**
 * A running hash of what the state machine has produced: results, messages and fired timers.
 *
 * <p>Replicas split a batch into blocks of results at different commands. So the results are one stream of bytes, whose checksum does not
 * depend on where it is cut, and the effects, which are interleaved with the blocks, have a hash of their own. Allocates nothing. Loop
 * thread.
 */
final class Digest {
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    /** Of CRC32C, with the coefficient of x^0 in the highest bit. */
    private static final int POLYNOMIAL = 0x82F63B78;

    /** With its length, as earlier releases write it. */
    private static final byte[] BARE_REJECTION = {1, 0, 0, 0, CommandStream.REJECTED};

    private final CRC32C results = new CRC32C();
    private final boolean coversResults;
    private long effects;

    /** The checksum of the stream before the bytes that {@link #results} covers: up to the end of the last result that was cut. */
    private int earlier;

    private long laterBytes;

    Digest(boolean coversResults) {
        this.coversResults = coversResults;
    }

    /** Adds the compared results in the buffer, each with its length. */
    void addResults(ResultBuffer block) {
        if (!coversResults) {
            return;
        }
        byte[] bytes = Objects.requireNonNull(block.bytes().byteArray());
        if (block.isCut() && !block.endsExcluded()) {
            // The same checksum as on a replica whose limit lets it hold the whole result.
            add(bytes, block.end() - block.storedLength());
            earlier = combine(checksum(), block.cutChecksum(), block.fullLength());
            results.reset();
            laterBytes = 0;
        } else {
            add(bytes, block.comparedEnd());
        }
        if (block.endsWithCause()) {
            add(BARE_REJECTION, BARE_REJECTION.length);
        }
    }

    private void add(byte[] bytes, int length) {
        results.update(bytes, 0, length);
        laterBytes += length;
    }

    private int checksum() {
        return combine(earlier, (int) results.getValue(), laterBytes);
    }

    /** The checksum of two sequences in a row: that of the first times x^(8 * secondLength), plus that of the second. */
    private static int combine(int first, int second, long secondLength) {
        int shifted = first;
        int power = Integer.MIN_VALUE >>> Byte.SIZE;
        for (long rest = secondLength; rest != 0 && shifted != 0; rest >>>= 1) {
            shifted = (rest & 1) == 0 ? shifted : multiply(shifted, power);
            power = multiply(power, power);
        }
        return shifted ^ second;
    }

    /** Modulo the polynomial. */
    private static int multiply(int a, int b) {
        int product = 0;
        int term = b;
        for (int rest = a; rest != 0; rest <<= 1) {
            product ^= rest < 0 ? term : 0;
            term = (term >>> 1) ^ ((term & 1) == 0 ? 0 : POLYNOMIAL);
        }
        return product;
    }

    void addMessage(long session, DirectBuffer message, int offset, int length) {
        long hash = mix(mix(effects, session), length);
        int end = offset + length;
        int at = offset;
        for (; end - at >= Long.BYTES; at += Long.BYTES) {
            hash = mix(hash, message.getLong(at, ByteOrder.LITTLE_ENDIAN));
        }
        for (; at < end; at++) {
            hash = mix(hash, message.getByte(at));
        }
        effects = hash;
    }

    void addTimer(long timer, long index) {
        effects = mix(mix(effects, timer), index);
    }

    void addEviction(long session) {
        effects = mix(effects, -session);
    }

    long value() {
        return mix(mix(1, effects), Integer.toUnsignedLong(checksum()));
    }

    void reset() {
        earlier = 0;
        laterBytes = 0;
        results.reset();
        effects = 0;
    }

    static long mix(long hash, long value) {
        long mixed = (hash + value + 1) * MULTIPLIER;
        return mixed ^ (mixed >>> Integer.SIZE);
    }
}
