package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.MembershipChange;
import io.balsa.api.NodeStatus.Divergence.State;
import io.balsa.codec.MessageHeaderDecoder;
import io.balsa.codec.SnapshotChunkDecoder;
import io.balsa.internal.client.ClusterCalls;
import io.balsa.internal.divergence.Resolution;
import io.balsa.internal.divergence.ResolveReply;
import io.balsa.internal.divergence.ResolveReply.Step;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.node.Counter;
import io.balsa.spi.SnapshotHead;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rule 70. Node 2 has the right state. */
@Timeout(60)
class DecisionTest extends DisputeFixture {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theWrongLeaderAndItsCopyKeepTheirStatesAndFetchThatOfAFollower(boolean hashes) {
        disputeWithCopy(hashes);
        long index = node(1).loop.appliedIndex();

        choose(2);

        assertAllHave(rightSum);
        assertThat(fenced).containsExactlyInAnyOrder(1, 3);
        assertThat(cluster.store(1).evidence()).anyMatch(head -> head.index() == index);
        assertThat(cluster.store(3).evidence()).anyMatch(head -> head.index() == index);
        assertThat(cluster.store(2).evidence()).isEmpty();
        List.of(1, 2, 3).forEach(this::restart);
        assertAllHave(rightSum);
        assertThat(fenced).hasSize(2);
        assertOutvoted(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void theLeaderOrACopyCanBeChosen(int id) {
        disputeWithCopy(true);

        choose(id);

        assertAllHave(rightSum + 100);
    }

    @Test
    void theChosenStateIsSavedAlthoughASnapshotHasItsIndex() {
        dispute(true);
        node(1).loop.wantSnapshot();
        cluster.turns(10);
        long index = node(1).loop.snapshotIndex();
        node(1).adder.corrupt(5);

        choose(1);

        assertThat(cluster.store(1).list()).singleElement().matches(head -> head.index() == index);
        restart(1);
        assertThat(node(1).adder.sum()).isEqualTo(rightSum + 105);
    }

    @Test
    void aLearnerCanBeChosenAlthoughAllVotersAreThenFenced() {
        begin(true);
        enableChecks(cluster.join(4));
        change(members -> members.putLearner(TurnedCluster.member(4)));
        cluster.kill(node(3));
        node(1).adder.corrupt(100);
        node(4).adder.corrupt(400);
        write(1);

        choose(4);

        assertAllHave(rightSum + 400);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aMemberThatWasDownFetchesTheStateAlsoWithoutTheChosenMember(boolean isBehindTheLog) {
        disputeWithCopy(false);
        cluster.kill(node(3));
        choose(2);
        assertAllHave(rightSum);
        if (isBehindTheLog) {
            purge();
        }
        cluster.kill(node(2));
        restart(1);

        start(3);

        assertAllHave(rightSum);
        assertThat(cluster.store(3).evidence()).isNotEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 5, 8, 13, 21, 34, 55})
    void aConfirmedDecisionSurvivesARestartOfAllMembers(int turns) {
        disputeWithCopy(true);
        // No replay gives this state.
        node(2).adder.corrupt(5);
        write(1);
        choose(2);

        cluster.turns(turns);
        List.of(1, 2, 3).forEach(this::restart);

        assertAllHave(rightSum + 5);
    }

    @Test
    void aMemberThatReturnsWithAnotherCodeVersionFetchesTheState() {
        disputeWithCopy(true);
        cluster.kill(node(3));
        choose(2);
        cluster.until("the repair of node 1", () -> node(1).adder.sum() == rightSum);

        cluster.start(3).adder.codeVersion = 2;
        enableChecks(node(3));

        assertAllHave(rightSum);
        assertThat(fenced).containsExactly(1, 3);
    }

    @Test
    void aFencedMemberCanBeNamedIfTheChosenOneIsLost() {
        disputeWithCopy(true);
        choose(1);
        cluster.until("the fences", () -> fenced.size() == 2);
        cluster.kill(node(1));
        cluster.turns(2_000);
        assertThat(resolution(2).awaitedMember()).isOne();

        choose(2);
        assertAllHave(rightSum);
        start(1);

        assertAllHave(rightSum);
    }

    /** It applies nothing, and so names no history. The command that names it needs the members first. */
    @Test
    void aFencedSurvivorReportsItsMembersAndCanBeNamed() throws IOException {
        disputeWithCopy(true);
        choose(1);
        cluster.until("the fences", () -> fenced.size() == 2);
        cluster.kill(node(1));
        cluster.turns(2_000);
        cluster.recover(2);
        enableChecks(node(2));
        SessionCluster clients = new SessionCluster(cluster);
        SessionCluster.Remote client = clients.client(2);

        var members = clients.await(new ClusterCalls(client.calls).members(TIMEOUT));

        assertThat(members.isDone()).isTrue();
        assertThat(stateOf(2)).isEqualTo(State.FENCED);
        choose(2);
        assertThat(client.submit(Adder.add(0)).asLong()).isEqualTo(rightSum);
    }

    @Test
    void aDecisionThatNoMemberHeardGivesWayToALaterOne() {
        disputeWithCopy(true);
        cluster.network.isolate(3);
        choose(3);
        choose(2);

        cluster.network.heal();

        assertAllHave(rightSum);
    }

    @Test
    void aChosenMemberThatFellBehindTheLogKeepsItsStateAndStopsNoOther() {
        snapshots = TestConfigs.snapshotsBuilder(1 << 30).maxCursorLagBytes(1).build();
        disputeWithCopy(true);
        endTransfer();
        cluster.network.isolate(2);
        choose(2);
        long chosenSum = rightSum;
        cluster.kill(node(2));
        purge();
        purge();

        cluster.network.heal();
        start(2);
        cluster.turns(2_000);

        assertThat(fenced).isEmpty();
        assertThat(node(2).adder.sum()).isEqualTo(chosenSum);
        choose(1);
        assertAllHave(rightSum + 100);
    }

    @Test
    void aStateIsNotReplacedUntilItIsSaved() {
        dispute(true);
        write(1);
        long index = node(1).loop.appliedIndex();
        cluster.store(1).failToWrite(new IllegalStateException("no room"));

        choose(2);
        cluster.turns(3_000);

        assertThat(node(1).adder.sum()).isEqualTo(rightSum + 100);
        cluster.store(1).failToWrite(null);
        assertAllHave(rightSum);
        assertThat(cluster.store(1).evidence()).anyMatch(head -> head.index() == index);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aTransferOfTheWrongStateNeitherEndsNorProlongsTheFence(boolean completes) {
        snapshots = KEEPS_NO_LOG;
        begin(true);
        purge();
        cluster.kill(node(3));
        // Only a snapshot with a witness is sent, so node 2 shares the fault for a while.
        List.of(1, 2).forEach(id -> node(id).adder.corrupt(100));
        purge();
        write(1);
        dropReports(2, 1);
        node(2).adder.corrupt(-100);
        write(1);
        start(3);
        cluster.network.link(1, 3).dropWhere(DecisionTest::isChunk);
        cluster.until(
                "the offer",
                () -> Objects.requireNonNull(node(3).loop.parts.snapshots).isFetching());
        List.of(1, 3).forEach(id -> cluster.network.link(2, id).hold());
        cluster.network.link(2, 1).dropWhere(null);
        choose(2);
        if (completes) {
            // The decision arrives in the same turn as the only chunk.
            cluster.network.link(1, 3).dropWhere(frame -> {
                if (isChunk(frame)) {
                    cluster.network.link(2, 3).release();
                }
                return false;
            });
            cluster.until("the transfer", () -> node(3).count(Counter.SNAPSHOTS_INSTALLED) == 1);
        }

        List.of(1, 3).forEach(id -> cluster.network.link(2, id).release());
        cluster.turns(1_000);

        assertThat(node(3).count(Counter.SNAPSHOTS_INSTALLED)).isEqualTo(completes ? 2 : 1);
        assertThat(fenced).containsExactlyInAnyOrder(1, 3);
        assertAllHave(rightSum);
    }

    @Test
    void theSavedStateSurvivesACrashRightAfterTheInstall() {
        disputeWithCopy(true);
        long index = node(1).loop.appliedIndex();
        choose(2);
        cluster.until("the install", () -> node(1).count(Counter.SNAPSHOTS_INSTALLED) == 1);
        SnapshotHead saved = cluster.store(1).list().getLast();
        assertThat(saved.index()).isEqualTo(index);
        cluster.kill(node(1));
        assertAllHave(rightSum);
        purge();

        start(1);

        assertAllHave(rightSum);
        assertThat(cluster.store(1).evidence()).anyMatch(saved::isSame);
    }

    @Test
    void aNewMemberAndOneWithoutSnapshotsGetTheStateWithoutAFence() throws IOException {
        disputeWithCopy(true);
        choose(2);
        assertAllHave(rightSum);
        purge();
        fenced.clear();
        cluster.kill(node(3));
        for (SnapshotHead head : cluster.store(3).list()) {
            cluster.store(3).reject(head);
        }

        start(3);
        enableChecks(cluster.join(4));
        cluster.outcome(node(2).cluster
                .change(
                        MembershipChange.from(node(2).loop.raft().members().configurationIndex())
                                .put(TurnedCluster.member(4)),
                        TIMEOUT));

        assertAllHave(rightSum);
        assertThat(fenced).isEmpty();
    }

    @Test
    void repeatedAndStaleRequestsDecideNothing() {
        dispute(true);
        long ofWrong = tokenOf(1);
        long ofRight = tokenOf(2);
        ResolveReply first = request(2, ofRight);
        assertThat(request(2, tokenOf(2))).isEqualTo(first);
        assertAllHave(rightSum);
        node(2).adder.corrupt(100);
        write(1);

        assertThat(request(2, ofRight)).isEqualTo(first);
        assertThat(request(1, ofWrong).reason()).contains("run the command again");
        long beforeRestart = tokenOf(1);
        restart(1);
        assertThat(request(1, beforeRestart).reason()).contains("run the command again");
        assertThat(List.of(stateOf(1), stateOf(2))).containsOnly(State.DISPUTED);
        choose(1);
        assertAllHave(rightSum);
    }

    @Test
    void aCommandThatIsGivenUpDecidesNothing() {
        dispute(true);

        assertThat(resolution(1).onRequest(tokenOf(1)).step()).isEqualTo(Step.WAITING);
        write(1);

        assertDisputeStays();
    }

    @Test
    void anIsolatedMemberWaits() {
        disputeWithCopy(true);
        cluster.network.isolate(2);
        cluster.turns(1_000);

        assertThat(request(2, tokenOf(2)).reason()).contains("no leader");
    }

    @Test
    void itIsRefusedWithoutADisputeAndForAnOutvotedMember() {
        begin(true);
        assertRefused(2, "no dispute");

        node(3).adder.failsToRestore = true;
        node(3).adder.corrupt(100);
        write(1);

        assertRefused(3, "outvoted");
        assertRefused(2, "no dispute");
    }

    @Test
    void itIsRefusedDuringAnUpgrade() {
        dispute(true);
        copyTo(3);
        cluster.kill(node(3));
        cluster.start(3).adder.codeVersion = 2;
        assertRefused(3, "checks are off");
        enableChecks(node(3));
        write(1);
        assertRefused(2, "member 3 has another codeVersion()");
    }

    @Test
    void itIsRefusedWithoutASnapshot() {
        dispute(true);
        write(1);
        node(1).adder.declinesSnapshots = true;
        cluster.store(2).failToWrite(new IllegalStateException("no room"));

        assertRefused(1, "takes no snapshots");
        assertRefused(2, "could not write a snapshot");
        assertDisputeStays();
    }

    private static boolean isChunk(DirectBuffer frame) {
        return new MessageHeaderDecoder().wrap(frame, 0).templateId() == SnapshotChunkDecoder.TEMPLATE_ID;
    }

    private void disputeWithCopy(boolean hashes) {
        dispute(hashes);
        copyTo(3);
        write(1);
    }

    /** Also checks that the cluster takes commands, and stays equal. */
    private void assertAllHave(long sum) {
        cluster.until(
                "the chosen state",
                () -> cluster.nodes.values().stream()
                        .allMatch(node -> node.adder.sum() == sum && stateOf(node.id) != State.FENCED));
        cluster.turns(1_000);
        write(1);
        for (Node node : cluster.nodes.values()) {
            assertThat(node.adder.sum()).isEqualTo(sum + 6);
            assertThat(stateOf(node.id)).isIn(State.NONE, State.REPAIRED);
        }
    }

    private void choose(int id) {
        ResolveReply reply = request(id, tokenOf(id));
        assertThat(reply.step()).as(reply.reason()).isEqualTo(Step.DONE);
    }

    private void assertRefused(int id, String reason) {
        ResolveReply reply = request(id, tokenOf(id));
        assertThat(reply.step()).isEqualTo(Step.REFUSED);
        assertThat(reply.reason()).contains(reason);
    }

    private ResolveReply request(int id, long token) {
        ResolveReply reply = resolution(id).onRequest(token);
        for (int i = 0; i < 10_000 && reply.step() == Step.WAITING; i++) {
            cluster.turn();
            reply = resolution(id).onRequest(token);
        }
        return reply;
    }

    private long tokenOf(int id) {
        return resolution(id).onRequest(ResolveReply.QUERY).token();
    }

    private Resolution resolution(int id) {
        return node(id).loop.divergence().resolution;
    }
}
