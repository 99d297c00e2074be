package io.balsa.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.internal.security.TestCertificates;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import tools.jackson.databind.json.JsonMapper;

/** What a node would make of its file. */
class ConfigCommandTest {
    private static final String RIGHT = """
        balsa.cluster { name = test, members = [{ id = 1, address = "127.0.0.1:1" }] }
        balsa.node.id = 1
        """;

    @TempDir
    private Path folder;

    private final StringWriter out = new StringWriter();

    private int run(String text, String... arguments) throws IOException {
        Path file = Files.writeString(folder.resolve("node.conf"), text);
        CommandLine line = RootCommand.commandLine();
        line.setOut(new PrintWriter(out, true));
        line.setErr(new PrintWriter(out, true));
        String[] all = new String[arguments.length + 3];
        all[0] = "config";
        System.arraycopy(arguments, 0, all, 1, arguments.length);
        all[all.length - 2] = "--config";
        all[all.length - 1] = file.toString();
        return line.execute(all);
    }

    @Test
    void aRightFileIsSaidToBe() throws IOException {
        assertThat(run(RIGHT, "check")).isZero();
        assertThat(out.toString()).contains("is valid: node 1 of test, 4 values set");
    }

    @Test
    void everyErrorOfAWrongOneIsTold() throws IOException {
        assertThat(run(RIGHT + "balsa.server.prot = 1\nbalsa.raft.election-timeout = 5\n", "check"))
                .isEqualTo(2);
        assertThat(out.toString()).contains("node.conf:3", "balsa.server.port", "node.conf:4");
    }

    @Test
    void aKeyOutsideBalsaIsWrongUnlessItMayBeTheApplications() throws IOException {
        assertThat(run(RIGHT + "security { mode = require }", "check")).isEqualTo(2);
        assertThat(run(RIGHT + "server.port = 8080", "check")).isZero();
        assertThat(out.toString()).contains("write balsa.security.mode", "write balsa.server.port");
    }

    /** The application may have defaults for the section, which no command sees. */
    @Test
    void onlyTheCheckRefusesAKeyOutsideBalsa() throws IOException {
        assertThat(run(RIGHT + "limits.max-clients = 5", "show")).isZero();
        assertThat(run(RIGHT + "limits.max-clients = 5", "check")).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"node-2", "shop audit"})
    void anUnclearDeniedNameIsRefused(String name) throws IOException {
        String secure = RIGHT + new TestCertificates(folder, "test").member(1).hocon("require");

        assertThat(run(secure + "balsa.security.denied = [" + name + "]", "check"))
                .isEqualTo(2);

        assertThat(out.toString()).contains("balsa.security.denied: ", "\"client:" + name + "\"");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        server.client-certificates = required   | server.client-certificates = optional
        admin.names = "db1, db2:9187"           | admin.names = "db1, db2"
        loop.idle-yields = 5                    | loop.profile = low-latency
        loop { idle-spins = 5, profile = low-latency } | loop.profile = balanced
        transport.driver.idle = spin            | transport.driver.mode = dedicated
        transport.driver { bytes-per-poll = 2MiB, mode = dedicated } | transport.driver.mode = embedded
        journal { max-sync-delay = 2ms, durability = page-cache }    | journal.durability = fsync
        journal { cache-size = 1GiB, write-mode = channel }          | journal.write-mode = mapped
        """)
    void aValueThatAnotherMakesUselessIsReported(String line, String remedy) throws IOException {
        assertThat(run(RIGHT + "balsa." + line, "check")).isZero();
        assertThat(out.toString()).containsOnlyOnce("node.conf:3: ").contains("no effect");

        out.getBuffer().setLength(0);
        assertThat(run(RIGHT + "balsa." + line + "\nbalsa." + remedy, "check")).isZero();
        assertThat(out.toString()).doesNotContain("no effect");
    }

    @Test
    void aCommentInTheDriversDirectoryOrInAPasswordIsWrong() throws IOException {
        String cut = "balsa.transport.driver.directory = /dev/shm//a\nbalsa.security.password = hunter#2";

        assertThat(run(RIGHT + cut, "check")).isEqualTo(2);

        assertThat(out.toString())
                .contains("directory: // begins a comment", "password: # begins a comment")
                .doesNotContain("hunter");
    }

    @Test
    void whatOnlyFitsAloneIsWrong() throws IOException {
        assertThat(run(RIGHT + "balsa.server.port = 7001\nbalsa.limits.max-result-length = 512KiB\n", "check"))
                .isEqualTo(2);
        assertThat(run(RIGHT + "balsa.journal.max-record-length = 1MiB\n", "check"))
                .isEqualTo(2);
        assertThat(out.toString()).contains("balsa.server.max-value-length", "balsa.limits.max-command-length");
    }

    @Test
    void eachValueSaysWhereItComesFrom() throws IOException {
        System.setProperty("balsa.server.port", "7009");
        try {
            assertThat(run(RIGHT, "show")).isZero();
        } finally {
            System.clearProperty("balsa.server.port");
        }
        assertThat(out.toString())
                .containsPattern("(?m)^balsa.node.id +\\S*node.conf:2 +1$")
                .containsPattern("(?m)^balsa.server.port +system property +\"?7009\"?$")
                .containsPattern("(?m)^balsa.raft.election-timeout +default +\"?500ms\"?$");
    }

    @Test
    void onlyWhatWasSetInJson() throws IOException {
        assertThat(run(RIGHT, "show", "--set", "--output", "json")).isZero();
        assertThat(out.toString())
                .startsWith("[{")
                .contains("\"key\":\"balsa.node.id\"")
                .doesNotContain("default\"");
    }

    @Test
    void bothVerdictsInJson() throws IOException {
        assertThat(run(RIGHT, "check", "--output", "json")).isZero();
        assertThat(out.toString())
                .isEqualToIgnoringNewLines(
                        "{\"isRight\":true,\"nodeId\":1,\"cluster\":\"test\",\"valuesSet\":4,\"errors\":[]}");
        out.getBuffer().setLength(0);
        assertThat(run(RIGHT + "balsa.server.prot = 1\nbalsa.raft.election-timeout = 5\n", "check", "--output", "json"))
                .isEqualTo(2);
        ConfigCommand.Verdict wrong = new JsonMapper().readValue(out.toString(), ConfigCommand.Verdict.class);
        assertThat(wrong.isRight()).isFalse();
        assertThat(wrong.errors()).hasSize(2);
        assertThat(wrong.errors().getFirst()).contains("node.conf:3", "balsa.server.port");
    }

    /** Else it would keep its journal in the default directory. */
    @Test
    void aNodeOfTheServerRefusesAnUnknownSection() throws IOException {
        Path file = Files.writeString(folder.resolve("node.conf"), RIGHT + "balsa.storage.directory = disk\n");
        CommandLine line = RootCommand.commandLine();
        line.setErr(new PrintWriter(out, true));

        assertThat(line.execute("node", "--config", file.toString())).isEqualTo(2);
        assertThat(out.toString()).contains("balsa.storage", "is not a known key");
    }

    @Test
    void anEmbeddersSectionsAreIgnoredWithANote() throws IOException {
        assertThat(run(RIGHT + "balsa.book.depth = 5\nbook.depth = 6\n", "check"))
                .isZero();
        assertThat(out.toString()).contains("balsa.book is not a section of Balsa, and is ignored", "4 values set");
        assertThat(run(RIGHT + "balsa.book.depth = 5\nbalsa.jurnal.directory = x\n", "check"))
                .isEqualTo(2);
        assertThat(out.toString()).contains("balsa.jurnal: is not a known key");
    }

    @Test
    void theRulesOfTheRedisServerDoNotFailAnEmbeddersFile() throws IOException {
        assertThat(run(RIGHT + "balsa { admin.port = 7101, limits.max-result-length = 512KiB }", "check"))
                .isZero();
        assertThat(out.toString()).contains("is valid", "but balsa node does not", "balsa.server.max-value-length");
    }
}
