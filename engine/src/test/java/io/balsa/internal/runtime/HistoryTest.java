package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.CapturedLog;
import io.balsa.api.Membership;
import io.balsa.api.MembershipChange;
import io.balsa.api.Outcome;
import io.balsa.api.RaftListener;
import io.balsa.config.RaftConfig;
import io.balsa.internal.client.CallEvents;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.client.remote.ClientLoop;
import io.balsa.internal.core.BrokenInvariantException;
import io.balsa.internal.membership.History;
import io.balsa.internal.membership.HistoryId;
import io.balsa.internal.membership.OwnIncarnation;
import io.balsa.internal.membership.StopNote;
import io.balsa.internal.membership.SurvivingLog;
import io.balsa.internal.membership.Survivor;
import io.balsa.internal.membership.Survivors;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.testing.MemoryJournal;
import io.balsa.testing.MemoryNetwork;
import io.balsa.testing.MemorySnapshotStore;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.agrona.concurrent.UnsafeBuffer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rules 34 to 36: logs of different origins are never taken for one, and empty nodes found no second cluster. */
class HistoryTest {
    private static final Membership ONE = MemoryNetwork.membership(1);
    private static final Membership THREE = MemoryNetwork.membership(3);
    /** In turns of a millisecond: beyond {@code bootstrap-wait}. */
    private static final int LONG = 8_000;

    private final TurnedCluster cluster = new TurnedCluster(0);
    private final List<String> reports = new ArrayList<>();

    @BeforeEach
    void listen() {
        cluster.keepSnapshots(TestConfigs.snapshots(4096));
        cluster.listeners = id -> new RaftListener() {
            @Override
            public void onOtherHistory(int nodeId) {
                reports.add(id + " has another history than " + nodeId);
            }

            @Override
            public void onNotListed(int nodeId) {
                reports.add(id + " is not listed by " + nodeId);
            }
        };
    }

    private Node node(int id) {
        return Objects.requireNonNull(cluster.nodes.get(id));
    }

    private void startEmpty(Membership file, int... ids) {
        for (int id : ids) {
            cluster.empty(id);
            cluster.start(id, file);
        }
    }

    private void start(int... ids) {
        for (int id : ids) {
            cluster.start(id, THREE);
        }
    }

    private void stopAll() {
        List.copyOf(cluster.nodes.values()).forEach(cluster::kill);
    }

    private void add(int through, int times) {
        cluster.until(
                "a leader",
                () -> node(through).loop.raft().commitIndex() > 0
                        && node(through).loop.raft().leaderId() != 0);
        for (int i = 0; i < times; i++) {
            assertThat(cluster.outcome(node(through).add(1)).isApplied()).isTrue();
        }
        cluster.turns(200);
    }

    private long history(int id) {
        return node(id).loop.raft().envelope().history().id();
    }

    private MemorySnapshotStore snapshotOf(int id) {
        node(id).loop.wantSnapshot();
        cluster.turns(20);
        return cluster.store(id);
    }

    /** So that only the histories tell the nodes apart. */
    private void dropNote(int id, String name) {
        try (MemoryJournal journal = cluster.open(id)) {
            journal.keepNote(name, new byte[0]);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void emptyNodesFoundNoClusterBesideAMemberThatHasOne(boolean isItsFileEdited) {
        startEmpty(ONE, 1);
        add(1, 5);
        stopAll();

        startEmpty(THREE, 2, 3);
        cluster.turns(3_000);
        cluster.start(1, isItsFileEdited ? THREE : ONE);
        cluster.turns(LONG);

        assertThat(node(2).loop.raft().term()).isZero();
        assertThat(node(3).loop.raft().term()).isZero();
        assertThat(reports).containsExactlyInAnyOrder("2 is not listed by 1", "3 is not listed by 1");

        for (int id : List.of(2, 3)) {
            long from = node(1).loop.raft().members().configurationIndex();
            MembershipChange change = MembershipChange.from(from).put(TurnedCluster.member(id));
            assertThat(cluster.outcome(node(1).cluster.change(change, Duration.ofSeconds(10)))
                            .isDone())
                    .isTrue();
            cluster.turns(LONG);
        }
        assertThat(List.of(node(2).adder.sum(), node(3).adder.sum())).containsOnly(5L);
    }

    @Test
    void emptyNodesFoundNoClusterWhileTheMemberThatHasOneLacksItsMajority() {
        startEmpty(MemoryNetwork.membership(2), 1, 2);
        add(1, 5);
        stopAll();

        Membership five = MemoryNetwork.membership(5);
        cluster.start(1, MemoryNetwork.membership(2));
        startEmpty(five, 3, 4, 5);
        cluster.turns(LONG);

        assertThat(cluster.nodes.values()).noneMatch(Node::isLeader);
    }

    private void growByEditingFiles() {
        startEmpty(ONE, 1);
        add(1, 400);
        startEmpty(THREE, 2, 3);
        cluster.turns(LONG);
    }

    @Test
    void emptyNodesRememberTheClusterThroughARestart() {
        growByEditingFiles();
        stopAll();
        reports.clear();

        start(2, 3);
        cluster.turns(LONG);

        assertThat(cluster.nodes.values()).noneMatch(Node::isLeader);
        assertThat(reports).containsExactlyInAnyOrder("2 is not listed by 1", "3 is not listed by 1");
    }

    @Test
    void emptyNodesFoundAClusterOnceTheirFilesLeaveThatMemberOut() {
        growByEditingFiles();
        stopAll();

        Membership others = Membership.of(THREE.voters().subList(1, 3));
        cluster.start(2, others);
        cluster.start(3, others);

        add(2, 1);
        assertThat(node(3).adder.sum()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aNodeThatHasTheIdAndWaitsForItsSnapshotDoesNotLead(boolean restarts) {
        growByEditingFiles();
        node(1).cluster.change(MembershipChange.from(1).put(TurnedCluster.member(2)), Duration.ofSeconds(10));
        cluster.until("the id", () -> history(2) == history(1));
        cluster.kill(node(1));
        cluster.turns(10);
        assertThat(node(2).loop.raft().lastIndex()).isZero();
        if (restarts) {
            stopAll();
            start(2, 3);
        }

        cluster.turns(LONG);

        assertThat(cluster.nodes.values()).noneMatch(Node::isLeader);
    }

    /** Node 1 has founded a cluster that now has three members, and has lost its directory. */
    private void loseFirstOfThree(boolean hasGrown) {
        waitAsByDefault();
        startEmpty(hasGrown ? ONE : THREE, 1);
        startEmpty(THREE, 2, 3);
        add(1, 5);
        for (int id : hasGrown ? List.of(2, 3) : List.<Integer>of()) {
            long from = node(1).loop.raft().members().configurationIndex();
            MembershipChange change = MembershipChange.from(from).put(TurnedCluster.member(id));
            cluster.outcome(node(1).cluster.change(change, Duration.ofSeconds(10)));
        }
        cluster.turns(200);
        cluster.kill(node(1));
        cluster.empty(1);
        cluster.turns(LONG);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aNodeWhoseFileListsOnlyItselfFoundsNoClusterWhileItsMembersRun(boolean hasGrown) {
        loseFirstOfThree(hasGrown);

        try (CapturedLog log = new CapturedLog("io.balsa.node")) {
            Node lone = cluster.start(1, ONE);
            cluster.turns(LONG);

            assertThat(lone.loop.raft().lastIndex()).isZero();
            Awaitility.await()
                    .until(() -> !log.containing("node 1 has no data, and founds no cluster")
                            .isEmpty());
        }

        cluster.kill(node(1));
        Node leader = cluster.leader();
        cluster.start(1, THREE);
        cluster.outcome(leader.cluster.readmit(1, Duration.ofSeconds(10)));
        cluster.until("it has the state", () -> node(1).adder.sum() == 5);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLoneFounderStopsForGoodWhenItsMembersReturn(boolean haveMajority) {
        loseFirstOfThree(true);
        stopAll();
        Node lone = cluster.start(1, ONE);
        add(1, 1);

        start(haveMajority ? new int[] {2, 3} : new int[] {2});
        cluster.until("it stops", () -> lone.removal != null);

        assertThat(lone.removal).hasMessageContainingAll("lists it as a member", "balsa.cluster.members", "readmit");
        cluster.turns(LONG);
        assertThat(node(2).removal).isNull();
        stopAll();
        Node again = cluster.start(1, ONE);
        cluster.turns(1);
        assertThat(again.removal)
                .hasMessage(Objects.requireNonNull(lone.removal).getMessage());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLoneFounderStopsWhenAPartitionHeals(boolean hasGrown) {
        loseFirstOfThree(hasGrown);
        cluster.network.link(2, 1).cut();
        cluster.network.link(3, 1).cut();
        Node lone = cluster.start(1, ONE);
        add(1, 1);

        cluster.network.heal();

        cluster.until("it stops", () -> lone.removal != null);
    }

    @Test
    void aLoneFounderThatWasResumedByForceIgnoresItsFormerMembers() {
        loseFirstOfThree(true);
        stopAll();
        Node lone = cluster.start(1, ONE);
        add(1, 1);
        start(2, 3);
        cluster.until("it stops", () -> lone.removal != null);
        try (MemoryJournal journal = cluster.open(1)) {
            StopNote.of(journal.note(StopNote.NOTE)).resumed(true).keepIn(journal);
        }

        cluster.start(1, ONE);
        cluster.turns(LONG);

        assertThat(node(1).adder.sum()).isEqualTo(1);
    }

    @Test
    void aNodeThatIsRestoredAloneIsNotStoppedByItsFormerMembers() throws IOException {
        cluster.restore(1, twoBackups().getFirst(), ONE);
        cluster.start(1, ONE);

        start(2, 3);
        cluster.turns(LONG);

        assertThat(node(1).isLeader()).isTrue();
    }

    /** The other tests set a limit. */
    private void waitAsByDefault() {
        cluster.raft =
                cluster.raft.toBuilder().changes(RaftConfig.Changes.USUAL).build();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aMajorityThatHasLostItsDirectoriesFoundsNoClusterWhileTheRestIsLate(boolean knowsTheirDirectories) {
        waitAsByDefault();
        startEmpty(THREE, 1, 2, 3);
        add(1, 5);
        stopAll();
        cluster.turns(10);
        if (!knowsTheirDirectories) {
            dropNote(3, "members");
        }

        startEmpty(THREE, 1, 2);
        cluster.turns(2 * LONG);
        assertThat(cluster.nodes.values()).noneMatch(Node::isLeader);
        assertThat(node(1).loop.statusValues()).containsEntry("awaits_founders", "3");

        start(3);
        cluster.turns(LONG);
        assertThat(cluster.nodes.values()).allMatch(node -> !node.isLeader() || node.adder.sum() == 5);
        assertThat(node(1).loop.statusValues()).doesNotContainKey("awaits_founders");
    }

    @Test
    void aFirstStartWaitsForItsLastFounder() {
        waitAsByDefault();
        startEmpty(THREE, 1);
        cluster.turns(LONG);
        assertThat(node(1).loop.statusValues()).containsEntry("awaits_founders", "2, 3");
        try (CapturedLog log = new CapturedLog("io.balsa.node")) {
            startEmpty(THREE, 2);
            cluster.turns(LONG);
            Awaitility.await()
                    .until(() -> !log.containing("node 2 has no data, and waits for node 3 at memory:3:")
                            .isEmpty());
        }
        assertThat(cluster.nodes.values()).noneMatch(Node::isLeader);

        startEmpty(THREE, 3);
        cluster.turns(1_000);

        assertThat(cluster.nodes.values()).anyMatch(Node::isLeader);
    }

    @Test
    void aMajorityFoundsTheClusterAfterItsWaitAndAllAtOnce() {
        startEmpty(THREE, 1, 2);
        cluster.turns(4_000);
        assertThat(cluster.nodes.values()).noneMatch(Node::isLeader);
        add(1, 1);
        startEmpty(THREE, 3);
        cluster.until("the third has the log", () -> node(3).adder.sum() == 1);
        long first = history(3);
        stopAll();

        startEmpty(THREE, 1, 2, 3);
        cluster.turns(1_000);

        assertThat(cluster.nodes.values()).anyMatch(Node::isLeader);
        assertThat(List.of(history(1), history(2), history(3)))
                .containsOnly(history(1))
                .doesNotContain(first);
        assertThat(HistoryId.isCommitted(history(1))).isTrue();
        assertThat(reports).isEmpty();
    }

    @Test
    void aMemberThatWasRemovedBeforeItEverRanLearnsOfThat() {
        startEmpty(THREE, 1, 2);
        add(1, 1);
        MembershipChange change = MembershipChange.from(1).remove(3);
        assertThat(cluster.outcome(node(1).cluster.change(change, Duration.ofSeconds(10)))
                        .isDone())
                .isTrue();
        cluster.turns(2 * LONG);

        startEmpty(THREE, 3);
        Node removed = node(3);

        cluster.until("it ends", () -> removed.removal != null);
    }

    @Test
    void aClientOfAClusterThatWasFoundedAgainNeverUsesTheSessionOfAnother() {
        PendingCalls pendingCalls =
                new PendingCalls(TestConfigs.limits(), cluster.clock::nowNs, 0, CallEvents.logged());
        ClientLoop client = cluster.client(pendingCalls);
        startEmpty(THREE, 1, 2, 3);
        assertThat(addThrough(client, pendingCalls).isApplied()).isTrue();
        stopAll();
        startEmpty(THREE, 1, 2, 3);
        // The session of this node has the index that names the client's.
        add(1, 5);

        Outcome outcome = addThrough(client, pendingCalls);
        outcome = outcome.isApplied() ? outcome : addThrough(client, pendingCalls);

        assertThat(outcome).matches(Outcome::isApplied);
        cluster.turns(100);
        assertThat(node(1).adder.sum()).isEqualTo(105);
    }

    private Outcome addThrough(ClientLoop client, PendingCalls pendingCalls) {
        CompletableFuture<Outcome> outcome =
                pendingCalls.forms().call(CallForms.SUBMIT, new UnsafeBuffer(Adder.add(100)), 0, Long.BYTES);
        cluster.until("an outcome", () -> {
            client.turn();
            pendingCalls.completions().drain();
            return outcome.isDone();
        });
        return outcome.join();
    }

    @Test
    void aMemberThatComesAfterTheWaitStaysApartAndBothSidesSaySo() {
        startEmpty(ONE, 1);
        add(1, 5);
        stopAll();
        startEmpty(THREE, 2, 3);
        add(2, 1);

        start(1);
        cluster.turns(LONG);

        assertThat(List.of(node(1).adder.sum(), node(2).adder.sum())).containsExactly(5L, 1L);
        assertThat(reports).contains("1 has another history than 2", "2 has another history than 1");
    }

    @Test
    void logsOfTwoBootstrapsAreNotMatchedByIndexAndTerm() {
        startEmpty(THREE, 1, 2, 3);
        add(1, 5);
        stopAll();
        dropNote(3, "members");
        startEmpty(THREE, 1, 2);
        add(1, 9);

        start(3);
        long lastIndex = node(3).loop.raft().lastIndex();
        cluster.turns(LONG);

        assertThat(node(3).loop.raft().leaderId()).isZero();
        assertThat(node(3).loop.raft().lastIndex()).isEqualTo(lastIndex);
        assertThat(reports).contains("3 has another history than 1", "1 has another history than 3");
    }

    /** Backups with the sums 10 and 20, of a cluster that is stopped afterwards. */
    private List<MemorySnapshotStore> twoBackups() {
        startEmpty(THREE, 1, 2, 3);
        add(1, 10);
        MemorySnapshotStore first = snapshotOf(1);
        cluster.kill(node(1));
        add(2, 10);
        MemorySnapshotStore second = snapshotOf(2);
        stopAll();
        return List.of(first, second);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aNodeRestoredFromAnotherBackupTakesNoPart(int ofMajority) throws IOException {
        List<MemorySnapshotStore> backups = twoBackups();
        cluster.restore(1, backups.get(ofMajority), THREE);
        cluster.restore(2, backups.get(ofMajority), THREE);
        cluster.restore(3, backups.get(1 - ofMajority), THREE);
        start(1, 2);
        add(1, 1);
        long term = node(1).loop.raft().term();

        start(3);
        cluster.turns(LONG);

        assertThat(node(3).loop.raft().leaderId()).isZero();
        assertThat(node(1).loop.raft().term()).isEqualTo(term);
        assertThat(reports)
                .containsExactlyInAnyOrder(
                        "1 has another history than 3",
                        "2 has another history than 3",
                        "3 has another history than 1",
                        "3 has another history than 2");

        cluster.kill(node(3));
        startEmpty(THREE, 3);
        cluster.until("it gets the data of the others", () -> node(3).adder.sum() == 11 + 10 * ofMajority);
    }

    @Test
    void oneBackupWithOtherVotersIsAnotherHistory() throws IOException {
        MemorySnapshotStore backup = twoBackups().getFirst();
        cluster.restore(1, backup, ONE);
        cluster.restore(2, backup, THREE);
        cluster.restore(3, backup, THREE);
        start(1, 2, 3);

        assertThat(history(2)).isEqualTo(history(3)).isNotEqualTo(history(1));
    }

    @Test
    void survivorsOfDifferentHistoriesAreRefused() throws IOException {
        List<MemorySnapshotStore> backups = twoBackups();
        List<Survivor> survivors = new ArrayList<>();
        for (int id = 1; id <= 2; id++) {
            cluster.restore(id, backups.get(id - 1), THREE);
            try (MemoryJournal journal = cluster.open(id)) {
                SurvivingLog log = new SurvivingLog(
                        id,
                        THREE,
                        journal.recovered(),
                        cluster.store(id).list().getFirst(),
                        journal.note(OwnIncarnation.NOTE),
                        journal.note(History.NOTE));
                survivors.add(Survivor.parse(log.survivor().word("test"), "test"));
            }
        }

        assertThatIllegalArgumentException()
                .isThrownBy(() -> new Survivors(survivors))
                .withMessageContaining("different bootstraps or backups");
    }

    /** {@code entries} of the second cluster: its leader's log ends before the snapshot of node 3, or it offers one of its own. */
    @ParameterizedTest
    @ValueSource(ints = {1, 300, 900})
    void aNodeWhoseCommittedLogIsContradictedStops(int entries) throws IOException {
        MemorySnapshotStore backup = twoBackups().getFirst();
        for (int id = 1; id <= 3; id++) {
            cluster.restore(id, backup, THREE);
        }
        start(1, 2, 3);
        add(1, 400);
        stopAll();
        dropNote(3, "members");
        cluster.restore(1, backup, THREE);
        cluster.restore(2, backup, THREE);
        start(1, 2);
        add(1, entries);

        start(3);

        if (entries > 400) {
            // A snapshot beyond all that it has replaces its state as a whole.
            cluster.until("the state of the cluster", () -> node(3).adder.sum() == 10 + entries);
        } else {
            assertThatThrownBy(() -> cluster.turns(LONG))
                    .isInstanceOf(BrokenInvariantException.class)
                    .hasMessageContaining("node 3 stops serving")
                    .hasMessageContaining("that is committed here");
        }
    }

    @Test
    void aLogOfAnEarlierReleaseIsNamedOnlyWhenEveryMemberHasAnswered() {
        startEmpty(THREE, 1, 2, 3);
        add(1, 5);
        stopAll();
        List.of(1, 2, 3).forEach(id -> dropNote(id, History.NOTE));

        start(1, 2);
        add(1, 1);
        assertThat(List.of(history(1), history(2))).containsOnly(HistoryId.UNNAMED);

        start(3);
        add(3, 1);
        assertThat(HistoryId.isCommitted(history(1))).isTrue();
        assertThat(List.of(history(2), history(3))).containsOnly(history(1));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void anIdThatOneMemberHasIsTakenByAll(int holder) {
        startEmpty(THREE, 1, 2, 3);
        add(1, 5);
        long id = history(holder);
        stopAll();
        List.of(1, 2, 3).stream().filter(other -> other != holder).forEach(other -> dropNote(other, History.NOTE));

        start(1, 2, 3);
        add(1, 1);

        assertThat(List.of(history(1), history(2), history(3))).containsOnly(id);
        assertThat(reports).isEmpty();
    }

    @Test
    void aChangedBitOfAnIdIsNoticed() {
        long id = HistoryId.committed(0x1234_5678_9abcL);
        for (int bit = 0; bit < Long.SIZE; bit++) {
            assertThat(HistoryId.isSound(id ^ 1L << bit)).as("bit %d", bit).isFalse();
        }
        assertThat(List.of(id, HistoryId.tentative(id), HistoryId.EMPTY, HistoryId.UNNAMED, HistoryId.UNKNOWN))
                .allMatch(HistoryId::isSound);
    }
}
