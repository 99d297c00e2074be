package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.RaftListener;
import io.balsa.internal.runtime.TurnedCluster.Node;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Rule 75: what probes and listeners learn of a member that replays. One clock serves all nodes, so a slow command delays them all. */
class ReadinessTest {
    private static final long COMMAND_NS = 5_000_000;
    private static final int COMMANDS = 400;

    private final TurnedCluster cluster = new TurnedCluster(3);
    private final List<String> told = new ArrayList<>();

    @Test
    void aRestartedMemberIsNotReadyBeforeItHasAppliedTheLog() {
        Node reborn = restartFollower(COMMAND_NS);
        long committed = cluster.leader().loop.raft().commitIndex();

        while (reborn.loop.appliedIndex() < committed) {
            assertThat(isCatchingUp(reborn)).isTrue();
            cluster.turn();
        }

        cluster.until("readiness", () -> !isCatchingUp(reborn));
        assertThat(told).containsExactly("behind " + committed, "caught up at " + committed);
    }

    @Test
    void aShortReplayIsNotReportedButEndsBeforeTheMemberIsReady() {
        Node reborn = restartFollower(0);

        cluster.until("readiness", () -> !isCatchingUp(reborn));

        assertThat(reborn.adder.sum()).isEqualTo(COMMANDS);
        assertThat(told).isEmpty();
    }

    /** The commit index of a new leader starts where its snapshot ends. */
    @Test
    void noMemberIsReadyTooEarlyAfterAllHaveRestarted() {
        fillLog();
        List.copyOf(cluster.nodes.values()).forEach(cluster::kill);
        List<Node> all = List.of(cluster.start(1), cluster.start(2), cluster.start(3));

        cluster.until("readiness", () -> {
            assertThat(all).allMatch(node -> isCatchingUp(node) || node.adder.sum() == COMMANDS);
            return all.stream().noneMatch(ReadinessTest::isCatchingUp);
        });
    }

    @Test
    void aMemberThatKeepsUpStaysReadyUnderLoad() {
        Node follower = cluster.follower();
        cluster.until("readiness", () -> !isCatchingUp(follower));

        for (int turn = 0; turn < 3_000; turn++) {
            var unused = cluster.leader().add(1);
            cluster.turn();
            assertThat(isCatchingUp(follower)).isFalse();
        }
    }

    @Test
    void aLeaderThatFallsFarBehindHandsOverAndEveryCommandIsAppliedOnce() {
        Node leader = cluster.leader();
        cluster.openSession(leader);
        leader.adder.labour = () -> cluster.clock.advanceNs(COMMAND_NS);

        for (int i = 0; i < 2 * COMMANDS; i++) {
            var unused = leader.add(1);
            if (i % 100 == 0) {
                cluster.turn();
            }
        }
        cluster.until("the handover", () -> !leader.isLeader());

        assertThat(leader.adder.sum()).isLessThan(2 * COMMANDS);
        cluster.until("the backlog", () -> !isCatchingUp(leader));
        cluster.until("the commands that waited", () -> leader.adder.sum() >= 2 * COMMANDS);
        cluster.turns(100);
        assertThat(cluster.nodes.values()).allMatch(node -> node.adder.sum() == 2 * COMMANDS);
    }

    private static boolean isCatchingUp(Node node) {
        return StatusDetails.of(node.loop).isCatchingUp();
    }

    private void fillLog() {
        for (int i = 0; i < COMMANDS; i++) {
            assertThat(cluster.outcome(cluster.leader().add(1)).isApplied()).isTrue();
        }
    }

    private Node restartFollower(long commandNs) {
        fillLog();
        Node follower = cluster.follower();
        cluster.kill(follower);
        cluster.listeners = _ -> new RaftListener() {
            @Override
            public void onCatchingUp(long appliedIndex, long committedIndex) {
                told.add("behind " + committedIndex);
            }

            @Override
            public void onCaughtUp(long appliedIndex) {
                told.add("caught up at " + appliedIndex);
            }
        };
        Node reborn = cluster.start(follower.id);
        reborn.adder.labour = () -> cluster.clock.advanceNs(commandNs);
        return reborn;
    }
}
