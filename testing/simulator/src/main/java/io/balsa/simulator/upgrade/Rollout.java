package io.balsa.simulator.upgrade;

import io.balsa.api.StateMachine;
import io.balsa.simulator.CallPrinter;
import io.balsa.simulator.ClusterCall;
import io.balsa.simulator.Node;
import io.balsa.simulator.Operation;
import io.balsa.simulator.SimClient;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.UpgradeAudit;
import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.upgrade.RollingUpgrade.Release;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;

/** One run of a {@link RollingUpgrade}: the operator, the clients and the faults. */
final class Rollout {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int COMMANDS_PER_STEP = 20;
    private static final int CALLS_IN_A_FAILURE = 5;
    private static final double LOSS = 0.1;

    /** In election timeouts: longer than it takes to find a member silent. */
    private static final int SLOW_RESTART = 8;

    private enum Fault {
        POWER_CUT,
        PARTITION,
        PAUSE,
        LOST_FRAMES
    }

    private final Simulation simulation;
    private final List<Release> releases;
    private final Chance chance;
    private final UpgradeAudit audit;
    private final long electionNs;
    private final List<SimClient> clients = new ArrayList<>();
    private final List<UpgradeReport.Step> steps = new ArrayList<>();
    private final Traffic traffic;

    /** The release before the one being installed can apply the log up to here. */
    private long sharedIndex;

    private String phase = "running release 1";

    Rollout(Simulation simulation, List<Release> releases) {
        this.simulation = simulation;
        this.releases = releases;
        this.chance = new Chance(Chance.mix(~simulation.seed()));
        List<StateMachine> newestFirst = new ArrayList<>();
        releases.forEach(release -> newestFirst.addFirst(release.machine().get()));
        this.traffic = new Traffic(chance, TIMEOUT, new CallPrinter(newestFirst));
        this.audit = new UpgradeAudit(simulation);
        this.electionNs = simulation.options().node().raft().electionTimeoutNs();
    }

    UpgradeReport run() {
        try {
            settle();
            clients.add(simulation.remoteClient());
            simulation.nodes().forEach(node -> clients.add(simulation.client(node.id())));
            traffic.add(releases.getFirst().workload());
            runAlone(releases.getFirst());
            for (int number = 2; number <= releases.size(); number++) {
                upgrade(releases.get(number - 2), releases.get(number - 1), number);
            }
            return new UpgradeReport(steps, traffic.calls, simulation.events(), traffic::print);
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError(
                    "while " + phase + " with seed " + simulation.seed() + ": " + e.getMessage() + lastCalls(), e);
        }
    }

    private String lastCalls() {
        List<Operation> calls = traffic.calls;
        return calls.isEmpty()
                ? ""
                : calls.subList(Math.max(0, calls.size() - CALLS_IN_A_FAILURE), calls.size()).stream()
                        .map(traffic::print)
                        .collect(Collectors.joining("\n  ", "\nThe last calls:\n  ", ""));
    }

    private void upgrade(Release old, Release next, int number) {
        phase = "upgrading to release " + number;
        int version = audit.versionInForce();
        String schema = audit.schemaInForce();
        // First without the cluster, which could say only that a replica differs.
        audit.requireRestorable(next.machine().get());
        audit.compare(old.machine(), next.machine(), audit.committedIndex());
        audit.replay(next.machine());
        traffic.add(next.workload());
        if (next.isRolledBack()) {
            ask("hold the upgrade", node -> node.holdUpgrade(TIMEOUT));
            install(next, true);
            phase = "rolling back release " + number;
            install(old, true);
            ask("release the upgrade", node -> node.releaseUpgrade(TIMEOUT));
            phase = "upgrading again to release " + number;
        }
        install(next, false);
        audit.compare(old.machine(), next.machine(), sharedIndex);
        phase = "running release " + number;
        runAlone(next);
        steps.add(new UpgradeReport.Step(
                number, version, audit.versionInForce(), !Objects.equals(schema, audit.schemaInForce())));
    }

    private void install(Release release, boolean isHeld) {
        List<Node> waiting = new ArrayList<>(simulation.nodes());
        List<Node> done = new ArrayList<>();
        while (!waiting.isEmpty()) {
            Node node = waiting.remove(chance.below(waiting.size()));
            // With a majority upgraded and a short wait, the release can come into force while an old member is down,
            // which then cannot start.
            boolean mayRestartOld = isHeld || done.isEmpty() || waitsThroughRestarts();
            sharedIndex = done.size() <= 1 ? audit.committedIndex() : sharedIndex;
            node.takeSnapshot();
            load(1);
            node.stop();
            load(1);
            node.start(node.options().stateMachine(release.machine()));
            done.add(node);
            settle();
            if (done.size() == 1) {
                killLeader(node);
            }
            inject(pick(mayRestartOld ? simulation.nodes() : done));
            if (waiting.size() == 1 && !isHeld && waitsThroughRestarts()) {
                restartSlowly(waiting.getFirst());
            }
        }
    }

    private boolean waitsThroughRestarts() {
        return simulation.options().node().raft().changes().upgradeWaitNs() > 2 * SLOW_RESTART * electionNs;
    }

    /** The last old member must still be able to run its release. */
    private void restartSlowly(Node old) {
        old.crash();
        load(SLOW_RESTART);
        old.start();
        settle();
        if (old.isOutdated()) {
            throw new AssertionError("the release came into force while " + old + " was restarting");
        }
    }

    private void killLeader(Node upgraded) {
        if (chance.below(2) == 0) {
            upgraded.transferLeadership(upgraded.id(), TIMEOUT);
        }
        load(1);
        Node leader = simulation.leader();
        clients.forEach(traffic::send);
        simulation.advance(Duration.ofNanos(
                chance.between(0, 2 * simulation.options().timing().delay().maxNs())));
        leader.crash();
        load(3);
        leader.start();
        settle();
    }

    private void inject(Node node) {
        Fault fault = pick(List.of(Fault.values()));
        switch (fault) {
            case POWER_CUT -> node.powerCut();
            case PARTITION -> simulation.network().isolate(node.id());
            case PAUSE -> node.pause(Duration.ofNanos(2 * electionNs));
            case LOST_FRAMES -> simulation.network().everyLink(link -> link.loss(LOSS));
        }
        load(3);
        simulation.network().heal();
        if (fault == Fault.POWER_CUT) {
            node.start();
        }
        settle();
    }

    private void runAlone(Release release) {
        simulation.until("its version and schema in force on every member", audit::isInForce);
        int before = traffic.calls.size();
        load(1);
        inject(pick(simulation.nodes()));
        load(1);
        simulation.until(
                "an outcome of every command",
                () -> clients.stream().allMatch(client -> client.open().isEmpty()));
        settle();
        List<Operation> calls = traffic.calls.subList(before, traffic.calls.size());
        requireAccepted(calls, Operation.Kind.COMMAND);
        requireAccepted(calls, Operation.Kind.QUERY);
        audit.replay(release.machine());
    }

    private void requireAccepted(List<Operation> calls, Operation.Kind kind) {
        List<Operation> sent =
                calls.stream().filter(call -> call.kind() == kind).toList();
        if (!sent.isEmpty() && sent.stream().noneMatch(traffic::isAccepted)) {
            throw new AssertionError("no " + kind.name().toLowerCase(Locale.ROOT)
                    + " was accepted, so nothing is tested: " + traffic.print(sent.getLast()));
        }
    }

    /** Submits commands for about so many election timeouts. */
    private void load(int timeouts) {
        for (int i = 0; i < COMMANDS_PER_STEP; i++) {
            traffic.send(pick(clients));
            simulation.advance(Duration.ofNanos(chance.between(0, 2 * timeouts * electionNs / COMMANDS_PER_STEP)));
        }
    }

    private void settle() {
        long index = Math.max(1, audit.committedIndex());
        simulation.until("every member has caught up", () -> audit.hasApplied(index));
    }

    private void ask(String what, Function<Node, ClusterCall> request) {
        long deadlineNs = simulation.nowNs() + TIMEOUT.toNanos();
        while (true) {
            ClusterCall call = request.apply(simulation.leader());
            simulation.until("an answer to the request to " + what, () -> !call.isOpen());
            if (call.isDone()) {
                return;
            }
            if (simulation.nowNs() > deadlineNs) {
                throw new AssertionError("the operator could not " + what + ": " + call.outcome());
            }
            simulation.advance(Duration.ofNanos(electionNs));
        }
    }

    private <T> T pick(List<T> choices) {
        return choices.get(chance.below(choices.size()));
    }
}
