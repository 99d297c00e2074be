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

    /** With its length, as earlier releases write it. */
    private static final byte[] BARE_REJECTION = {1, 0, 0, 0, CommandStream.REJECTED};

    private final CRC32C results = new CRC32C();
    private final boolean coversResults;
    private long effects;

    Digest(boolean coversResults) {
        this.coversResults = coversResults;
    }

    /** Adds the compared results in the buffer, each with its length. */
    void addResults(ResultBuffer block) {
        if (coversResults) {
            results.update(Objects.requireNonNull(block.bytes().byteArray()), 0, block.comparedEnd());
            if (block.endsWithCause()) {
                results.update(BARE_REJECTION);
            }
        }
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

    long value() {
        return mix(mix(1, effects), results.getValue());
    }

    void reset() {
        results.reset();
        effects = 0;
    }

    static long mix(long hash, long value) {
        long mixed = (hash + value + 1) * MULTIPLIER;
        return mixed ^ (mixed >>> Integer.SIZE);
    }
}
