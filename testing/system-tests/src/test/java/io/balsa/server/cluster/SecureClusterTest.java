package io.balsa.server.cluster;

import static io.balsa.cli.command.Operator.call;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.redis.Conversation;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class SecureClusterTest {
    @Test
    void processesReplicateOverTlsAndRefusePlainText() throws Exception {
        // With two voters, any pause of a busy machine would depose the leader.
        String settings = "balsa.raft.election-timeout = 2s";
        try (LocalCluster cluster = LocalCluster.create("balsa-tls", 2, settings, TestNodes.FLAGS, true)) {
            cluster.startAll();
            NodeProcess leader = cluster.awaitLeader(Duration.ofMinutes(2));

            assertThat(call(leader, "SET", "k", "v")).isEqualTo("OK");
            assertThat(call(cluster.node(3 - leader.id()), "GET", "k")).isEqualTo("v");
            try (Conversation plain = new Conversation(leader.address().getPort())) {
                assertThat(plain.ask("get k")).startsWith("-ERR plain text refused");
            }
        }
    }
}
