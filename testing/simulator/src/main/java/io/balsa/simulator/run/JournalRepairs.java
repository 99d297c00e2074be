package io.balsa.simulator.run;

import static io.balsa.simulator.RepairLimits.isRepaired;

import io.balsa.simulator.Node;
import io.balsa.simulator.RepairLimits;
import io.balsa.simulator.Seconds;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.plan.Demand;
import io.balsa.simulator.plan.LifeAction;
import io.balsa.simulator.plan.LivenessException;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Parameters;
import io.balsa.simulator.plan.Stage;
import io.balsa.spi.JournalRepair;
import io.balsa.spi.JournalRepair.Range;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;

/** Demands that every damaged journal is repaired once all faults have ended, except within the {@link RepairLimits}. */
final class JournalRepairs {
    /** Election timeouts: a node waits 20 for a hole before it stops, and an election may come before and after that. */
    private static final int REPAIRED_WITHIN = 20 + 2 * Liveness.LEADER_WITHIN;
    /** Election timeouts for which a limit must hold before the run ends, and after which every member has answered a repair. */
    private static final int SETTLED_AFTER = 10;

    /** A read or scan that began before the healing has ended by then. */
    private static final Duration SLOWEST_READ = Duration.ofSeconds(1);

    private final Stage stage;
    private final Simulation simulation;
    private final Electorate electorate;
    private final Backlog backlog;
    private final long electionNs;
    private final boolean hasFeed;
    private final boolean hasSnapshots;
    private final long healedAtNs;
    private final Set<Integer> restarted = new TreeSet<>();

    /** Right after healing. */
    JournalRepairs(Stage stage, Parameters parameters) {
        this.stage = stage;
        this.simulation = stage.simulation();
        this.electorate = new Electorate(stage);
        this.backlog = new Backlog(parameters);
        this.electionNs = parameters.ns(Parameter.ELECTION_MS);
        this.hasFeed = parameters.get(Parameter.FEED) != 0;
        this.hasSnapshots = parameters.get(Parameter.SNAPSHOT_LOG_BYTES) != 0;
        this.healedAtNs = simulation.nowNs();
    }

    /**
     * Scrubs the damaged nodes and waits for their repairs.
     *
     * @return false if a majority has lost so much that the cluster needs an operator
     */
    boolean finish() {
        if (stage.nodes().stream().noneMatch(node -> node.storage().isJournalDamaged())) {
            return true;
        }
        // The scrub waits, because it would restart a repair that has ended too early.
        simulation.advance(SLOWEST_READ.plusNanos(electionNs));
        damaged().forEach(this::requireNoForgottenHole);
        stage.nodes().stream().filter(node -> node.storage().isJournalDamaged()).forEach(Node::scrub);
        if (!await()) {
            return false;
        }
        damaged().stream().filter(RepairLimits::isRepaired).forEach(this::readLog);
        return true;
    }

    /** The running members whose journals were damaged. */
    List<Node> damaged() {
        return electorate.members().stream()
                .filter(node -> node.isUp() && node.storage().isJournalDamaged())
                .toList();
    }

    /** A patched segment is still damaged, so the next start rebuilds the log. Returns as {@link #finish} does. */
    boolean restart(Node node) {
        node.crash();
        start(node);
        return await();
    }

    private void start(Node node) {
        new LifeAction.Start(node.id()).perform(stage);
    }

    private boolean await() {
        long beganNs = simulation.nowNs();
        long patienceNs = 0;
        for (int atLimit = 0; atLimit < SETTLED_AFTER; atLimit = needsOperator() ? atLimit + 1 : 0) {
            simulation.advance(Duration.ofNanos(electionNs));
            if (restartStopped()) {
                continue;
            }
            stage.requireAllUp();
            List<Node> unrepaired = damaged().stream()
                    .filter(node -> !isRepaired(node) && !isHeldByCursor(node))
                    .toList();
            if (unrepaired.isEmpty()) {
                damaged()
                        .forEach(node -> Demand.REPAIRED_JOURNALS.in(simulation).judgeUnless(!isRepaired(node)));
                return true;
            }
            patienceNs = Math.max(patienceNs, patienceNs());
            Node first = unrepaired.getFirst();
            require(
                    simulation.nowNs() - beganNs <= patienceNs,
                    first,
                    "has not repaired its journal within " + Seconds.limit(patienceNs));
        }
        damaged().forEach(node -> Demand.REPAIRED_JOURNALS.in(simulation).exempt());
        simulation.tell(() -> "--- the damage is beyond repair, and the nodes report it");
        return false;
    }

    /** Each damaged node may have to wait for the repair of another. */
    private long patienceNs() {
        long entries = stage.nodes().stream().mapToLong(Node::lastIndex).max().orElseThrow();
        return Liveness.REPLACED_WITHIN_NS
                + damaged().size() * (REPAIRED_WITHIN * electionNs + backlog.refetchNs(entries));
    }

    /** Acts as the supervisor of the processes. Returns whether it started one. */
    private boolean restartStopped() {
        List<Node> stopped =
                stage.nodes().stream().filter(RepairLimits::hasStoppedAtHole).toList();
        for (Node node : stopped) {
            boolean hasAskedAll = electorate.has(node) && simulation.nowNs() - healedAtNs > SETTLED_AFTER * electionNs;
            require(
                    !hasAskedAll || RepairLimits.hasStoppedWithoutCopy(node, electorate.members()),
                    node,
                    "stops at a hole that another member can fill");
            require(restarted.add(node.id()), node, "stops at a hole again");
        }
        stopped.forEach(this::start);
        return !stopped.isEmpty();
    }

    /** A cursor keeps a hole in the log until a read waits for it. */
    private boolean isHeldByCursor(Node node) {
        return hasFeed
                && hasSnapshots
                && hasAppliedHolesWithoutCopy(node)
                && !RepairLimits.journal(node).isAnyWaiting();
    }

    private boolean hasAppliedHolesWithoutCopy(Node node) {
        return node.repairProblem() != null
                && RepairLimits.hasOnlyHolesWithoutCopy(node, electorate.members())
                && node.appliedIndex()
                        >= RepairLimits.journal(node).holes().getLast().last();
    }

    /** Never while a majority is undamaged. The nodes must say why they wait. */
    private boolean needsOperator() {
        List<Node> members = electorate.members();
        if (!RepairLimits.hasDamagedMajority(members)) {
            return false;
        }
        Node leader = stage.leading();
        if (leader == null) {
            return RepairLimits.isLeaderlessForGood(members);
        }
        // Only a snapshot could replace entries that are gone.
        return !hasSnapshots && hasAppliedHolesWithoutCopy(leader);
    }

    /** Looks twice, because the entries of a segment are unavailable while it is scanned. */
    private void requireNoForgottenHole(Node node) {
        long index = forgottenHole(node);
        if (index != 0) {
            simulation.advance(SLOWEST_READ);
            require(forgottenHole(node) != index, node, "reports a repair, and has no copy of entry " + index);
        }
    }

    /** The first entry that a node without a repair under way knows to be missing; 0 for none. */
    private static long forgottenHole(Node node) {
        long last = node.isUp() && isRepaired(node) ? node.durableIndex() : 0;
        return LongStream.rangeClosed(node.firstIndex(), last)
                .filter(index -> !RepairLimits.journal(node).has(index, node.termAt(index)))
                .findFirst()
                .orElse(0);
    }

    /** Reads from the disk, so that the node's own account of its holes is not taken on trust. */
    private void readLog(Node node) {
        JournalRepair journal = RepairLimits.journal(node);
        long last = Math.min(node.commitIndex(), node.durableIndex());
        for (long index = node.firstIndex(); index <= last && node.isUp(); index = Math.max(index, node.firstIndex())) {
            long from = index;
            long[] next = {0};
            journal.read(
                    new Range(from, last, node.termAt(from)),
                    Integer.MAX_VALUE,
                    frames -> next[0] = frames.capacity() == 0
                            ? from
                            : Range.of(frames, 0, frames.capacity()).last() + 1);
            simulation.until("a read of the journal", () -> next[0] != 0 || !node.isUp());
            index = next[0];
            require(index != from || from < node.firstIndex(), node, "reports a repair, and cannot read entry " + from);
        }
    }

    private void require(boolean holds, Node node, String what) {
        if (!holds) {
            String problem = node.repairProblem() == null ? "" : " (" + node.repairProblem() + ")";
            throw new LivenessException(
                    Demand.REPAIRED_JOURNALS, node + " " + what + problem + "; " + simulation.where());
        }
    }
}
