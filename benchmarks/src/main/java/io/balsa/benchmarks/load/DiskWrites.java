package io.balsa.benchmarks.load;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The counters of a Linux block device, which include the file system's own writes and those of all other processes.
 *
 * @param syncs flush requests; the kernel merges concurrent ones, and sends none to a disk without a volatile cache
 */
record DiskWrites(long bytes, long syncs) {
    private static final int SECTOR_BYTES = 512;
    private static final int SECTORS_WRITTEN = 6;
    private static final int FLUSHES = 15;

    /** Of the disk that holds the directory; null if it has no counters, as on tmpfs or in an overlay. */
    static @Nullable DiskWrites under(Path directory) throws IOException {
        Path device = Path.of("/sys/dev/block", deviceName((Long) Files.getAttribute(directory, "unix:dev")));
        // Flushes are counted only for the whole disk.
        Path stat = device.resolve(Files.exists(device.resolve("partition")) ? "../stat" : "stat");
        return Files.isReadable(stat) ? parse(Files.readString(stat)) : null;
    }

    /** The major and minor number in a {@code dev_t}. */
    static String deviceName(long device) {
        return ((device >> 8) & 0xfff) + ":" + ((device & 0xff) | ((device >> 12) & 0xfff00));
    }

    /** Returns null for a kernel that does not count flushes. */
    static @Nullable DiskWrites parse(String stat) {
        String[] fields = stat.strip().split(" +", -1);
        return fields.length <= FLUSHES
                ? null
                : new DiskWrites(
                        SECTOR_BYTES * Long.parseLong(fields[SECTORS_WRITTEN]), Long.parseLong(fields[FLUSHES]));
    }

    DiskWrites since(DiskWrites earlier) {
        return new DiskWrites(bytes - earlier.bytes, syncs - earlier.syncs);
    }
}
