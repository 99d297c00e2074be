package io.balsa.journal.scrub;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.journal.disk.DiskScheduler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DirectFileTest {
    /** Every file system refuses it, as some refuse O_DIRECT. */
    private static final OpenOption UNSUPPORTED = new OpenOption() {};

    private final byte[] content = new byte[3 * DirectFile.READ_BYTES + 1234];
    private final List<Integer> reads = new ArrayList<>();
    private final Random random = new Random(1);
    private Path file = Path.of("");

    @BeforeEach
    void write(@TempDir Path directory) throws IOException {
        random.nextBytes(content);
        file = Files.write(directory.resolve("file"), content);
    }

    private DirectFile open(boolean isDirect) throws IOException {
        return isDirect
                ? DirectFile.open(file, reads::add, DiskScheduler.NONE)
                : DirectFile.open(file, UNSUPPORTED, reads::add, DiskScheduler.NONE);
    }

    private ByteBuffer expected(int position, int length) {
        return ByteBuffer.wrap(content, position, Math.min(length, content.length - position));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anyRangeIsReadInShortReads(boolean isDirect) throws IOException {
        try (DirectFile direct = open(isDirect)) {
            for (int i = 0; i < 60; i++) {
                int position = random.nextInt(content.length + 1);
                int length = random.nextInt(1 << random.nextInt(21));
                assertThat(direct.read(position, length)).isEqualTo(expected(position, length));
            }
        }
        assertThat(reads).isNotEmpty().allMatch(length -> length <= DirectFile.READ_BYTES);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSequentialReaderGetsEachByteOnce(boolean isDirect) throws IOException {
        try (DirectFile direct = open(isDirect)) {
            for (int position = 0; position < content.length; position += 50_001) {
                assertThat(direct.read(position, 70_000)).isEqualTo(expected(position, 70_000));
            }
        }
        long blockSize = Files.getFileStore(file).getBlockSize();
        assertThat(reads.stream().mapToLong(length -> length).sum())
                .isBetween((long) content.length, content.length + blockSize);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFileThatIsCutEndsEarly(boolean isDirect) throws IOException {
        try (DirectFile direct = open(isDirect);
                FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(1001);

            assertThat(direct.read(1000, 100)).isEqualTo(expected(1000, 1));
            assertThat(direct.read(DirectFile.READ_BYTES, 100).remaining()).isZero();
        }
    }

    @Test
    void aMissingFileIsReportedAsSuch() throws IOException {
        Files.delete(file);

        assertThatThrownBy(() -> open(true)).isInstanceOf(NoSuchFileException.class);
    }
}
