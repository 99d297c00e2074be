package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.CapturedLog;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.codec.MessageHeaderEncoder;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.spi.Transport;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Members and clients before wire version 19 are refused. */
class TooOldPeersTest {
    private static final String VERSIONS = ": it has wire version 18, and this release has "
            + MessageHeaderEncoder.SCHEMA_VERSION + " and needs at least 19. Upgrade it to Balsa 0.10.0 or later";

    private final SessionCluster cluster = new SessionCluster();
    private final TurnedCluster nodes = cluster.nodes;

    private Node restartThird(UnaryOperator<Transport> release) {
        nodes.kill(Objects.requireNonNull(nodes.nodes.get(3)));
        nodes.aroundTransports = release;
        return nodes.start(3);
    }

    @Test
    void aMemberCountsForNothingUntilItIsUpgraded() {
        nodes.kill(Objects.requireNonNull(nodes.nodes.get(3)));
        Node leader = nodes.leader();
        try (CapturedLog log = new CapturedLog("io.balsa.node")) {
            nodes.aroundTransports = EarlierRelease.speaking(18);
            nodes.start(3);
            cluster.pass(2_000);
            String refusal = "node " + leader.id + " refuses node 3" + VERSIONS;
            cluster.until("the warning", () -> !log.containing(refusal).isEmpty());
            assertThat(log.containing(refusal)).hasSize(1);
            assertThat(cluster.await(leader.add(1)).isApplied()).isTrue();
            cluster.pass(500);
            assertThat(leader.loop.raft().lagOf(3)).isNotZero();
            assertThat(leader.loop.clusterVersion()).isEqualTo(MessageHeaderEncoder.SCHEMA_VERSION);

            restartThird(UnaryOperator.identity());
            cluster.pass(500);
            assertThat(leader.loop.raft().lagOf(3)).isZero();
        }
    }

    @Test
    void aClientIsNotServed() {
        nodes.leader();
        try (CapturedLog log = new CapturedLog("io.balsa.node")) {
            cluster.clientVersion = 18;
            assertThat(cluster.client().submit(Adder.add(1))).isEqualTo(new Outcome.NotAppended(Reason.NO_LEADER));
            assertThat(log.containing("node 1 refuses a client" + VERSIONS)).hasSize(1);
        }
        cluster.clientVersion = 19;
        assertThat(cluster.client().submit(Adder.add(2)).asLong()).isEqualTo(2);
    }

    @Test
    void aClientThatFindsOnlySuchNodesSaysSoUntilTheyAreUpgraded() {
        nodes.aroundTransports = EarlierRelease.answering(18);
        cluster.restartAll();
        SessionCluster.Remote client = cluster.client();
        try (CapturedLog log = new CapturedLog("io.balsa.client")) {
            assertThat(client.submit(Adder.add(1))).isEqualTo(new Outcome.NotAppended(Reason.NODE_TOO_OLD));
            assertThat(log.containing(VERSIONS))
                    .singleElement()
                    .asString()
                    .contains("this client refuses member 1 at ");
        }
        nodes.aroundTransports = UnaryOperator.identity();
        cluster.restartAll();
        assertThat(client.submit(Adder.add(2)).asLong()).isEqualTo(2);
    }

    @Test
    void aClientGoesOnToTheOtherMembers() {
        nodes.leader();
        cluster.pass(100);
        restartThird(EarlierRelease.answering(18));
        assertThat(cluster.client(3).submit(Adder.add(1)).asLong()).isEqualTo(1);
    }
}
