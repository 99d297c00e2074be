package io.balsa.benchmarks.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.benchmarks.command.Peers;
import io.balsa.benchmarks.engine.ClusterSettings;
import io.balsa.transport.aeron.AeronConfig;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class NetworkTest {
    private static Spec spec(String mode, String settings, Network network) {
        return new Spec(mode, true, 256, Path.of("unused"), settings).on(network);
    }

    private static List<AeronConfig.UdpConfig> ofNodeAndClient(String settings, Network network) {
        ClusterSettings cluster = ClusterSettings.of(spec("balanced", settings, network));
        return List.of(
                cluster.of(2, List.of(1, 2, 3), Path.of("unused"))
                        .section(AeronConfig.class)
                        .udp(),
                cluster.ofClient("").udp());
    }

    @Test
    void loopbackKeepsItsLongDatagrams() {
        assertThat(ofNodeAndClient("", Network.LOOPBACK))
                .containsOnly(AeronConfig.defaults().udp());
    }

    @Test
    void ethernetGivesNodesAndClientsTheMtuBetweenMachines() {
        assertThat(ofNodeAndClient("", Network.ETHERNET))
                .extracting(AeronConfig.UdpConfig::loopbackMtu)
                .containsOnly(AeronConfig.defaults().udp().mtu());
        assertThat(ofNodeAndClient("balsa.transport.udp.mtu = 8KiB", Network.ETHERNET))
                .extracting(AeronConfig.UdpConfig::loopbackMtu)
                .containsOnly(8192);
    }

    @Test
    void settingsReachTheClient() {
        assertThat(ofNodeAndClient("preferred = 2\nbalsa.transport.udp.congestion-control = false", Network.LOOPBACK))
                .extracting(AeronConfig.UdpConfig::congestionControl)
                .containsOnly(false);
    }

    @Test
    void reportsNameTheSizeInEveryMode() {
        assertThat(Peers.of("balsa").settings(spec("balanced", "", Network.ETHERNET)))
                .contains("datagrams of 1344 bytes,");
        assertThat(Peers.of("balsa").settings(spec("balanced", "", Network.LOOPBACK)))
                .contains("datagrams of 32768 bytes on loopback");
        for (Peer peer : List.of(Peers.of("aeron"), Peers.of("floor"))) {
            assertThat(peer.modes())
                    .map(mode -> peer.settings(spec(mode, "", Network.ETHERNET)))
                    .allMatch(settings -> settings.contains("mtu 1408"));
        }
    }

    @Test
    void anUnknownNetworkIsRefused() {
        assertThatThrownBy(() -> Network.of("wifi")).hasMessageContaining("ethernet");
    }
}
