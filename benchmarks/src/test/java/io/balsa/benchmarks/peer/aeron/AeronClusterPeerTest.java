package io.balsa.benchmarks.peer.aeron;

import static org.assertj.core.api.Assertions.assertThat;

import io.aeron.cluster.ConsensusModule;
import io.balsa.benchmarks.peer.Spec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class AeronClusterPeerTest {
    private final AeronClusterPeer peer = new AeronClusterPeer();

    private Duration timeoutWith(String settings) {
        return peer.electionTimeout(new Spec(peer.usualMode(), true, Long.BYTES, Path.of(""), settings));
    }

    /** Aeron ignores a property that it does not know. */
    @Test
    void theSettingsInTheManualReplaceTheDefaultTimeouts() {
        List<String> settings = List.of(
                "aeron.cluster.leader.heartbeat.timeout=500ms",
                "aeron.cluster.leader.heartbeat.interval=50ms",
                "aeron.cluster.election.timeout=500ms");
        assertThat(timeoutWith(peer.usualSettings())).hasSeconds(10);
        try {
            assertThat(timeoutWith(String.join(" ", settings))).hasMillis(500);
            assertThat(ConsensusModule.Configuration.leaderHeartbeatIntervalNs())
                    .isEqualTo(50_000_000);
            assertThat(ConsensusModule.Configuration.electionTimeoutNs()).isEqualTo(500_000_000);
        } finally {
            settings.forEach(setting -> System.clearProperty(setting.substring(0, setting.indexOf('='))));
        }
    }
}
