package io.balsa.simulator.generate;

import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.plan.LinkAction;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Parameters;
import io.balsa.simulator.plan.Plan;
import java.util.ArrayList;
import java.util.List;

/** Times in which links are so slow that the longest command takes up to four election timeouts. Drawn apart from all else. */
final class NarrowLinks {
    private static final double SHARE = 0.2;
    private static final long MAX_GAP_MS = 10_000;
    private static final long MAX_LENGTH_MS = 6_000;
    private static final int MAX_TIMEOUTS = 4;

    private NarrowLinks() {}

    static List<Plan.Timed> draw(Chance chance, Plan plan) {
        List<Plan.Timed> actions = new ArrayList<>();
        Parameters parameters = plan.parameters();
        // Plans with short sessions stay as they are: mutants name their seeds.
        if (parameters.get(Parameter.SESSION_MS) != 0 || !chance.happens(SHARE)) {
            return actions;
        }
        long endMs = SnapshotTrouble.endOf(parameters, plan.actions());
        long electionMs = parameters.get(Parameter.ELECTION_MS);
        int nodes = parameters.get(Parameter.NODES);
        for (long atMs = chance.between(0, MAX_GAP_MS); atMs < endMs; atMs += chance.between(1, MAX_GAP_MS)) {
            long commandMs = chance.between(electionMs / MAX_TIMEOUTS, MAX_TIMEOUTS * electionMs);
            long bytesPerSecond = Math.max(1_000, 1_000L * parameters.get(Parameter.COMMAND_BYTES) / commandMs);
            int from = chance.below(2) * chance.below(nodes + 1);
            actions.add(new Plan.Timed(atMs, new LinkAction.Narrow(from, 0, bytesPerSecond)));
            atMs += chance.between(1, MAX_LENGTH_MS);
            if (atMs < endMs) {
                actions.add(new Plan.Timed(atMs, new LinkAction.Calm()));
            }
        }
        return actions;
    }
}
