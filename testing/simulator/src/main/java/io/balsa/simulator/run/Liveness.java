package io.balsa.simulator.run;

import io.balsa.api.Member;
import io.balsa.internal.runtime.StandbyLag;
import io.balsa.node.Counter;
import io.balsa.simulator.ClusterCall;
import io.balsa.simulator.Divergences;
import io.balsa.simulator.InFlight;
import io.balsa.simulator.MessageType;
import io.balsa.simulator.Network;
import io.balsa.simulator.Node;
import io.balsa.simulator.Operation;
import io.balsa.simulator.Provisioning;
import io.balsa.simulator.Seconds;
import io.balsa.simulator.SimClient;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.frame.WireVersions;
import io.balsa.simulator.plan.Demand;
import io.balsa.simulator.plan.LivenessException;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Parameters;
import io.balsa.simulator.plan.Stage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What must come about once everything is healed, and within how many election timeouts. */
final class Liveness {
    /** One leader whom every node follows, and that has committed in its term. */
    static final int LEADER_WITHIN = 20;
    /** A new write through every node is acknowledged, and each key read; a client tries again when it is told no. */
    static final int WRITE_WITHIN = 10;
    /**
     * The same for every remote client, so much later: it may be at a wrong node or between two tries, and may avoid a node that
     * was dead until now.
     */
    static final long REMOTE_NS = Duration.ofSeconds(4).toNanos();
    /** Every call that was open is answered: so long after the patience of the node that has it. */
    static final int CALLS_WITHIN = 4;
    /** No change of the members is under way: so long after the time that a new member may take to catch up. */
    static final int CHANGES_WITHIN = 40;
    /** Whoever was removed has learned it, and ended. */
    static final int LEAVERS_WITHIN = 40;
    /** All logs and states are equal: so long after the time that sending the {@link Backlog} takes. */
    static final int EQUAL_WITHIN = 20;

    /** In intervals of the checks: two that all nodes apply whole, and the wait of a node that has diverged several times. */
    static final int REPAIRED_WITHIN = 16;
    /** A node pauses 10 s after a snapshot that failed, and 10 s between two replacements; the rest is for a slow disk. */
    static final long REPLACED_WITHIN_NS = Duration.ofSeconds(25).toNanos();

    private static final int OWN_KEY = 0;

    private final Simulation simulation;
    private final Stage stage;
    private final Load load;
    private final Judge judge;
    private final Backlog backlog;
    private final Electorate electorate;
    private final FormerMembers former;
    private final int keys;
    private final long electionNs;
    private final long submitNs;
    private final boolean isCancelling;
    private final JournalRepairs repairs;
    private final long checkNs;

    Liveness(Stage stage, Load load, Judge judge, Parameters parameters, FormerMembers former) {
        this.former = former;
        this.simulation = stage.simulation();
        this.stage = stage;
        this.load = load;
        this.judge = judge;
        this.backlog = new Backlog(parameters);
        this.electorate = new Electorate(stage);
        this.keys = parameters.get(Parameter.KEYS);
        this.electionNs = parameters.ns(Parameter.ELECTION_MS);
        this.repairs = new JournalRepairs(stage, parameters);
        this.checkNs = parameters.ns(Parameter.CHECK_MS);
        this.submitNs = parameters.ns(Parameter.SUBMIT_MS);
        this.isCancelling = parameters.get(Parameter.CANCEL_PERCENT) > 0;
    }

    /** Begins right after healing. Returns false if the cluster is damaged beyond repair, so that nothing more can be demanded. */
    boolean check() {
        stage.requireAllUp();
        simulation.divergences.operator.onLost(stage.lost());
        within(
                () -> CHANGES_WITHIN * electionNs + stage.changesNs() + patienceWithLogsNs(stage.leading()),
                () -> stage.hasMistypedMember() ? Demand.NO_CHANGE_UNDER_WAY : null);
        if (!repairs.finish()) {
            return false;
        }
        repairDiverged();
        becomeEqual();
        endChanges();
        List<Member> running = electorate.inForce().all().stream()
                .filter(member -> simulation.node(member.id()).isUp())
                .toList();
        simulation.clients().forEach(client -> client.updateAddresses(running));
        completeCalls();
        becomeEqual();
        replaceSnapshots();
        for (Node node : repairs.damaged()) {
            if (!repairs.restart(node)) {
                return false;
            }
            becomeEqual();
        }
        stage.requireAllUp();
        bringBackLost();
        raiseVersion();
        awaitLearners();
        return true;
    }

    /** The operator releases a hold, again and again: a request for one may still be in flight. A member that stays away holds the version too. */
    private void raiseVersion() {
        Parameters parameters = stage.slowest();
        if (parameters.get(Parameter.FIRST_VERSION) == 0) {
            return;
        }
        boolean isAnyDown = up().size() < electorate.members().size();
        Demand.A_RAISED_VERSION.in(simulation).judgeUnless(isAnyDown);
        stage.record().onHold(false);
        ClusterCall[] release = {up().getFirst().releaseUpgrade(Duration.ofNanos(submitNs))};
        long[] askedAtNs = {simulation.nowNs()};
        within(2 * parameters.upgradeWaitNs() + LEADER_WITHIN * electionNs, Demand.A_RAISED_VERSION, () -> {
            if (!release[0].isOpen() && simulation.nowNs() - askedAtNs[0] > electionNs) {
                askedAtNs[0] = simulation.nowNs();
                release[0] = up().getFirst().releaseUpgrade(Duration.ofNanos(submitNs));
            }
            return isAnyDown || isEverywhere(node -> node.clusterVersion() == WireVersions.CURRENT);
        });
        becomeEqual();
    }

    private void awaitLearners() {
        for (Node node : up()) {
            StandbyLag lag = Provisioning.standbyLagOf(node);
            if (lag != null && lag.read().isLearner()) {
                judged(Demand.A_CURRENT_LEARNER);
                within(
                        WRITE_WITHIN * electionNs + REMOTE_NS,
                        Demand.A_CURRENT_LEARNER,
                        () -> !lag.read().isEstimate() && lag.read().ms() * Stage.MS < 2 * electionNs);
            }
        }
    }

    private void completeCalls() {
        // Before others: a call that a lost message keeps open holds its node's place until the patience ends, and
        // others are refused.
        long patientUntilNs = simulation.nowNs() + submitNs;
        judged(Demand.AN_OUTCOME_FOR_EACH_CALL);
        within(submitNs + CALLS_WITHIN * electionNs, Demand.AN_OUTCOME_FOR_EACH_CALL, () -> load.open() == null);
        if (isCancelling) {
            // So does one that was cancelled, and nobody learns when it ends.
            passUntil(patientUntilNs);
        }
        if (simulation.hearing.hasMessages()) {
            judged(Demand.EVERY_GAP_TOLD);
        }
        // Before new messages show the gap.
        within(
                WRITE_WITHIN * electionNs + REMOTE_NS,
                Demand.EVERY_GAP_TOLD,
                () -> simulation.hearing.hearers(electorate::has).allMatch(stage.record()::knowsNewestMessage));
        for (Node node : up()) {
            callThrough(simulation.client(node.id()), 0);
        }
        for (SimClient client : simulation.clients()) {
            if (client.isRemote()) {
                callThrough(client, REMOTE_NS + former.allowanceNs(client, electorate.inForce()));
            }
        }
        recoverLostCalls();
    }

    /** Wrong results show only while there are commands, so another node writes until the diverged one is repaired. */
    private void repairDiverged() {
        if (up().stream().noneMatch(Divergences::wasMadeToDiverge)) {
            return;
        }
        Node healthy = up().stream()
                .filter(node -> !Divergences.wasMadeToDiverge(node))
                .findFirst()
                .orElse(up().getFirst());
        SimClient client = simulation.client(healthy.id());
        Operation[] last = {judge.write(client, OWN_KEY)};
        LongSupplier patienceNs = () -> 2 * (LEADER_WITHIN * electionNs + patienceWithLogsNs(stage.leading()))
                + submitNs
                + REPAIRED_WITHIN * checkNs
                + backlog.repairNs();
        judged(Demand.A_DIVERGED_NODE_REPAIRED);
        Disputes disputes = new Disputes(simulation, electorate, 2 * electionNs + 4 * checkNs);
        within(() -> (1 + disputes.interventions()) * patienceNs.getAsLong(), () -> {
            disputes.interveneIfUndecidable();
            boolean isWell = disputes.areSettled();
            if (!last[0].isOpen() && simulation.nowNs() - last[0].invokedNs() >= checkNs / 2) {
                last[0] = judge.write(client, OWN_KEY);
            }
            return isWell ? null : Demand.A_DIVERGED_NODE_REPAIRED;
        });
    }

    /** In runs in which a node lost all its snapshots: each node could restart by itself again. */
    private void replaceSnapshots() {
        if (stage.nodes().stream().anyMatch(node -> node.storage().hasLostSnapshots())) {
            up().forEach(Node::scrub);
            judged(Demand.INTACT_SNAPSHOTS);
            within(REPLACED_WITHIN_NS, Demand.INTACT_SNAPSHOTS, () -> isEverywhere(Liveness::hasIntactSnapshots));
        }
    }

    private static boolean hasIntactSnapshots(Node node) {
        long newest =
                node.snapshots().isEmpty() ? 0 : node.snapshots().getFirst().index();
        return newest >= node.firstIndex() - 1
                && node.damagedSnapshotCount() == node.count(Counter.SNAPSHOTS_REPAIRED)
                && node.storage().harmedSnapshotCount() == 0;
    }

    /** Calls through a follower and a remote client lose their requests, or their answers, while the leader stays. */
    private void recoverLostCalls() {
        Node follower =
                up().stream().filter(node -> !node.isLeader()).findFirst().orElse(null);
        if (follower == null) {
            return;
        }
        MessageType lost = simulation.nowNs() / Stage.MS % 2 == 0 ? MessageType.REQUESTS : MessageType.REPLIES;
        List<Operation> writes = new ArrayList<>();
        ClusterCall members;
        try (Network.HoldRule rule = simulation.network().hold(message -> message.type() == lost)) {
            members = follower.members(Duration.ofHours(1));
            writes.add(judge.write(simulation.client(follower.id()), OWN_KEY));
            simulation.clients().stream()
                    .filter(SimClient::isRemote)
                    .limit(1)
                    .forEach(client -> writes.add(judge.write(client, OWN_KEY)));
            passUntil(simulation.nowNs() + electionNs / 2);
        }
        simulation.network().drop(InFlight::isHeld);
        judged(Demand.A_LOST_CALL_RECOVERED);
        within(
                WRITE_WITHIN * electionNs + REMOTE_NS,
                Demand.A_LOST_CALL_RECOVERED,
                () -> !members.isOpen() && writes.stream().noneMatch(Operation::isOpen));
    }

    /** The way back that {@code docs/recovery.md} has for nodes that lost their data: they are readmitted, one after the other. */
    private void bringBackLost() {
        List<Node> lost = stage.lost().stream().filter(electorate::has).toList();
        List<Node> others = up();
        if (lost.isEmpty() || 2 * others.size() <= electorate.members().size()) {
            return;
        }
        lost.forEach(stage::beginAnew);
        lost.forEach(node -> readmit(node, others.getFirst()));
        if (lost.size() > 1 && leader() == null) {
            // On hosts only the catalogue has readmitted them yet. A group takes the next when one has caught up.
            simulation.judgements.reach("a group readmits one host after the other");
            within(
                    LEADER_WITHIN * electionNs + patienceWithLogsNs(stage.leading()),
                    Demand.ONE_LEADER_THAT_ALL_FOLLOW,
                    () -> leader() != null);
        }
        becomeEqual();
        for (Node node : lost) {
            callThrough(simulation.client(node.id()), 0);
        }
        stage.requireAllUp();
    }

    /** The operator asks again until it is done: the leader may not have heard every member yet, or may hand over. */
    private void readmit(Node lost, Node asked) {
        judged(Demand.NO_CHANGE_UNDER_WAY);
        Duration patience = Duration.ofNanos(stage.changesNs());
        ClusterCall[] last = {asked.readmit(lost.id(), patience)};
        within(() -> LEADER_WITHIN * electionNs + patienceWithLogsNs(stage.leading()), () -> {
            if (!last[0].isOpen() && !last[0].isDone()) {
                last[0] = asked.readmit(lost.id(), patience);
            }
            return last[0].isDone() ? null : Demand.NO_CHANGE_UNDER_WAY;
        });
    }

    private void passUntil(long ns) {
        while (simulation.nowNs() < ns && simulation.step()) {
            // Turns of nodes.
        }
    }

    private List<Node> up() {
        return electorate.members().stream().filter(Node::isUp).toList();
    }

    /** Changes that were begun come about or are given up, and whoever was removed ends. */
    private void endChanges() {
        if (!stage.isQuiet()
                || !electorate.isSettled()
                || !electorate.inForce().equals(simulation.options().members())) {
            judged(Demand.NO_CHANGE_UNDER_WAY);
        }
        within(
                CHANGES_WITHIN * electionNs + stage.changesNs(),
                Demand.NO_CHANGE_UNDER_WAY,
                () -> stage.isQuiet() && electorate.isSettled());
        electorate.countLeavers(Demand.NO_REMOVED_NODE_RUNS.in(simulation));
        within(LEAVERS_WITHIN * electionNs, Demand.NO_REMOVED_NODE_RUNS, () -> !electorate.hasLeavers());
    }

    /** First of all: a node answers reads only when it has caught up. */
    private void becomeEqual() {
        judged(Demand.ONE_LEADER_THAT_ALL_FOLLOW, Demand.EQUAL_COMMIT_INDEXES, Demand.EVERYTHING_APPLIED);
        if (up().size() > 1) {
            judged(Demand.EQUAL_LOGS, Demand.EQUAL_STATES);
        }
        within(LEADER_WITHIN * electionNs, Demand.ONE_LEADER_THAT_ALL_FOLLOW, () -> leader() != null);
        within(() -> patienceWithLogsNs(leader()), this::inequality);
    }

    private long patienceWithLogsNs(@Nullable Node leader) {
        long backlogNs = leader == null ? 0 : backlog.patienceNs(leader, electorate.members());
        return EQUAL_WITHIN * electionNs + backlogNs;
    }

    private void callThrough(SimClient client, long wayNs) {
        judged(Demand.A_WRITE_ACKNOWLEDGED);
        long ns = WRITE_WITHIN * electionNs + wayNs;
        within(ns, Demand.A_WRITE_ACKNOWLEDGED, succeeds(() -> judge.write(client, OWN_KEY)));
        for (int key = OWN_KEY; key <= keys; key++) {
            int read = key;
            judged(Demand.A_READ_ANSWERED);
            long readNs = WRITE_WITHIN * electionNs + snapshotNs(client);
            within(readNs, Demand.A_READ_ANSWERED, succeeds(() -> judge.read(client, read)));
        }
    }

    /** A short log can be purged before a follower has its last entries. A read there waits for a snapshot, at the plan's rate. */
    private long snapshotNs(SimClient client) {
        Node leader = stage.leading();
        if (leader == null || client.isRemote()) {
            return 0;
        }
        Node node = simulation.node(client.nodeId());
        return node.lastIndex() + 1 < leader.firstIndex() ? backlog.patienceNs(leader, List.of(node)) : 0;
    }

    /** A call that is made again whenever the client was told no. */
    static BooleanSupplier succeeds(Supplier<Operation> call) {
        Operation[] last = {call.get()};
        return () -> {
            if (!last[0].isOpen() && !last[0].isApplied()) {
                last[0] = call.get();
            }
            return last[0].isApplied();
        };
    }

    /** That it commits is asked of it with equal logs, when the backlog is known that comes before its own first entry. */
    private @Nullable Node leader() {
        Node leader = stage.leading();
        if (leader == null) {
            return null;
        }
        for (Node node : electorate.members()) {
            if (node.isUp() && (node.leaderId() != leader.id() || node.term() != leader.term())) {
                return null;
            }
        }
        return leader;
    }

    /** What is not equal yet; null when all is. */
    private @Nullable Demand inequality() {
        Node leader = leader();
        if (leader == null) {
            return Demand.ONE_LEADER_THAT_ALL_FOLLOW;
        }
        if (!isEverywhere(node -> node.lastIndex() == leader.lastIndex() && node.lastTerm() == leader.lastTerm())) {
            return Demand.EQUAL_LOGS;
        }
        if (!isEverywhere(node -> node.commitIndex() == leader.lastIndex())) {
            return Demand.EQUAL_COMMIT_INDEXES;
        }
        if (!isEverywhere(node -> node.appliedIndex() == leader.commitIndex())) {
            return Demand.EVERYTHING_APPLIED;
        }
        return isEverywhere(node -> node.stateHash() == leader.stateHash()) ? null : Demand.EQUAL_STATES;
    }

    private boolean isEverywhere(Predicate<Node> condition) {
        for (Node node : electorate.members()) {
            if (node.isUp() && !condition.test(node)) {
                return false;
            }
        }
        return true;
    }

    private void judged(Demand... demands) {
        for (Demand demand : demands) {
            demand.in(simulation).judge();
        }
    }

    private void within(long ns, Demand demand, BooleanSupplier condition) {
        within(ns, () -> condition.getAsBoolean() ? null : demand);
    }

    private void within(long ns, Supplier<@Nullable Demand> missing) {
        within(() -> ns, missing);
    }

    /** {@code patienceNs} is asked again when it is over: a node that joined meanwhile may have much to fetch. */
    private void within(LongSupplier patienceNs, Supplier<@Nullable Demand> missing) {
        long beganNs = simulation.nowNs();
        long ns = patienceNs.getAsLong();
        for (Demand demand = missing.get(); demand != null; demand = missing.get()) {
            if (simulation.nowNs() > beganNs + ns) {
                ns = Math.max(ns, patienceNs.getAsLong());
            }
            if (simulation.nowNs() > beganNs + ns || !simulation.step()) {
                throw new LivenessException(
                        demand, "not within " + Seconds.limit(ns) + ": " + demand + "; " + describe());
            }
        }
    }

    private String describe() {
        StringBuilder text = new StringBuilder(simulation.where());
        for (Node node : simulation.nodes()) {
            text.append("; ").append(node).append(node.isUp() ? " " + node.role() : " down");
            text.append(" term ").append(node.term()).append(" leader ").append(node.leaderId());
            text.append(" commit ").append(node.commitIndex()).append(" of ").append(node.lastIndex());
            text.append(" applied ").append(node.appliedIndex());
            text.append(electorate.has(node) ? "" : " no member");
        }
        Operation open = load.open();
        return open == null ? text.toString() : text + "; open: " + open;
    }
}
