package io.balsa.simulator.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.balsa.api.Membership;
import io.balsa.api.RoleName;
import io.balsa.codec.EntryType;
import io.balsa.simulator.Node;
import io.balsa.simulator.Operation;
import io.balsa.simulator.Registers;
import io.balsa.simulator.SimClient;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.SimulationOptions;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.LogEnd;
import io.balsa.spi.Recovered;
import java.time.Duration;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** Checkers bite on views that show what must never be, and are silent on a healthy cluster. */
class CheckersTest {
    private static final Membership THREE = SimulationOptions.of(3).members();

    private final ClusterView cluster = new ClusterView(() -> "fabricated");
    private final NodeView one = cluster.add(1, null, THREE);
    private final NodeView two = cluster.add(2, null, THREE);
    private final EntryFrame frame = new EntryFrame();
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[256]);

    @Test
    void twoLeadersOfATermAreSeen() {
        ElectionSafety checker = new ElectionSafety(cluster);
        turn(one, RoleName.LEADER, 3, 0);
        checker.onTurn(one);
        turn(two, RoleName.LEADER, 3, 0);
        requireViolation("ElectionSafety", () -> checker.onTurn(two));
    }

    @Test
    void aLeaderWithoutVotesIsSeen() {
        turn(one, RoleName.LEADER, 3, 0);
        requireViolation("MajorityElects", () -> new MajorityElects(cluster).onTurn(one));
    }

    @Test
    void aSecondVoteInATermIsSeen() {
        VoteOnce checker = new VoteOnce(cluster);
        one.journal().vote(3, 2, 10);
        requireViolation("VoteOnce", () -> checker.onVote(one, 3, 1));
    }

    @Test
    void aForgottenVoteIsSeen() {
        one.journal().vote(3, 2, 10);
        turn(one, RoleName.FOLLOWER, 3, 0);
        requireViolation("VoteOnce", () -> new VoteOnce(cluster).onTurn(one));
    }

    @Test
    void aTermThatFallsIsSeen() {
        turn(one, RoleName.FOLLOWER, 3, 0);
        turn(one, RoleName.FOLLOWER, 2, 0);
        requireViolation("TermNeverFalls", () -> new TermNeverFalls(cluster).onTurn(one));
    }

    @Test
    void aLeaderThatTruncatesIsSeen() {
        one.journal().vote(3, 1, 10);
        turn(one, RoleName.LEADER, 3, 0);
        requireViolation("LeaderAppendOnly", () -> new LeaderAppendOnly(cluster).onTruncate(one, 1));
    }

    @Test
    void aLeaderThatTruncatesOnTakingOfficeIsSeen() {
        LeaderAppendOnly checker = new LeaderAppendOnly(cluster);
        one.journal().vote(3, 1, 10);
        checker.onTruncate(one, 1);
        turn(one, RoleName.LEADER, 3, 0);
        requireViolation("LeaderAppendOnly", () -> checker.onTurn(one));
    }

    @Test
    void aFormerLeaderThatRebuildsItsLogMayReplaceOnlyStaleEntries() {
        LeaderAppendOnly checker = new LeaderAppendOnly(cluster);
        cluster.appended(one, entry(1, 1, "a"), 10);
        cluster.appended(one, entry(2, 2, "b"), 20);
        cluster.appended(one, entry(3, 3, "c"), 30);
        one.journal().vote(3, 1, 40);
        one.journal().reach(40);
        turn(one, RoleName.LEADER, 3, 0);

        cluster.started(one, new Recovered(1, 3, 1, 1, 0, 0, 0, List.of(), List.of(), new LogEnd(3, 3)));
        cluster.appended(one, entry(1, 1, "a"), 10);
        cluster.appended(one, entry(2, 1, "stale"), 20);

        assertThatCode(() -> checker.onTruncate(one, 2)).doesNotThrowAnyException();
        assertThat(checker.count.exempted()).isEqualTo(1);
        assertThat(checker.count.judged()).isZero();
        requireViolation("LeaderAppendOnly", () -> checker.onTruncate(one, 1));
    }

    @Test
    void anotherEntryOfTheSameTermAndIndexIsSeen() {
        UniqueEntry checker = new UniqueEntry(cluster);
        cluster.appended(one, entry(1, 1, "a"), 10);
        requireViolation("UniqueEntry", () -> checker.onAppend(two, entry(1, 1, "b")));
    }

    @Test
    void anotherPrefixIsSeen() {
        LogMatching checker = new LogMatching(cluster);
        cluster.appended(one, entry(1, 1, "a"), 10);
        cluster.appended(one, entry(2, 3, "b"), 20);
        cluster.appended(two, entry(1, 2, "c"), 10);
        requireViolation("LogMatching", () -> checker.onAppend(two, entry(2, 3, "b")));
    }

    @Test
    void aLeaderWithoutWhatIsCommittedIsSeen() {
        cluster.appended(one, entry(1, 1, "a"), 10);
        turn(one, RoleName.LEADER, 1, 1);
        turn(two, RoleName.LEADER, 2, 0);
        requireViolation("LeaderCompleteness", () -> new LeaderCompleteness(cluster).onTurn(two));
    }

    @Test
    void aSkippedCommandIsSeen() {
        cluster.appended(one, entry(1, 1, "a"), 10);
        cluster.appended(one, entry(2, 1, "b"), 20);
        requireViolation("StateMachineSafety", () -> new StateMachineSafety(cluster).onApply(one, entry(2, 1, "b")));
    }

    @Test
    void anotherTermAtACommittedIndexIsSeen() {
        cluster.appended(one, entry(1, 1, "a"), 10);
        turn(one, RoleName.LEADER, 1, 1);
        cluster.appended(two, entry(1, 2, "b"), 10);
        turn(two, RoleName.LEADER, 2, 1);
        requireViolation("CommittedStays", () -> new CommittedStays(cluster, cluster.followed()).onTurn(two));
    }

    @Test
    void aCommitThatOnlyOneDiskHasIsSeen() {
        cluster.add(3, null, THREE);
        cluster.appended(one, entry(1, 1, "a"), 10);
        one.journal().reach(10);
        turn(one, RoleName.LEADER, 1, 0);
        turn(one, RoleName.LEADER, 1, 1);
        requireViolation("DurableQuorum", () -> new DurableQuorum(cluster).onTurn(one));
    }

    @Test
    void aMemberThatSaidNothingInTheTermOfTheLeaderDoesNotCount() {
        DurableQuorum checker = new DurableQuorum(cluster);
        cluster.add(3, null, THREE);
        cluster.appended(one, entry(1, 1, "a"), 10);
        one.journal().reach(10);
        cluster.appended(two, entry(1, 1, "a"), 10);
        two.journal().reach(10);
        turn(one, RoleName.LEADER, 1, 0);
        turn(one, RoleName.LEADER, 1, 1);
        requireViolation("DurableQuorum", () -> checker.onTurn(one));
        cluster.acknowledgements().add(two.id(), 1, 1);
        assertThatCode(() -> checker.onTurn(one)).doesNotThrowAnyException();
    }

    @Test
    void anEarlierTermCommittedByCountingIsSeen() {
        cluster.appended(one, entry(1, 1, "a"), 10);
        turn(one, RoleName.LEADER, 2, 0);
        turn(one, RoleName.LEADER, 2, 1);
        requireViolation("OwnTermCounts", () -> new OwnTermCounts(cluster).onTurnEnd(one));
    }

    @Test
    void aCommitThatNobodyVerifiedIsSeen() {
        cluster.appended(one, entry(1, 1, "a"), 10);
        turn(one, RoleName.FOLLOWER, 2, 1);
        requireViolation("CommitInBounds", () -> new CommitInBounds(cluster).onTurnEnd(one));
    }

    @Test
    void aCommandThatIsCommittedTwiceIsSeen() {
        cluster.appended(one, entry(1, 1, "a"), 10);
        cluster.appended(one, entry(2, 1, "a"), 20);
        turn(one, RoleName.LEADER, 1, 2);
        requireViolation("ExactlyOnce", () -> new ExactlyOnce(cluster, cluster.followed()).onTurn(one));
    }

    @Test
    void aRecoveryThatLosesWhatWasDurableIsSeen() {
        RecoveryTruth checker = new RecoveryTruth(cluster);
        cluster.appended(one, entry(1, 1, "a"), 10);
        cluster.appended(one, entry(2, 1, "b"), 20);
        one.journal().reach(10);
        assertThatCode(() -> checker.onStart(one, recovered(1))).doesNotThrowAnyException();
        assertThatCode(() -> checker.onStart(one, recovered(2))).doesNotThrowAnyException();
        requireViolation("RecoveryTruth", () -> checker.onStart(one, recovered(0)));
        requireViolation("RecoveryTruth", () -> checker.onStart(one, recovered(3)));
    }

    @Test
    void aFloorMustCoverUncommittedEntriesToo() {
        RepairKeepsPromises checker = new RepairKeepsPromises(cluster);
        store(one, 2);
        assertThatCode(() -> checker.onStart(one, damaged(0, 2))).doesNotThrowAnyException();
        requireViolation("RepairKeepsPromises", () -> checker.onStart(one, damaged(0, 1)));
    }

    @Test
    void aLogMayHavePassedItsFloor() {
        store(one, 2);
        turn(one, RoleName.FOLLOWER, 1, 2);
        assertThatCode(() -> new RepairKeepsPromises(cluster).onStart(one, damaged(2, 1)))
                .doesNotThrowAnyException();
    }

    @Test
    void aDurableSnapshotKeepsThePromisesOfALogThatWasNotSyncedBehindIt() {
        RepairKeepsPromises checker = new RepairKeepsPromises(cluster);
        try (Simulation simulation = new Simulation(1)) {
            simulation.await(simulation.client(simulation.leader().id()).propose(Registers.write(1, 1)));
            simulation.advance(Duration.ofMillis(500));
            // It stands for a node whose start has installed a snapshot, although its journal has recovered no entry.
            Node started = simulation.node(3);
            NodeView three = cluster.add(started);
            long last = started.lastIndex();
            assertThat(last).as("beyond the floor").isGreaterThan(1);
            for (long index = 1; index <= last; index++) {
                cluster.appended(three, entry(index, started.termAt(index), "a" + index), 10 * index);
            }
            three.journal().reach(10 * last);
            assertThatCode(() -> checker.onStart(three, damaged(0, 1))).doesNotThrowAnyException();
            assertThat(checker.count.judged()).isEqualTo(1);

            cluster.appended(three, entry(last + 1, started.lastTerm(), "b"), 10 * (last + 1));
            three.journal().reach(10 * (last + 1));
            requireViolation("RepairKeepsPromises", () -> checker.onStart(three, damaged(0, 1)));
        }
    }

    @Test
    void aMatchFallsOnceForEachDamagedStart() {
        MatchTruth checker = new MatchTruth(cluster);
        turn(one, RoleName.LEADER, 1, 0);
        cluster.acknowledgements().add(two.id(), 1, 2);
        checker.requireTrue(one, two.id(), 2);
        cluster.started(two, damaged(0, 2));
        checker.requireTrue(one, two.id(), 0);
        checker.requireTrue(one, two.id(), 2);
        requireViolation("MatchTruth", () -> checker.requireTrue(one, two.id(), 0));
    }

    @Test
    void aLostEntryCountsOnlyWhileAFloorCoversIt() {
        DurableQuorum checker = new DurableQuorum(cluster);
        cluster.add(3, null, THREE);
        store(one, 1);
        store(two, 1);
        cluster.acknowledgements().add(two.id(), 1, 1);
        turn(one, RoleName.LEADER, 1, 0);
        turn(one, RoleName.LEADER, 1, 1);
        cluster.started(two, damaged(0, 1));
        assertThatCode(() -> checker.onTurn(one)).doesNotThrowAnyException();
        cluster.started(two, recovered(0));
        requireViolation("DurableQuorum", () -> checker.onTurn(one));
    }

    @Test
    void anEventIsJudgedOnlyIfItCouldFail() {
        UniqueEntry checker = new UniqueEntry(cluster);
        checker.onAppend(one, entry(1, 1, "a"));
        assertThat(checker.count.judged()).isZero();
        cluster.appended(one, entry(1, 1, "a"), 10);
        checker.onAppend(two, entry(1, 1, "a"));
        assertThat(checker.count.judged()).isEqualTo(1);
    }

    @Test
    void anAcknowledgementCountsAfterAWipeOnlyIfTheEntryWasDurable() {
        DurableQuorum checker = new DurableQuorum(cluster);
        cluster.add(3, null, THREE);
        store(one, 2);
        store(two, 1);
        cluster.acknowledgements().add(two.id(), 1, 2);
        two.wiped();
        two.beforeStart();
        cluster.started(two, recovered(0));
        turn(one, RoleName.LEADER, 1, 0);
        turn(one, RoleName.LEADER, 1, 1);
        assertThatCode(() -> checker.onTurn(one)).doesNotThrowAnyException();
        assertThat(checker.count.exempted()).isEqualTo(1);
        turn(one, RoleName.LEADER, 1, 2);
        requireViolation("DurableQuorum", () -> checker.onTurn(one));
    }

    @Test
    void aFollowerWhoseWriteFailedMayRelayAQueryButNotAnswerIt() {
        FailStop checker = new FailStop(cluster);
        try (Simulation simulation = new Simulation(1)) {
            simulation.leader();
            simulation.advance(Duration.ofSeconds(1));
            Operation query = simulation.await(simulation.client(one.id()).query(Registers.read(1)));
            long index = HistoryRecord.indexOf(query);
            one.stepped(1);
            assertThatCode(() -> checker.onEnded(query)).doesNotThrowAnyException();
            assertThat(checker.count.exempted()).isEqualTo(1);
            one.turned(
                    new NodeView.Seen(RoleName.FOLLOWER, 1, 0, 1, index, index, index, List.of(), false, true), THREE);
            requireViolation("FailStop", () -> checker.onEnded(query));
        }
    }

    @Test
    void aHealthyClusterPasses() {
        try (Simulation simulation = new Simulation(1)) {
            Checkers.all(simulation);
            SimClient client = simulation.client(simulation.leader().id());
            assertThat(simulation.await(client.propose(Registers.write(1, 1))).isApplied())
                    .isTrue();
        }
    }

    private void turn(NodeView node, RoleName role, long term, long commit) {
        long last = node.journal().written().log().last();
        cluster.turned(
                node,
                new NodeView.Seen(role, term, 0, 1, last, commit, 0, List.of(), role == RoleName.LEADER, false),
                THREE);
    }

    private EntryFrame entry(long index, long term, String payload) {
        new EntryFrame.Writer()
                .origin(1, payload.hashCode(), 0)
                .write(
                        buffer,
                        0,
                        EntryType.COMMAND,
                        index,
                        term,
                        new UnsafeBuffer(payload.getBytes(java.nio.charset.StandardCharsets.UTF_8)));
        return frame.wrap(buffer, 0);
    }

    private static Recovered recovered(long last) {
        List<Recovered.TermRun> runs = last == 0 ? List.of() : List.of(new Recovered.TermRun(1, 1));
        return new Recovered(1, 0, 0, 1, last, 0, 0, runs, List.of(), null);
    }

    private static Recovered damaged(long last, long floorIndex) {
        return new Recovered(1, 0, 0, 1, last, 0, 0, recovered(last).runs(), List.of(), new LogEnd(1, floorIndex));
    }

    private void store(NodeView node, long last) {
        for (long index = 1; index <= last; index++) {
            cluster.appended(node, entry(index, 1, "a" + index), 10 * index);
        }
        node.journal().reach(10 * last);
    }

    private static void requireViolation(String checker, ThrowingCallable call) {
        assertThatExceptionOfType(Violation.class)
                .isThrownBy(call)
                .satisfies(violation -> assertThat(violation.checker()).isEqualTo(checker));
    }
}
