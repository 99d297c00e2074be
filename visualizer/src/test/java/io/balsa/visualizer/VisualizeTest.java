package io.balsa.visualizer;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code balsa visualize} before it serves anything. */
class VisualizeTest {
    @TempDir
    private Path folder;

    private final ByteArrayOutputStream told = new ByteArrayOutputStream();

    private int run(String... arguments) throws InterruptedException {
        PrintStream err = new PrintStream(told, true, StandardCharsets.UTF_8);
        return Visualize.run(err, err, arguments);
    }

    private String told() {
        return told.toString(StandardCharsets.UTF_8);
    }

    @Test
    void saysThatItReadsJournalsAndWhichItCannot() throws InterruptedException {
        assertThat(run(folder.toString())).isEqualTo(2);
        assertThat(told()).startsWith("reading the journals").contains(folder.toString());
    }

    @Test
    void whatIsNoOptionGetsTheNearest() throws InterruptedException {
        assertThat(run("--prt", "1")).isEqualTo(2);
        assertThat(told()).contains("did you mean '--port'?");
    }
}
