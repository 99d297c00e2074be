package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.internal.runtime.TurnedCluster.Node;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** How long nobody leads after the death of a leader. */
class FailoverTest {
    private static final long TIMEOUT_NS = TestConfigs.raft().electionTimeoutNs();
    private static final int PREFERRED = 5;

    private static Membership members() {
        return Membership.of(IntStream.rangeClosed(1, 5)
                .mapToObj(id -> new Member(id, TurnedCluster.member(id).address(), id == PREFERRED ? 4 : 1))
                .toList());
    }

    @Test
    void nobodyWaitsForAPreferredMemberThatWasDeadForLong() {
        TurnedCluster cluster = new TurnedCluster(5);
        cluster.leader();
        List.copyOf(cluster.nodes.values()).forEach(cluster::kill);
        for (int id = 1; id < PREFERRED; id++) {
            cluster.start(id, members());
        }
        Node leader = cluster.leader();
        cluster.turns(2000);
        assertThat(cluster.leader()).isSameAs(leader);
        cluster.kill(leader);
        long diedNs = cluster.clock.nowNs();
        cluster.leader();
        assertThat(cluster.clock.nowNs() - diedNs).isLessThan(TIMEOUT_NS * 3 / 2);
    }
}
