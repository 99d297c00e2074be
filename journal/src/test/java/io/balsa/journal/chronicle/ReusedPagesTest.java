package io.balsa.journal.chronicle;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReusedPagesTest {
    private static final int PAGE = 4096;
    private static final int LENGTH = 1 << 20;

    @TempDir
    private Path directory;

    /** Whatever the file held, and whatever was written before from the same memory. */
    @Test
    void behindEachRecordThereAreZerosToTheEndOfItsPage() throws IOException {
        byte[] old = new byte[LENGTH];
        Arrays.fill(old, (byte) 1);
        Path used = Files.write(directory.resolve("used"), old);
        Path path = directory.resolve("19700101-000001.cq4");
        ChannelWriter writer = new ChannelWriter(directory, LENGTH, failure -> false);
        PreparedFile file = PreparedFile.reuse(used, 1, path, LENGTH, false);
        Random random = new Random(1);
        try (writer;
                RandomAccessFile reader = new RandomAccessFile(path.toFile(), "r")) {
            writer.roll(file);
            while (writer.end() < LENGTH - 3 * PAGE) {
                int length = 8 * (1 + random.nextInt(random.nextBoolean() ? 20 : PAGE / 4));
                writer.buffer().setMemory(writer.claim(length), length, (byte) 2);
                writer.commit(length);
                int end = writer.end();
                int pageEnd = (end + PAGE - 1) / PAGE * PAGE;
                byte[] rest = new byte[pageEnd - end + 1];
                reader.seek(end - 1L);
                reader.readFully(rest);
                assertThat(rest).startsWith(2).containsOnlyOnce(2).doesNotContain(1);
            }
        } finally {
            file.close(-1);
        }
    }
}
