package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.NodeStatus.Divergence.State;
import io.balsa.node.Counter;
import io.balsa.spi.SnapshotHead;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rule 53. */
@Timeout(60)
class CopiedStateTest extends DisputeFixture {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCopyOfTheWrongLeaderDoesNotDecideADisputeAlsoAfterRestarts(boolean hashes) {
        dispute(hashes);

        copyTo(3);
        write(1);
        assertDisputeStays();
        for (int id : new int[] {3, 1, 2}) {
            restart(id);
            write(1);
            assertDisputeStays();
        }
        purge();
        List.of(1, 2, 3).forEach(this::restart);
        write(1);
        assertDisputeStays();
    }

    @Test
    void addedNodesAndCopiesOfCopiesDoNotDecideADispute() {
        dispute(true);
        List.of(3, 4, 5).forEach(id -> dropReports(2, id));
        copyTo(3);
        lead(3);
        purge();

        for (int id = 4; id <= 5; id++) {
            enableChecks(cluster.join(id));
            change(members -> members.put(TurnedCluster.member(cluster.nodes.size())));
            cluster.turns(1_000);
            lead(id);
            purge();
        }
        List.of(3, 4, 5).forEach(id -> cluster.network.link(2, id).dropWhere(null));
        write(1);

        assertThat(node(5).adder.sum()).isEqualTo(rightSum + 100);
        assertDisputeStays();
    }

    @Test
    void aCopyThatWasMadeBeforeAnyComparisonDoesNotOutvoteAMemberThatReturns() {
        begin(true);
        cluster.kill(node(3));
        purge();
        node(1).adder.corrupt(100);
        add(1);
        node(1).loop.wantSnapshot();
        cluster.kill(node(2));
        cluster.turns(10);
        copyTo(3);
        write(1);

        start(2);
        write(1);

        assertDisputeStays();
    }

    @Test
    void withoutAStateHashLaterEqualResultsNeitherEndADisputeNorConfirmACopy() {
        dispute(false);
        copyTo(3);
        List.of(1, 2, 3).forEach(this::restart);

        for (int i = 0; i < 12; i++) {
            write(UNRELATED);
        }
        assertDisputeStays();
        write(1);
        assertDisputeStays();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anOperatorEndsADisputeByDeletingTheWrongSnapshots(boolean hashes) throws IOException {
        dispute(hashes);
        copyTo(3);
        write(1);

        for (int id : new int[] {1, 3}) {
            cluster.kill(node(id));
            for (SnapshotHead head : cluster.store(id).list()) {
                cluster.store(id).reject(head);
            }
        }
        List.of(1, 3).forEach(this::start);
        write(1);

        assertThat(cluster.nodes.keySet()).allMatch(id -> stateOf(id) == State.NONE);
        restart(2);
        assertThat(stateOf(2)).isEqualTo(State.NONE);
        assertOutvoted(2);
    }

    @Test
    void removingTheOtherSideEndsADispute() {
        dispute(true);
        lead(2);
        copy(2, 3);
        cluster.kill(node(1));
        write(1);
        assertThat(stateOf(2)).isEqualTo(State.DISPUTED);

        change(members -> members.remove(1));
        write(1);

        assertThat(cluster.nodes.keySet()).allMatch(id -> stateOf(id) == State.NONE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void membersThatAllInstalledASnapshotStillFenceAWrongReplica(boolean hashes) {
        begin(hashes);

        List.of(1, 2, 3, 1, 2, 3).forEach(this::assertOutvoted);
    }

    @Test
    void aConfirmationSurvivesARestart() {
        begin(true);
        cluster.kill(node(3));
        purge();
        copyTo(3);
        write(1);

        List.of(1, 2, 3).forEach(this::restart);

        assertOutvoted(2);
    }

    @Test
    void aCopyVotesInThePlaceOfASourceThatDivergesLater() {
        begin(true);
        cluster.kill(node(3));
        purge();
        node(1).adder.corrupt(100);
        write(1);
        assertDisputeStays();

        copyTo(3);
        write(1);

        assertThat(fenced).containsExactly(1);
        assertThat(node(1).adder.sum()).isEqualTo(rightSum);
        assertThat(stateOf(2)).isEqualTo(State.NONE);
    }

    @Test
    void theLogIsKeptForTheOtherSideOfADispute() {
        dispute(true);
        copyTo(3);
        endTransfer();
        cluster.kill(node(2));

        purge();
        start(2);
        write(1);

        assertDisputeStays();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aMemberGetsACopyFromALeaderThatTakesSnapshotsFasterThanItOffersThem(boolean isFenced) {
        begin(true);
        if (isFenced) {
            node(3).adder.corrupt(100);
        } else {
            cluster.kill(node(3));
            purge();
            start(3);
        }

        for (int i = 0; i < 500; i++) {
            node(1).loop.wantSnapshot();
            add(1);
            cluster.turns(3);
        }

        assertThat(node(3).count(Counter.SNAPSHOTS_INSTALLED)).isPositive();
    }
}
