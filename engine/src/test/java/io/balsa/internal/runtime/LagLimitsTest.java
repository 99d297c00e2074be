package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.CapturedLog;
import io.balsa.config.RaftConfig;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.spi.TransportHandler;
import io.balsa.testing.ForwardingTransport;
import io.balsa.testing.MemoryLink;
import java.util.List;
import java.util.function.IntConsumer;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A leader logs the limit that holds a member back. A turn is a millisecond of simulated time. */
class LagLimitsTest {
    private static final int ROUND_TRIP_TURNS = 50;

    private @Nullable String limitOfLink;

    private static RaftConfig window(int messages, int bytes) {
        return TestConfigs.raft().toBuilder()
                .maxAppendBytes(1024)
                .windowMessages(messages)
                .windowBytes(bytes)
                .build();
    }

    /** Each run submits a command in a turn, while one follower's answers pass only once in a round trip. */
    private IntConsumer load(RaftConfig raft) {
        TurnedCluster cluster = new TurnedCluster(3, raft, TestConfigs.limits());
        cluster.aroundTransports = inner -> new ForwardingTransport(inner) {
            @Override
            public int poll(TransportHandler handler, int limit) {
                return inner.poll(handler, limit);
            }

            @Override
            public @Nullable String sendLimit(int nodeId) {
                return limitOfLink;
            }
        };
        for (Node node : List.copyOf(cluster.nodes.values())) {
            cluster.kill(node);
            cluster.start(node.id);
        }
        Node leader = cluster.leader();
        MemoryLink answers = cluster.network.link(cluster.follower().id, leader.id);
        return turns -> {
            for (int i = 0; i < turns; i++) {
                if (i % ROUND_TRIP_TURNS == 0) {
                    answers.release();
                } else {
                    answers.hold();
                }
                var _ = leader.submit(new byte[100]);
                cluster.turn();
            }
        };
    }

    private static void awaitLine(CapturedLog log, String text) {
        Awaitility.await().until(() -> !log.containing(text).isEmpty());
    }

    @Test
    void noLimitIsBlamedForAMemberThatIsDown() {
        TurnedCluster cluster = new TurnedCluster(3, window(2, 1 << 20), TestConfigs.limits());
        Node leader = cluster.leader();
        cluster.turns(100);
        cluster.kill(cluster.follower());
        for (int i = 0; i < 2_000; i++) {
            var _ = leader.submit(new byte[100]);
            cluster.turn();
        }

        assertThat(leader.loop.raft().members().replication().isAnyLagging()).isFalse();
    }

    @Test
    void aLastingLagIsLoggedOnceWithItsLimit() {
        try (CapturedLog log = new CapturedLog("io.balsa.node.LagLimits")) {
            limitOfLink = "the link of a member that keeps up";
            load(window(64, 1 << 20)).accept(11_000);
            limitOfLink = "the link, for a short time";
            load(window(2, 1 << 20)).accept(5_000);
            limitOfLink = "the link's window";
            load(window(2, 1 << 20)).accept(22_000);
            limitOfLink = null;
            load(window(2, 1 << 20)).accept(11_000);
            load(window(64, 2048)).accept(11_000);

            awaitLine(log, "held back by balsa.raft.window-messages");
            awaitLine(log, "held back by balsa.raft.window-bytes");
            awaitLine(log, "held back by the link's window");
            assertThat(log.containing("held back by the link")).hasSize(1);
        }
    }
}
