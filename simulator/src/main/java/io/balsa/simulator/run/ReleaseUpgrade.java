package io.balsa.simulator.run;

import io.balsa.config.RaftConfig;
import io.balsa.internal.wire.Features;
import io.balsa.simulator.ClusterCall;
import io.balsa.simulator.Node;
import io.balsa.simulator.NodeObserver;
import io.balsa.simulator.NodeOptions;
import io.balsa.simulator.Registers;
import io.balsa.simulator.SimClient;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.Step;
import io.balsa.simulator.StepObserver;
import io.balsa.simulator.frame.WireVersions;
import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.nemesis.Parameter;
import io.balsa.simulator.nemesis.Parameters;
import io.balsa.simulator.nemesis.Plan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.agrona.collections.IntHashSet;

/**
 * A cluster of its own is upgraded under faults from the release before the stored version ({@link Parameter#UPGRADE}), and then changes its
 * leader more often than sessions time out. An old member runs the present code, but names the older version in its frames and in a new log,
 * and never raises it.
 */
final class ReleaseUpgrade {
    private static final int BRANCH = (1 << 17) + 8_000;
    private static final int OLD_VERSION = Features.CLUSTER_VERSION - 1;
    private static final int ELECTION_MS = Parameter.ELECTION_MS.simplest();
    private static final int WAIT_MS = 8 * ELECTION_MS;
    private static final int SESSION_MS = 4 * ELECTION_MS;
    private static final int FAULTS = 4;
    private static final int SHORT_TERMS = 16;
    private static final Duration NEVER = Duration.ofHours(1);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);
    private static final Parameters PARAMETERS = Parameters.SIMPLEST
            .with(Parameter.SNAPSHOT_LOG_BYTES, 4_096)
            .with(Parameter.SESSIONS, 1)
            .with(Parameter.SESSION_MS, SESSION_MS);

    private final IntHashSet upgraded = new IntHashSet();
    private final List<SimClient> clients = new ArrayList<>();
    private final Simulation simulation;
    private final List<Node> nodes;
    private final Chance chance;
    private final VersionAgreed checker;

    private ReleaseUpgrade(Simulation simulation) {
        this.simulation = simulation;
        nodes = simulation.nodes();
        chance = new Chance(simulation.seed()).branch(BRANCH);
        checker = new VersionAgreed(
                simulation, this::isOld, Duration.ofMillis(WAIT_MS).toNanos());
        simulation.useSessions();
        simulation.observe((StepObserver) (_, step) -> passForOld(step));
        simulation.observe((StepObserver) checker);
        simulation.observe((NodeObserver) checker);
        nodes.forEach(node -> clients.add(simulation.client(node.id())));
    }

    /** Returns the trace hash. */
    static long play(Plan plan, Jury jury, Consumer<Simulation> onBegin) {
        try (Simulation simulation =
                new Simulation(plan.seed(), PARAMETERS.options().node(options(NEVER)))) {
            onBegin.accept(simulation);
            jury.watch(simulation);
            simulation.tell(() -> "--- another cluster, which is upgraded from an earlier release");
            ReleaseUpgrade run = new ReleaseUpgrade(simulation);
            run.upgrade();
            run.rollBackTooLate();
            run.changeLeaders();
            return simulation.traceHash();
        }
    }

    private static NodeOptions options(Duration upgradeWait) {
        NodeOptions usual = PARAMETERS.options().node();
        RaftConfig.Changes changes = usual.raft().changes().upgradeWaitNs(upgradeWait.toNanos());
        return usual.raft(usual.raft().toBuilder().changes(changes).build());
    }

    private boolean isOld(Node node) {
        return !upgraded.contains(node.id());
    }

    private void passForOld(Step step) {
        if (step.turned() instanceof Node node && node.isUp() && isOld(node)) {
            Objects.requireNonNull(node.raft()).members().beginLogWith(() -> OLD_VERSION);
            step.sent().forEach(message -> WireVersions.rewrite(message.frame(), OLD_VERSION));
        }
    }

    private void upgrade() {
        simulation.leader();
        serve(ELECTION_MS);
        boolean isHeld = chance.happens(0.5);
        if (isHeld) {
            await(simulation.leader().holdUpgrade(CALL_TIMEOUT));
            checker.onHold(true);
        }
        for (Node node : nodes) {
            restart(node, true);
            serve(chance.between(1, WAIT_MS / 2));
        }
        for (int i = 0; i < FAULTS; i++) {
            strike(nodes.get(chance.below(nodes.size())), chance.between(1, 3 * WAIT_MS / 2));
            serve(chance.between(1, WAIT_MS / 2));
        }
        if (isHeld) {
            serve(WAIT_MS);
            checker.onHold(false);
            await(simulation.leader().releaseUpgrade(CALL_TIMEOUT));
            // The entry that raises the version may be in flight now.
            strike(simulation.leader(), chance.between(1, WAIT_MS));
        }
        Node leader = simulation.leader();
        for (int ms = 0; ms < 2 * WAIT_MS && !checker.isRaisedEverywhere(); ms += ELECTION_MS) {
            serve(ELECTION_MS);
        }
        checker.require(checker.isRaisedEverywhere(), leader, "does not raise the version that every member runs");
    }

    private void strike(Node node, long ms) {
        switch (chance.below(5)) {
            case 0 -> node.powerCut();
            case 1 -> simulation.network().isolate(node.id());
            case 2 -> restart(node, checker.isProposed());
            case 3 -> node.transferLeadership(node.id(), CALL_TIMEOUT);
            default -> {
                nodes.forEach(Node::takeSnapshot);
                serve(ELECTION_MS);
                nodes.forEach(Node::powerCut);
                nodes.stream().filter(other -> other != node).forEach(other -> restart(other, true));
            }
        }
        serve(ms);
        simulation.network().heal();
        if (!node.isUp() || isOld(node)) {
            restart(node, true);
        }
    }

    private void rollBackTooLate() {
        Node leader = simulation.leader();
        Node old = successorOf(leader);
        long lastIndex = old.lastIndex();
        restart(old, false);
        simulation.await(clients.get(leader.id() - 1).propose(Registers.write(0, 0)));
        serve(ELECTION_MS);
        checker.require(
                leader.peers().stream().noneMatch(peer -> peer.nodeId() == old.id() && peer.matchIndex() > lastIndex),
                leader,
                "counts " + old + ", which is older than the cluster's version");
        restart(old, true);
    }

    /** The session of a crashed process can then end only by checkpoints (Rule 77). The others are silent for some terms at a time. */
    private void changeLeaders() {
        Node crashed = successorOf(simulation.leader());
        simulation.await(clients.get(crashed.id() - 1).propose(Registers.write(0, 0)));
        restart(crashed, true);
        for (int i = 0; i < SHORT_TERMS; i++) {
            Node leader = simulation.leader();
            leader.transferLeadership(successorOf(leader).id(), CALL_TIMEOUT);
            simulation.advance(Duration.ofMillis(chance.between(ELECTION_MS, 3 * SESSION_MS / 4)));
            serve(ELECTION_MS / 10);
        }
    }

    private Node successorOf(Node node) {
        return nodes.get(node.id() % nodes.size());
    }

    private void restart(Node node, boolean isNew) {
        simulation.tell(() -> "--- " + node + " restarts with the " + (isNew ? "new" : "old") + " release");
        if (node.isUp()) {
            node.crash();
        }
        if (isNew) {
            upgraded.add(node.id());
        } else {
            upgraded.remove(node.id());
        }
        node.start(options(isNew ? Duration.ofMillis(WAIT_MS) : NEVER));
    }

    private void await(ClusterCall call) {
        simulation.until("the operator's request is done", call::isDone);
    }

    /** Writes through some member once in each election timeout. */
    private void serve(long ms) {
        for (long leftMs = ms; leftMs > 0; leftMs -= ELECTION_MS) {
            SimClient client = clients.get(chance.below(clients.size()));
            if (simulation.node(client.nodeId()).isUp()) {
                client.propose(Registers.write(0, simulation.nowNs()));
            }
            simulation.advance(Duration.ofMillis(Math.min(leftMs, ELECTION_MS)));
        }
    }
}
