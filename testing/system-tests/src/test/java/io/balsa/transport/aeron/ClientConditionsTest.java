package io.balsa.transport.aeron;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftClient;
import io.balsa.RaftHostClient;
import io.balsa.harness.CleanUp;
import io.balsa.harness.Program;
import io.balsa.server.cluster.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Real client processes that are distant, prefer the wrong address family, or run out of memory. */
@Tag("thorough")
@Timeout(240)
class ClientConditionsTest {
    private static final String CLUSTER = "conditions";
    private static final List<String> FLAGS = List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");
    private static final SlowLink.Path DISTANT = new SlowLink.Path(Long.MAX_VALUE, 225_000_000, Integer.MAX_VALUE);

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false"})
    void commandsConnectOverARoundTripOf450Ms(boolean isHost, boolean isSecure) throws IOException {
        LocalCluster cluster = start(isHost, isSecure);
        List<String> tls =
                isSecure ? List.of(cluster.certificateOptions().strip().split(" ")) : List.of();
        try (SlowLink relay = new SlowLink(port(cluster), DISTANT)) {
            // It asks for the cluster's name with a status probe, and then uses a client of nodes or of hosts.
            Program list = Program.balsa("member", "list", "--address", relay.address(), tls)
                    .started();
            while (list.process().isAlive() && !Thread.currentThread().isInterrupted()) {
                LockSupport.parkNanos(1_000_000);
                relay.turn();
            }
            assertThat(list.assertExit(0)).contains("leader");
        }
    }

    @Test
    void aClientThatPrefersIpv6ReachesANodeThatListensOnIpv4() throws IOException {
        LocalCluster cluster = start(false, false);
        Path hosts = Files.writeString(cluster.folder().resolve("hosts"), "127.0.0.1 both\n::1 both\n");
        List<String> flags = List.of("-Djdk.net.hosts.file=" + hosts, "-Djava.net.preferIPv6Addresses=true");

        assertThat(Program.java(
                                flags,
                                io.balsa.server.cli.BalsaCommand.class,
                                "member",
                                "list",
                                "--address",
                                "both:" + port(cluster))
                        .run())
                .contains("leader");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anApplicationLearnsThatItsFullHeapHasStoppedTheClient(boolean isHost) throws IOException {
        String address = start(isHost, false).peerAddresses().getFirst();

        assertThat(Program.java(List.of("-Xmx96m"), FullHeap.class, address, isHost)
                        .run())
                .contains("stopped by java.lang.OutOfMemoryError");
    }

    private static LocalCluster start(boolean isHost, boolean isSecure) throws IOException {
        LocalCluster cluster = CleanUp.later(
                isHost
                        ? LocalCluster.ofHosts(CLUSTER, 1, "", FLAGS)
                        : LocalCluster.create(CLUSTER, 1, "", FLAGS, isSecure));
        cluster.startAll();
        cluster.await(
                "a leader",
                Duration.ofMinutes(2),
                () -> isHost ? cluster.hostInfo(cluster.node(1)) != null : cluster.leader() != null);
        return cluster;
    }

    private static int port(LocalCluster cluster) {
        return Channels.port(cluster.peerAddresses().getFirst());
    }

    /** Keeps its heap full until the client has stopped. */
    static final class FullHeap {
        private static Object @Nullable [] ballast;

        public static void main(String[] args) throws InterruptedException {
            // No node serves this name, so the client goes on searching, which allocates.
            RaftClient.Builder builder =
                    RaftClient.builder(List.of(args[0])).cluster("other").transport(AeronClientTransport::open);
            RaftClient client = Boolean.parseBoolean(args[1])
                    ? RaftHostClient.start(builder).catalogueClient()
                    : builder.start();
            client.members(Duration.ofSeconds(1)).join();
            for (int length = 1 << 16; !client.isStopped(); ) {
                try {
                    Object[] next = new Object[length];
                    next[0] = ballast;
                    ballast = next;
                } catch (OutOfMemoryError e) {
                    length = Math.max(1, length / 16);
                }
            }
            ballast = null;
            System.out.println("stopped by " + client.awaitStop());
        }
    }
}
