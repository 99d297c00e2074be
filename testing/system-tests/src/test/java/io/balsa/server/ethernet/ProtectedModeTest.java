package io.balsa.server.ethernet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.api.Identity.Role;
import io.balsa.cli.process.JavaCommand;
import io.balsa.harness.CleanUp;
import io.balsa.harness.Program;
import io.balsa.internal.security.TestCertificates;
import io.balsa.internal.security.TestCertificates.Issued;
import io.balsa.server.cli.BalsaCommand;
import io.balsa.server.cluster.TestNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node whose Redis port listens on the network, and redis-cli on its own machine and on another. */
@Tag("thorough")
@Timeout(300)
class ProtectedModeTest {
    private static final String OPT_OUT = "balsa.server.protected-mode = off";

    @TempDir
    private Path folder;

    private Ethernet network;

    @BeforeEach
    void connectTwoMachines() {
        Program.assumeInstalled("redis-cli");
        assumeTrue(Ethernet.isPossible(), "needs root, ip, nft, ethtool and tcpdump");
        network = CleanUp.later(new Ethernet(2));
        network.build();
    }

    private Program start(String settings) throws IOException {
        Path file = Files.writeString(folder.resolve("node.conf"), """
            balsa.cluster { name = test, members = [{ id = 1, address = "127.0.0.1:9001" }] }
            balsa { node.id = 1, journal.directory = "%s", snapshots.min-free-space = 0 }
            balsa { server.address = "0.0.0.0", limits.submit-timeout = 2m }
            """.formatted(folder.resolve("data")) + settings);
        List<String> command = JavaCommand.of(
                BalsaCommand.class.getName(),
                TestNodes.flags("-Xmx256m"),
                List.of("node", "--config", file.toString()));
        Program node =
                network.program(1, command).env("BALSA_LOG_LEVEL", "INFO").started();
        node.awaitOutput("speaks the Redis protocol");
        return node;
    }

    private String local(String arguments) {
        return network.on(1, "redis-cli " + arguments).strip();
    }

    private String remote(String arguments) {
        return network.on(2, "redis-cli -h 192.0.2.1 --no-auth-warning " + arguments + " || true")
                .strip();
    }

    @Test
    void anotherMachineNeedsAPasswordAlthoughTlsIsTurnedOff() throws Exception {
        Program node = start("balsa.security.mode = off");
        assertThat(local("set k secret")).isEqualTo("OK");

        for (String command : List.of("get k", "flushall", "info", "hello 3", "auth default x", "acl setuser u on")) {
            assertThat(remote(command)).as(command).startsWith("DENIED").contains("ACL SETUSER", OPT_OUT);
        }
        node.awaitOutput("refused Redis client 192.0.2.2");
        assertThat(local("-h 192.0.2.1 get k")).startsWith("DENIED");

        assertThat(local("acl setuser guest on nopass '~*' +@all")).isEqualTo("OK");
        assertThat(remote("--user guest --pass x get k")).contains("DENIED").doesNotContain("secret");
        assertThat(local("acl setuser shop on '>one' '~*' +@all")).isEqualTo("OK");
        assertThat(remote("-3 --user shop --pass one get k")).isEqualTo("secret");
        assertThat(remote("get k")).startsWith("DENIED");

        assertThat(local("acl setuser default '>two'")).isEqualTo("OK");
        assertThat(remote("get k")).startsWith("NOAUTH");
        node.kill();
        start("balsa.security.mode = off");
        assertThat(remote("--pass two get k")).isEqualTo("secret");

        assertThat(remote("--pass two acl setuser default nopass")).isEqualTo("OK");
        assertThat(remote("get k")).startsWith("DENIED");
    }

    @Test
    void underPreferEncryptionAloneIsNotEnough() throws IOException {
        TestCertificates authority = new TestCertificates(folder, "test");
        start("balsa.server.address = \"192.0.2.1\"" + authority.member(1).hocon("prefer"));
        Issued shop = authority.client("shop", Role.WRITE);
        String tls = "--tls --cacert " + shop.authorities();

        assertThat(local("-h 192.0.2.1 set k v")).isEqualTo("OK");
        assertThat(remote("set k v")).startsWith("DENIED");
        assertThat(remote(tls + " set k v")).startsWith("DENIED");
        assertThat(remote(tls + " --cert " + shop.certificate() + " --key " + shop.key() + " set k v"))
                .isEqualTo("OK");
    }

    @Test
    void theLineInTheErrorOpensThePort() throws IOException {
        start("balsa.security.mode = off\n" + OPT_OUT);
        assertThat(remote("set k v")).isEqualTo("OK");
    }
}
