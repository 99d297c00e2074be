package io.balsa.simulator.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.simulator.Divergences;
import io.balsa.simulator.Node;
import io.balsa.simulator.StepObserver;
import io.balsa.simulator.plan.Plan;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Rule 53: the leader diverges while a minority is down. The others crash before a check, so that minority, which has lost its state, waits for a witness.
 * It copies the fault if the operator names the leader. Then nodes restart at random.
 */
class CopiedStateSeedsTest {
    private static final int SEEDS = 4 * Integer.getInteger("test.effort", 1);

    @Tag("thorough")
    @Test
    void noRightReplicaIsOutvotedAndEveryDisputeCanBeEnded() {
        List<String> failures = new ArrayList<>();
        Set<Long> spread = new HashSet<>();
        for (long seed = 1; seed <= SEEDS; seed++) {
            Plan plan = plan(seed);
            Result result = Run.watched(
                    plan,
                    simulation -> simulation.observe((StepObserver) (watched, step) -> {
                        Node turned = step.turned();
                        if (turned != null && Divergences.hasInstalledFault(turned)) {
                            spread.add(plan.seed());
                        }
                    }));
            if (result.failure() != null) {
                failures.add(plan + ": " + result.failure().text());
            }
        }

        assertThat(failures).isEmpty();
        assertThat(spread).as("seeds in which the fault was copied").hasSizeGreaterThan(SEEDS / 2);
    }

    private static Plan plan(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        int nodes = seed % 2 == 0 ? 5 : 3;
        StringBuilder plan = new StringBuilder("seed=" + seed + " nodes=" + nodes);
        plan.append(" safety-ms=12000 think-ms=30 segment-bytes=8192 snapshot-log-bytes=256 check-ms=500");
        plan.append(" catch-up-bytes=8192; 1.500s transfer successor=1");
        for (int id = nodes / 2 + 2; id <= nodes; id++) {
            plan.append("; 2.500s crash node=" + id + "; 2.600s lose-snapshots node=" + id + " how=damaged");
        }
        plan.append("; 3.010s diverge node=1 in=state");
        for (int id = 2; id <= nodes; id++) {
            plan.append(
                    id < nodes / 2 + 2
                            ? "; 3.400s crash node=" + id + "; 5.500s start node=" + id
                            : "; 3.450s start node=" + id);
        }
        for (int second = 6; second < 12; second += 2) {
            int id = 1 + random.nextInt(nodes);
            plan.append("; " + second + "." + random.nextInt(100, 500) + "s power-cut node=" + id + " fate=by-chance");
            plan.append("; " + (second + random.nextInt(2)) + ".900s start node=" + id);
        }
        return Plan.parse(plan.toString());
    }

    /** In the last start, the read of the note "disputed" fails. */
    @Test
    void aFailedReadAtTheStartIsNoDispute() {
        Plan plan = Plan.parse(
                "seed=866000340 nodes=2 safety-ms=27870 snapshot-log-bytes=2048 check-ms=1000; 21.022s power-cut"
                    + " node=1 fate=lost; 21.145s start node=1; 24.412s stop node=1; 24.417s start node=1; 25.116s"
                    + " stop node=1; 26.501s start node=1; 26.767s fail-often node=1 operation=read percent=4; 27.693s"
                    + " corrupt node=1; 27.859s crash node=1; 27.860s start node=1");
        assertThat(Run.of(plan).failure()).isNull();
    }
}
