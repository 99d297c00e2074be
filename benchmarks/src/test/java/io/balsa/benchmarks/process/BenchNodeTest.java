package io.balsa.benchmarks.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BenchNodeTest {
    @Test
    void waitingForAnswersOccupiesNoCarrier(@TempDir Path folder) throws Exception {
        BenchNode node = new BenchNode(0, List.of("cat"), folder.resolve("log"));
        node.start();
        try {
            assertThat(node.ask("echo")).isEqualTo("echo");

            // These are only the platform threads.
            assertThat(Thread.getAllStackTraces().values().stream().flatMap(Arrays::stream))
                    .anyMatch(frame -> frame.getClassName().equals(BenchNode.class.getName()));
        } finally {
            node.kill();
        }
    }
}
