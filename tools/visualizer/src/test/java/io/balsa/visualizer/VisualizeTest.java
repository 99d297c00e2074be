package io.balsa.visualizer;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        --port                  | --port needs a value
        --port 65536            | --port needs a number from 0 to 65535, not '65536'
        --port=many             | --port needs a number from 0 to 65535, not 'many'
        --scenario no-such-file | --scenario: cannot read no-such-file
        --plan seed=1 data      | show either journals or a run
        """)
    void wrongUsageIsOneLineAndExitCodeTwo(String arguments, String message) throws InterruptedException {
        assertThat(run(arguments.split(" "))).isEqualTo(2);
        assertThat(told()).isEqualTo("balsa: " + message + "\n");
    }

    @Test
    void whatIsNoOptionGetsTheNearest() throws InterruptedException {
        assertThat(run("--prt", "1")).isEqualTo(2);
        assertThat(told()).contains("did you mean '--port'?");
    }
}
