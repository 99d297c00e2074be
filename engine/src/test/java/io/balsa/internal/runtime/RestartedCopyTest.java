package io.balsa.internal.runtime;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.node.Counter;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Node 4 is a copy of node 1 that restarts from its own snapshot, and so counts as no member. Only one member agrees with it. Node 3 is behind
 * every log, and needed for the majority.
 */
@Timeout(60)
class RestartedCopyTest extends DisputeFixture {
    private static final int COPY = 4;

    private @Nullable Node lagging;

    @BeforeEach
    void leaveThirdBehind() {
        snapshots = KEEPS_NO_LOG;
        begin(true);
        lagging = pause(3);
        cluster.kill(node(COPY));
        cluster.turns(2_000);
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "1, 4", "2, 2", "2, 4"})
    void theCopyOfAWitnessedSnapshotAndAnyPeerWitnessEachOther(int peer, int leader) {
        purge();
        write(1);
        silenceReports();
        start(COPY);
        write(1);

        restartWithOnly(peer, leader);

        assertThirdCatchesUp();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, COPY})
    void theCopyOfAnUnwitnessedSnapshotAndAnotherPeerThanItsAuthorWitnessEachOther(int leader) {
        copyUnwitnessed(0);

        restartWithOnly(2, leader);

        assertThirdCatchesUp();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, COPY})
    void theCopyOfAnUnwitnessedSnapshotAndItsAuthorDoNot(int leader) {
        copyUnwitnessed(100);

        restartWithOnly(1, leader);
        cluster.turns(5_000);

        assertThat(node(3).count(Counter.SNAPSHOTS_INSTALLED)).isZero();
    }

    @Test
    void theAuthorIsAWitnessIfTheCopiedSnapshotHasFoundOneSince() {
        purge();
        write(1);
        silenceReports();
        copyTo(COPY);
        write(1);
        cluster.network.link(1, COPY).heal();
        cluster.network.link(COPY, 1).heal();
        write(1);
        silenceReports();

        restartWithOnly(1, COPY);

        assertThirdCatchesUp();
    }

    private void copyUnwitnessed(long error) {
        silenceReports();
        node(1).adder.corrupt(error);
        purge();
        copyTo(COPY);
        write(1);
    }

    private void silenceReports() {
        for (int from : List.of(1, 2, COPY, 5)) {
            List.of(1, 2, COPY, 5).forEach(to -> dropReports(from, to));
        }
    }

    /** Both restart from snapshots that nobody has compared. */
    private void restartWithOnly(int peer, int leader) {
        purge();
        List.of(1, 2, COPY, 5).forEach(id -> cluster.kill(node(id)));
        List.of(peer, COPY).forEach(this::start);
        resume(requireNonNull(lagging));
        // The other cannot win the election.
        cluster.network.link(peer + COPY - leader, 3).cut();
        cluster.turns(2_000);
        assertThat(node(3).loop.raft().leaderId()).isEqualTo(leader);
    }

    private void assertThirdCatchesUp() {
        cluster.until("the state", () -> node(3).adder.sum() == rightSum);
        assertThat(node(3).count(Counter.SNAPSHOTS_INSTALLED)).isOne();
    }

    @Override
    int size() {
        return 5;
    }
}
