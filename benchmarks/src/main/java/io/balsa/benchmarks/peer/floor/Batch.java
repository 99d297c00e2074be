package io.balsa.benchmarks.peer.floor;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The layout of a batch: a header, then each command behind its length. A reply has the same layout, with results in place of commands and
 * without a checksum. Offsets and lengths are in bytes.
 */
final class Batch {
    /** An int: the length of the whole batch. */
    static final int LENGTH_OFFSET = 0;

    /** An int: the number of commands. A batch without any only carries the commit position. */
    static final int COUNT_OFFSET = 4;

    /** An int: the CRC32C of everything behind the header. */
    static final int CHECKSUM_OFFSET = 8;

    /** An int: the client that gets the reply. */
    static final int CLIENT_OFFSET = 12;

    /** A long: the token of the first command. */
    static final int FIRST_TOKEN_OFFSET = 16;

    /** A long: the leader's commit position when it sent the batch. */
    static final int COMMIT_OFFSET = 24;

    /** With room for the index, term, time and session that a real header has. */
    static final int HEADER_LENGTH = 64;

    /** A result with its length. */
    static final int RESULT_LENGTH = Integer.BYTES + Long.BYTES;

    /** The longest command, whose batch still fits one Aeron message. */
    static final int MAX_PAYLOAD = 120 * 1024;

    private static final int AERON_HEADER_LENGTH = 32;

    private Batch() {}

    /** The longest batch of such commands: one datagram of loopback, unless a single command is longer. */
    static int maxLength(int payload) {
        return Math.max(Endpoint.MTU - AERON_HEADER_LENGTH, HEADER_LENGTH + Integer.BYTES + payload);
    }

    /** The checksum of the batch at that offset. */
    static int checksum(CRC32C crc, ByteBuffer bytes, int offset, int length) {
        crc.reset();
        crc.update(bytes.limit(offset + length).position(offset + HEADER_LENGTH));
        bytes.clear();
        return (int) crc.getValue();
    }
}
