package io.balsa.redis.store;

import io.balsa.api.ResultWriter;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Objects;
import org.agrona.ExpandableArrayBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Writes one answer, as {@link Result} describes, and never more than the engine sends, so that a command can be refused
 * before it changes anything. Lists are gathered aside, because what was given to a {@link ResultWriter} stays.
 */
final class Answer {
    private static final int INITIAL_LENGTH = 512;
    private static final int LONGEST_KEPT = 1 << 20;
    /** Tag and cursor. */
    private static final int OVERHEAD = 1 + Long.BYTES;

    static final int LONGEST_VARINT = 5;

    private static final VarHandle SCORE =
            MethodHandles.byteArrayViewVarHandle(double[].class, ByteOrder.LITTLE_ENDIAN);

    private int limit;
    private @Nullable ResultWriter result;
    private ExpandableArrayBuffer list = new ExpandableArrayBuffer(INITIAL_LENGTH);
    private int listLength;
    private boolean isCut;
    private final byte[] number = new byte[Long.BYTES];

    /** @param limit bytes of the longest answer; {@code balsa.limits.max-result-length} */
    Answer(int limit) {
        this.limit = limit;
    }

    int limit() {
        return limit;
    }

    /** Of the answers that follow. */
    void limit(int bytes) {
        limit = bytes;
    }

    Answer wrap(ResultWriter result) {
        this.result = result;
        return this;
    }

    void put(byte tag) {
        out().putByte(tag);
    }

    void putInteger(long value) {
        out().putByte(Result.INTEGER).putLong(value);
    }

    /** Answers that the request is malformed, unless it is well formed. */
    boolean refusedUnless(boolean wellFormed) {
        if (!wellFormed) {
            put(Result.MALFORMED);
        }
        return !wellFormed;
    }

    /** Answers that the key has a value of another type, unless it has this one or none. */
    boolean refusedUnless(@Nullable Entry entry, ValueType type) {
        boolean refused = entry != null && entry.type() != type;
        if (refused) {
            put(Result.WRONG_TYPE);
        }
        return refused;
    }

    /** Answers that the old value is too long to be told: it must not be lost, so the command is refused before it changes anything. */
    boolean refusedIfLonger(@Nullable Entry old, int longest) {
        boolean refused = old != null && old.valueLength > longest;
        if (refused) {
            put(Result.OLD_TOO_LONG);
        }
        return refused;
    }

    /** What the elements of a list may take that has so many of so many bytes together. */
    static long lengthOf(long bytes, int count) {
        return bytes + (long) LONGEST_VARINT * count;
    }

    /** Answers that there is too much to tell, when it is more than the command allows. */
    boolean refusedBeyond(int longest, long length) {
        if (length > longest) {
            put(Result.TOO_MANY);
        }
        return length > longest;
    }

    void putValueOrNil(@Nullable Entry entry) {
        if (entry == null) {
            put(Result.NIL);
            return;
        }
        putPart(entry, 0, entry.valueLength);
    }

    void putBytesOrNil(byte @Nullable [] bytes) {
        if (bytes == null) {
            put(Result.NIL);
        } else if (bytes.length > limit - KeyValueStore.ANSWER_OVERHEAD) {
            put(Result.ANSWER_TOO_LARGE);
        } else {
            out().putByte(Result.BYTES).putBytes(bytes, 0, bytes.length);
        }
    }

    /** So many bytes of a value; of none for null. */
    void putPart(@Nullable Entry entry, int from, int length) {
        if (length > limit - KeyValueStore.ANSWER_OVERHEAD) {
            put(Result.ANSWER_TOO_LARGE);
        } else {
            out().putByte(Result.BYTES);
            if (entry != null) {
                out().putBytes(entry.value, from, length);
            }
        }
    }

    void beginList() {
        listLength = 0;
        isCut = false;
        if (list.capacity() > LONGEST_KEPT) {
            list = new ExpandableArrayBuffer(INITIAL_LENGTH);
        }
    }

    /** Whether an element of that length still fits in the list. */
    boolean fits(int length) {
        return listLength + LONGEST_VARINT + length <= limit - OVERHEAD;
    }

    void addNil() {
        list.putByte(listLength++, (byte) 0);
    }

    void add(byte[] bytes, int length) {
        int rest = length + 1;
        while (rest > 0x7f) {
            list.putByte(listLength++, (byte) (rest & 0x7f | 0x80));
            rest >>>= 7;
        }
        list.putByte(listLength++, (byte) rest);
        list.putBytes(listLength, bytes, 0, length);
        listLength += length;
    }

    /** An element of eight bytes, little endian. */
    void add(long value) {
        list.putByte(listLength, (byte) (Long.BYTES + 1));
        list.putLong(listLength + 1, value, ByteOrder.LITTLE_ENDIAN);
        listLength += 1 + Long.BYTES;
    }

    /** Adds an element unless the list becomes too long, which {@link #putWholeList} then says. @return whether it was added */
    boolean addIfFits(byte @Nullable [] bytes) {
        isCut |= !fits(bytes == null ? 0 : bytes.length);
        if (isCut) {
            return false;
        }
        if (bytes == null) {
            addNil();
        } else {
            add(bytes, bytes.length);
        }
        return true;
    }

    boolean addIfFits(double score) {
        return addIfFits(bytesOf(score));
    }

    /** As {@link #add(long)}, unless the list becomes too long. */
    boolean addIfFits(long value) {
        isCut |= !fits(Long.BYTES);
        if (!isCut) {
            add(value);
        }
        return !isCut;
    }

    void putScore(double score) {
        out().putByte(Result.BYTES).putBytes(bytesOf(score), 0, Long.BYTES);
    }

    private byte[] bytesOf(double score) {
        SCORE.set(number, 0, score);
        return number;
    }

    /** The list, or that it would have been too long. */
    void putWholeList() {
        if (isCut) {
            put(Result.ANSWER_TOO_LARGE);
        } else {
            putList();
        }
    }

    void putList() {
        out().putByte(Result.LIST).putBytes(list, 0, listLength);
    }

    void putScan(long cursor) {
        list.putLong(listLength, cursor, ByteOrder.LITTLE_ENDIAN);
        out().putByte(Result.SCAN).putBytes(list, 0, listLength + Long.BYTES);
    }

    private ResultWriter out() {
        return Objects.requireNonNull(result);
    }
}
