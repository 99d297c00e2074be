package io.balsa.simulator.operator;

import io.balsa.journal.Durability;
import io.balsa.simulator.Divergences;
import io.balsa.simulator.Node;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.check.OneHistoryServes;
import io.balsa.simulator.check.OperatorRecord;
import io.balsa.simulator.check.SurvivorTruth;
import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.machine.DiskFaults;
import io.balsa.simulator.machine.PageCache;
import io.balsa.simulator.machine.SimHistory;
import io.balsa.spi.JournalException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The procedures of docs/recovery.md and docs/standby.md, on nodes or on hosts. The operator stops the survivors that have sound data, exchanges their
 * tokens, and recovers one after the other. Some run again before the others are recovered, and the power may fail during the command.
 */
public final class Recovery {
    private static final Duration PAUSE = Duration.ofMillis(100);
    /** After that many looks, the operator goes on with the machines that are ready. */
    private static final int PATIENT_LOOKS = 10;

    private static final int MOST_LOOKS = 60;
    private static final int MOST_SUCCESSES = 6;
    private static final List<DiskFaults.Operation> INTERRUPTED =
            List.of(DiskFaults.Operation.WRITE, DiskFaults.Operation.SYNC, DiskFaults.Operation.NOTE);

    private final Simulation simulation;
    private final Supplier<Machines> machines;
    private final Tool tool;
    private final List<OperatorRecord> groups;
    private final OneHistoryServes checker;
    private final Chance chance;
    /** Stopped, and not yet recovered. */
    private final List<Node> waiting = new ArrayList<>();

    private final Set<Integer> toStart = new TreeSet<>();
    private final Set<Integer> harmed = new TreeSet<>();
    private List<Integer> survivors = List.of();
    private @Nullable Replacement replacement;
    private int best;
    private boolean isBusy;
    private boolean isAway;

    /** {@code balsa recover}, for nodes or for hosts. */
    public interface Tool {
        /**
         * Exchanges the tokens or reports of these machines, and validates them on each.
         *
         * @throws IllegalArgumentException if they cannot continue together
         */
        void prepare(List<Node> survivors, boolean promotes) throws IOException;

        void recover(Node survivor) throws IOException;
    }

    /**
     * @param nodes in the order in which they are recovered
     * @param gap between two of them
     * @param interruptions on so many of them a disk error and a power cut end the first attempt
     */
    public record Order(List<Integer> nodes, boolean promotes, Duration gap, int interruptions) {}

    /** @param groups that of the nodes, or those of the hosts with the catalogue first */
    public Recovery(Supplier<Machines> machines, Tool tool, List<OperatorRecord> groups, OneHistoryServes checker) {
        this.simulation = groups.getFirst().simulation();
        this.machines = machines;
        this.tool = tool;
        this.groups = groups;
        this.checker = checker;
        this.chance = new Chance(simulation.seed()).branch("interruptions");
    }

    /** @return false while another recovery is in progress, and after the healing */
    public boolean begin(Order order) {
        if (isBusy || isAway) {
            return false;
        }
        isBusy = true;
        look(order, 1, Map.of());
        return true;
    }

    /** @return false unless that is a sound survivor of the last recovery, and has not started since */
    public boolean recoverAbsent(int id) {
        if (isBusy || isAway || !groups.getFirst().isAbsent(id) || !isSound(id)) {
            return false;
        }
        Node node = simulation.node(id);
        List<Node> others = survivors.stream()
                .filter(other -> other != id)
                .map(simulation::node)
                .toList();
        node.storage().heal();
        recover(new Order(List.of(id), false, Duration.ZERO, 0), new ArrayList<>(List.of(node)));
        if (survivors.size() == 1) {
            // Its log names the members of the last recovery, which its last process did not know.
            replacement = new Replacement(List.of(node), others, node.wallMs());
            simulation.judgements.reach("an absent survivor is recovered");
        }
        return true;
    }

    /** Repairs the disks of the survivors, and starts them. A machine is ready once it has run without a fault since the last look. */
    private void look(Order order, int looks, Map<Integer, Long> faultsBefore) {
        List<Node> sound = order.nodes().stream()
                .filter(id -> simulation.has(id) && isSound(id))
                .map(simulation::node)
                .toList();
        List<Node> ready = sound.stream()
                .filter(node -> isReady(node, faultsBefore.getOrDefault(node.id(), -1L)))
                .toList();
        if (isAway || sound.isEmpty() || looks > MOST_LOOKS) {
            isBusy = false;
        } else if (ready.size() == sound.size() || (looks > PATIENT_LOOKS && !ready.isEmpty())) {
            recover(order, new ArrayList<>(ready));
        } else {
            Map<Integer, Long> faults = new TreeMap<>();
            for (Node node : sound) {
                node.storage().heal();
                node.resume();
                if (node.storage().needsRestart()) {
                    node.crash();
                }
                machines.get().start(node.id());
                faults.put(node.id(), node.storage().faultsInjected());
            }
            simulation.in(PAUSE, () -> look(order, looks + 1, faults));
        }
    }

    /** {@code recover} refuses damaged data. */
    private boolean isSound(int id) {
        return !machines.get().hasLostData(id)
                && replicasOn(id)
                        .allMatch(node -> !node.isApart()
                                && !node.isRemoved()
                                && !node.storage().isDamaged()
                                && !node.storage().hasLostSnapshots()
                                && node.storage().harmedSnapshotCount() == 0
                                && !Divergences.wasMadeToDiverge(node));
    }

    private boolean isReady(Node machine, long faultsBefore) {
        return machine.storage().faultsInjected() == faultsBefore
                && !machine.storage().isInTrouble()
                && !machine.storage().isOutOfSpace()
                && groups.stream().allMatch(group -> group.followsRecovery(machine.id()))
                && replicasOn(machine.id()).allMatch(node -> node.isUp() && node.lastIndex() > 0);
    }

    private Stream<Node> replicasOn(int id) {
        return groups.stream().map(group -> group.simulation().node(id));
    }

    private void recover(Order order, List<Node> chosen) {
        List<Node> stopped = List.copyOf(chosen);
        // The operating system writes its cache back long before the operator has all tokens.
        stopped.forEach(node -> switchOff(node, PageCache.KEPT));
        while (!chosen.isEmpty() && !prepare(chosen, order.promotes())) {
            chosen.removeLast();
        }
        if (chosen.isEmpty()) {
            isBusy = false;
            stopped.forEach(node -> machines.get().start(node.id()));
            return;
        }
        survivors = chosen.stream().map(Node::id).toList();
        simulation.tell(() -> "the survivors are " + survivors);
        best = groups.getLast().bestOf(survivors);
        harmed.clear();
        List<Integer> givenUp = simulation.nodes().stream()
                .map(Node::id)
                .filter(id -> !survivors.contains(id))
                .toList();
        SimHistory history = simulation.network().histories().replace(givenUp, simulation.nowNs());
        groups.forEach(group -> group.onReplacement(history, survivors));
        replacement = Replacement.of(simulation, chosen);
        checker.onReplaced(givenUp);
        waiting.addAll(chosen);
        recoverNext(order);
    }

    /** @return false if the operator has to leave a survivor out */
    private boolean prepare(List<Node> chosen, boolean promotes) {
        String refusal = null;
        try {
            tool.prepare(chosen, promotes);
        } catch (IllegalArgumentException e) {
            refusal = e.getMessage();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        SurvivorTruth.judgeAnswer(groups, chosen.stream().map(Node::id).toList(), refusal);
        return refusal == null;
    }

    private void recoverNext(Order order) {
        if (waiting.isEmpty()) {
            return;
        }
        if (survivors.size() - waiting.size() < order.interruptions()) {
            interrupt(waiting.getFirst());
        }
        recoverFirst();
        simulation.in(order.gap(), () -> recoverNext(order));
    }

    private void interrupt(Node node) {
        node.storage().failAfter(INTERRUPTED.get(chance.below(INTERRUPTED.size())), chance.below(MOST_SUCCESSES));
        try {
            run(node);
        } catch (JournalException e) {
            simulation.tell(() -> "the recovery of " + node + " is interrupted: " + e.getMessage());
        }
        node.storage().heal();
        switchOff(node, PageCache.BY_CHANCE);
    }

    private void recoverFirst() {
        Node node = waiting.removeFirst();
        simulation.tell(() -> node + " is recovered");
        run(node);
        switchOff(node, PageCache.BY_CHANCE);
        isBusy = !waiting.isEmpty();
        if (toStart.remove(node.id())) {
            machines.get().start(node.id());
        }
    }

    private void run(Node node) {
        try {
            tool.recover(node);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A node that acknowledges from the page cache does not survive a power cut. */
    static void switchOff(Node node, PageCache fate) {
        if (node.options().durability() == Durability.FSYNC) {
            node.powerCut(fate);
        } else {
            node.crash();
        }
    }

    /** Whether the operator is working on that machine, so that nothing else happens to it. */
    public boolean holds(int id) {
        return waiting.stream().anyMatch(node -> node.id() == id);
    }

    /** Starts a machine that it {@link #holds} once that is recovered. */
    public void startLater(int id) {
        toStart.add(id);
    }

    /**
     * Whether the recovered cluster can do without the data of that node, which then counts as harmed. No survivor is elected without the one with the
     * best log.
     */
    public boolean spare(int id) {
        if (survivors.isEmpty()
                || harmed.contains(id)
                || (simulation.has(id) && simulation.node(id).isApart())) {
            return true;
        }
        boolean isNeeded = !groups.stream().allMatch(OperatorRecord::hasServed) && (id == best || groups.size() > 1);
        return survivors.contains(id) && !isNeeded && 2 * (harmed.size() + 1) < survivors.size() && harmed.add(id);
    }

    /** Of the last recovery; null if there was none. */
    public @Nullable Replacement replacement() {
        return replacement;
    }

    /** The faults end. A recovery that has begun to write is completed at once, and no other begins. */
    public void finish() {
        isAway = true;
        while (!waiting.isEmpty()) {
            recoverFirst();
        }
    }
}
