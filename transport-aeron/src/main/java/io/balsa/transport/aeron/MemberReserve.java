package io.balsa.transport.aeron;

import java.io.DataInputStream;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * The space that a node keeps free for its members' links. It is published in the driver's directory, because other nodes and clients
 * on this machine use the same file system.
 *
 * @param missingBytes of links that do not exist at present
 * @param spareBytes for a link that exists twice while its member restarts, or for a new member; nodes share it
 */
record MemberReserve(long missingBytes, long spareBytes) {
    static final String FILE = "reserve";
    static final int LENGTH = 2 * Long.BYTES;
    static final MemberReserve NONE = new MemberReserve(0, 0);
    static final long PUBLISH_EVERY_NS = 10_000_000_000L;

    /** An older file was left by a process that was killed. */
    private static final long MAX_AGE_MS = 30_000;

    long bytes() {
        return missingBytes + spareBytes;
    }

    byte[] encode() {
        return ByteBuffer.allocate(LENGTH)
                .putLong(missingBytes)
                .putLong(spareBytes)
                .array();
    }

    /** The total of all nodes that have their directory there. */
    static MemberReserve in(Path parent) {
        File[] directories = parent.toFile().listFiles((_, name) -> name.startsWith("balsa-"));
        MemberReserve total = NONE;
        for (File directory : directories == null ? new File[0] : directories) {
            MemberReserve one = read(new File(directory, FILE));
            total = new MemberReserve(
                    total.missingBytes + one.missingBytes, Math.max(total.spareBytes, one.spareBytes));
        }
        return total;
    }

    private static MemberReserve read(File file) {
        if (file.length() != LENGTH || System.currentTimeMillis() - file.lastModified() > MAX_AGE_MS) {
            return NONE;
        }
        try (DataInputStream in = new DataInputStream(new FileInputStream(file))) {
            return new MemberReserve(in.readLong(), in.readLong());
        } catch (IOException closedMeanwhile) {
            return NONE;
        }
    }
}
