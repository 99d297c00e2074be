package io.balsa.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.spi.Journal;
import io.balsa.spi.Recovered;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Opens copies of a journal directory, and checks that none of Chronicle Queue's timeouts was waited for. Each such wait leaves a trace:
 * Chronicle takes over the lock in the queue's metadata, or renames a file without a header to {@code .discard}.
 */
final class PromptRecovery {
    private PromptRecovery() {}

    /**
     * Opens and closes a copy.
     *
     * @param scratch where the copy goes; deleted before the return
     */
    static Recovered of(Path moment, Path scratch) {
        Directories.copy(moment, scratch);
        Recovered recovered;
        try (Journal journal = ChronicleJournal.open(Directories.IDENTITY, Directories.config(scratch))) {
            recovered = journal.recovered();
        }
        assertThat(files(scratch, ".discard")).isEmpty();
        for (Path metadata : files(moment, ".cq4t")) {
            Path copy = scratch.resolve(moment.relativize(metadata));
            if (Files.exists(copy)) {
                assertThat(copy).as("metadata of a queue from before the crash").hasSameBinaryContentAs(metadata);
            }
        }
        delete(scratch);
        return recovered;
    }

    private static List<Path> files(Path folder, String suffix) {
        try (Stream<Path> paths = Files.walk(folder)) {
            return paths.filter(path -> path.toString().endsWith(suffix)).toList();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    static void delete(Path folder) {
        try (Stream<Path> paths = Files.walk(folder)) {
            for (Path path : paths.sorted((a, b) -> b.compareTo(a)).toList()) {
                Files.delete(path);
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
