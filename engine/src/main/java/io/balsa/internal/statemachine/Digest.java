package io.balsa.internal.statemachine;

import io.balsa.api.CommandStream;
import java.nio.ByteOrder;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A running hash of what the state machine has produced: results, messages, events and fired timers.
 *
 * <p>Replicas split a batch into blocks of results at different commands. So the results are one stream of bytes, whose checksum does not
 * depend on where it is cut, and the effects, which are interleaved with the blocks, have a hash of their own. Allocates nothing. Loop
 * thread.
 */
public final class Digest {
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    /** Of CRC32C, with the coefficient of x^0 in the highest bit. */
    private static final int POLYNOMIAL = 0x82F63B78;

    /** With its length, as earlier releases write it. */
    private static final byte[] BARE_REJECTION = {1, 0, 0, 0, CommandStream.REJECTED};

    private final CRC32C results = new CRC32C();
    private final boolean coversResults;
    private long effects;
    private long markedEffects;

    /** The checksum of the stream before the bytes that {@link #results} covers: up to the end of the last result that was cut. */
    private int earlier;

    private long laterBytes;

    /** Gets the same input, and begins anew at each entry, so that a replay can take it up after any. Null in that one itself. */
    private final @Nullable Digest ofEntry;

    Digest(boolean coversResults) {
        this(coversResults, new Digest(coversResults, null));
    }

    private Digest(boolean coversResults, @Nullable Digest ofEntry) {
        this.coversResults = coversResults;
        this.ofEntry = ofEntry;
    }

    /** Adds the compared results in the buffer, each with its length. */
    void addResults(ResultBuffer block) {
        if (!coversResults) {
            return;
        }
        if (ofEntry != null) {
            ofEntry.addResults(block);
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
        // Two independent chains in one pass take the time of one.
        long hash = mix(mix(effects, session), length);
        long alone = mix(session, length);
        int end = offset + length;
        int at = offset;
        for (; end - at >= Long.BYTES; at += Long.BYTES) {
            long word = message.getLong(at, ByteOrder.LITTLE_ENDIAN);
            hash = mix(hash, word);
            alone = mix(alone, word);
        }
        for (; at < end; at++) {
            hash = mix(hash, message.getByte(at));
            alone = mix(alone, message.getByte(at));
        }
        effects = hash;
        addToEntry(alone);
    }

    /** Hashed like a message, to a receiver that no session can be. */
    void addEvent(String topic, DirectBuffer event, int offset, int length) {
        addMessage(Long.MIN_VALUE | Integer.toUnsignedLong(topic.hashCode()), event, offset, length);
    }

    /** Hashed like a message, to a receiver that no session or topic can be. */
    void addBroadcast(int receivers, DirectBuffer message, int offset, int length) {
        addMessage(-receivers, message, offset, length);
    }

    void addTimer(long timer, long index) {
        effects = mix(mix(effects, timer), index);
        addToEntry(timer);
    }

    void addEviction(long session) {
        effects = mix(effects, -session);
        addToEntry(-session);
    }

    /** A timer or session event was rolled back. For a command, its result says so. */
    void addRollback(long index) {
        effects = mix(effects, ~index);
        addToEntry(~index);
    }

    /** Remembers the hash of the effects. */
    void mark() {
        markedEffects = effects;
        if (ofEntry != null) {
            ofEntry.mark();
        }
    }

    /** Forgets the effects since {@link #mark}. */
    void rollBack() {
        effects = markedEffects;
        if (ofEntry != null) {
            ofEntry.rollBack();
        }
    }

    private void addToEntry(long effect) {
        if (ofEntry != null) {
            ofEntry.effects = mix(ofEntry.effects, effect);
        }
    }

    /** The digest of what was added since the last call, whatever {@link #reset} did meanwhile. */
    long takeEntry() {
        Digest entry = Objects.requireNonNull(ofEntry);
        long value = entry.value();
        entry.reset();
        return value;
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

    public static long mix(long hash, long value) {
        long mixed = (hash + value + 1) * MULTIPLIER;
        return mixed ^ (mixed >>> Integer.SIZE);
    }
}
