package io.balsa.simulator.hosts;

import io.balsa.api.Command;
import io.balsa.simulator.Node;
import io.balsa.simulator.NodeObserver;
import io.balsa.simulator.Operation;
import io.balsa.simulator.Range;
import io.balsa.simulator.Registers;
import io.balsa.simulator.Seconds;
import io.balsa.simulator.SimClient;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.SimulationOptions;
import io.balsa.simulator.StepObserver;
import io.balsa.simulator.check.Checkers;
import io.balsa.simulator.check.LeadSettles;
import io.balsa.simulator.check.MajorityServes;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Parameters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * For tests that set conditions by hand and look at who leads: members are dead, have slow or full disks, or are slower while they lead, and stay so
 * under a steady load. {@link MajorityServes} and {@link LeadSettles} judge it.
 */
final class ConstantConditions {
    private static final Duration CALL_TIMEOUT = Duration.ofMinutes(2);
    private static final long RESERVE_BYTES = 4_096;

    private final Simulation simulation;
    private final SimClient client;
    private final long electionNs;
    private final Set<Node> slowDisks = new LinkedHashSet<>();
    private final Set<Node> slowLeaders = new LinkedHashSet<>();
    private boolean isAnyDiskFull;
    private long longestSyncNs;

    /** What happened under the conditions. The last writes may still be open. */
    record Report(List<LeadSettles.Change> changes, List<Operation> writes) {}

    /** Before the first step. */
    ConstantConditions(Simulation simulation) {
        this.simulation = simulation;
        electionNs = simulation.options().node().raft().electionTimeoutNs();
        Checkers.all(simulation);
        simulation.useSessions();
        client = simulation.remoteClient();
    }

    private List<Node> running() {
        return simulation.nodes().stream().filter(Node::isUp).toList();
    }

    /** @param priorities one for each member, above the default. Hosts ignore them, and prefer the first */
    static SimulationOptions options(long electionNs, long priorityDelayNs, int... priorities) {
        return Parameters.SIMPLEST
                .with(Parameter.NODES, priorities.length)
                .with(Parameter.ELECTION_MS, (int) (electionNs / 1_000_000))
                .with(Parameter.PRIORITIES, Arrays.stream(priorities).reduce(0, (digits, next) -> 10 * digits + next))
                .with(Parameter.PRIORITY_DELAY_MS, (int) (priorityDelayNs / 1_000_000))
                .with(Parameter.SNAPSHOT_LOG_BYTES, 1 << 26)
                .with(Parameter.SEGMENT_BYTES, 262_144)
                .with(Parameter.SESSIONS, 1)
                .options();
    }

    /** Serves until a leader has lasted for longer than priorities and drains take to move the lead. @return that leader */
    Node settle() {
        long delayNs = simulation.options().node().raft().changes().priorityDelayNs();
        for (int round = 0; round < simulation.nodes().size(); round++) {
            long term = simulation.leader().term();
            serve(delayNs + 4 * electionNs, electionNs);
            if (simulation.leader().term() == term) {
                break;
            }
        }
        return simulation.leader();
    }

    void slowDisk(Node node, long syncNs) {
        simulation.tell(() -> "--- a sync of " + node + " takes " + Seconds.of(syncNs));
        node.storage().syncDelay(new Range(syncNs, syncNs + syncNs / 10));
        slowDisks.add(node);
        longestSyncNs = Math.max(longestSyncNs, syncNs);
    }

    void fillDisk(Node node) {
        node.storage().runOutOfSpace(RESERVE_BYTES);
        isAnyDiskFull = true;
    }

    /** Sets the time that the member needs for a command in each role. */
    void slowAsLeader(Node slow, long followingNs, long leadingNs) {
        simulation.tell(() -> "--- a command takes " + slow + " " + Seconds.of(followingNs) + ", and as the leader "
                + Seconds.of(leadingNs));
        slowLeaders.add(slow);
        simulation.observe(new NodeObserver() {
            @Override
            public void onApply(Node node, Command command) {
                if (node == slow) {
                    node.compute(Duration.ofNanos(node.isLeader() ? leadingNs : followingNs));
                }
            }
        });
    }

    /** Sends a command at each interval, under both checkers. Call it once, when the conditions are set. */
    Report hold(long ns, long intervalNs) {
        LeadSettles lead = new LeadSettles(simulation.leader(), initialChanges(), slowLeaders.size());
        MajorityServes service = new MajorityServes();
        simulation.observe(lead);
        simulation.observe((StepObserver) service);
        simulation.observe((NodeObserver) service);
        // The wait for a command counts from the last step without a demand.
        serve(intervalNs, intervalNs);
        service.demand(simulation, MajorityServes.limitNs(electionNs, longestSyncNs));
        List<Operation> writes = serve(ns, intervalNs);
        service.endDemand();
        lead.judge(simulation);
        return new Report(lead.changes(), writes);
    }

    /** None unless a change can help. Otherwise one away from the leader, and one to a higher priority. */
    private int initialChanges() {
        boolean isMajorityFaster = slowDisks.contains(simulation.leader())
                && 2 * (running().size() - slowDisks.size())
                        > simulation.nodes().size();
        return isMajorityFaster || isAnyDiskFull || !slowLeaders.isEmpty() ? 2 : 0;
    }

    private List<Operation> serve(long ns, long intervalNs) {
        List<Operation> writes = new ArrayList<>();
        long endNs = simulation.nowNs() + ns;
        while (simulation.nowNs() < endNs) {
            writes.add(client.propose(Registers.write(0, simulation.nowNs()), CALL_TIMEOUT));
            simulation.advance(Duration.ofNanos(intervalNs));
        }
        return writes;
    }
}
