package io.balsa.internal.host.journal;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.balsa.spi.EntryFrame;
import io.balsa.spi.JournalException;
import io.balsa.spi.JournalRepair.TermStart;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The record format, and a cursor over the records of consecutive blocks. A <em>block</em> is one entry of the underlying journal. A
 * <em>location</em> is a block's index and a record's offset in it, as one number that increases along the log.
 */
final class Records {
    /** The data format, stored in the session field of every block. */
    static final long FORMAT = 19;
    /** The format that has no {@link #ENDS} and no terms in record headers. */
    private static final long FIRST_FORMAT = 10;

    static final int HEADER_LENGTH = 24;
    /** A longer block has only one record, so that every offset fits into a location. */
    static final int MAX_BLOCK_LENGTH = 256 * 1024;

    /** Entry frames. Value: their last index. Extra: the term before the first. */
    static final int ENTRIES = 1;
    /** Entry frames that were copied forward. Value: their last index. Extra: a lower bound for the location of the next entry. */
    static final int COPY = 2;
    /** Value: the first index removed. Extra: the term before it. */
    static final int TRUNCATE = 3;
    /** Value: the term. Extra: the vote. */
    static final int VOTE = 4;
    /** A name in UTF-8, then the content. Value: the length of the name. */
    static final int NOTE = 5;
    /** Value: the new first index. */
    static final int PURGE = 6;
    /** Part of an encoded {@link GroupState}. Value: the offset of the part. Extra: the length of the whole. */
    static final int CHECKPOINT = 7;
    /** Inclusive ranges of deleted group ids, as pairs of int32. */
    static final int TOMBSTONES = 8;
    /** Where logs end; see {@link LogEnds}. Value: the first block that it explains, or 0. Extra: the first block that must be intact for that. */
    static final int ENDS = 9;

    private static final int TYPE_SHIFT = 28;
    private static final int GROUP_OFFSET = 4;
    private static final int VALUE_OFFSET = 8;
    private static final int EXTRA_OFFSET = 16;
    private static final int OFFSET_BITS = 15;

    private final EntryFrame block = new EntryFrame();
    private DirectBuffer buffer = new UnsafeBuffer(0, 0);
    private int limit;
    private int blockEnd;
    private int offset;
    private int nextOffset;

    static long location(long block, int offset) {
        return block << OFFSET_BITS | offset / EntryFrame.ALIGNMENT;
    }

    static long blockOf(long location) {
        return location >>> OFFSET_BITS;
    }

    /** Bytes of a record with header and padding. */
    static int length(int bodyLength) {
        return BitUtil.align(HEADER_LENGTH + bodyLength, EntryFrame.ALIGNMENT);
    }

    /** Writes the type, length and group of a record, and zeroes its padding. */
    static void putHeader(MutableDirectBuffer target, int offset, int type, int groupId, int bodyLength) {
        target.putLong(offset + length(bodyLength) - Long.BYTES, 0);
        target.putInt(offset, type << TYPE_SHIFT | bodyLength, LITTLE_ENDIAN);
        target.putInt(offset + GROUP_OFFSET, groupId, LITTLE_ENDIAN);
    }

    static void putValues(MutableDirectBuffer target, int offset, long value, long extra) {
        target.putLong(offset + VALUE_OFFSET, value, LITTLE_ENDIAN);
        target.putLong(offset + EXTRA_OFFSET, extra, LITTLE_ENDIAN);
    }

    /** Positions the cursor before the first record of these blocks. */
    void wrap(DirectBuffer blocks, int blocksOffset, int length) {
        buffer = blocks;
        limit = blocksOffset + length;
        blockEnd = blocksOffset;
        nextOffset = blocksOffset;
    }

    /** Moves to the next record; false at the end. */
    boolean next() {
        while (nextOffset == blockEnd) {
            if (blockEnd == limit) {
                return false;
            }
            block.wrap(buffer, blockEnd);
            if (block.session() != FORMAT && block.session() != FIRST_FORMAT) {
                throw new JournalException(
                        "entry " + block.index() + " of the journal is not in data format " + FIRST_FORMAT + " or "
                                + FORMAT + "; the directory is not a host's, or a later release wrote it");
            }
            nextOffset = block.offset();
            blockEnd += block.frameLength();
        }
        offset = nextOffset;
        if (blockEnd - offset < HEADER_LENGTH || length(bodyLength()) > blockEnd - offset) {
            throw damaged("a record exceeds its block");
        }
        nextOffset += length(bodyLength());
        return true;
    }

    JournalException damaged(String reason) {
        return new JournalException(
                "entry " + block.index() + " of the host's journal is damaged: " + reason + "; replace this host");
    }

    long location() {
        return location(block.index(), offset - block.offset());
    }

    int type() {
        return buffer.getInt(offset, LITTLE_ENDIAN) >>> TYPE_SHIFT;
    }

    int groupId() {
        return buffer.getInt(offset + GROUP_OFFSET, LITTLE_ENDIAN);
    }

    long value() {
        return buffer.getLong(offset + VALUE_OFFSET, LITTLE_ENDIAN);
    }

    long extra() {
        return buffer.getLong(offset + EXTRA_OFFSET, LITTLE_ENDIAN);
    }

    /** Of an {@link #ENTRIES} or {@link #TRUNCATE} record; {@link TermStart#UNKNOWN} in the first format. */
    long termBefore() {
        return block.session() == FIRST_FORMAT ? TermStart.UNKNOWN : extra();
    }

    long block() {
        return block.index();
    }

    DirectBuffer buffer() {
        return buffer;
    }

    int bodyOffset() {
        return offset + HEADER_LENGTH;
    }

    int bodyLength() {
        return buffer.getInt(offset, LITTLE_ENDIAN) & (1 << TYPE_SHIFT) - 1;
    }
}
