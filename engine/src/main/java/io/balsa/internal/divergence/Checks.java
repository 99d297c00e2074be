package io.balsa.internal.divergence;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.balsa.codec.StateCheckDecoder;
import io.balsa.internal.platform.BufferPool;
import java.util.Arrays;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The newest checks of this replica, oldest first, in the layout in which they are sent. A check has the digest of the entries after
 * {@link #from} up to {@link #index}, and the state machine's hash after them, or 0.
 */
final class Checks {
    static final int LENGTH = StateCheckDecoder.BLOCK_LENGTH;

    /** About a minute of load: a member that is further behind is compared once it has caught up. */
    static final int MAX_COUNT = 64;

    /** The position of no check. */
    static final int NONE = -1;

    private static final int KEPT_ASLEEP = 2;
    private static final int INDEX = StateCheckDecoder.indexEncodingOffset();
    private static final int FROM = StateCheckDecoder.fromIndexEncodingOffset();
    private static final int DIGEST = StateCheckDecoder.digestEncodingOffset();
    private static final int STATE_HASH = StateCheckDecoder.stateHashEncodingOffset();

    private final UnsafeBuffer bytes = BufferPool.emptyBuffer();
    private int count;
    /** One bit for each check, the newest in the lowest: whether its digest covers a command. Not sent. */
    private long withCommands;

    static long index(DirectBuffer checks, int offset) {
        return checks.getLong(offset + INDEX, LITTLE_ENDIAN);
    }

    static long from(DirectBuffer checks, int offset) {
        return checks.getLong(offset + FROM, LITTLE_ENDIAN);
    }

    static long digest(DirectBuffer checks, int offset) {
        return checks.getLong(offset + DIGEST, LITTLE_ENDIAN);
    }

    static long stateHash(DirectBuffer checks, int offset) {
        return checks.getLong(offset + STATE_HASH, LITTLE_ENDIAN);
    }

    DirectBuffer bytes() {
        return bytes;
    }

    int count() {
        return count;
    }

    /** 0 for none. */
    long newestIndex() {
        return count == 0 ? 0 : index(bytes, (count - 1) * LENGTH);
    }

    /** 0 for none. */
    long oldestIndex() {
        return count == 0 ? 0 : index(bytes, 0);
    }

    /** The position of the check at that index, or {@link #NONE}. */
    int find(long index) {
        int position = count - 1;
        while (position >= 0 && index(bytes, position * LENGTH) > index) {
            position--;
        }
        return position >= 0 && index(bytes, position * LENGTH) == index ? position : NONE;
    }

    boolean coversCommands(int position) {
        return (withCommands >>> (count - 1 - position) & 1) != 0;
    }

    /** Adds the newest check, without a state hash. */
    void add(long from, long index, long digest, boolean coversCommands) {
        withCommands = withCommands << 1 | (coversCommands ? 1 : 0);
        keepNewest(MAX_COUNT - 1);
        if (bytes.capacity() == count * LENGTH) {
            resize(Math.clamp(2L * count, KEPT_ASLEEP + 1, MAX_COUNT));
        }
        int offset = count++ * LENGTH;
        bytes.putLong(offset + INDEX, index, LITTLE_ENDIAN);
        bytes.putLong(offset + FROM, from, LITTLE_ENDIAN);
        bytes.putLong(offset + DIGEST, digest, LITTLE_ENDIAN);
        setStateHash(0);
    }

    /** Of the newest check. */
    void setStateHash(long hash) {
        setStateHash(count - 1, hash);
    }

    void setStateHash(int position, long hash) {
        bytes.putLong(position * LENGTH + STATE_HASH, hash, LITTLE_ENDIAN);
    }

    void clear() {
        count = 0;
    }

    /** From now on {@link #add} allocates nothing. */
    void reserve() {
        resize(MAX_COUNT);
    }

    /** Keeps what a sleeping replica needs, and room for the check of its next sleep. */
    void shrink() {
        keepNewest(KEPT_ASLEEP);
        if (bytes.capacity() > (KEPT_ASLEEP + 1) * LENGTH) {
            resize(KEPT_ASLEEP + 1);
        }
    }

    private void keepNewest(int most) {
        if (count > most) {
            System.arraycopy(array(), (count - most) * LENGTH, array(), 0, most * LENGTH);
            count = most;
        }
    }

    private void resize(int checks) {
        bytes.wrap(Arrays.copyOf(array(), checks * LENGTH));
    }

    private byte[] array() {
        return Objects.requireNonNull(bytes.byteArray());
    }
}
