package io.balsa.simulator.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.balsa.simulator.generate.Generators;
import io.balsa.simulator.hosts.PlanOnHosts;
import io.balsa.simulator.plan.Plan;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs of many seeds, and of every plan that ever failed: all is well, and a second run is equal. */
class SeedsTest {
    private static final int EFFORT = Integer.getInteger("test.effort", 1);
    private static final int SEEDS = EFFORT == 1 ? 50 : 100 * EFFORT;
    private static final int SEEDS_RUN_TWICE = 15 * EFFORT;
    private static final int SEEDS_OF_THREE_NODES = 15 * EFFORT;

    @Tag("thorough")
    @Test
    void everySeedHolds() {
        assertThat(complaints(LongStream.rangeClosed(SEEDS_RUN_TWICE + 1, SEEDS).mapToObj(Generators::draw), Run::of))
                .isEmpty();
    }

    @Test
    void aSeedHoldsTwiceInTheSameWay() {
        assertThat(complaints(LongStream.rangeClosed(1, SEEDS_RUN_TWICE).mapToObj(Generators::draw)))
                .isEmpty();
    }

    @Tag("thorough")
    @Test
    void everySeedHoldsWithAnotherNumberOfNodes() {
        assertThat(complaints(
                        LongStream.rangeClosed(1, SEEDS_OF_THREE_NODES).mapToObj(seed -> Generators.draw(seed, 3))))
                .isEmpty();
    }

    @Test
    void whateverFailedOnceHolds() throws IOException {
        List<Regression> regressions =
                lines("/regressions.txt").stream().map(Regression::parse).toList();
        assertThat(regressions.parallelStream()
                        .map(regression -> regression.complaint(EFFORT == 1 ? Run::of : Run::twice))
                        .filter(Objects::nonNull)
                        .toList())
                .isEmpty();
    }

    @Test
    void whateverFailedOnceOnHostsHolds() throws IOException {
        assertThat(lines("/host-regressions.txt").parallelStream()
                        .map(line -> Regression.parse(line).complaint(PlanOnHosts::of))
                        .filter(Objects::nonNull)
                        .toList())
                .isEmpty();
    }

    @Test
    void aBareSeedIsNoRegression() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Regression.parse("42"))
                .withMessageContaining("shrunk plan");
    }

    @Test
    void aRegressionThatMissesItsSituationFails() {
        assertThat(Regression.parse("reaches a full moon: seed=1 safety-ms=100").complaint(Run::of))
                .startsWith("no longer reaches 'a full moon'");
    }

    @Test
    void aMajorityThatSeesEachOtherElects() throws IOException {
        assertThat(complaints(lines("/partial-partitions.txt").stream().map(Plan::parse)))
                .isEmpty();
    }

    private static List<String> complaints(Stream<Plan> plans) {
        return complaints(plans, Run::twice);
    }

    private static List<String> complaints(Stream<Plan> plans, Function<Plan, Result> play) {
        return plans.parallel()
                .map(plan -> new Regression(plan, null).complaint(play))
                .filter(Objects::nonNull)
                .toList();
    }

    private static List<String> lines(String resource) throws IOException {
        try (InputStream in = Objects.requireNonNull(SeedsTest.class.getResourceAsStream(resource))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .map(line -> line.replaceFirst("#.*", "").strip())
                    .filter(line -> !line.isEmpty())
                    .toList();
        }
    }
}
