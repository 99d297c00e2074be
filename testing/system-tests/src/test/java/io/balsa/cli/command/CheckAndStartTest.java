package io.balsa.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.process.FreePorts;
import io.balsa.config.BalsaConfig;
import io.balsa.harness.Program;
import io.balsa.internal.security.TestCertificates;
import io.balsa.journal.ChronicleJournal;
import io.balsa.server.cli.BalsaCommand;
import io.balsa.spi.NodeIdentity;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** {@code config check} refuses the files that a start refuses, for the same reason. */
@Tag("thorough")
@Timeout(120)
class CheckAndStartTest {
    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        node host | cluster.members = [{ id = 1, address = "192.0.2.1:9001" }]   | the Raft port would listen on 192.0.2.1:9001
        node host | node { id = 2, address = "[2001:db8::1]:9001" }              | the Raft port would listen on [2001:db8:
        node host | transport.udp.bind-address = "0.0.0.0"                       | the Raft port would listen on 0.0.0.0:
        node host | transport.udp.bind-address = "::"                            | balsa.security.mode = off
        node host | admin.address = "0.0.0.0"                                    | the admin port (balsa.admin.address) would
        node host | cluster.members = [{ id = 1, address = "127.0.0.300:9001" }] | not a valid IP address
        node host | transport.udp.bind-address = "::1::1"                        | not a valid IP address
        node host | admin.address = "127.0.0.300"                                | not a valid IP address
        node      | server.address = "127.0.0.300"                               | not a valid IP address
        node      | limits.max-result-length = 512KiB                            | balsa.server.max-value-length
        node host | transport.links.max-frame-length = 1MiB                      | max-frame-length to at least
        node host | journal.max-record-length = 1MiB                             | does not fit into a record
        node host | security.authorities = ca.pem                                | turns TLS on
        node host | security { certificate = node.conf, authorities = node.conf } | neither PEM nor PKCS#12
        """)
    void bothRefuse(String commands, String setting, String reason) throws IOException {
        assertBothRefuse(commands, "balsa." + setting, reason);
    }

    @Test
    void bothRefuseAnotherMembersCertificate() throws IOException {
        String keys = new TestCertificates(folder, "test").member(2).hocon("require");

        assertBothRefuse("node host", keys, "names member 2");
    }

    @ParameterizedTest
    @CsvSource({"node, 0", "host, " + Integer.MAX_VALUE})
    void bothRefuseAnotherMembersDirectory(String command, int groupId) throws IOException {
        ChronicleJournal.open(new NodeIdentity("test", groupId, 1), BalsaConfig.load(write("")))
                .close();
        assertThat(run("config", "check", "--config", write("").toString())).startsWith("0 ");

        assertBothRefuse(command, "balsa.cluster.name = other", "the journal belongs to");
    }

    @ParameterizedTest
    @CsvSource({"192.0.2.1 db1, 2", "127.0.1.1 db1, 0", "127.0.0.1 another, 2"})
    void aNameCountsAsItsAddress(String hosts, int exitCode) throws IOException {
        List<String> names = List.of("-Djdk.net.hosts.file=" + Files.writeString(folder.resolve("hosts"), hosts));
        Path file = write("balsa.cluster.members = [{ id = 1, address = \"db1:9001\" }]");

        assertThat(Program.java(names, BalsaCommand.class, "config", "check", "--config", file)
                        .run(exitCode))
                .contains(exitCode == 0 ? "is valid" : "the Raft port would listen on");
    }

    @Test
    void aDefaultTakesAListFromTheEnvironment() throws IOException {
        Files.writeString(folder.resolve("reference.conf"), "balsa.security.feed-readers = ${?READERS[]}");
        String classPath = folder + File.pathSeparator + System.getProperty("java.class.path");

        assertThat(Program.plainJava(
                                "-cp", classPath, BalsaCommand.class.getName(), "config", "show", "--config", write(""))
                        .env("READERS_0", "audit")
                        .env("READERS_1", "backup")
                        .run(0))
                .contains("[\"audit\",\"backup\"]");
    }

    private void assertBothRefuse(String commands, String settings, String reason) throws IOException {
        assertThat(run("config", "check", "--config", write(settings).toString()))
                .startsWith("2 ")
                .contains(reason);
        for (String command : commands.split(" ", -1)) {
            String own = commands.contains(" ") ? "\nbalsa.journal.directory = " + command : "";
            assertThat(run(command, "--config", write(settings + own).toString()))
                    .as(command)
                    .startsWith("2 ")
                    .contains(reason);
        }
    }

    private Path write(String settings) throws IOException {
        String valid = """
            balsa.cluster { name = test, members = [{ id = 1, address = "127.0.0.1:%d" }] }
            balsa { node.id = 1, server.port = 0, journal.directory = data, transport.driver.directory = "%s" }
            """.formatted(FreePorts.udp(1).getFirst(), folder);
        return Files.writeString(folder.resolve("node.conf"), valid + settings);
    }

    /** The exit code, and then the output. */
    private static String run(String... arguments) {
        StringWriter out = new StringWriter();
        CommandLine line = RootCommand.commandLine();
        line.setOut(new PrintWriter(out, true));
        line.setErr(new PrintWriter(out, true));
        return line.execute(arguments) + " " + out;
    }
}
