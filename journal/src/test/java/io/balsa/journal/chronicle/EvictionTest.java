package io.balsa.journal.chronicle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import io.balsa.journal.Durability;
import io.balsa.journal.JournalConfig;
import io.balsa.journal.WriteMode;
import io.balsa.journal.disk.GradualDeleter;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Under heavy writes, old segments leave the page cache. */
@SuppressWarnings("NullAway.Init") // each test begins with write
class EvictionTest {
    private static final int SEGMENT = 256 * 1024;
    private static final int SEGMENTS = 4;

    @TempDir
    private Path directory;

    private final Syncs syncs = new Syncs(ForceFile.DATA);
    private final List<PreparedFile> written = new ArrayList<>();
    private FilePool pool;
    private FilesAhead ahead;

    @BeforeEach
    void requireAFileSystemThatEvicts() throws IOException {
        Path probe = Files.write(directory.resolve("probe"), new byte[SEGMENT]);
        try (FileChannel channel = FileChannel.open(probe)) {
            channel.force(false);
        }
        assumeThat(Folios.evict(probe) && !isCached(probe)).isTrue();
    }

    @AfterEach
    void stop() throws IOException {
        if (ahead != null) {
            ahead.stop();
        }
    }

    @ParameterizedTest
    @CsvSource({"0, 4", "262144, 3", "300000, 2", "1048576, 0"})
    void onlyTheNewestSegmentsStay(long cacheSize, int evicted) throws IOException {
        write(WriteMode.MAPPED, Durability.FSYNC, PreparedFile.SLICE, 1, cacheSize);

        assertOldestAreEvicted(evicted);
    }

    @ParameterizedTest
    @CsvSource({
        "MAPPED, FSYNC, 32768, 1",
        "MAPPED, FSYNC, 65536, 50",
        "MAPPED, PAGE_CACHE, 65536, 1",
        "CHANNEL, FSYNC, 65536, 1"
    })
    void lighterLoadsAndOtherModesEvictNothing(WriteMode mode, Durability durability, int syncBytes, long syncMs)
            throws IOException {
        write(mode, durability, syncBytes, syncMs, 0);

        assertOldestAreEvicted(0);
    }

    private void assertOldestAreEvicted(int evicted) throws IOException {
        for (int i = 0; i < SEGMENTS; i++) {
            assertThat(isCached(written.get(i).path())).as("segment %d", i + 1).isEqualTo(i >= evicted);
        }
    }

    @Test
    void anEvictedSegmentThatWasReadAgainIsNotReused() throws IOException {
        write(WriteMode.MAPPED, Durability.FSYNC, PreparedFile.SLICE, 1, SEGMENT);
        Path evicted = written.getFirst().path();

        assertThat(Files.readAllBytes(evicted)).hasSizeGreaterThan(SEGMENT);

        assertThat(isCached(evicted)).isTrue();
        assertThat(pool.recall(evicted)).isNull();
        assertThat(pool.recall(written.getLast().path())).isSameAs(written.getLast());
    }

    /** Returns once the helper has dealt with all segments. */
    private void write(WriteMode mode, Durability durability, int syncBytes, long syncMs, long cacheSize)
            throws IOException {
        JournalConfig config = JournalConfig.of(directory).withSizes(SEGMENT, 4096, 64 * 1024).toBuilder()
                .writeMode(mode)
                .durability(durability)
                .cacheSize(cacheSize)
                .build();
        pool = new FilePool(directory, config.poolSize(), SEGMENT, GradualDeleter.NONE);
        SegmentFiles files = new SegmentFiles(directory, syncs, pool);
        DiskReserve reserve = new DiskReserve(config, pool, syncs);
        ahead = new FilesAhead(files, pool, reserve, Files.createDirectory(files.lifeOf(1)), config, () -> {});
        ahead.start(1);
        for (long segment = 1; segment <= SEGMENTS; segment++) {
            PreparedFile file = ahead.take(segment);
            assertThat(file.tryFillTo(SEGMENT, SEGMENT, PreparedFile.SLICE)).isNull();
            for (int end = syncBytes; end <= SEGMENT; end += syncBytes) {
                file.load().syncs(end, end / syncBytes * syncMs * 1_000_000);
                file.forceRecords(syncs);
            }
            written.add(file);
            pool.remember(file);
            ahead.leave(file);
        }
        PreparedFile last = ahead.take(SEGMENTS + 1);
        ahead.leave(last);
        await().until(() -> !last.channel().isOpen());
    }

    private static boolean isCached(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file);
                Arena arena = Arena.ofConfined()) {
            return channel.map(FileChannel.MapMode.READ_ONLY, 0, SEGMENT, arena).isLoaded();
        }
    }
}
