package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Outcome;
import io.balsa.config.RaftConfig;
import io.balsa.internal.runtime.TurnedCluster.Node;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A leader with a lease answers reads, its own and those of followers, without asking anybody (rule 14). */
class LeasedReadsTest {
    private static final long MS = 1_000_000;
    private static final RaftConfig LEASES =
            TestConfigs.raft().toBuilder().leaseClockDriftNs(MS).build();

    private final TurnedCluster cluster = new TurnedCluster(3, LEASES, TestConfigs.limits());
    private Node leader;
    private Node follower;

    /** The leader holds a lease, and hears the third node no more. */
    @BeforeEach
    void begin() {
        cluster.keepNotes();
        leader = cluster.leader();
        follower = cluster.follower();
        cluster.outcome(leader.add(7));
        cluster.turns(50);
        cluster.network.link(6 - leader.id - follower.id, leader.id).hold();
    }

    @Test
    void theLeaderAnswersInTheTurnInWhichTheReadArrives() {
        CompletableFuture<Outcome> read = leader.sum();
        leader.turn();
        assertThat(read).isDone();
        assertThat(read.join().isApplied()).isTrue();
    }

    @Test
    void theLeaderAnswersFollowersAtOnce() {
        CompletableFuture<Outcome> read = follower.sum();
        follower.turn();
        leader.turn();
        follower.turn();
        assertThat(read).isDone();
    }

    /** Others may have elected a leader since this turn began. */
    @Test
    void aLeaderThatStandsStillWithinATurnFindsItsLeaseOver() {
        cluster.clock.pauseAfterReading(LEASES.electionTimeoutNs());
        CompletableFuture<Outcome> read = leader.sum();
        leader.turn();
        assertThat(read).isNotDone();
    }
}
