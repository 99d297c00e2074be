package io.balsa.journal.chronicle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.journal.Durability;
import io.balsa.journal.JournalConfig;
import io.balsa.journal.WriteMode;
import io.balsa.journal.disk.GradualDeleter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A busy node has several new files ready by the time that it purges one. */
@SuppressWarnings("NullAway.Init") // each test begins with makeSeveralFiles
class FilesAheadTest {
    private static final int SEGMENT = 256 * 1024;

    @TempDir
    private Path directory;

    private FilePool pool;
    private SegmentFiles files;
    private FilesAhead ahead;
    private long used;

    private void makeSeveralFiles(Durability durability) throws IOException {
        makeSeveralFiles(durability, WriteMode.CHANNEL);
    }

    private void makeSeveralFiles(Durability durability, WriteMode mode) throws IOException {
        JournalConfig config =
                JournalConfig.of(directory).withSizes(SEGMENT, 4096, 64 * 1024).withDurability(durability).toBuilder()
                        .writeMode(mode)
                        .build();
        pool = new FilePool(directory, config.poolSize(), SEGMENT, GradualDeleter.NONE);
        Syncs syncs = new Syncs(ForceFile.DATA);
        files = new SegmentFiles(directory, syncs, pool);
        DiskReserve reserve = new DiskReserve(config, pool, syncs);
        ahead = new FilesAhead(files, pool, reserve, Files.createDirectory(files.lifeOf(1)), config, () -> {});
        ahead.start(1);
        await().until(() -> {
            writeFast();
            return files.segments().size() == FilesAhead.MOST_FILES;
        });
    }

    @AfterEach
    void stop() throws IOException {
        ahead.stop();
    }

    private void writeFast() {
        used += 1000L * SEGMENT;
        ahead.used(used);
    }

    private Path purged() throws IOException {
        return Objects.requireNonNull(
                pool.move(Files.write(files.lifeOf(1).resolve("purged"), new byte[SEGMENT + SEGMENT / 4])));
    }

    private void offer(Path file) {
        pool.add(file);
        writeFast();
        await().until(pool::isEmpty);
    }

    private List<Boolean> whichOfTheNextAreReused() throws IOException {
        List<Boolean> reused = new ArrayList<>();
        for (long segment = 1; segment <= 4; segment++) {
            PreparedFile file = ahead.take(segment);
            assertThat(files.find(segment)).isEqualTo(file.path()).exists();
            reused.add(file.isReused());
            file.close(-1);
            file.unmap();
        }
        return reused;
    }

    @ParameterizedTest
    @EnumSource
    void purgedFilesAreWrittenBeforeNewOnes(WriteMode mode) throws IOException {
        makeSeveralFiles(Durability.PAGE_CACHE, mode);
        offer(purged());
        offer(purged());

        assertThat(whichOfTheNextAreReused()).containsExactly(false, true, true, false);
    }

    /** A record would be acknowledged in a file whose name a power cut can take. */
    @Test
    void withFsyncNoFileIsExchanged() throws IOException {
        makeSeveralFiles(Durability.FSYNC);
        pool.add(purged());

        ahead.take(1).close(-1);
        await().until(() -> {
            writeFast();
            return pool.isEmpty();
        });

        for (long segment = 2; segment <= FilesAhead.MOST_FILES + 1; segment++) {
            PreparedFile file = ahead.take(segment);
            assertThat(file.isReused()).isEqualTo(segment > FilesAhead.MOST_FILES);
            file.close(-1);
        }
    }

    /** Its pages would be read into large folios, and each sync would write a whole one. */
    @Test
    void withFsyncAnUnknownFileIsNotMappedAgain() throws IOException {
        makeSeveralFiles(Durability.FSYNC, WriteMode.MAPPED);
        Path unknown = purged();
        pool.add(unknown);

        for (long segment = 1; segment <= FilesAhead.MOST_FILES + 1; segment++) {
            PreparedFile file = ahead.take(segment);
            assertThat(file.isReused()).isFalse();
            file.close(-1);
            file.unmap();
        }
        assertThat(unknown).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void withFsyncAFileIsMappedAgainOnlyIfItsPagesAreCached(boolean isCached) throws IOException {
        makeSeveralFiles(Durability.FSYNC, WriteMode.MAPPED);
        PreparedFile full = PreparedFile.create(0, files.lifeOf(1).resolve("full"), SEGMENT + SEGMENT / 4, true);
        if (isCached) {
            assertThat(full.tryFillTo(SEGMENT, SEGMENT, PreparedFile.SLICE)).isNull();
        } else {
            // A hole has no pages.
            full.skipTo(SEGMENT);
        }
        assertReuse(full, isCached);
    }

    @ParameterizedTest
    @CsvSource({"4096, 500, true", "4096, 500000, false", "65536, 500, true", "65536, 500000, true"})
    void aFileOfSinglePagesIsNotReusedForLargeSyncs(int folio, int syncBytes, boolean isReused) throws IOException {
        makeSeveralFiles(Durability.FSYNC, WriteMode.MAPPED);
        for (int sync = 1; sync <= 100; sync++) {
            ahead.syncSize().syncs(sync * syncBytes);
        }
        PreparedFile full = PreparedFile.create(0, files.lifeOf(1).resolve("full"), SEGMENT + SEGMENT / 4, true);
        assertThat(full.tryFillTo(SEGMENT, SEGMENT, folio)).isNull();

        assertReuse(full, isReused);
    }

    private void assertReuse(PreparedFile full, boolean isReused) throws IOException {
        full.close(-1);
        pool.remember(full);
        pool.add(Objects.requireNonNull(pool.move(full.path())));

        for (long segment = 1; segment <= FilesAhead.MOST_FILES + 1; segment++) {
            PreparedFile file = ahead.take(segment);
            assertThat(file.isReused()).isEqualTo(isReused && segment > FilesAhead.MOST_FILES);
            file.close(-1);
            file.unmap();
        }
    }

    /** A folder that is not empty can be neither written nor deleted. */
    @Test
    void anExchangeThatFailsLeavesNoGap() throws IOException {
        makeSeveralFiles(Durability.PAGE_CACHE);
        Path useless = Files.createDirectory(directory.resolve("useless"));
        Files.createFile(useless.resolve("content"));
        Files.createDirectory(directory.resolve("pool"));

        offer(useless);

        assertThat(whichOfTheNextAreReused()).containsExactly(false, false, false, false);
    }
}
