package io.balsa.server.ethernet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.cli.cert.CertificateFiles;
import io.balsa.cli.process.JavaCommand;
import io.balsa.harness.Program;
import io.balsa.internal.security.CertificateName;
import io.balsa.server.cli.BalsaCommand;
import io.balsa.server.cluster.TestNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** After a power cut, a member starts before its machine has all its addresses. Each machine has a second interface. */
@Tag("thorough")
@Timeout(300)
class LateAddressTest {
    @TempDir
    private Path directory;

    private final Ethernet network = new Ethernet();

    @BeforeAll
    static void requireNamespaces() {
        assumeTrue(Ethernet.isPossible(), "needs root, ip, nft, ethtool and tcpdump");
    }

    @BeforeEach
    void build() {
        network.build();
        for (int id = 1; id <= 2; id++) {
            ip(id, "link add other up type veth peer name other-end");
            ip(id, "link set other-end up");
            ip(id, "addr add 203.0.113." + id + "/24 dev other");
            ip(id, "route replace default dev other");
        }
        ip(1, "addr del 192.0.2.1/24 dev eth0");
    }

    @AfterEach
    void close() {
        network.close();
    }

    @ParameterizedTest
    @CsvSource({"node, off, server", "node, require, admin", "host, off, admin", "host, require, admin"})
    void aMemberWaitsForItsAddressesAndJoins(String command, String tls, String port) throws IOException {
        String settings = "balsa.%s { address = 203.0.113.9, port = 9100 }".formatted(port);
        try (Program late = start(command, 1, tls, settings)) {
            late.awaitOutput("(balsa." + port + ".address)");
            ip(1, "addr add 203.0.113.9/24 dev other");
            late.awaitOutput("192.0.2.1, where this machine cannot listen");
            try (Program other = start(command, 2, tls, "")) {
                ip(1, "addr add 192.0.2.1/24 dev eth0");
                late.await("an election", () -> (late.output() + other.output()).contains(" follows "));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"node, require", "host, off"})
    void withoutItsAddressItExitsWithACodeThatIsRestarted(String command, String tls) throws IOException {
        assertThat(start(command, 1, tls, "balsa.transport.links.resolve-timeout = 2s")
                        .assertExit(1))
                .contains("Retrying for up to 2 s", "cannot listen at 192.0.2.1:9001");
    }

    private void ip(int machine, String arguments) {
        network.program(machine, List.of(("ip " + arguments).split(" ", -1))).run(0);
    }

    private Program start(String command, int id, String tls, String more) throws IOException {
        CertificateFiles certificates = new CertificateFiles(directory, directory);
        CertificateName name = new CertificateName.Member("late", id);
        certificates.issue(
                List.of(new CertificateFiles.Request(name, List.of())), Duration.ofDays(365), Duration.ofDays(730));
        String settings = """
            balsa {
              node.id = %1$d
              cluster.name = late
              cluster.members = [{ id = 1, address = "192.0.2.1:9001" }, { id = 2, address = "192.0.2.2:9001" }]
              journal.directory = "%2$s/data%1$d"
              transport { driver.directory = "%2$s", links.resolve-every = 100ms }
            }
            %3$s
            """.formatted(id, directory, more);
        Path file = Files.writeString(directory.resolve(id + ".conf"), settings + certificates.settings(name, tls));
        List<String> arguments = List.of(command, "--config", file.toString());
        return network.program(id, JavaCommand.of(BalsaCommand.class.getName(), TestNodes.flags("-Xmx512m"), arguments))
                .env("BALSA_LOG_LEVEL", "INFO")
                .started();
    }
}
