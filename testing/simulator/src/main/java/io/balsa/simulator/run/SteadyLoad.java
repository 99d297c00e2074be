package io.balsa.simulator.run;

import io.balsa.simulator.Node;
import io.balsa.simulator.NodeObserver;
import io.balsa.simulator.Registers;
import io.balsa.simulator.SimClient;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.Step;
import io.balsa.simulator.StepObserver;
import io.balsa.simulator.check.LeadSettles;
import io.balsa.simulator.check.MajorityServes;
import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.plan.Action;
import io.balsa.simulator.plan.DemandAction;
import io.balsa.simulator.plan.LifeAction;
import io.balsa.simulator.plan.MemberAction;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Plan;
import io.balsa.simulator.plan.SiteAction;
import io.balsa.simulator.plan.Stage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Performs {@code keep-serving} and {@code keep-conditions}: writes at a fixed interval, which {@link MajorityServes} and {@link LeadSettles} judge. */
final class SteadyLoad implements StepObserver {
    private static final long CALL_TIMEOUT_MS = Duration.ofMinutes(2).toMillis();

    private final Simulation simulation;
    private final Judge judge;
    private final Jury jury;
    private final Chance chance;
    private final MajorityServes service = new MajorityServes();
    private final Map<Integer, SimClient> locals = new TreeMap<>();
    private final @Nullable SimClient remote;
    private @Nullable LeadSettles lead;
    /** Of the load that is on. */
    private int round;

    /** Before the {@link Stage} is made, which must know every remote client. */
    SteadyLoad(Simulation simulation, Judge judge, Plan plan, Jury jury) {
        this.simulation = simulation;
        this.judge = judge;
        this.jury = jury;
        this.chance = new Chance(plan.seed()).branch("steady-load");
        boolean isUsed = plan.actions().stream().anyMatch(timed -> isSteady(timed.action()));
        remote = isUsed ? simulation.remoteClient() : null;
        if (isUsed) {
            simulation.observe((NodeObserver) service);
            simulation.observe(this);
        }
    }

    static boolean isSteady(Action action) {
        return action instanceof DemandAction.KeepServing || action instanceof DemandAction.KeepConditions;
    }

    /** Before each action of the plan. The bounds hold only among the actions that they allow for. */
    void onAction(Action action) {
        endConditions();
        boolean isAllowed = switch (action) {
            case LifeAction.Crash _, LifeAction.Start _, LifeAction.CrashLeader _, LifeAction.CloseLeader _ -> true;
            case LifeAction.SlowReplay _, MemberAction.Transfer _, SiteAction.Drain _, DemandAction.KeepLeader _ ->
                true;
            default -> false;
        };
        if (!isAllowed) {
            end();
        }
    }

    boolean keepServing(Stage stage, DemandAction.KeepServing demand) {
        stage.healNetwork();
        long syncNs = 0;
        for (Node node : stage.nodes()) {
            node.driftClock(0);
            node.resume();
            node.storage().goOn();
            syncNs = Math.max(syncNs, node.storage().longestSyncNs());
        }
        reachSlowDisks(stage);
        int own = ++round;
        service.demand(simulation, MajorityServes.limitNs(stage.slowest().ns(Parameter.ELECTION_MS), syncNs));
        long endNs = simulation.nowNs() + demand.ms() * Stage.MS;
        write(demand, own, endNs);
        return true;
    }

    private void reachSlowDisks(Stage stage) {
        List<Node> fast =
                stage.nodes().stream().filter(node -> !hasSlowDisk(node)).toList();
        if (fast.size() == 1 && stage.nodes().size() > 1) {
            simulation.judgements.reach(
                    fast.getFirst().isLeader()
                            ? "only the leader has a fast disk"
                            : "only one follower has a fast disk");
        }
    }

    private boolean hasSlowDisk(Node node) {
        return node.storage().longestSyncNs()
                > simulation.options().timing().sync().maxNs();
    }

    boolean keepConditions(Stage stage, DemandAction.KeepConditions demand) {
        keepServing(stage, new DemandAction.KeepServing(-1, demand.everyMs(), demand.ms()));
        Node leader = stage.leader();
        if (leader == null) {
            simulation.judgements.of(LeadSettles.NAME).exempt();
            return true;
        }
        List<Node> running = stage.nodes().stream().filter(Node::isUp).toList();
        int slowLeaders = (int) running.stream().filter(stage::appliesSlowly).count();
        boolean isMajorityFaster = hasSlowDisk(leader)
                && 2 * running.stream().filter(node -> !hasSlowDisk(node)).count()
                        > stage.nodes().size();
        // None unless a change can help. Otherwise one away from the leader, and one to a higher priority.
        boolean mayHelp = isMajorityFaster
                || slowLeaders > 0
                || running.stream().anyMatch(node -> node.storage().isOutOfSpace());
        lead = jury.includes(LeadSettles.NAME)
                ? new LeadSettles(leader, (mayHelp ? 2 : 0) + demand.spare(), slowLeaders)
                : null;
        return true;
    }

    private void write(DemandAction.KeepServing demand, int own, long endNs) {
        if (own != round) {
            return;
        }
        if (simulation.nowNs() >= endNs) {
            end();
            return;
        }
        List<Node> up = simulation.nodes().stream().filter(Node::isUp).toList();
        SimClient client = demand.from() < 0 || up.isEmpty()
                ? Objects.requireNonNull(remote)
                : locals.computeIfAbsent(up.get(chance.below(up.size())).id(), simulation::client);
        judge.begin(client, new Call.Wish(Call.Kind.WRITE, 1, Registers.LONG_LENGTH, CALL_TIMEOUT_MS));
        simulation.in(Duration.ofMillis(demand.everyMs()), () -> write(demand, own, endNs));
    }

    /** Also when the faults end. */
    void end() {
        round++;
        service.endDemand();
        endConditions();
    }

    private void endConditions() {
        if (lead != null) {
            lead.judge(simulation);
            lead = null;
        }
    }

    @Override
    public void afterStep(Simulation watched, Step step) {
        if (jury.includes(MajorityServes.NAME)) {
            service.afterStep(watched, step);
        }
        if (lead != null) {
            lead.afterStep(watched, step);
        }
    }
}
