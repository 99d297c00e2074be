package io.balsa.transport.aeron;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.transport.aeron.TlsNetwork.Client;
import io.balsa.transport.aeron.TlsNetwork.Node;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Links whose ends have different settings, as during a rollout. {@link IdleLinksTest} has the liveness timeouts of clients. */
@Tag("thorough")
class MixedSettingsTest {
    @ParameterizedTest
    @ValueSource(strings = {"off", "require"})
    void theSmallestWindowTakesTheLongestDatagrams(String mode, @TempDir Path directory) {
        String longest = "balsa.transport { udp.loopback-mtu = 65504, links.client-term-length = 1MiB }\n";
        String smallest = "balsa.transport.udp { mtu = 1KiB, loopback-mtu = 1KiB, receive-window = 1KiB,"
                + " receive-buffer = 64KiB }\n";
        try (TlsNetwork network = new TlsNetwork(directory, TlsNetwork.PATIENT + longest)) {
            Node one = network.node(1, mode);
            network.settings(TlsNetwork.PATIENT + smallest);
            Node two = network.node(2, mode);
            Client client = network.client(mode);
            network.until(() -> two.from(1).count > 0 || network.hasLogged("node 2", "mtuLength"));
            assertThat(network.log()).noneMatch(line -> line.contains("mtuLength"));

            UnsafeBuffer frame = new UnsafeBuffer(new byte[200_000]);
            TlsNetwork.writeEnvelope(frame, TlsNetwork.CLUSTER, 1);
            network.until(() -> one.transport.send(2, frame, 0, frame.capacity()));
            network.until(() -> two.longFrames == 1);
            network.untilFlowing(one.from(2), two.from(1), client.echoes);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"off", "require"})
    void anIdleLinkBetweenMembersOutlastsTheShorterLivenessTimeout(String mode, @TempDir Path directory) {
        try (TlsNetwork network = new TlsNetwork(directory, TlsNetwork.PATIENT)) {
            Node one = network.node(1, mode);
            network.settings(TlsNetwork.PATIENT + "balsa.transport.links.liveness-timeout = 1s\n");
            Node two = network.node(2, mode);
            network.untilFlowing(one.from(2), two.from(1));
            long sessions = network.sessionsEstablished();

            // The driver's time excludes pauses of the process.
            long endNs = two.transport.media().nowNs() + TimeUnit.SECONDS.toNanos(4);
            Turns.until(() -> {
                LockSupport.parkNanos(2_000_000);
                turnIdle(one);
                turnIdle(two);
                return two.transport.media().nowNs() - endNs >= 0;
            });

            network.untilFlowing(one.from(2), two.from(1));
            assertThat(network.sessionsEstablished()).as("%s", network.log()).isEqualTo(sessions);
            assertThat(one.from(2).lost + two.from(1).lost).isZero();
        }
    }

    private static void turnIdle(Node node) {
        node.transport.poll(node, 64);
        node.transport.flush();
    }
}
