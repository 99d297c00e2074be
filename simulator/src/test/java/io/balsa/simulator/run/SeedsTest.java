package io.balsa.simulator.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.simulator.nemesis.Nemesis;
import io.balsa.simulator.nemesis.Plan;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs of many seeds, and of every plan that ever failed: all is well, and a second run is equal. */
class SeedsTest {
    private static final int EFFORT = Integer.getInteger("test.effort", 1);
    private static final int SEEDS = EFFORT == 1 ? 50 : 100 * EFFORT;
    private static final int SEEDS_RUN_TWICE = 15 * EFFORT;
    private static final int SEEDS_OF_THREE_NODES = 15 * EFFORT;

    @Test
    void everySeedHolds() {
        assertThat(complaints(LongStream.rangeClosed(SEEDS_RUN_TWICE + 1, SEEDS).mapToObj(Nemesis::draw), Run::of))
                .isEmpty();
    }

    @Test
    void aSeedHoldsTwiceInTheSameWay() {
        assertThat(complaints(LongStream.rangeClosed(1, SEEDS_RUN_TWICE).mapToObj(Nemesis::draw)))
                .isEmpty();
    }

    @Tag("thorough")
    @Test
    void everySeedHoldsWithAnotherNumberOfNodes() {
        assertThat(complaints(LongStream.rangeClosed(1, SEEDS_OF_THREE_NODES).mapToObj(seed -> Nemesis.draw(seed, 3))))
                .isEmpty();
    }

    @Test
    void whateverFailedOnceHolds() throws IOException {
        Stream<Plan> plans = lines("/regressions.txt").stream().map(SeedsTest::plan);
        assertThat(EFFORT == 1 ? complaints(plans, Run::of) : complaints(plans)).isEmpty();
    }

    @Test
    void aMajorityThatSeesEachOtherElects() throws IOException {
        assertThat(complaints(lines("/partial-partitions.txt").stream().map(SeedsTest::plan)))
                .isEmpty();
    }

    private static List<String> complaints(Stream<Plan> plans) {
        return complaints(plans, Run::twice);
    }

    private static List<String> complaints(Stream<Plan> plans, Function<Plan, Result> play) {
        return plans.parallel()
                .map(plan -> complaint(plan, play))
                .filter(Objects::nonNull)
                .toList();
    }

    private static @Nullable String complaint(Plan plan, Function<Plan, Result> play) {
        Result.Failure failure = play.apply(plan).failure();
        return failure == null ? null : failure.kind() + ": " + failure.text() + "\n" + plan;
    }

    /** A seed, or a whole plan. */
    private static Plan plan(String line) {
        return line.startsWith("seed=") ? Plan.parse(line) : Nemesis.draw(Long.parseLong(line));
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
