package io.balsa.journal.chronicle;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.journal.JournalConfig;
import io.balsa.journal.WriteMode;
import io.balsa.journal.disk.GradualDeleter;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A journal starts on a disk of 5 MB/s, and writes as fast as that allows. Nodes and hosts have the same store. */
@Tag("thorough")
class NarrowDiskTest {
    private static final int SEGMENT = 24 << 20;
    private static final long NS_PER_BYTE = 200;
    private static final int SMALL_SYNC = 32 * 1024;

    @TempDir
    private Path directory;

    private final Disk disk = new Disk();

    /** Takes as long as the bytes of a sync need, one sync at a time, and counts them. */
    private static final class Disk implements ForceFile {
        private final ReentrantLock busy = new ReentrantLock(true);
        private volatile @Nullable PreparedFile current;
        private volatile @Nullable FilesAhead files;
        private volatile long used;
        private long syncedRecords;
        private long syncedOfCurrent;
        private long syncedOfNext;
        private volatile long written;

        @Override
        public void force(FileChannel channel) {
            write(channel, false);
        }

        @Override
        public void forceSpace(FileChannel channel) {
            write(channel, true);
        }

        private void write(FileChannel channel, boolean isSpace) {
            busy.lock();
            try {
                long bytes = dirtyBytes(channel, isSpace);
                written += bytes;
                long endNs = System.nanoTime() + bytes * NS_PER_BYTE;
                while (endNs - System.nanoTime() > 0) {
                    LockSupport.parkNanos(endNs - System.nanoTime());
                }
            } finally {
                busy.unlock();
            }
        }

        private long dirtyBytes(FileChannel channel, boolean isSpace) {
            long bytes = 0;
            if (current instanceof PreparedFile file && file.channel().equals(channel)) {
                long end = used;
                // A write through the channel allocates only for itself.
                long extent = file.isMapped() || isSpace ? Math.max(end, file.filled()) : end;
                bytes = end - syncedRecords + Math.max(0, extent - Math.max(end, syncedOfCurrent));
                syncedRecords = end;
                syncedOfCurrent = Math.max(syncedOfCurrent, extent);
            } else if (files instanceof FilesAhead ahead && ahead.next() instanceof PreparedFile next) {
                bytes = next.filled() - syncedOfNext;
                syncedOfNext += bytes;
            }
            return bytes;
        }
    }

    /** A restart of any member makes the syncs of all small for a while. In the second half of a segment, the next one then lacks many zeros. */
    @ParameterizedTest
    @CsvSource({"MAPPED, 32768", "MAPPED, 200000", "CHANNEL, 32768"})
    void recordsGetMostOfTheBandwidth(WriteMode mode, int firstSyncs) throws IOException {
        JournalConfig config = JournalConfig.of(directory).withSizes(SEGMENT, 1 << 20, 4 << 20).toBuilder()
                .writeMode(mode)
                .build();
        FilePool pool = new FilePool(directory, config.poolSize(), SEGMENT, GradualDeleter.NONE);
        Syncs syncs = new Syncs(disk);
        SegmentFiles segments = new SegmentFiles(directory, syncs, pool);
        DiskReserve reserve = new DiskReserve(config, pool, syncs);
        Path life = Files.createDirectory(segments.lifeOf(1));
        FilesAhead files = new FilesAhead(segments, pool, reserve, life, config, () -> {});
        SpaceAhead space = new SpaceAhead("test", files, syncs, reserve, config, () -> {});
        files.start(1);
        space.start();
        PreparedFile file = files.take(1);
        disk.files = files;
        disk.current = file;
        int end = 0;
        try {
            space.begin(file, SEGMENT);
            while (end < SEGMENT - (1 << 20)) {
                end += end < SEGMENT * 3 / 4 ? firstSyncs : SMALL_SYNC;
                space.require(file, end);
                disk.used = end;
                space.syncs();
                file.forceRecords(syncs);
            }
        } finally {
            space.stop();
            files.stop();
            file.unmap();
            file.close(-1);
        }

        assertThat((double) end / disk.written).isGreaterThan(0.85);
    }
}
