package io.balsa.internal.runtime;

import static io.balsa.internal.runtime.SessionCluster.SESSION_MS;
import static io.balsa.internal.runtime.SessionRecorder.OPENED;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.ClusterOutcome;
import io.balsa.internal.client.SessionCalls.Name;
import io.balsa.internal.runtime.SessionCluster.Remote;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.spi.TimeStamps;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rule 77: sessions go by the time that has passed, whatever the wall clocks show. */
class ClockStepTest {
    private static final long YEAR_MS = 365L * 24 * 3_600_000;
    private static final long BEGIN_MS = 50 * YEAR_MS;

    private final SessionCluster cluster = new SessionCluster();
    private final TurnedCluster nodes = cluster.nodes;
    private final Remote kept;
    private final Remote plain;
    private final Name keptSession;
    private final Name plainSession;

    ClockStepTest() {
        nodes.clock.jump(BEGIN_MS);
        kept = cluster.keptAlive();
        plain = cluster.client();
        keptSession = kept.session();
        plainSession = plain.session();
    }

    @BeforeEach
    void settle() {
        cluster.pass(300);
    }

    @ParameterizedTest
    @ValueSource(longs = {900, 4_000, YEAR_MS, -900, -60_000, -YEAR_MS})
    void aStepOfAllClocksAndItsCorrectionEndNoSession(long ms) {
        nodes.clock.jump(ms);
        cluster.pass(2 * SESSION_MS);
        nodes.clock.jump(-ms);

        assertBothLast();
    }

    /** The majority agrees with such a clock. */
    @ParameterizedTest
    @ValueSource(longs = {4_000, -4_000})
    void aSmallStepOfTheLeadersClockEndsNoSession(long ms) {
        nodes.skewMs.put(nodes.leader().id, ms);
        cluster.pass(2 * SESSION_MS);
        nodes.skewMs.clear();

        assertBothLast();
    }

    @ParameterizedTest
    @ValueSource(longs = {YEAR_MS, -YEAR_MS})
    void theSessionOfACrashedClientEndsOnTime(long ms) {
        kept.crash();
        nodes.clock.jump(ms);

        assertEvents(keptSession, OPENED);
        cluster.pass(SESSION_MS);
        assertEvents(keptSession, OPENED, "EXPIRED");
        assertEvents(plainSession, OPENED);
    }

    @Test
    void whileTheClusterTimeStandsStillOnlyTheSessionOfACrashedClientEnds() {
        Remote other = cluster.keptAlive();
        Name crashed = other.session();
        nodes.clock.jump(-YEAR_MS);
        cluster.pass(2 * SESSION_MS);
        failOver();
        other.crash();

        assertBothLast();
        assertEvents(crashed, OPENED, "EXPIRED");
    }

    @Test
    void aStepDuringAFailoverEndsNoSession() {
        nodes.clock.jump(YEAR_MS);
        failOver();

        assertBothLast();
    }

    @Test
    void aStepDuringAFailoverAfterAResetEndsNoSession() {
        nodes.clock.jump(-YEAR_MS);
        cluster.pass(100);
        assertThat(cluster.await(nodes.leader().cluster.resetTime(false, Duration.ofSeconds(5))))
                .isInstanceOf(ClusterOutcome.Done.class);
        cluster.pass(100);
        nodes.clock.jump(YEAR_MS);
        failOver();

        assertBothLast();
    }

    @Test
    void aRestartWithOtherClocksEndsNoSession() {
        cluster.snapshotAll();
        nodes.clock.jump(YEAR_MS);
        cluster.restartAll();

        assertBothLast();
    }

    @Test
    void aSnapshotAfterAStepHasTheTimeOfTheSessions() {
        nodes.clock.jump(YEAR_MS);
        cluster.pass(SESSION_MS);
        cluster.snapshotAll();
        cluster.restartAll();

        assertThat(plain.submit(Adder.add(1)).isApplied()).isTrue();
        assertThat(List.of(kept.session(), plain.session())).containsExactly(keptSession, plainSession);
        kept.crash();
        cluster.pass(SESSION_MS);
        assertEvents(keptSession, "EXPIRED");
    }

    /** A log keeps the highest time that it has held, and opens its next term with it. */
    @Test
    void aStepThatWasTruncatedEndsNoSession() {
        Node first = nodes.leader();
        kept.close();
        nodes.clock.jump(YEAR_MS);
        cluster.pass(200);
        nodes.network.isolate(first.id);
        first.add(1).isDone();
        cluster.until("the step", () -> TimeStamps.millis(first.loop.raft().lastTimeStamp()) > BEGIN_MS + YEAR_MS);
        nodes.clock.jump(-YEAR_MS);
        cluster.until("another leader", () -> !first.isLeader());
        assertThat(plain.submit(Adder.add(1)).isApplied()).isTrue();
        nodes.network.heal();
        cluster.pass(500);

        cluster.await(nodes.leader().cluster.transfer(first.id, Duration.ofSeconds(5)));

        assertThat(first.isLeader()).isTrue();
        assertEvents(plainSession, OPENED);
    }

    @Test
    void steadyClocksAddNoEntry() {
        kept.close();
        cluster.pass(2_000);
        long lastIndex = nodes.leader().loop.raft().lastIndex();

        failOver();
        cluster.pass(2_000);
        plain.submit(Adder.add(1)).asLong();

        assertThat(nodes.leader().loop.raft().lastIndex()).isEqualTo(lastIndex + 2);
    }

    /** The step is too small for an entry of its own. */
    @Test
    void theSessionOfADeadClientExpiresAfterATinyStepBackWithoutALimitOfTheSkew() {
        SessionCluster unlimited = new SessionCluster(
                TestConfigs.raft().toBuilder().maxClockSkewNs(0).build());
        unlimited.nodes.clock.jump(BEGIN_MS);
        Remote client = unlimited.keptAlive();
        Name session = client.session();
        unlimited.pass(300);
        unlimited.nodes.clock.jump(-50);
        unlimited.pass(1_500);

        client.crash();
        unlimited.pass(2 * SESSION_MS);

        assertThat(unlimited.nodes.leader().sessions.of(session.id())).containsExactly("OPENED", "EXPIRED");
    }

    private void failOver() {
        Node leader = nodes.leader();
        nodes.kill(leader);
        cluster.until("a leader", () -> nodes.nodes.values().stream().anyMatch(Node::isLeader));
        cluster.pass(50);
        nodes.start(leader.id);
    }

    private void assertBothLast() {
        cluster.pass(2 * SESSION_MS);
        assertThat(plain.submit(Adder.add(1)).isApplied()).isTrue();
        assertThat(List.of(kept.session(), plain.session())).containsExactly(keptSession, plainSession);
        assertThat(nodes.leader().sessions.of(plainSession.id())).doesNotContain("EXPIRED");
    }

    private void assertEvents(Name session, String... expected) {
        cluster.pass(200);
        assertThat(nodes.nodes.values())
                .allSatisfy(node -> assertThat(node.sessions.of(session.id())).containsExactly(expected));
    }
}
