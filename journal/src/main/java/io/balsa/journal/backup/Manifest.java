package io.balsa.journal.backup;

import io.balsa.api.CommandFeed.Checkpoint;
import io.balsa.internal.security.PrivateFiles;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * What is durable in a backup directory. The file is replaced atomically after the files that it describes were synced. So bytes beyond it are
 * a torn tail, and anything wrong within it is damage. It holds a magic number, a version, these components in their order as
 * {@link DataOutputStream} writes them, and a CRC32C.
 *
 * @param id random; every segment of this backup has it
 * @param cursor the name of this backup's cursor in the cluster
 * @param groups by rising id; one for a cluster of nodes
 */
public record Manifest(long id, String cluster, boolean isOfHosts, String cursor, List<Group> groups) {
    static final String NAME = "backup.manifest";
    static final String NEXT = NAME + ".next";

    private static final long MAGIC = 0x42414c5341424b50L; // BALSABKP
    private static final int VERSION = 1;

    /**
     * The copy of one log.
     *
     * @param next where the feed resumes
     * @param ranges oldest first, with a gap between any two; empty until something is copied
     * @param tailIndex names the segment that is being written; 0 if the next entry begins a new one
     * @param tailLength its durable bytes
     * @param currentAtMs the copy has everything that was committed at this time, by the clock of the backup's machine; 0 if it never had, or has lost files since
     * @param deletedBy an index of the catalogue at which the group no longer existed; 0 while it exists
     */
    public record Group(
            int id,
            String name,
            Checkpoint next,
            List<Range> ranges,
            long tailIndex,
            long tailLength,
            long currentAtMs,
            long deletedBy) {
        Group with(Checkpoint newNext, List<Range> newRanges, long newTailIndex, long newTailLength) {
            return new Group(
                    id, name, newNext, List.copyOf(newRanges), newTailIndex, newTailLength, currentAtMs, deletedBy);
        }
    }

    /**
     * Indexes that can be restored. Times are {@link io.balsa.spi.TimeStamps}.
     *
     * @param base index of the snapshot that it begins with; 0 if it has the log from index 1
     */
    public record Range(long base, long firstTime, long lastIndex, long lastTime) {
        public long firstIndex() {
            return Math.max(1, base);
        }

        boolean contains(long index) {
            return index >= base && index <= lastIndex;
        }
    }

    /** @throws IOException if it is missing or damaged */
    public static Manifest read(Path directory) throws IOException {
        Path file = directory.resolve(NAME);
        byte[] bytes = Files.readAllBytes(file);
        int length = bytes.length - Integer.BYTES;
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
        if (length < Long.BYTES + Integer.BYTES
                || ByteBuffer.wrap(bytes).getInt(length) != checksum(bytes, length)
                || in.readLong() != MAGIC) {
            throw new IOException(
                    file + " is damaged; use another copy of the backup, or restore one of its" + " .snapshot files");
        }
        int version = in.readInt();
        if (version != VERSION) {
            throw new IOException("the backup " + directory + " has format version " + version
                    + "; use the release that wrote it, or a later one");
        }
        return new Manifest(in.readLong(), in.readUTF(), in.readBoolean(), in.readUTF(), readGroups(in));
    }

    private static List<Group> readGroups(DataInputStream in) throws IOException {
        List<Group> groups = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            groups.add(new Group(
                    in.readInt(),
                    in.readUTF(),
                    new Checkpoint(in.readLong(), in.readLong(), in.readLong(), in.readLong()),
                    readRanges(in),
                    in.readLong(),
                    in.readLong(),
                    in.readLong(),
                    in.readLong()));
        }
        return List.copyOf(groups);
    }

    private static List<Range> readRanges(DataInputStream in) throws IOException {
        List<Range> ranges = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            ranges.add(new Range(in.readLong(), in.readLong(), in.readLong(), in.readLong()));
        }
        return List.copyOf(ranges);
    }

    /** Durable on return. */
    void write(Path directory) throws IOException {
        Path next = directory.resolve(NEXT);
        try (FileChannel channel = PrivateFiles.open(
                next, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING)) {
            ByteBuffer bytes = ByteBuffer.wrap(encode());
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            channel.force(true);
        }
        Files.move(next, directory.resolve(NAME), StandardCopyOption.ATOMIC_MOVE);
        GroupFiles.syncDirectory(directory);
    }

    private byte[] encode() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeLong(MAGIC);
        out.writeInt(VERSION);
        out.writeLong(id);
        out.writeUTF(cluster);
        out.writeBoolean(isOfHosts);
        out.writeUTF(cursor);
        out.writeInt(groups.size());
        for (Group group : groups) {
            out.writeInt(group.id);
            out.writeUTF(group.name);
            writeLongs(out, group.next.index(), group.next.term(), group.next.timeMs(), group.next.history());
            out.writeInt(group.ranges.size());
            for (Range range : group.ranges) {
                writeLongs(out, range.base, range.firstTime, range.lastIndex, range.lastTime);
            }
            writeLongs(out, group.tailIndex, group.tailLength, group.currentAtMs, group.deletedBy);
        }
        out.writeInt(checksum(bytes.toByteArray(), bytes.size()));
        return bytes.toByteArray();
    }

    private static void writeLongs(DataOutputStream out, long... values) throws IOException {
        for (long value : values) {
            out.writeLong(value);
        }
    }

    private static int checksum(byte[] bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }

    /** When the copy of every group that exists was last known to be complete, in milliseconds since the epoch; 0 if it never was. */
    public long currentAtMs() {
        return groups.stream()
                .filter(group -> group.deletedBy == 0)
                .mapToLong(Group::currentAtMs)
                .min()
                .orElse(0);
    }
}
