package io.balsa.internal.runtime;

import static io.balsa.internal.request.ClusterVersion.MIGRATED;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.MembershipChange;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.codec.MessageHeaderEncoder;
import io.balsa.codec.SessionChange;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.internal.statemachine.Service;
import io.balsa.spi.Journal;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rule 80: a leader raises an older log to the version of 0.10.0 before it writes anything else. */
class MigrationTest {
    private static final int WAIT_MS = 2_000;
    private static final Duration LONG = Duration.ofSeconds(10);

    private final SessionCluster cluster = new SessionCluster(TestConfigs.withUpgradeWait(Duration.ofMillis(WAIT_MS)));
    private final TurnedCluster nodes = cluster.nodes;
    private final OldLog old = new OldLog(cluster);

    private static CompletableFuture<Outcome> addWithoutSession(Node node, long number) {
        return node.calls.call(CallForms.PLAIN, new UnsafeBuffer(Adder.add(number)), 0, Long.BYTES);
    }

    private void begin(int version) {
        nodes.beginLogWith(version);
        cluster.await(addWithoutSession(nodes.leader(), 1)).asLong();
        cluster.pass(50);
    }

    private void assertVersion(int version) {
        cluster.pass(50);
        assertThat(nodes.nodes.values())
                .extracting(node -> node.loop.service().clusterVersion())
                .containsOnly(version);
    }

    /** Turns until a leader has applied its opening entry. Its next turn appends the migration, which then stays uncommitted. */
    private Node leaderBeforeTheEntry() {
        nodes.until("a leader", () -> nodes.nodes.values().stream().anyMatch(MigrationTest::hasAppliedItsOpening));
        holdDisks(true);
        return nodes.nodes.values().stream()
                .filter(MigrationTest::hasAppliedItsOpening)
                .findFirst()
                .orElseThrow();
    }

    private static boolean hasAppliedItsOpening(Node node) {
        return node.isLeader()
                && node.loop.service().reachedTerm() == node.loop.raft().term();
    }

    private void holdDisks(boolean hold) {
        nodes.nodes.values().forEach(node -> node.journal.holdDurability(hold));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 15, 16, 17, 18})
    void itNeedsNeitherTheWaitNorAnAbsentMemberButTheNextVersionDoes(int version) {
        begin(version);
        old.upgrade(1, 2);

        assertThat(cluster.await(nodes.leader().add(1)).asLong()).isEqualTo(2);
        assertVersion(MIGRATED);
        cluster.pass(2 * WAIT_MS);
        assertVersion(MIGRATED);

        long term = nodes.leader().loop.raft().term();
        nodes.start(3);
        cluster.pass(WAIT_MS / 2);
        assertVersion(MIGRATED);
        cluster.pass(WAIT_MS);
        assertVersion(MessageHeaderEncoder.SCHEMA_VERSION);
        assertThat(nodes.leader().loop.raft().term()).isEqualTo(term);
    }

    @Test
    void aHoldInTheLogKeepsOnlyTheNextVersionBack() {
        begin(16);
        assertThat(cluster.await(nodes.leader().cluster.holdUpgrade(true, LONG)))
                .isInstanceOf(ClusterOutcome.Done.class);
        old.upgrade(1, 2, 3);

        cluster.pass(3 * WAIT_MS);

        assertVersion(MIGRATED);
        assertThat(nodes.leader().loop.service().version().isHeld()).isTrue();
    }

    @Test
    void writesWaitForTheEntryAndReadsDoNot() {
        begin(15);
        old.upgrade(1, 2, 3);
        Node leader = leaderBeforeTheEntry();
        long opening = leader.loop.raft().lastIndex();
        Node follower = requireNonNull(nodes.nodes.get(leader.id % 3 + 1));
        var writes = List.of(
                addWithoutSession(leader, 1),
                addWithoutSession(follower, 1),
                leader.add(1),
                cluster.client().calls.call(CallForms.SUBMIT, new UnsafeBuffer(Adder.add(1)), 0, Long.BYTES));
        MembershipChange removal = MembershipChange.from(
                        leader.loop.raft().members().configurationIndex())
                .remove(follower.id % 3 + 1);
        var change = leader.cluster.change(removal, LONG);

        assertThat(cluster.await(follower.sum()).asLong()).isOne();
        cluster.pass(50);
        assertThat(leader.loop.raft().lastIndex()).isEqualTo(opening + 1);
        assertThat(writes).noneMatch(CompletableFuture::isDone);

        holdDisks(false);
        assertThat(writes).map(cluster::await).allMatch(Outcome::isApplied);
        assertThat(cluster.await(change)).isInstanceOf(ClusterOutcome.Done.class);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4})
    void aCrashBeforeOrAfterTheEntryLosesNothing(int turns) {
        begin(15);
        long session = old.openSession(SessionChange.BEGIN_MANAGED);
        old.upgrade(1, 2, 3);
        leaderBeforeTheEntry();
        holdDisks(false);
        nodes.turns(turns);

        cluster.restartAll();

        assertThat(cluster.await(nodes.leader().add(1)).asLong()).isEqualTo(2);
        assertVersion(MIGRATED);
        assertThat(nodes.leader().sessions.of(session)).containsExactly(SessionRecorder.OPENED);
    }

    @Test
    void aMigratedLogGetsNoSecondEntry() {
        begin(15);
        old.upgrade(1, 2);
        nodes.leader();
        assertVersion(MIGRATED);
        long last = nodes.leader().loop.raft().lastIndex();

        cluster.restartAll();
        nodes.leader();
        cluster.pass(100);

        assertThat(nodes.leader().loop.raft().lastIndex()).isEqualTo(last + 1);
    }

    @Test
    void itFitsIntoUsedUpReservesSoThatWritesAreRefusedWithTheirCause() {
        begin(15);
        old.upgrade(1, 2, 3);
        nodes.nodes.values().forEach(node -> node.journal.spareBytes(0));
        Node leader = nodes.leader();

        assertThat(cluster.await(leader.sum()).asLong()).isOne();
        assertThat(cluster.await(leader.add(1))).isEqualTo(new Outcome.NotAppended(Reason.DISK_FULL));
        assertVersion(MIGRATED);

        nodes.nodes.values().forEach(node -> node.journal.spareBytes(Journal.UNLIMITED));
        cluster.pass(100);
        assertThat(cluster.await(leader.add(1)).asLong()).isEqualTo(2);
    }

    /** Those sessions follow the cluster time until the entry. */
    @ParameterizedTest
    @ValueSource(strings = {"OPEN", "BEGIN", "BEGIN_ORDERED", "BEGIN_MANAGED"})
    void theTimeForWhichTheClusterWasDownEndsNoSession(SessionChange opening) {
        begin(15);
        long session = old.openSession(opening);
        cluster.snapshotAll();
        assertThat(nodes.leader().loop.service().hasLeaderExpiry()).isFalse();
        nodes.clock.jump(Duration.ofHours(2).toMillis());
        old.upgrade(1, 2);

        cluster.await(nodes.leader().add(1)).asLong();

        Service service = nodes.leader().loop.service();
        assertThat(service.hasLeaderExpiry()).isTrue();
        assertThat(service.publicIdOf(session)).isEqualTo(session);
    }

    /** A member of 0.5.0 can have led a log that a later release had founded. */
    @Test
    void oldSessionsInALogOfThatVersionAreLeftToTheLeaderAlsoUnderAHold() {
        begin(MIGRATED);
        cluster.await(nodes.leader().cluster.holdUpgrade(true, LONG));
        old.openSession(SessionChange.BEGIN_MANAGED);
        old.upgrade(1, 2, 3);
        cluster.pass(2 * WAIT_MS);

        assertVersion(MIGRATED);
        assertThat(nodes.leader().loop.service().hasLeaderExpiry()).isTrue();
    }

    @Test
    void aRestoredBackupIsMigrated() throws IOException {
        begin(15);
        cluster.snapshotAll();
        nodes.installThisRelease();

        nodes.restore(nodes.store(1));

        assertThat(cluster.await(nodes.leader().add(1)).asLong()).isEqualTo(2);
        assertVersion(MIGRATED);
    }

    @Test
    void aRecoveredLogIsMigrated() throws IOException {
        begin(17);
        nodes.installThisRelease();

        nodes.recover(1);

        assertThat(cluster.await(nodes.leader().add(1)).asLong()).isEqualTo(2);
        assertVersion(MIGRATED);
    }
}
