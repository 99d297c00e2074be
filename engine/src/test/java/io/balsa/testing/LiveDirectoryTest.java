package io.balsa.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LiveDirectoryTest {
    @TempDir
    private Path root;

    @Test
    void listsAFileWhileAnotherIsRenamed() throws Exception {
        Path group = Files.createDirectory(root.resolve("group"));
        Path snapshot = Files.createFile(group.resolve("1.snapshot"));
        FutureTask<Path> renaming = new FutureTask<>(() -> renameOften(Files.createFile(group.resolve("0.writing"))));
        Thread.ofPlatform().start(renaming);
        do {
            assertThat(LiveDirectory.filesEndingIn(root, ".snapshot")).containsExactly(snapshot);
        } while (!renaming.isDone());

        assertThat(LiveDirectory.files(root)).containsExactly(snapshot, renaming.get());
    }

    private static Path renameOften(Path first) throws IOException {
        Path file = first;
        for (int i = 1; i <= 2000; i++) {
            file = Files.move(file, file.resolveSibling(i + ".writing"));
        }
        return file;
    }

    @Test
    void aMissingRootIsAnError() {
        assertThatThrownBy(() -> LiveDirectory.files(root.resolve("typo")))
                .hasCauseInstanceOf(NoSuchFileException.class);
    }
}
