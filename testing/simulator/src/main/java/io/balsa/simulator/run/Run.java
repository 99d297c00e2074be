package io.balsa.simulator.run;

import io.balsa.simulator.BrokenNodeException;
import io.balsa.simulator.NondeterminismError;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.check.Checkers;
import io.balsa.simulator.check.OneHistoryServes;
import io.balsa.simulator.check.OperatorRecord;
import io.balsa.simulator.check.Violation;
import io.balsa.simulator.operator.NodeRecovery;
import io.balsa.simulator.operator.Recovery;
import io.balsa.simulator.plan.Action;
import io.balsa.simulator.plan.LivenessException;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Parameters;
import io.balsa.simulator.plan.Plan;
import io.balsa.simulator.plan.Sites;
import io.balsa.simulator.plan.Stage;
import io.balsa.simulator.plan.Wording;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * One plan, played on a cluster: first faults, while nothing wrong may ever happen; then everything is healed, and what must
 * come about has to come about in time. One thread; the same plan gives the same run to the bit.
 */
public final class Run {

    private final Plan plan;
    private final Jury jury;
    private final Consumer<Simulation> tell;
    private final Consumer<Simulation> onBegin;
    private final Tally tally = new Tally();

    private Run(Plan plan, Jury jury, Consumer<Simulation> tell, Consumer<Simulation> onBegin) {
        this.tell = tell;
        this.plan = plan;
        this.jury = jury;
        this.onBegin = onBegin;
    }

    /** Plays a plan. */
    public static Result of(Plan plan) {
        return of(plan, Jury.EVERYBODY);
    }

    /** Plays a plan before one of {@link Jury#judges} alone. What nobody then notices may end the run in any other way. */
    public static Result judgedBy(String judge, Plan plan) {
        return of(plan, Jury.of(judge));
    }

    /** Plays a plan twice: both runs must be equal, to the bit. Says how the first went that went wrong. */
    public static Result twice(Plan plan) {
        Result first = of(plan);
        if (!first.isOk()) {
            return first;
        }
        Result second = of(plan);
        second.tally().judgements().of(Jury.DETERMINISM).judge();
        return first.traceHash() == second.traceHash() ? second : second.failed(failureOf(differing(first, second)));
    }

    private static Violation differing(Result first, Result second) {
        String hashes = Long.toHexString(first.traceHash()) + " and " + Long.toHexString(second.traceHash());
        return new Violation(
                Jury.DETERMINISM,
                "two runs have the hashes " + hashes,
                "seed " + first.plan().seed());
    }

    private static Result of(Plan plan, Jury jury) {
        return new Run(plan, jury, simulation -> {}, simulation -> {}).play();
    }

    /**
     * Plays a plan and tells what happens, a line each; every message too, if wanted.
     *
     * @param onBegin given the simulation before its first step, so that others may watch it too
     */
    public static Result told(
            Plan plan, boolean withMessages, Consumer<String> listener, Consumer<Simulation> onBegin) {
        Consumer<Simulation> tell = simulation -> simulation.tell(listener, withMessages);
        return new Run(plan, Jury.EVERYBODY, tell, onBegin).play();
    }

    /** Plays a plan; {@code onBegin} is as for {@link #told}. */
    static Result watched(Plan plan, Consumer<Simulation> onBegin) {
        return new Run(plan, Jury.EVERYBODY, simulation -> {}, onBegin).play();
    }

    /** The hosts on which a plan is played. */
    public interface Hosts extends Recovery.Tool {
        Simulation catalogue();

        /** Each has its own clients and checks. */
        List<Simulation> groups();

        /** @return false if there is no such host */
        boolean drain(int id);

        /** Runs after the healing, until the hosts have started their replicas. @return false if they are beyond repair */
        boolean awaitReplicas(Stage stage);

        /** Once the checkers are watching. */
        void start();
    }

    /**
     * Plays a plan on groups that have the same hosts, and throws what fails.
     *
     * @param judge as for {@link #judgedBy}; empty for all
     */
    public static void onHosts(Plan plan, String judge, Hosts hosts, Tally tally) {
        Run run = new Run(plan, Jury.of(judge), simulation -> {}, simulation -> {});
        List<OperatorRecord> records = new ArrayList<>();
        // A single judge does not watch the catalogue.
        records.add(Checkers.watch(hosts.catalogue(), _ -> judge.isEmpty()));
        hosts.start();
        hosts.groups().forEach(group -> records.add(run.watch(group)));
        // A group's replica is not created on a host whose catalogue waits for a witness.
        hosts.groups().forEach(group -> group.divergences.operator.watchCatalogue(hosts.catalogue(), List.of()));
        Sites sites = new Sites(records, hosts, run.watchHistories(hosts.catalogue()), hosts::drain);
        try {
            run.play(records.subList(1, records.size()), sites, healed -> {
                healed.simulation().divergences.operator.watchCatalogue(hosts.catalogue(), healed.lost());
                return hosts.awaitReplicas(healed);
            });
        } finally {
            tally.add(run.tally);
        }
    }

    private Result play() {
        try (Simulation simulation =
                new Simulation(plan.seed(), plan.parameters().options())) {
            List<Simulation> all = new ArrayList<>(List.of(simulation));
            Result.Failure failure = null;
            long mistakeHash = 0;
            try {
                List<OperatorRecord> records = List.of(watch(simulation));
                Recovery.Tool tool = new NodeRecovery(simulation.options().cluster());
                play(records, new Sites(records, tool, watchHistories(simulation), _ -> false), _ -> true);
                if (plan.parameters().get(Parameter.PROVISIONING) != 0) {
                    mistakeHash = ProvisioningMistakes.play(plan.seed(), plan.parameters(), tell.andThen(all::add));
                }
            } catch (RuntimeException | AssertionError e) {
                failure = failureOf(e);
                simulation.reportFailure();
            }
            all.forEach(played -> tally.judgements().add(played.judgements));
            return new Result(plan, failure, simulation.traceHash() ^ mistakeHash, simulation.nowNs(), tally);
        }
    }

    private OperatorRecord watch(Simulation simulation) {
        useFeatures(simulation, plan.parameters());
        tell.andThen(onBegin).accept(simulation);
        simulation.observe(tally);
        return jury.watch(simulation);
    }

    private OneHistoryServes watchHistories(Simulation simulation) {
        return new OneHistoryServes(simulation, jury.includes(OneHistoryServes.NAME));
    }

    private static void useFeatures(Simulation simulation, Parameters parameters) {
        if (parameters.get(Parameter.SESSIONS) != 0) {
            simulation.useSessions();
        }
        if (parameters.get(Parameter.MESSAGES) != 0) {
            simulation.hearing.begin();
        }
        if (parameters.get(Parameter.RELEASE_PERCENT) != 0) {
            simulation.lender.begin(parameters.get(Parameter.RELEASE_PERCENT));
        }
        simulation.divergences.begin(Duration.ofMillis(parameters.get(Parameter.CHECK_MS)));
    }

    private void play(List<OperatorRecord> records, Sites sites, Predicate<Stage> awaitReplicas) {
        List<Workload> groups = new ArrayList<>();
        records.forEach(record -> groups.add(new Workload(record, plan, jury, sites, groups.size())));
        Simulation first = records.getFirst().simulation();
        Stage stage = groups.getFirst().stage;
        plan.actions().forEach(timed -> first.at(timed.atMs() * Stage.MS, () -> perform(groups, timed.action())));
        first.advance(Duration.ofMillis(plan.parameters().get(Parameter.SAFETY_MS)));
        groups.forEach(Workload::endActions);
        if (stage.isStanding()) {
            groups.forEach(Workload::checkLastingFault);
        }
        groups.forEach(Workload::end);
        first.tell(() -> "--- everything is healed");
        groups.forEach(group -> group.stage.heal());
        new OlderHistory(stage).end();
        if (!awaitReplicas.test(stage) || !groups.stream().allMatch(Workload::checkLiveness)) {
            tally.onBeyondRepair();
        }
        for (Workload group : groups) {
            if (!group.checkHistory()) {
                tally.notDecided();
            }
        }
    }

    private void perform(List<Workload> groups, Action action) {
        groups.getFirst().stage.simulation().tell(() -> "--- " + Wording.print(action));
        groups.forEach(group -> group.onAction(action));
        for (Workload group : action.isPerGroup() ? groups : groups.subList(0, 1)) {
            if (group.stage.perform(action)) {
                tally.hit(action);
            }
        }
    }

    /** Classifies what ended a run. */
    public static Result.Failure failureOf(Throwable cause) {
        return new Result.Failure(kindOf(cause), String.valueOf(cause.getMessage()), cause);
    }

    private static String kindOf(Throwable failure) {
        return switch (failure) {
            case Violation violation -> violation.checker();
            case LivenessException late -> late.demand().toString();
            case UnfitPlanException unfit -> "unfit plan";
            case HistoryException impossible -> impossible.what();
            case NondeterminismError unequal -> "unequal replicas";
            case BrokenNodeException broken -> "broken node: " + rootOf(broken);
            default -> rootOf(failure);
        };
    }

    /** Where it was thrown says more about what it is than its message, which has numbers. */
    private static String rootOf(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        StackTraceElement[] stack = root.getStackTrace();
        String where = stack.length == 0 ? "" : " in " + stack[0].getFileName();
        return root.getClass().getSimpleName() + where;
    }
}
