package io.balsa.simulator.plan;

import io.balsa.simulator.Simulation;
import io.balsa.simulator.check.HistoryRecords;
import io.balsa.simulator.check.OneHistoryServes;
import io.balsa.simulator.check.OperatorRecord;
import io.balsa.simulator.operator.LostSite;
import io.balsa.simulator.operator.Machines;
import io.balsa.simulator.operator.MistakenRecovery;
import io.balsa.simulator.operator.Recovery;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** The machines of a plan, and the procedures that concern them as a whole. All groups on the same hosts share one. */
public final class Sites {
    public final LostSite lost;
    public final Recovery recovery;
    public final MistakenRecovery mistake;
    public final OneHistoryServes checker;
    public final HistoryRecords histories;
    /** Of the nodes, or of the hosts' catalogue. */
    public final Simulation simulation;

    final Map<Integer, Parameters> settings = new TreeMap<>();
    final Set<Integer> wiped = new TreeSet<>();
    /** A readmission that is given up may leave them shut out. */
    final Set<Integer> readmitted = new TreeSet<>();
    /** Of an older history, and switched off for good. */
    final Set<Integer> retired = new TreeSet<>();
    /** As links name them: by negative numbers. */
    final Set<Integer> remoteClients = new TreeSet<>(Comparator.reverseOrder());

    final SlowApplying slowApplying = new SlowApplying();
    final ShortRecords shortRecords = new ShortRecords();
    final IntPredicate drainer;
    /** The stage of the first group, once there is one. */
    @Nullable
    Machines machines;

    /**
     * Before the first step.
     *
     * @param groups that of the nodes, or those of the hosts with the catalogue first
     * @param drainer drains a host, and returns whether it could
     */
    public Sites(List<OperatorRecord> groups, Recovery.Tool tool, OneHistoryServes checker, IntPredicate drainer) {
        this.simulation = groups.getFirst().simulation();
        this.checker = checker;
        this.histories = groups.getFirst().histories();
        this.drainer = drainer;
        lost = new LostSite(simulation);
        mistake = new MistakenRecovery(groups.getFirst(), checker);
        recovery = new Recovery(() -> Objects.requireNonNull(machines), tool, groups, checker);
    }
}
