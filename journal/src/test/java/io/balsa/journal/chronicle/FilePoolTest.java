package io.balsa.journal.chronicle;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.journal.SaysWhySkipped;
import io.balsa.journal.TinyDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** On a file system of two megabytes, what others write there makes the pool smaller. */
@ExtendWith(SaysWhySkipped.class)
class FilePoolTest {
    private static final int FILE = 128 * 1024;

    @TempDir
    private Path directory;

    private TinyDisk disk;

    @BeforeEach
    void mount() throws IOException, InterruptedException {
        disk = TinyDisk.mount(directory.resolve("disk"));
    }

    @AfterEach
    void unmount() throws IOException, InterruptedException {
        disk.unmount();
    }

    private Path purged(int number) throws IOException {
        return Files.write(disk.path().resolve(number + ".cq4"), new byte[FILE]);
    }

    private int pooled() {
        return disk.path().resolve("pool").toFile().list().length;
    }

    @Test
    void thePoolTakesNoMoreThanTheDiskHasFreeBesideIt() throws IOException {
        disk.assumeMounted();
        FilePool pool = new FilePool(disk.path(), 100 * FILE, FILE);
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

        assertThat(new FilePool(directory, FILE, FILE, denied).isEmpty()).isTrue();
        assertThat(new FilePool(directory, FILE, FILE, damaged).isEmpty()).isTrue();
        assertThat(new FilePool(directory, FILE, FILE).isEmpty()).isFalse();
    }

    /** A life that ended before its first segment gives its numbers to the next. */
    @Test
    void aFileOfTheSameNameReplacesNone() throws IOException {
        disk.assumeMounted();
        FilePool pool = new FilePool(disk.path(), 100 * FILE, FILE);
        Path first = Objects.requireNonNull(pool.move(purged(4)));
        Path second = Objects.requireNonNull(new FilePool(disk.path(), 100 * FILE, FILE).move(purged(4)));
        assertThat(second).isNotEqualTo(first);
        assertThat(pooled()).isEqualTo(2);
    }
}
