package io.balsa.internal.runtime;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.NodeStatus.Divergence.State;
import io.balsa.codec.CheckReportDecoder;
import io.balsa.codec.SnapshotChunkDecoder;
import io.balsa.codec.SnapshotOfferDecoder;
import io.balsa.internal.divergence.Resolution;
import io.balsa.internal.divergence.ResolveReply;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.node.Counter;
import io.balsa.spi.Journal;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rule 53: only evidence or an operator ends a dispute, and no disputed state is replaced until then. */
@Timeout(60)
class DisputedStateTest extends DisputeFixture {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theLogForTheOtherSideSurvivesAFullDiskAndARestart(boolean isFull) {
        disputeWithCopy();
        cluster.kill(node(2));
        purge();
        if (isFull) {
            cluster.nodes.values().forEach(node -> node.journal.spareBytes(4_096));
            cluster.turns(3_000);
            assertThat(node(1).loop.raft().diskSpace().isFull()).isTrue();
            cluster.nodes.values().forEach(node -> node.journal.spareBytes(Journal.UNLIMITED));
        } else {
            List.of(1, 3).forEach(this::restart);
            purge();
        }

        start(2);
        cluster.turns(2_000);
        write(1);

        assertDisputeStays();
        choose(2);
        assertAllHave(rightSum);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aStateBehindTheKeptLogStaysUntilAnOperatorDecides(boolean restarts) {
        snapshots = KEEPS_NO_LOG;
        disputeWithCopy();
        long sum = rightSum;
        long index = leaveBehind(2);
        if (restarts) {
            List.of(1, 2, 3).forEach(this::restart);
        }

        cluster.network.heal();
        cluster.turns(2_000);
        addAtLeader();
        cluster.turns(500);

        assertThat(node(2).count(Counter.SNAPSHOTS_INSTALLED)).isZero();
        assertThat(node(2).adder.sum()).isLessThanOrEqualTo(sum);
        assertThat(List.of(stateOf(1), stateOf(2))).containsOnly(State.DISPUTED);
        cluster.kill(node(3));
        cluster.turns(2_000);
        choose(1);
        assertAllHave(rightSum + 100);
        assertThat(cluster.store(2).evidence()).anyMatch(head -> restarts || head.index() == index);
    }

    @Test
    void aLeaderThatKnowsOfNoDisputeDoesNotReplaceTheState() {
        dispute(true);
        dropReports(2, 3);
        cluster.snapshots = KEEPS_NO_LOG;
        copyTo(3);
        lead(3);
        long sum = rightSum;
        leaveBehind(2);
        assertThat(stateOf(3)).isEqualTo(State.NONE);

        cluster.network.heal();
        dropReports(2, 3);
        cluster.turns(2_000);

        assertThat(node(2).adder.sum()).isEqualTo(sum);
        assertThat(stateOf(2)).isEqualTo(State.DISPUTED);
        cluster.outcome(node(3).cluster.transfer(1, TIMEOUT));
        write(1);
        assertDisputeStays();
    }

    @Test
    void aRequestForASnapshotOverAHoleEndsNoDispute() {
        begin(true);
        cluster.kill(node(3));
        dropReports(1, 2);
        node(1).adder.corrupt(100);
        write(1);
        purge();
        assertThat(List.of(stateOf(1), stateOf(2))).containsExactly(State.DISPUTED, State.NONE);
        AtomicInteger offers = new AtomicInteger();
        dropReports(2, 1);
        cluster.network.link(1, 2).dropWhere(frame -> {
            offers.addAndGet(is(frame, SnapshotOfferDecoder.TEMPLATE_ID) ? 1 : 0);
            return is(frame, CheckReportDecoder.TEMPLATE_ID);
        });

        for (int i = 0; i < 10; i++) {
            requireNonNull(node(2).loop.parts.snapshots)
                    .fetchOverHole(node(2).loop.raft().commitIndex());
            cluster.turns(100);
        }

        assertThat(offers).hasValue(0);
        assertThat(stateOf(1)).isEqualTo(State.DISPUTED);
    }

    @Test
    void aMemberThatHasNotHeardOfItsDisputeGetsNoSnapshot() {
        snapshots = KEEPS_NO_LOG;
        begin(true);
        cluster.kill(node(3));
        dropReports(1, 2);
        node(1).adder.corrupt(100);
        write(1);
        purge();
        cutOff(2);
        long sum = rightSum;
        copyTo(3);
        leaveBehind(2);
        assertThat(List.of(stateOf(1), stateOf(2))).containsExactly(State.DISPUTED, State.NONE);

        cluster.network.heal();
        List.of(1, 3).forEach(id -> dropReports(id, 2));
        cluster.turns(2_000);

        assertThat(node(2).adder.sum()).isEqualTo(sum);
        assertThat(stateOf(1)).isEqualTo(State.DISPUTED);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 500})
    void aTransferIsGivenUpWhenADifferenceShows(int turnsBeforeChunk) {
        snapshots = KEEPS_NO_LOG;
        begin(true);
        purge();
        // Only a snapshot with a witness is sent, so two nodes have the fault.
        for (int id : new int[] {1, 3}) {
            dropReports(id, 2);
            dropReports(2, id);
            node(id).adder.corrupt(100);
        }
        write(1);
        purge();
        long sum = rightSum;
        leaveBehind(2);
        cluster.network.heal();
        dropReports(3, 2);
        dropReports(2, 3);
        dropReports(2, 1);
        cluster.network.link(1, 2).dropWhere(frame -> is(frame, SnapshotChunkDecoder.TEMPLATE_ID));
        cluster.until(
                "the transfer",
                () -> requireNonNull(node(2).loop.parts.snapshots).isFetching());

        cluster.network.link(2, 1).dropWhere(null);
        cluster.until("the difference", () -> node(2).loop.divergence().isUndecided());
        cluster.turns(turnsBeforeChunk);
        cluster.network.link(1, 2).dropWhere(frame -> false);
        cluster.turns(2_000);

        assertThat(node(2).adder.sum()).isEqualTo(sum);
        restart(2);
        assertThat(node(2).adder.sum()).isLessThanOrEqualTo(sum);
        assertThat(stateOf(2)).isEqualTo(State.DISPUTED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aMajorityThatAgreesReplacesAStateBehindTheLogOnceThatIsSaved(boolean hashes) {
        begin(hashes);
        cluster.kill(node(3));
        node(2).adder.corrupt(100);
        write(1);
        assertThat(stateOf(2)).isEqualTo(State.DISPUTED);
        cutOff(2);
        start(3);
        for (int i = 0; i < 70; i++) {
            addAtLeader();
            cluster.turns(110);
        }
        long index = leaveBehind(2);
        cluster.store(2).failToWrite(new IllegalStateException("no room"));

        cluster.network.heal();
        cluster.turns(3_000);

        assertThat(node(2).count(Counter.SNAPSHOTS_INSTALLED)).isZero();
        assertThat(stateOf(2)).isEqualTo(State.DISPUTED);
        cluster.store(2).failToWrite(null);
        cluster.turns(12_000);
        assertAllHave(rightSum);
        assertThat(cluster.store(2).evidence()).anyMatch(head -> head.index() == index);
    }

    @Test
    void anOpponentThatIsEmptiedAndReadmittedGetsASnapshot() {
        disputeWithCopy();
        cluster.kill(node(2));
        cluster.empty(2);
        start(2);
        cluster.turns(1_000);

        assertThat(cluster.outcome(leading().cluster.readmit(2, TIMEOUT)).isDone())
                .isTrue();

        cluster.until("the install", () -> node(2).count(Counter.SNAPSHOTS_INSTALLED) == 1);
        assertAllHave(rightSum + 100);
    }

    private void disputeWithCopy() {
        dispute(true);
        copyTo(3);
        endTransfer();
    }

    /** Returns the index at which that node was cut off. */
    private long leaveBehind(int id) {
        cutOff(id);
        long index = node(id).loop.appliedIndex();
        for (int i = 0; i < 3; i++) {
            addAtLeader();
            cluster.turns(50);
            cluster.nodes.values().stream().filter(node -> node.id != id).forEach(node -> node.loop.wantSnapshot());
            cluster.turns(50);
        }
        assertThat(leading().loop.raft().firstIndex()).isGreaterThan(index + 1);
        return index;
    }

    private void addAtLeader() {
        assertThat(cluster.outcome(leading().add(1)).isApplied()).isTrue();
        rightSum++;
    }

    /** Unlike {@link TurnedCluster#leader}, it does not wait for a node that is cut off. */
    private Node leading() {
        cluster.until("a leader", () -> cluster.nodes.values().stream().anyMatch(Node::isLeader));
        return cluster.nodes.values().stream()
                .filter(Node::isLeader)
                .findFirst()
                .orElseThrow();
    }

    private void choose(int id) {
        Resolution resolution = node(id).loop.divergence().resolution;
        long token = resolution.onRequest(ResolveReply.QUERY).token();
        cluster.until("the decision", () -> resolution.onRequest(token).step() == ResolveReply.Step.DONE);
    }

    private void assertAllHave(long sum) {
        cluster.until("one state", () -> cluster.nodes.values().stream().allMatch(node -> node.adder.sum() == sum));
        write(1);
        assertThat(cluster.nodes.keySet()).allMatch(id -> stateOf(id) == State.NONE || stateOf(id) == State.REPAIRED);
    }
}
