package io.balsa.simulator.mutant;

import io.balsa.simulator.check.Violation;
import io.balsa.simulator.hosts.HostPlans;
import io.balsa.simulator.hosts.HostRun;
import io.balsa.simulator.hosts.PlanOnHosts;
import io.balsa.simulator.plan.LivenessException;
import io.balsa.simulator.plan.Plan;
import io.balsa.simulator.run.HistoryException;
import io.balsa.simulator.run.Jury;
import io.balsa.simulator.run.Result;
import io.balsa.simulator.run.Run;
import io.balsa.simulator.run.UnfitPlanException;
import io.balsa.simulator.schemas.SchemaRun;
import org.jspecify.annotations.Nullable;

/** What is run in the world of a mutant. Speaks only of types that all worlds share. */
public final class SeedRun {
    private SeedRun() {}

    /**
     * Runs a seed as the nemesis draws it, or by a plan, without its seed, if there is one. Logs are kept whole, and members stay, unless
     * the plan says otherwise.
     *
     * @param judge who looks alone; empty for everybody
     * @return nothing, or what went wrong: its kind, a colon, and more; of one who looks alone only what it noticed itself
     */
    public static String run(long seed, String plan, String judge) {
        if (plan.equals(Mutant.HOSTS)) {
            return describe(HostRun.of(seed, null).failure());
        }
        if (plan.equals(Mutant.SCHEMAS)) {
            return runSchemas(seed);
        }
        Plan played = Mutant.planOf(seed, plan);
        return describe(judge.isEmpty() ? Run.of(played).failure() : noticedBy(judge, played));
    }

    /** How many actions are left of a seed's plan after so many runs of the shrinker. */
    public static int actionsAfterShrinking(long seed, String plan, int mostRuns) {
        return Run.of(Mutant.planOf(seed, plan))
                .shrunk(Run::of, mostRuns, _ -> {})
                .plan()
                .actions()
                .size();
    }

    /** Whether a recorded plan ends in a failure. A text that is no longer a valid plan does not. */
    public static boolean fails(String recorded) {
        Plan plan;
        try {
            plan = Plan.parse(recorded);
            plan.check();
        } catch (IllegalArgumentException outdated) {
            return false;
        }
        Result.Failure failure = Run.of(plan).failure();
        return failure != null && !(failure.cause() instanceof UnfitPlanException);
    }

    private static String describe(Result.@Nullable Failure failure) {
        return failure == null ? "" : failure.kind().replaceFirst(":.*", "").replace(' ', '-') + ": " + failure.text();
    }

    private static String runSchemas(long seed) {
        try {
            SchemaRun.of(seed);
            return "";
        } catch (Violation violation) {
            return violation.checker() + ": " + violation.text();
        }
    }

    private static Result.@Nullable Failure noticedBy(String name, Plan plan) {
        String judge = name.replace(Mutant.ON_HOSTS, "");
        boolean comparesRuns = judge.equals(Jury.DETERMINISM);
        Result.Failure failure = name.endsWith(Mutant.ON_HOSTS)
                ? PlanOnHosts.judgedBy(judge, HostPlans.applicable(plan)).failure()
                : (comparesRuns ? Run.twice(plan) : Run.judgedBy(judge, plan)).failure();
        if (failure == null) {
            return null;
        }
        boolean isItsOwn = switch (failure.cause()) {
            case Violation violation -> violation.checker().equals(judge);
            case LivenessException late -> late.demand().word().equals(judge);
            case HistoryException impossible -> judge.equals(Jury.ORACLE) || judge.equals(Jury.LINEARIZABILITY);
            default -> false;
        };
        return isItsOwn ? new Result.Failure(name, failure.text(), failure.cause()) : null;
    }
}
