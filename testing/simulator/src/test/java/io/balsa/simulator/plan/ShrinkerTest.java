package io.balsa.simulator.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.balsa.simulator.generate.Generators;
import io.balsa.simulator.run.Result;
import io.balsa.simulator.run.Run;
import io.balsa.simulator.run.Tally;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** A failing plan becomes as small as it can be while it fails in the same way. */
class ShrinkerTest {
    private static final String LOAD = "seed=1 default-limits=1 sessions=1 clients=1 think-ms=4000 segment-bytes=262144"
            + " safety-ms=5000 submit-ms=1000; 1s serve-light-callers roundMs=0 percent=30 ms=2000";

    private static final Plan LARGE = largest();

    private static Plan largest() {
        Plan largest = Generators.draw(1);
        for (long seed = 2; seed <= 100; seed++) {
            Plan drawn = Generators.draw(seed);
            largest = drawn.actions().size() > largest.actions().size() ? drawn : largest;
        }
        return largest;
    }

    private static Result play(Plan plan, Predicate<Plan> fails, String kind) {
        Result.Failure failure = fails.test(plan) ? new Result.Failure(kind, kind, new AssertionError(kind)) : null;
        return new Result(plan, failure, 0, 0, new Tally());
    }

    private static Plan shrink(Predicate<Plan> fails, int mostRuns) {
        return new Shrinker(LARGE, fails, mostRuns, line -> {}).shrink();
    }

    @Test
    void onlyTheActionsThatItTakesAreLeft() {
        int size = LARGE.actions().size();
        List<Plan.Timed> needed =
                List.of(LARGE.actions().get(size / 3), LARGE.actions().get(size - 2));
        Plan smallest = shrink(plan -> plan.actions().containsAll(needed), 10_000);
        assertThat(smallest.actions()).isEqualTo(needed);
    }

    @Test
    void theOnlyActionThatItTakesMayStandFirst() {
        Plan two = LARGE.with(LARGE.actions().subList(0, 2));
        Plan.Timed first = two.actions().getFirst();
        Predicate<Plan> fails = plan -> plan.actions().contains(first);
        Shrinker shrinker = new Shrinker(two, fails, 1_000, line -> {});
        assertThat(shrinker.shrink().actions()).containsExactly(first);
    }

    @Test
    void parametersBecomeSimple() {
        Plan smallest = shrink(plan -> plan.parameters().get(Parameter.NODES) >= 2, 10_000);
        assertThat(smallest.actions()).isEmpty();
        assertThat(smallest.parameters().get(Parameter.NODES)).isEqualTo(2);
        assertThat(smallest.parameters().get(Parameter.KEYS)).isEqualTo(Parameter.KEYS.simplest());
    }

    @Test
    void anotherFailureIsNotTakenForThisOne() {
        Result failed = play(LARGE, plan -> true, "one kind");
        Plan smallest = failed.shrunk(plan -> play(plan, any -> true, "another"), 100, line -> {})
                .plan();
        assertThat(smallest).isEqualTo(LARGE);
    }

    /** Light callers overload the cluster. Without them, the same checker finds too little costly work. */
    @Test
    void anotherBoundOfTheSameCheckerIsNotTakenForThisOne() {
        String light = "1s offer-work team=0 at=remote callers=1 calls=commands costUs=20000 resultBytes=0"
                + " perSecond=150 ms=2000";
        String costly =
                "1s offer-work-burst team=1 at=remote callers=1 calls=commands costUs=1000 resultBytes=0 count=1";
        Result failed = Run.of(Plan.parse(LOAD + "; " + light + "; " + costly));
        Result other = Run.of(Plan.parse(LOAD + "; " + costly));
        assertThat(other.failure()).extracting(Result.Failure::text).asString().contains("only 0 % of the time");

        assertThat(failed.shrunk(_ -> other, 10, _ -> {})).isSameAs(failed);
        assertThat(failed.shrunk(Run::of, 8, _ -> {}).failure())
                .extracting(Result.Failure::text)
                .asString()
                .contains("light calls failed");
    }

    @Test
    void aDemandWithoutItsLoadIsNoFailure() {
        assertThat(Run.of(Plan.parse(LOAD)).failure()).isNull();
    }

    /** As an engine would that does not commit without two nodes: a smaller cluster has no majority without them. */
    private static Result playWithoutTwo(Plan plan) {
        Result result = Run.of(plan);
        boolean standsWithoutTwo = plan.actions().stream()
                .map(Plan.Timed::action)
                .toList()
                .containsAll(List.of(new DemandAction.Stand(), new LinkAction.Isolate(1), new LinkAction.Isolate(2)));
        return result.isOk() && standsWithoutTwo
                ? play(plan, any -> true, Demand.A_MAJORITY_COMMITS.toString())
                : result;
    }

    @Test
    void aPlanOfStandingFaultsKeepsItsMajority() {
        Plan plan = Plan.parse("seed=1 nodes=6 keys=2 safety-ms=2000; 0.500s crash node=4; 1.000s stand;"
                + " 1.000s isolate node=1; 1.500s isolate node=2; 1.500s crash node=3");
        Result failed = playWithoutTwo(plan);
        Plan smallest =
                failed.shrunk(ShrinkerTest::playWithoutTwo, 1_000, line -> {}).plan();
        assertThat(smallest)
                .hasToString("seed=1 nodes=5 safety-ms=1510; 1.000s stand; 1.000s isolate node=1; 1.500s isolate"
                        + " node=2");
    }

    @Test
    void noMoreRunsAreMadeThanAllowed() {
        int[] runs = new int[1];
        Result failed = play(LARGE, plan -> true, "kind");
        failed.shrunk(plan -> play(plan, any -> runs[0]++ >= 0, "kind"), 7, line -> {})
                .plan();
        assertThat(runs[0]).isEqualTo(7);
    }

    @Test
    void aRunThatHoldsCannotBeShrunk() {
        Result held = play(LARGE, plan -> false, "kind");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> held.shrunk(plan -> held, 1, line -> {}))
                .withMessageContaining("did not fail");
    }
}
