package io.balsa.simulator.plan;

import io.balsa.simulator.Node;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.Step;
import io.balsa.simulator.StepObserver;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/** 72: a follower keeps its leader, even if the leader's heartbeat interval is longer than the follower's election timeout. */
final class FollowersStay implements StepObserver {
    private final long endNs;
    private final Map<Integer, Following> byFollower = new LinkedHashMap<>();

    private record Following(int leader, long term, long incarnation) {}

    private FollowersStay(long endNs) {
        this.endNs = endNs;
    }

    static void watch(Simulation simulation, Duration duration) {
        simulation.observe(new FollowersStay(simulation.nowNs() + duration.toNanos()));
    }

    @Override
    public void afterStep(Simulation simulation, Step step) {
        if (simulation.nowNs() >= endNs || !(step.turned() instanceof Node node) || !node.isUp()) {
            return;
        }
        Following before = byFollower.put(node.id(), new Following(node.leaderId(), node.term(), node.incarnation()));
        if (before == null
                || before.leader() == 0
                || before.term() != node.term()
                || before.incarnation() != node.incarnation()) {
            return;
        }
        Node leader = simulation.node(before.leader());
        if (!leader.isLeader() || leader.term() != node.term()) {
            return;
        }
        if (leader.options().raft().heartbeatIntervalNs()
                >= node.options().raft().electionTimeoutNs()) {
            Demand.FOLLOWERS_STAY.in(simulation).judge();
        }
        if (node.leaderId() != leader.id()) {
            String text = node + " gives up " + leader + ", which still leads; " + simulation.where();
            // Within the round of a host, the exception would count as its crash.
            simulation.in(Duration.ZERO, () -> {
                throw new LivenessException(Demand.FOLLOWERS_STAY, text);
            });
        }
    }
}
