package io.balsa.simulator.example;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** What the documents show is what runs. */
class DocumentTest {
    private static final Path DOCUMENTS = Path.of("../docs");
    private static final Path SOURCES = Path.of("src/test/java/io/balsa/simulator/example");
    private static final int MOST_LINES = 40;

    @Test
    void theTestOfAnOwnStateMachineIsTheOneThatRuns() throws IOException {
        assertThat(Files.readString(DOCUMENTS.resolve("testing.md"))).contains(block("CounterTest"));
        assertThat(block("CounterTest").lines().filter(line -> !line.isBlank() && !line.startsWith("import ")))
                .hasSizeLessThanOrEqualTo(MOST_LINES);
    }

    @Test
    void theStateMachineThatCountsOnceIsTheOneThatRuns() throws IOException {
        assertThat(Files.readString(DOCUMENTS.resolve("retries.md"))).contains(block("OnceCounter"));
    }

    /** Without the package, which a reader's file has not. */
    private static String block(String type) throws IOException {
        String source = Files.readString(SOURCES.resolve(type + ".java"));
        return "```java\n" + source.substring(source.indexOf("import ")) + "```\n";
    }
}
