package io.balsa.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.balsa.api.Member;
import io.balsa.benchmarks.cluster.ClusterCommand;
import io.balsa.benchmarks.command.Peers;
import io.balsa.benchmarks.engine.ClusterSettings;
import io.balsa.benchmarks.failover.FailoverCommand;
import io.balsa.benchmarks.ledger.LedgerCommand;
import io.balsa.benchmarks.load.LoadCommand;
import io.balsa.benchmarks.peer.DistributedPeer;
import io.balsa.benchmarks.peer.Spec;
import io.balsa.benchmarks.rows.RowsCommand;
import io.balsa.config.AdminConfig;
import io.balsa.config.BalsaConfig;
import io.balsa.config.SecurityConfig;
import io.balsa.journal.JournalConfig;
import io.balsa.transport.aeron.AeronConfig;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A benchmark that is given the file of a real node uses none of that node's directories, addresses or certificates. */
class OwnClusterTest {
    @TempDir
    private Path real;

    @TempDir
    private Path own;

    private final DatagramChannel member = DatagramChannel.open();
    private String include = "";

    OwnClusterTest() throws IOException {}

    @BeforeEach
    void writeTheFileOfARealNode() throws IOException {
        member.bind(new InetSocketAddress("127.0.0.1", 0)).configureBlocking(false);
        Path file = Files.writeString(
                own.resolve("node1.conf"), """
                    balsa {
                      cluster { name = app, group-id = 3, members = [ { id = 1, address = "127.0.0.1:%2$d" } ] }
                      node.id = 1
                      journal { directory = "%1$s/data", durability = page-cache }
                      warm-up.directory = "%1$s"
                      admin { address = "127.0.0.2", port = %2$d }
                      transport { udp.bind-address = "127.0.0.1", driver { mode = external, directory = "%1$s/aeron" } }
                      security { key-store = "%1$s/1.p12", password = secret, authorities = "%1$s/ca.pem" }
                      limits.max-clients = 77
                    }
                    """.formatted(real, member.socket().getLocalPort()));
        include = "include file(\"" + file + "\")";
    }

    @AfterEach
    void close() throws IOException {
        member.close();
    }

    @Test
    void settingsChangeOnlyWhatDoesNotPointToTheRealCluster() {
        ClusterSettings settings = new ClusterSettings("fsync", "balanced", include);

        BalsaConfig node = settings.of(2, List.of(2, 3), own);

        assertThat(node.section(JournalConfig.class).directory()).isEqualTo(own.resolve("node-2"));
        assertThat(node.section(JournalConfig.class).durability().label())
                .as("the durability with which the results are labelled")
                .isEqualTo("fsync");
        assertThat(node.cluster().initialMembers().all())
                .extracting(Member::address)
                .containsExactly("127.0.0.1:2", "127.0.0.1:3");
        assertThat(node.settings())
                .as("what is left of the file")
                .filteredOn(setting -> setting.origin().contains("node1.conf"))
                .extracting(setting -> setting.key() + " = " + setting.value())
                .containsExactly("balsa.limits.max-clients = 77");
        assertThat(node.section(SecurityConfig.class).mode()).isEqualTo(SecurityConfig.Mode.OFF);
        assertThat(node.section(AdminConfig.class).port()).isZero();
        assertThat(settings.ofClient("").driver().mode()).isEqualTo(AeronConfig.DriverMode.DEDICATED);
        assertThat(settings.ofClient("").driver().directory()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"aeron.cluster.mark.file.dir", "aeron.archive.mark.file.dir", "aeron.dir"})
    void aeronTakesNoDirectory(String property) {
        Spec spec = new Spec("shared-backoff", true, Long.BYTES, own, property + "=" + real);
        try {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> ((DistributedPeer) Peers.of("aeron")).electionTimeout(spec))
                    .withMessageContaining(property);
        } finally {
            System.clearProperty(property);
        }
    }

    /** {@code compare} passes its settings on to these commands. */
    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(
            strings = {
                "load --window 4 --mode balanced --warmup 0",
                "load --window 4 --mode balanced --warmup 0 --processes --tls",
                "cluster --window 4 --profile balanced --warmup 1",
                "failover --kind transfer --times 1 --rate 50 --warmup 1",
                "rows idle --warmup 1",
                "rows groups --groups 12 --active 3 --parts idle --warmup 1",
                "ledger --peers balsa --accounts 100 --durability fsync --scenario peak --warmup 1"
            })
    void aRunLeavesTheRealNodeAlone(String line) throws IOException {
        Map<String, Object> commands = Map.of(
                "load", new LoadCommand(),
                "cluster", new ClusterCommand(),
                "failover", new FailoverCommand(),
                "rows", new RowsCommand(),
                "ledger", new LedgerCommand());
        String[] words = line.split(" ", 2);
        StringWriter out = new StringWriter();

        int exit = Main.commandLine(Objects.requireNonNull(commands.get(words[0])))
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(out, true))
                .execute((words[1].replace(' ', '|') + "|--seconds=1|--set=" + include).split("\\|"));

        assertThat(real).isEmptyDirectory();
        assertThat(member.receive(ByteBuffer.allocate(1))).isNull();
        assertThat(exit).as("%s", out).isZero();
    }
}
