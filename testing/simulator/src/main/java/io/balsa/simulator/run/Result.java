package io.balsa.simulator.run;

import io.balsa.simulator.check.Violation;
import io.balsa.simulator.plan.Plan;
import io.balsa.simulator.plan.Shrinker;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * How a run ended.
 *
 * @param plan        what was run
 * @param failure     what went wrong; null for nothing
 * @param traceHash   equal for equal runs
 * @param simulatedNs virtual time that passed
 * @param tally       what there was in it
 */
public record Result(Plan plan, @Nullable Failure failure, long traceHash, long simulatedNs, Tally tally) {
    /**
     * What went wrong.
     *
     * @param kind  short and without numbers: equal kinds are taken for one cause while a plan is shrunk
     * @param text  for people
     * @param cause with its stack
     */
    public record Failure(String kind, String text, Throwable cause) {
        /** Whether both are of one kind, and miss the same bound of a checker that has several. */
        boolean isLike(Failure other) {
            return kind.equals(other.kind) && bound().equals(other.bound());
        }

        private String bound() {
            return cause instanceof Violation violation ? violation.bound() : "";
        }
    }

    /** The same run, of which something else turned out to be wrong. */
    Result failed(Failure other) {
        return new Result(plan, other, traceHash, simulatedNs, tally);
    }

    public boolean isOk() {
        return failure == null;
    }

    /**
     * The run of the smallest plan that was found to fail in the same way.
     *
     * @param runner plays a plan, as {@link Run#of} does
     * @param progress hears a line whenever the plan became smaller
     * @throws IllegalArgumentException when this run did not fail
     */
    public Result shrunk(Function<Plan, Result> runner, int mostRuns, Consumer<String> progress) {
        if (failure == null) {
            throw new IllegalArgumentException("there is nothing to shrink: the run did not fail");
        }
        Result[] smallest = {this};
        Predicate<Plan> failsAlike = candidate -> {
            Result other = runner.apply(candidate);
            boolean isSame = other.failure != null && other.failure.isLike(failure);
            smallest[0] = isSame ? other : smallest[0];
            return isSame;
        };
        new Shrinker(plan, failsAlike, mostRuns, progress).shrink();
        return smallest[0];
    }
}
