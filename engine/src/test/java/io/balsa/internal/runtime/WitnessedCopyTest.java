package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.internal.runtime.TurnedCluster.Node;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The leader is a restarted copy, and the two members that agree with it are too few to confirm it. */
@Timeout(60)
class WitnessedCopyTest extends DisputeFixture {
    @Test
    void twoMembersThatAgreeWitnessTheSnapshotOfACopy() {
        begin(true);
        Node paused = pause(3);
        cluster.kill(node(4));
        cluster.turns(2_000);
        purge();
        cluster.kill(node(5));
        start(4);
        write(1);
        List.of(1, 2).forEach(id -> dropReports(id, 4));
        purge();
        restart(4);
        List.of(1, 2).forEach(id -> cluster.network.link(id, 4).heal());
        write(1);
        lead(4);
        assertThat(node(4).loop.divergence().isIndependent()).isFalse();

        resume(paused);

        cluster.until("the state", () -> node(3).adder.sum() == rightSum);
    }

    @Override
    int size() {
        return 5;
    }
}
