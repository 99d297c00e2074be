package io.balsa.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.survey.RedisSettings;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command line without the bundled server and its Redis module. */
class StandaloneTest {
    private final StringWriter out = new StringWriter();

    @Test
    void itHasOnlyTheOperatorsCommands() {
        assertThat(RootCommand.commandLine().getSubcommands())
                .containsKeys("status", "backup", "host", "doctor")
                .doesNotContainKeys("node", "demo");
        assertThat(run("host", "--config", "host.conf")).isEqualTo(2);
        assertThat(out.toString()).contains("needs balsa-redis");
    }

    @Test
    void itReadsTheFileOfAServerToo(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("node.conf"), """
            balsa.cluster { name = test, members = [{ id = 1, address = "127.0.0.1:1" }] }
            balsa { node.id = 1, admin.port = 7101, server.port = 7001 }
            """);

        assertThat(run("config", "check", "--config", file.toString()))
                .as("%s", out)
                .isZero();
        assertThat(out.toString()).contains("balsa.server is not a section", "is valid");
        assertThat(RedisSettings.of(NodeFile.load(file)).isSet()).isFalse();
    }

    private int run(String... arguments) {
        PrintWriter writer = new PrintWriter(out, true);
        return RootCommand.commandLine().setOut(writer).setErr(writer).execute(arguments);
    }
}
