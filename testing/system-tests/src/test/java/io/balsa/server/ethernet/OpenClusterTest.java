package io.balsa.server.ethernet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.cli.process.JavaCommand;
import io.balsa.harness.Program;
import io.balsa.internal.security.TestCertificates;
import io.balsa.server.cli.BalsaCommand;
import io.balsa.server.cluster.TestNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member with a network address and no TLS mode, and a stranger on another machine. */
@Tag("thorough")
@Timeout(300)
class OpenClusterTest {
    private static final String ADDRESS = "192.0.2.1:9001";

    @TempDir
    private Path directory;

    private final Ethernet network = new Ethernet(2);

    @BeforeAll
    static void requireNamespaces() {
        assumeTrue(Ethernet.isPossible(), "needs root, ip, nft, ethtool and tcpdump");
    }

    @BeforeEach
    void build() {
        network.build();
    }

    @AfterEach
    void close() {
        network.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"node", "host"})
    void itDoesNotStartUntilTlsIsTurnedOff(String command) throws IOException {
        try (Program member = start(command, "")) {
            member.await("a refusal or a start", () -> member.output().matches("(?s).*(mode = off|metrics on).*"));
            assertThat(member.output()).contains(ADDRESS, "balsa cert", "balsa.security.mode = off");
            member.assertExit(2);
        }
        try (Program member = start(command, "balsa.security.mode = off")) {
            member.awaitOutput("metrics on");
            assertThat(askAsStranger()).contains("healthy");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"node", "host"})
    void certificatesKeepTheStrangerOut(String command) throws IOException {
        String keys = new TestCertificates(directory, "open").member(1).hocon("off");
        try (Program member = start(command, keys.replace("mode = off,", ""))) {
            member.awaitOutput("metrics on");
            assertThat(askAsStranger()).contains("requires TLS");
        }
    }

    private String askAsStranger() {
        try (Program status = balsa(2, "status", "--address", ADDRESS)) {
            status.awaitExit();
            return status.output();
        }
    }

    private Program start(String command, String security) throws IOException {
        String settings = """
            balsa {
              node.id = 1
              cluster { name = open, members = [{ id = 1, address = "%s" }] }
              transport.driver.directory = "%s"
            }
            """.formatted(ADDRESS, directory);
        Path file = Files.writeString(directory.resolve("node.conf"), settings + security);
        return balsa(1, command, "--config", file.toString());
    }

    private Program balsa(int machine, String... arguments) {
        List<String> java =
                JavaCommand.of(BalsaCommand.class.getName(), TestNodes.flags("-Xmx512m"), List.of(arguments));
        return network.program(machine, java).env("BALSA_LOG_LEVEL", "INFO").started();
    }
}
