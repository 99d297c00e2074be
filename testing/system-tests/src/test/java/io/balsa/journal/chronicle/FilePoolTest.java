package io.balsa.journal.chronicle;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.harness.TestDisk;
import io.balsa.journal.disk.GradualDeleter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** On a file system of two megabytes, what others write there makes the pool smaller. */
class FilePoolTest {
    private static final int FILE = 128 * 1024;

    @TempDir
    private Path directory;

    private Path purged(int number) throws IOException {
        return Files.write(directory.resolve("disk/" + number + ".cq4"), new byte[FILE]);
    }

    private int pooled() {
        return directory.resolve("disk/pool").toFile().list().length;
    }

    @Tag("thorough")
    @Test
    void thePoolTakesNoMoreThanTheDiskHasFreeBesideIt() throws IOException {
        TestDisk disk = TestDisk.inMemory(directory.resolve("disk"), 2);
        FilePool pool = new FilePool(disk.path(), 100 * FILE, FILE, GradualDeleter.NONE);
        for (int i = 0; i < 16; i++) {
            Path kept = pool.move(purged(i));
            if (kept != null) {
                pool.add(kept);
            }
        }
        assertThat(pooled()).isBetween(6, 8);

        Files.write(disk.path().resolve("other"), new byte[6 * FILE]);
        pool.trim();
        assertThat(pooled()).isLessThan(6);

        Files.write(
                disk.path().resolve("more"), new byte[(int) disk.path().toFile().getUsableSpace()]);
        pool.trim();
        assertThat(pooled()).isLessThan(3);
    }

    @Test
    void anUnreadablePoolOpensEmpty() throws IOException {
        Files.createFile(Files.createDirectory(directory.resolve("pool")).resolve("1.used"));
        FilePool.Lister denied = _ -> {
            throw new IOException("Permission denied");
        };
        FilePool.Lister damaged = _ -> Stream.generate(() -> {
            throw new UncheckedIOException(new IOException("Input/output error"));
        });

        assertThat(new FilePool(directory, FILE, FILE, GradualDeleter.NONE, denied).isEmpty())
                .isTrue();
        assertThat(new FilePool(directory, FILE, FILE, GradualDeleter.NONE, damaged).isEmpty())
                .isTrue();
        assertThat(new FilePool(directory, FILE, FILE, GradualDeleter.NONE).isEmpty())
                .isFalse();
    }

    /** A life that ended before its first segment gives its numbers to the next. */
    @Tag("thorough")
    @Test
    void aFileOfTheSameNameReplacesNone() throws IOException {
        TestDisk disk = TestDisk.inMemory(directory.resolve("disk"), 2);
        FilePool pool = new FilePool(disk.path(), 100 * FILE, FILE, GradualDeleter.NONE);
        Path first = Objects.requireNonNull(pool.move(purged(4)));
        Path second = Objects.requireNonNull(
                new FilePool(disk.path(), 100 * FILE, FILE, GradualDeleter.NONE).move(purged(4)));
        assertThat(second).isNotEqualTo(first);
        assertThat(pooled()).isEqualTo(2);
    }

    @Test
    void aFileWithAnotherLinkIsNotReused() throws IOException {
        FilePool pool =
                new FilePool(Files.createDirectory(directory.resolve("disk")), 4 * FILE, FILE, GradualDeleter.NONE);
        Path segment = purged(1);
        Path early = Files.createLink(directory.resolve("early"), segment);
        assertThat(pool.move(segment)).isNull();

        Path unlinked = Objects.requireNonNull(pool.move(purged(2)));
        Path linkedInPool = Objects.requireNonNull(pool.move(purged(3)));
        pool.add(unlinked);
        pool.add(linkedInPool);
        Path late = Files.createLink(directory.resolve("late"), linkedInPool);
        assertThat(pool.take()).isEqualTo(unlinked);
        assertThat(pooled()).isOne();
        assertThat(early).hasSize(FILE);
        assertThat(late).hasSize(FILE);
    }
}
