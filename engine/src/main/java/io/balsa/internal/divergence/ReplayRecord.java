package io.balsa.internal.divergence;

import static io.balsa.internal.statemachine.Digest.mix;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The format of {@link io.balsa.spi.Journal#replayRecord}: what a replica has computed, in a header and seven slots.
 *
 * <p>A crash can tear any of them, and a power cut can leave older contents. So each has a checksum, one that is damaged counts as absent, and
 * each is true by itself. The checksums of the slots include the header's code and acceptance, so that a new header voids them.
 *
 * <p>A leader also sends it to a {@link LeaderComparison}, so a release that changes the layout takes new numbers for the digest's format. One thread.
 */
final class ReplayRecord {
    private static final int CODE = 0;
    /** With the flag of a suspect state in the lowest bit. */
    private static final int ACCEPTANCE = 8;

    private static final int HEADER_CHECKSUM = 16;
    private static final int FIRST_SLOT = 24;
    private static final int SLOT_LENGTH = 32;

    /** The first two slots take the last entry by turns, so that a torn write loses only that. */
    private static final int FIRST_BASE = 2;
    /** Four bases: two snapshots are kept, a third may be in progress, and one more may have failed. */
    private static final int POINTS = 6;

    private static final int STATE = POINTS;

    private final MutableDirectBuffer bytes;
    private long code;
    private int acceptance;
    private boolean isSuspect;
    private long salt;
    private int lastSlot;

    /** Running hashes after the entry that ends at an index: of the entries, and of what the state machine produced for them. */
    record Point(long index, long inputs, long outputs) {}

    /** @param format as {@link StateHasher#format} */
    record StateHash(long index, long format, long hash) {}

    ReplayRecord(MutableDirectBuffer bytes) {
        this.bytes = bytes;
        code = word(CODE);
        long flagged = word(ACCEPTANCE);
        salt = mix(mix(1, code), flagged >>> 1);
        boolean isIntact = word(HEADER_CHECKSUM) == mix(salt, flagged);
        acceptance = isIntact ? (int) (flagged >>> 1) : 0;
        isSuspect = !isIntact || (flagged & 1) != 0;
    }

    /** What a record was computed with. The lowest byte is the format of the digest. */
    static long codeOf(long codeVersion, boolean comparesResults) {
        return mix(0, codeVersion) << Byte.SIZE | Reports.digestFormat(comparesResults);
    }

    boolean hasDigestFormat(int format) {
        return (byte) code == format;
    }

    boolean isSuspect() {
        return isSuspect;
    }

    /** Where the hash of the entries begins. Records of other code or of another acceptance have other outputs, and must not look related. */
    long firstInputs() {
        return salt;
    }

    byte[] toBytes() {
        byte[] copy = new byte[bytes.capacity()];
        bytes.getBytes(0, copy);
        return copy;
    }

    /** The highest {@code accept-changed-replay} that the replica has started with. */
    int acceptance() {
        return acceptance;
    }

    /** Whether that code wrote it, and the state was not known to differ from another member's. */
    boolean isOf(long presentCode) {
        return code == presentCode && !isSuspect;
    }

    /** Erases all slots. */
    void reset(long newCode, int newAcceptance) {
        eraseAfter(-1);
        code = newCode;
        acceptance = newAcceptance;
        salt = mix(mix(1, code), acceptance);
        writeHeader();
    }

    void setSuspect(boolean suspect) {
        if (suspect != isSuspect) {
            isSuspect = suspect;
            writeHeader();
        }
    }

    private void writeHeader() {
        long flagged = (long) acceptance << 1 | (isSuspect ? 1 : 0);
        bytes.putLong(CODE, code, LITTLE_ENDIAN);
        bytes.putLong(ACCEPTANCE, flagged, LITTLE_ENDIAN);
        bytes.putLong(HEADER_CHECKSUM, mix(salt, flagged), LITTLE_ENDIAN);
    }

    Stream<Point> points() {
        return IntStream.range(0, POINTS).mapToObj(this::read).filter(Objects::nonNull);
    }

    @Nullable
    StateHash stateHash() {
        return read(STATE) instanceof Point words ? new StateHash(words.index, words.inputs, words.outputs) : null;
    }

    void putLast(long index, long inputs, long outputs) {
        lastSlot ^= 1;
        write(lastSlot, index, inputs, outputs);
    }

    /** A point at which a replay may begin. It replaces the oldest. */
    void putBase(long index, long inputs, long outputs) {
        int oldest = FIRST_BASE;
        for (int slot = FIRST_BASE; slot < POINTS; slot++) {
            if (indexIn(slot) == index) {
                return;
            }
            oldest = indexIn(slot) < indexIn(oldest) ? slot : oldest;
        }
        write(oldest, index, inputs, outputs);
    }

    void putStateHash(long index, long format, long hash) {
        write(STATE, index, format, hash);
    }

    void eraseAfter(long index) {
        for (int slot = 0; slot <= STATE; slot++) {
            if (index < 0 || indexIn(slot) > index) {
                bytes.setMemory(FIRST_SLOT + slot * SLOT_LENGTH, SLOT_LENGTH, (byte) 0);
            }
        }
        lastSlot = indexIn(0) > indexIn(1) ? 0 : 1;
    }

    private long indexIn(int slot) {
        return read(slot) instanceof Point point ? point.index : -1;
    }

    private @Nullable Point read(int slot) {
        int at = FIRST_SLOT + slot * SLOT_LENGTH;
        Point point = new Point(word(at), word(at + Long.BYTES), word(at + 2 * Long.BYTES));
        return word(at + 3 * Long.BYTES) == checksum(point.index, point.inputs, point.outputs) ? point : null;
    }

    private void write(int slot, long index, long second, long third) {
        int at = FIRST_SLOT + slot * SLOT_LENGTH;
        bytes.putLong(at, index, LITTLE_ENDIAN);
        bytes.putLong(at + Long.BYTES, second, LITTLE_ENDIAN);
        bytes.putLong(at + 2 * Long.BYTES, third, LITTLE_ENDIAN);
        bytes.putLong(at + 3 * Long.BYTES, checksum(index, second, third), LITTLE_ENDIAN);
    }

    private long checksum(long index, long second, long third) {
        return mix(mix(mix(salt, index), second), third);
    }

    private long word(int offset) {
        return bytes.getLong(offset, LITTLE_ENDIAN);
    }
}
