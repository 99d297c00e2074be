package io.balsa.simulator.generate;

import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.plan.DemandAction;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Parameters;
import io.balsa.simulator.plan.Plan;
import java.util.List;

/** Readers in every node of a healthy cluster, in which one follower's disk hangs. As {@link Overloads}, it replaces the plan that was drawn. */
final class StuckReaders {
    private static final long BEGIN_MS = 3_000;
    private static final long LASTING_MS = 8_000;

    private StuckReaders() {}

    static Plan draw(Chance chance, Plan drawn) {
        Parameters parameters = Parameters.SIMPLEST
                .with(Parameter.NODES, Math.clamp(drawn.parameters().get(Parameter.NODES), 3, 5))
                .with(Parameter.SAFETY_MS, (int) (BEGIN_MS + LASTING_MS + 500))
                .with(Parameter.WINDOW_MESSAGES, 1 + chance.below(16))
                .with(Parameter.THINK_MS, (int) chance.between(50, 300))
                .with(Parameter.SESSIONS, 1)
                .with(Parameter.SNAPSHOT_LOG_BYTES, 1 << 26)
                .with(Parameter.TOPICS, 2 + chance.below(3))
                .with(Parameter.IDENTITIES, 2 * chance.below(2))
                .with(Parameter.FEED, 1)
                .with(Parameter.FEED_EVENTS, 1);
        return new Plan(
                drawn.seed(),
                parameters,
                List.of(new Plan.Timed(BEGIN_MS, new DemandAction.ServeReaders(chance.between(0, 2_000), LASTING_MS))));
    }
}
