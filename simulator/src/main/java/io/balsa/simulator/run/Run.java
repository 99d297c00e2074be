package io.balsa.simulator.run;

import io.balsa.simulator.BrokenNodeException;
import io.balsa.simulator.NondeterminismError;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.check.Violation;
import io.balsa.simulator.nemesis.Action;
import io.balsa.simulator.nemesis.LivenessException;
import io.balsa.simulator.nemesis.Parameter;
import io.balsa.simulator.nemesis.Parameters;
import io.balsa.simulator.nemesis.Plan;
import io.balsa.simulator.nemesis.Stage;
import io.balsa.simulator.nemesis.Wording;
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

    /**
     * Plays a plan on groups that have the same hosts, and throws what fails. Each group has its own clients and checks.
     *
     * @param judge as for {@link #judgedBy}; empty for all
     * @param awaitReplicas runs after the healing, until the hosts have started their replicas; false if they are beyond repair
     */
    public static void onGroups(
            Plan plan, String judge, List<Simulation> groups, Tally tally, Predicate<Stage> awaitReplicas) {
        Run run = new Run(plan, Jury.of(judge), simulation -> {}, simulation -> {});
        run.play(groups, awaitReplicas);
        tally.add(run.tally);
    }

    private Result play() {
        try (Simulation simulation =
                new Simulation(plan.seed(), plan.parameters().options())) {
            List<Simulation> all = new ArrayList<>(List.of(simulation));
            Consumer<Simulation> onAnother = tell.andThen(all::add);
            Result.Failure failure = null;
            long mistakeHash = 0;
            try {
                play(List.of(simulation), stage -> true);
                if (plan.parameters().get(Parameter.PROVISIONING) != 0) {
                    mistakeHash = ProvisioningMistakes.play(plan.seed(), plan.parameters(), onAnother);
                }
                if (plan.parameters().get(Parameter.RECOVERY) != 0) {
                    mistakeHash ^= NodeRecovery.play(plan, onAnother);
                }
                if (plan.parameters().get(Parameter.SLOWNESS) != 0 && jury.includes(MajorityServes.NAME)) {
                    mistakeHash ^= SlowMembers.playOnNodes(plan, onAnother);
                }
                if (plan.parameters().get(Parameter.UPGRADE) != 0) {
                    mistakeHash ^= ReleaseUpgrade.play(plan, jury, onAnother);
                }
                if (plan.parameters().get(Parameter.SLOWNESS) != 0
                        && ConstantConditions.JUDGES.stream().anyMatch(jury::includes)) {
                    mistakeHash ^= ConstantConditions.playOnNodes(plan, onAnother);
                }
                if (plan.parameters().get(Parameter.STANDBY) != 0) {
                    mistakeHash ^= jury.includes(StandbyTruth.NAME) ? StandbySite.play(plan, onAnother) : 0;
                    mistakeHash ^= jury.includes(OneHistoryServes.NAME) ? RivalHistory.play(plan, onAnother) : 0;
                }
            } catch (RuntimeException | AssertionError e) {
                failure = failureOf(e);
            }
            all.forEach(played -> tally.judgements().add(played.judgements));
            return new Result(plan, failure, simulation.traceHash() ^ mistakeHash, simulation.nowNs(), tally);
        }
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

    private void play(List<Simulation> simulations, Predicate<Stage> awaitReplicas) {
        List<Workload> groups = new ArrayList<>();
        for (Simulation simulation : simulations) {
            useFeatures(simulation, plan.parameters());
            tell.andThen(onBegin).accept(simulation);
            groups.add(new Workload(simulation, plan, jury, tally, groups));
        }
        Simulation first = simulations.getFirst();
        Stage stage = groups.getFirst().stage;
        plan.actions().forEach(timed -> first.at(timed.atMs() * Stage.MS, () -> perform(groups, timed.action())));
        first.advance(Duration.ofMillis(plan.parameters().get(Parameter.SAFETY_MS)));
        groups.forEach(Workload::endChurn);
        if (stage.isStanding()) {
            groups.forEach(Workload::checkLastingFault);
        }
        groups.forEach(Workload::end);
        first.tell(() -> "--- everything is healed");
        groups.forEach(group -> group.stage.heal());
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
        for (Workload group : action.isPerGroup() ? groups : groups.subList(0, 1)) {
            if (action.perform(group.stage)) {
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
