package io.balsa.simulator.run;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.internal.membership.MembershipCodec;
import io.balsa.simulator.Node;
import io.balsa.simulator.NodeObserver;
import io.balsa.simulator.Operation;
import io.balsa.simulator.SimClient;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.frame.SentFrame;
import io.balsa.simulator.plan.Demand;
import io.balsa.simulator.plan.LivenessException;
import io.balsa.simulator.plan.Stage;
import io.balsa.spi.EntryFrame;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Records when members left. A remote client may spend time on the address of one only if it has been away since then. */
final class FormerMembers implements NodeObserver {
    /** The timeout of a connection, and the pause after it. */
    private static final long ADDRESS_NS = Duration.ofSeconds(1).toNanos();
    /** Several keep-alives, whose answers report the members. */
    private static final Duration REPORTED_WITHIN = Duration.ofMillis(500);
    /** A client that has found no leader for longer may try every address. */
    private static final long FAILOVER_NS = Duration.ofSeconds(2).toNanos();

    private static final long NOT_YET = Long.MAX_VALUE;

    private final Simulation simulation;
    /** Of every id that a configuration has named. */
    private final Map<Integer, Long> leftAtNs = new TreeMap<>();

    FormerMembers(Simulation simulation) {
        this.simulation = simulation;
        onConfiguration(simulation.options().members());
        simulation.observe(this);
    }

    @Override
    public void onAppend(Node node, EntryFrame entry, long position) {
        if (SentFrame.isConfiguration(entry) && node.isLeader()) {
            onConfiguration(MembershipCodec.decode(entry.buffer(), entry.offset()));
        }
    }

    /** A recovery has given up the machines that are apart. */
    void onReplaced() {
        for (Node node : simulation.nodes()) {
            leftAtNs.put(node.id(), node.isApart() ? simulation.nowNs() : NOT_YET);
        }
    }

    private void onConfiguration(Membership members) {
        leftAtNs.replaceAll((id, atNs) -> Math.min(atNs, simulation.nowNs()));
        for (Member member : members.all()) {
            leftAtNs.put(member.id(), NOT_YET);
        }
    }

    /** For the members that have left since the client's process was last served. */
    long allowanceNs(SimClient client, Membership present) {
        long informedNs = client.lastServedNs() - REPORTED_WITHIN.toNanos();
        return ADDRESS_NS
                * leftAtNs.entrySet().stream()
                        .filter(left -> present.find(left.getKey()) == null && left.getValue() > informedNs)
                        .count();
    }

    /** If members have left, kills the leader of the healed cluster under its remote clients. It stays down. */
    void checkFailover(Stage stage, Judge judge) {
        Electorate electorate = new Electorate(stage);
        Membership present = electorate.inForce();
        List<SimClient> clients =
                simulation.clients().stream().filter(SimClient::isRemote).toList();
        // On hosts, the other groups need that machine for their own checks.
        if (clients.isEmpty()
                || simulation.nodes().getFirst().isHosted()
                || present.voters().size() < 3
                || leftAtNs.keySet().stream().allMatch(id -> present.find(id) != null)
                || !electorate.members().stream().allMatch(Node::isUp)) {
            return;
        }
        simulation.advance(REPORTED_WITHIN);
        Node leader = stage.leading();
        SimClient client = clients.getFirst();
        boolean isWithLeader = leader != null && client.dialedNode() == leader.id();
        Demand.A_FAILOVER_AMONG_MEMBERS.in(simulation).judgeUnless(!isWithLeader);
        if (leader == null || !isWithLeader) {
            return;
        }
        simulation.tell(() -> "--- the leader dies once more");
        leader.crash();
        long endNs = simulation.nowNs() + FAILOVER_NS;
        Operation write = judge.write(client, 0);
        while (!write.isApplied() && simulation.step() && simulation.nowNs() < endNs) {
            int dialed = client.dialedNode();
            if (dialed != 0 && present.find(dialed) == null) {
                throw new LivenessException(
                        Demand.A_FAILOVER_AMONG_MEMBERS,
                        "client " + client.id() + " waits for node " + dialed + ", which it knows to have left; "
                                + simulation.where());
            }
        }
    }
}
