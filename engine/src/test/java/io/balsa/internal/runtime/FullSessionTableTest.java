package io.balsa.internal.runtime;

import static io.balsa.internal.runtime.OrderFixture.LONG;
import static io.balsa.internal.runtime.OrderFixture.upTo;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.config.SessionConfig;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.CallMethods;
import io.balsa.internal.runtime.SessionCluster.Remote;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** At {@code balsa.sessions.max-open}, commands are applied in order or refused. */
class FullSessionTableTest {
    private static final Outcome REFUSED = new Outcome.NotAppended(Reason.NO_FREE_SESSION);

    private final SessionCluster cluster = new SessionCluster();
    private final TurnedCluster nodes = cluster.nodes;

    /** Returns the first client. */
    private Remote start(int maxOpen) {
        nodes.sessionConfig = new SessionConfig(
                Duration.ofHours(1).toNanos(), maxOpen, 1 << 20, 1 << 20, SessionConfig.Messages.DEFAULT, 0);
        nodes.hearsSessions = false;
        cluster.restartAll();
        nodes.leader();
        Remote first = cluster.client();
        first.submit(Adder.add(0)).asLong();
        return first;
    }

    private List<Outcome> pipelineWhileLeadershipMoves(CallForms calls) {
        List<CompletableFuture<Outcome>> outcomes = new ArrayList<>();
        for (int number = 1; number <= 1_000; number++) {
            outcomes.add(new CallMethods(calls).submit(Adder.add(number), LONG));
            cluster.pass(number % 2);
            if (number % 200 == 100) {
                var unused = nodes.leader().cluster.transfer(nodes.follower().id, LONG);
            }
        }
        return outcomes.stream().map(cluster::await).toList();
    }

    private List<Long> applied() {
        cluster.pass(200);
        return nodes.leader().adder.added.stream().skip(1).toList();
    }

    @Test
    void aClientIsRefusedUntilASessionIsClosed() {
        Remote first = start(1);
        Remote second = cluster.client();

        assertThat(pipelineWhileLeadershipMoves(second.calls)).containsOnly(REFUSED);
        assertThat(applied()).isEmpty();

        first.close();
        assertThat(pipelineWhileLeadershipMoves(second.calls)).allMatch(Outcome::isApplied);
        assertThat(applied()).isEqualTo(upTo(1_000));
    }

    @Test
    void aClientWithASessionTimeoutIsRefusedToo() {
        start(1);

        assertThat(cluster.keptAlive().submit(Adder.add(1))).isEqualTo(REFUSED);
    }

    @Test
    void callsThatNeedNoSessionAreServed() {
        start(1);
        var second = new CallMethods(cluster.client().calls);

        assertThat(cluster.await(second.newStream().submit(Adder.add(1)))).isEqualTo(REFUSED);
        assertThat(cluster.await(second.withoutSession().submit(Adder.add(2))).asLong())
                .isEqualTo(2);
        assertThat(cluster.await(second.query(new byte[0])).asLong()).isEqualTo(2);
    }

    @Test
    void anExpiredSessionMakesRoomInAnIdleCluster() {
        start(1).crash();
        nodes.ageSessions(Duration.ofHours(2));
        cluster.pass(500);
        Remote second = cluster.client();

        assertThat(second.submit(Adder.add(1)).isApplied()).isTrue();
        assertThat(nodes.leader().adder.session).isEqualTo(second.session().id());
    }

    @Test
    void clientsCannotTakeTheSessionOfAMember() {
        start(1);

        assertThat(pipelineWhileLeadershipMoves(nodes.follower().calls)).allMatch(Outcome::isApplied);
        assertThat(applied()).isEqualTo(upTo(1_000));
    }

    @Test
    void aClusterWithoutSessionsServesInOrder() {
        pipelineWhileLeadershipMoves(start(0).calls);

        assertThat(applied()).isSorted().hasSizeGreaterThan(900);
    }
}
