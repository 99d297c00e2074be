package io.balsa.simulator.generate;

import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.plan.LifeAction;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Parameters;
import io.balsa.simulator.plan.Plan;
import java.util.List;

/**
 * A member returns to a cluster that writes steadily, and its snapshot takes so long that the leader takes several others meanwhile. Half of
 * these plans have no other faults, because many faults start a transfer over.
 */
final class SlowTransfers {
    private static final double SHARE = 0.04;
    private static final int KIB = 1024;

    private SlowTransfers() {}

    static Plan draw(Chance chance, Plan drawn) {
        Parameters parameters = drawn.parameters();
        int nodes = parameters.get(Parameter.NODES);
        if (!chance.happens(SHARE) || nodes < 3 || parameters.get(Parameter.SNAPSHOT_LOG_BYTES) == 0) {
            return drawn;
        }
        int node = 1 + chance.below(nodes);
        long crashMs = chance.between(1_000, 2_000);
        List<Plan.Timed> absence = List.of(
                new Plan.Timed(crashMs, new LifeAction.Crash(node)),
                new Plan.Timed(crashMs + chance.between(3_000, 6_000), new LifeAction.Start(node)));
        return chance.below(2) == 0
                ? new Plan(drawn.seed(), withSlowSnapshots(chance, withSlowLog(chance, parameters)), absence)
                : drawn.with(withSlowSnapshots(chance, parameters)).and(absence);
    }

    private static Parameters withSlowSnapshots(Chance chance, Parameters parameters) {
        int rate = (int) chance.between(16 * KIB, 32 * KIB);
        long transferMs = chance.between(2_500, 4_500);
        return parameters
                .with(Parameter.SNAPSHOT_RATE, rate)
                .with(Parameter.SNAPSHOT_FILL_BYTES, (int) (rate * transferMs / 1_000))
                .with(Parameter.SNAPSHOT_LOG_BYTES, KIB << chance.below(2))
                .with(Parameter.SEGMENT_BYTES, Parameter.SEGMENT_BYTES.least())
                .with(Parameter.CLIENTS, 4)
                .with(Parameter.THINK_MS, 50)
                .with(Parameter.IN_FLIGHT, 1)
                .with(Parameter.READ_PERCENT, Math.min(20, parameters.get(Parameter.READ_PERCENT)));
    }

    /** Offers are more frequent than round trips. A restore, and the log after it, take many of them. */
    private static Parameters withSlowLog(Chance chance, Parameters drawn) {
        return Parameters.SIMPLEST
                .with(Parameter.NODES, drawn.get(Parameter.NODES))
                .with(Parameter.SESSIONS, drawn.get(Parameter.SESSIONS))
                .with(Parameter.DISCARDS_STATE, drawn.get(Parameter.DISCARDS_STATE))
                .with(Parameter.READ_PERCENT, 0)
                .with(Parameter.HEARTBEAT_PERCENT, Parameter.HEARTBEAT_PERCENT.least())
                .with(Parameter.DELAY_SPREAD_US, (int) chance.between(10_000, 20_000))
                .with(Parameter.MAX_SYNC_US, (int) chance.between(10_000, 20_000))
                .with(Parameter.APPEND_BYTES, 512)
                .with(Parameter.SNAPSHOT_WORK_US, (int) chance.between(50_000, 150_000))
                .with(Parameter.WINDOW_MESSAGES, 1);
    }
}
