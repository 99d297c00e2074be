package io.balsa.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Surefire ignores a line of its file of exclusions that matches nothing, so a renamed class would silently join the quick build. */
class SlowTestsTest {
    @Test
    void everyListedClassExists() throws IOException {
        List<Path> sources = Repository.modules().stream()
                .map(module -> module.resolve("src/test/java"))
                .toList();

        assertThat(Files.readAllLines(Repository.ROOT.resolve(".ci/slow-tests.txt")))
                .filteredOn(line -> line.endsWith(".java"))
                .isNotEmpty()
                .doesNotHaveDuplicates()
                .allMatch(file -> sources.stream().anyMatch(source -> Files.exists(source.resolve(file))));
    }
}
