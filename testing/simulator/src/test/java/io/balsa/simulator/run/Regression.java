package io.balsa.simulator.run;

import io.balsa.simulator.plan.Plan;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A line of {@code regressions.txt}: a plan that must pass, and the situation that it must reach, if it names one. */
record Regression(Plan plan, @Nullable String situation) {
    private static final Pattern LINE = Pattern.compile("(?:reaches ([^:]+): )?(seed=.*)");

    static Regression parse(String line) {
        Matcher matcher = LINE.matcher(line);
        if (!matcher.matches()) {
            throw new IllegalArgumentException(
                    "'" + line + "' is no plan. What a seed draws changes, so write 'reaches SITUATION: PLAN' with the"
                            + " shrunk plan; see architecture/testing/simulator-debugging.md");
        }
        return new Regression(Plan.parse(matcher.group(2)), matcher.group(1));
    }

    /** Null if all is well. */
    @Nullable
    String complaint(Function<Plan, Result> play) {
        Result result = play.apply(plan);
        Result.Failure failure = result.failure();
        if (failure != null) {
            return failure.kind() + ": " + failure.text() + "\n" + plan;
        }
        boolean isReached =
                situation == null || result.tally().judgements().situations().contains(situation);
        return isReached ? null : "no longer reaches '" + situation + "'\n" + plan;
    }
}
