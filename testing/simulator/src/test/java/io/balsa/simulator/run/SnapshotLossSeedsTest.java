package io.balsa.simulator.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.simulator.Node;
import io.balsa.simulator.StepObserver;
import io.balsa.simulator.generate.Generators;
import io.balsa.simulator.plan.DiskAction;
import io.balsa.simulator.plan.Plan;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Ordinary seeds in which a node loses all its snapshots. */
@Tag("thorough")
class SnapshotLossSeedsTest {
    private static final int SEEDS = 10 * Integer.getInteger("test.effort", 1);

    @Test
    void theNodeRecoversItsState() {
        List<Plan> plans = LongStream.rangeClosed(1, 100L * SEEDS)
                .mapToObj(Generators::draw)
                .filter(plan ->
                        plan.actions().stream().anyMatch(timed -> timed.action() instanceof DiskAction.LoseSnapshots))
                .limit(SEEDS)
                .toList();
        List<String> failures = new ArrayList<>();
        int recoveries = 0;
        for (Plan plan : plans) {
            boolean[] wasMissing = {false};
            Result result = Run.watched(
                    plan,
                    simulation -> simulation.observe((StepObserver) (watched, step) -> {
                        Node turned = step.turned();
                        wasMissing[0] |= turned != null && turned.isMissingState();
                    }));
            recoveries += wasMissing[0] ? 1 : 0;
            if (result.failure() != null) {
                failures.add("seed " + plan.seed() + ": " + result.failure().text());
            }
        }

        assertThat(failures).isEmpty();
        assertThat(plans).hasSize(SEEDS);
        assertThat(recoveries)
                .as("runs in which a node started without a state")
                .isGreaterThan(SEEDS / 5);
    }
}
