package io.balsa.journal.snapshot;

import io.balsa.spi.SnapshotHead;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

/**
 * The bytes of a snapshot file; all numbers are little-endian.
 *
 * <pre>
 * file     preamble, blocks
 * preamble magic (8), format version (4), CRC32C of these 12 bytes (4)
 * block    checksum (4), length of the content (4), section (4), content (1 to 65536)
 * </pre>
 *
 * <p>The checksum of a block is the CRC32C of the checksum before it, in the place of its own, and of all that follows in the block. The
 * first block continues the preamble. So each block vouches for everything before it: one that is missing, swapped, cut or changed does not
 * continue the one before.
 *
 * <p>The sections of version 1, in this order. One without content has no blocks.
 *
 * <pre>
 * 1 head      one block: index, term, cluster time, index of the configuration, id (8 each), configuration (the rest)
 * 2 state     what the state machine wrote
 * 3 sessions  of clients, as io.balsa.internal.statemachine.Session writes them
 * 4 timers    of the state machine, in their order: id, time, number (8 each)
 * 6 held      only in a backup: the entries and events that cursors hold, as io.balsa.internal.restore.HeldFeed writes them
 * 5 end       one block: number of the blocks before it (8), bytes of the whole file (8), the checksum before it (4)
 * </pre>
 *
 * <p>The end repeats the checksum before it so that it can be checked without reading the file. Releases before the one that
 * wrote the first sessions and timers refuse a file that has any.
 */
final class SnapshotFormat {
    static final long MAGIC = 0x504e5341534c4142L; // BALSASNP
    static final int VERSION = 1;
    static final int PREAMBLE_LENGTH = 16;

    static final int BLOCK_HEADER = 12;
    static final int MAX_CONTENT = 64 * 1024;

    static final int HEAD = 1;
    static final int STATE = 2;
    static final int SESSIONS = 3;
    static final int TIMERS = 4;
    static final int END = 5;
    static final int HELD = 6;

    static final int END_LENGTH = BLOCK_HEADER + 20;

    private static final int LENGTH_AT = 4;
    private static final int SECTION_AT = 8;
    private static final int PREAMBLE_CHECKED = 12;
    private static final int HEAD_NUMBERS = 5 * Long.BYTES;

    private SnapshotFormat() {}

    /** Room for one block, or for the preamble. */
    static ByteBuffer buffer() {
        return ByteBuffer.allocate(BLOCK_HEADER + MAX_CONTENT).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Puts the preamble at the start of the buffer. @return its checksum */
    static int putPreamble(ByteBuffer buffer, int version) {
        buffer.putLong(0, MAGIC).putInt(Long.BYTES, version);
        int checksum = checksum(buffer, PREAMBLE_CHECKED);
        buffer.putInt(PREAMBLE_CHECKED, checksum);
        return checksum;
    }

    static boolean hasMagic(ByteBuffer preamble) {
        return preamble.getLong(0) == MAGIC;
    }

    static int version(ByteBuffer preamble) {
        return preamble.getInt(Long.BYTES);
    }

    /** The checksum of a preamble, or the one that would be right if it is not. */
    static int preambleChecksum(ByteBuffer preamble) {
        return checksum(preamble, PREAMBLE_CHECKED);
    }

    static boolean isPreambleIntact(ByteBuffer preamble) {
        return preamble.getInt(PREAMBLE_CHECKED) == preambleChecksum(preamble);
    }

    /**
     * Completes the block whose content lies behind room for its header at the start of the buffer.
     *
     * @param previous checksum of the block before
     * @return its checksum
     */
    static int putHeader(ByteBuffer block, int section, int length, int previous) {
        block.putInt(0, previous).putInt(LENGTH_AT, length).putInt(SECTION_AT, section);
        int checksum = checksum(block, BLOCK_HEADER + length);
        block.putInt(0, checksum);
        return checksum;
    }

    static int blockChecksum(ByteBuffer block) {
        return block.getInt(0);
    }

    static int contentLength(ByteBuffer block) {
        return block.getInt(LENGTH_AT);
    }

    static int section(ByteBuffer block) {
        return block.getInt(SECTION_AT);
    }

    /** Whether a whole block is what was written after the block with the checksum {@code previous}. */
    static boolean continues(ByteBuffer block, int previous) {
        int stored = blockChecksum(block);
        block.putInt(0, previous);
        int found = checksum(block, BLOCK_HEADER + contentLength(block));
        block.putInt(0, stored);
        return found == stored;
    }

    private static int checksum(ByteBuffer bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.array(), 0, length);
        return (int) crc.getValue();
    }

    /** Puts the head where the content of a block belongs. @return its length */
    static int putHead(SnapshotHead head, ByteBuffer block) {
        int length = HEAD_NUMBERS + head.configuration().length;
        if (length > MAX_CONTENT) {
            throw new IllegalArgumentException(
                    "a configuration of " + head.configuration().length + " bytes does not fit into a snapshot header");
        }
        block.clear()
                .position(BLOCK_HEADER)
                .putLong(head.index())
                .putLong(head.term())
                .putLong(head.clusterTimeMs())
                .putLong(head.configurationIndex())
                .putLong(head.id())
                .put(head.configuration());
        return length;
    }

    /** Puts the end where the content of a block belongs, after so many blocks in so many bytes. @return its length */
    static int putEnd(ByteBuffer block, long blocks, long bytes, int previous) {
        block.clear()
                .position(BLOCK_HEADER)
                .putLong(blocks)
                .putLong(bytes + END_LENGTH)
                .putInt(previous);
        return END_LENGTH - BLOCK_HEADER;
    }

    static boolean holdsHead(ByteBuffer content) {
        return content.remaining() >= HEAD_NUMBERS;
    }

    static SnapshotHead readHead(ByteBuffer content) {
        long index = content.getLong();
        long term = content.getLong();
        long clusterTimeMs = content.getLong();
        long configurationIndex = content.getLong();
        long id = content.getLong();
        byte[] configuration = new byte[content.remaining()];
        content.get(configuration);
        return new SnapshotHead(index, term, clusterTimeMs, configurationIndex, configuration, id);
    }
}
