package io.balsa.redis.store;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.dynatrace.hash4j.hashing.Hashing;
import java.util.Arrays;
import java.util.HexFormat;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One key and its value: a string, or members. The string's array is reused while the value's length stays near it, unless a snapshot reads it.
 */
final class Entry {
    final byte[] key;
    /** {@link Hash64} of the key. */
    final long hash;
    /** Where the table holds it. */
    int slot;
    /** The value's bytes, from 0; the array may be longer. */
    byte[] value = NONE;

    int valueLength;
    /** The value when it has members; then {@link #value} is empty. */
    @Nullable
    Collected members;
    /** Whether a snapshot may read the value's array. */
    private boolean isShared;
    /** Which snapshots it is too young for; see {@link KeyTable#writable}. */
    final int generation;

    /** From this time of the log on the key is gone; 0 for never. */
    long expiresAtMs;
    /** Where {@link Expiries} has it; -1 when it does not expire. */
    int expiryPlace = -1;
    /** Index in the log of the command that changed it last; 0 when that was before every member knew of it. */
    long changedAt;
    /** What this entry adds to the state hash. */
    long share;
    /** What this entry adds to the bytes in use. */
    long cost;

    /** {@link Hash64#ofWords} of the whole value, while {@link #isSummed}. */
    private long wordSum;

    private boolean isSummed;

    /** A longer string is not hashed again as a whole when a part of it changes. Part of the state hash's definition. */
    private static final int LONGEST_REHASHED = 256;

    private static final byte[] NONE = {};

    Entry(byte[] key, long hash, int slot, int generation) {
        this.key = key;
        this.hash = hash;
        this.slot = slot;
        this.generation = generation;
    }

    ValueType type() {
        return members == null ? ValueType.STRING : members.type();
    }

    /** The same key and value, for later commands to change while a snapshot reads this one. */
    Entry copy(int ofGeneration) {
        Entry copy = new Entry(key, hash, slot, ofGeneration);
        copy.value = value;
        copy.valueLength = valueLength;
        copy.isShared = true;
        copy.takeSum(this);
        copy.members = members == null ? null : members.copy();
        copy.expiresAtMs = expiresAtMs;
        copy.expiryPlace = expiryPlace;
        copy.changedAt = changedAt;
        copy.share = share;
        copy.cost = cost;
        return copy;
    }

    /** The same key and value for another table, which may change them while this entry changes too. */
    Entry lend() {
        Entry lent = new Entry(key, hash, 0, 0);
        lent.expiresAtMs = expiresAtMs;
        lent.changedAt = changedAt;
        if (members == null) {
            lent.value = Arrays.copyOf(value, valueLength);
            lent.valueLength = valueLength;
            lent.takeSum(this);
        } else {
            // What both begin with changes no more.
            Collected common = members;
            members = common.copy();
            lent.members = common.copy();
        }
        return lent;
    }

    private void takeSum(Entry other) {
        wordSum = other.wordSum;
        isSummed = other.isSummed;
    }

    /** Whether the key is gone at that time of the log. */
    boolean isExpired(long clusterTimeMs) {
        return expiresAtMs != 0 && expiresAtMs <= clusterTimeMs;
    }

    boolean hasKey(DirectBuffer buffer, int offset, int length) {
        if (key.length != length) {
            return false;
        }
        for (int i = 0; i < length; i++) {
            if (key[i] != buffer.getByte(offset + i)) {
                return false;
            }
        }
        return true;
    }

    /** The 64-bit XXH3 hash of a string value as 16 hexadecimal characters, as the Redis command DIGEST returns it. */
    byte[] digest() {
        long digest = Hashing.xxh3_64().hashBytesToLong(value, 0, valueLength);
        return HexFormat.of().toHexDigits(digest).getBytes(US_ASCII);
    }

    boolean hasValue(DirectBuffer buffer, int offset, int length) {
        if (valueLength != length) {
            return false;
        }
        for (int i = 0; i < length; i++) {
            if (value[i] != buffer.getByte(offset + i)) {
                return false;
            }
        }
        return true;
    }

    /** Takes a copy as the value. */
    void copyValue(DirectBuffer buffer, int offset, int length) {
        if (isShared || length > value.length || value.length > 2 * length + Long.BYTES) {
            value = new byte[length];
            isShared = false;
        }
        buffer.getBytes(offset, value, 0, length);
        valueLength = length;
        isSummed = false;
        members = null;
    }

    /** Takes the other's value over, and when it expires; the other has none afterwards. */
    void takeValue(Entry other) {
        members = other.members;
        expiresAtMs = other.expiresAtMs;
        value = other.value;
        valueLength = other.valueLength;
        isShared = other.isShared;
        takeSum(other);
        other.isSummed = false;
        other.members = null;
        other.value = NONE;
        other.valueLength = 0;
    }

    /** Appends a copy to the value. */
    void appendValue(DirectBuffer buffer, int offset, int length) {
        putValue(valueLength, buffer, offset, length);
    }

    /** Puts a copy at that place of the value, with zeros before it where the value was shorter. */
    void putValue(int at, DirectBuffer buffer, int offset, int length) {
        wordSum -= sumOf(at, at + length);
        reach(Math.max(valueLength, at + length), at);
        buffer.getBytes(offset, value, at, length);
        wordSum += sumOf(at, at + length);
    }

    void putBit(int at, int mask, boolean isSet) {
        wordSum -= sumOf(at, at + 1);
        reach(Math.max(valueLength, at + 1), at + 1);
        value[at] = (byte) (isSet ? value[at] | mask : value[at] & ~mask);
        wordSum += sumOf(at, at + 1);
    }

    private long sumOf(int from, int to) {
        return isSummed ? Hash64.ofWords(value, valueLength, from, to) : 0;
    }

    /** The bit at that offset; 0 behind the value. */
    int bitAt(long offset) {
        return offset >>> 3 >= valueLength ? 0 : value[(int) (offset >>> 3)] >> (7 - (offset & 7)) & 1;
    }

    /**
     * Makes the value so long, growing its array by half so that many small steps cost little.
     *
     * @param blankTo what is new before that is zero; the caller writes what is behind
     */
    private void reach(int length, int blankTo) {
        if (isShared || length > value.length) {
            byte[] own = new byte[length > value.length ? withRoomToGrow(length) : value.length];
            System.arraycopy(value, 0, own, 0, valueLength);
            value = own;
            isShared = false;
        }
        if (blankTo > valueLength) {
            // A longer value may have been there before.
            Arrays.fill(value, valueLength, blankTo, (byte) 0);
        }
        valueLength = length;
    }

    private int withRoomToGrow(int length) {
        return Math.max(length, (int) Math.min(Integer.MAX_VALUE - 8, value.length * 3L / 2));
    }

    /** Takes members as the value. */
    void takeMembers(Collected collected) {
        members = collected;
        value = NONE;
        valueLength = 0;
        isShared = false;
        isSummed = false;
    }

    /** What the entry takes on the heap with its present value. */
    long computeCost() {
        return HeapCost.ENTRY + key.length + (members == null ? HeapCost.ofArray(value.length) : members.heapBytes);
    }

    /** Length of the value, or of its longest member. */
    int longestValue() {
        return members == null ? valueLength : members.longest;
    }

    /**
     * What the entry adds to the state hash. What the first releases know of it gives the hash that they compute.
     *
     * @param byWords whether every member hashes long strings by their words
     */
    long computeShare(boolean byWords) {
        long content = members == null ? stringHash(byWords) : members.contentHash;
        long ofValue = Hash64.pair(hash, content);
        boolean isReleased = members == null && expiresAtMs == 0 && changedAt == 0;
        return isReleased ? ofValue : Hash64.pair(Hash64.pair(ofValue + type().code(), expiresAtMs), changedAt);
    }

    /** The sum is kept also before it is used, so that the change to it reads no value. */
    private long stringHash(boolean byWords) {
        if (valueLength <= LONGEST_REHASHED) {
            return Hash64.of(value, valueLength);
        }
        if (!isSummed) {
            wordSum = Hash64.ofWords(value, valueLength, 0, valueLength);
            isSummed = true;
        }
        return byWords ? Hash64.pair(wordSum, valueLength) : Hash64.of(value, valueLength);
    }

    /** Whether its share depends on how long strings are hashed. */
    boolean isLongString() {
        return valueLength > LONGEST_REHASHED;
    }
}
