package io.balsa.simulator.generate;

import io.balsa.simulator.Divergences.Symptom;
import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.plan.Action;
import io.balsa.simulator.plan.DiskAction;
import io.balsa.simulator.plan.LifeAction;
import io.balsa.simulator.plan.MemberAction;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Parameters;
import io.balsa.simulator.plan.Plan;
import java.util.ArrayList;
import java.util.List;

/** Plans in which the leader of three nodes diverges (Rule 53). Each replaces the drawn plan, whose other faults could leave no right state. */
final class SpreadTrouble {
    private static final int WRONG = 1;
    private static final int NODES = 3;
    private static final int SECOND = 1_000;
    private static final int FAULT_MS = 3 * SECOND;
    private static final int SAFETY_MS = 14 * SECOND;
    private static final int READ_PERCENT = 30;
    private static final int[] INTERVALS_MS = {250, 1_000, 1_000};
    private static final int[] SNAPSHOT_LOG_BYTES = {256, 256, 1_024, 4_096};

    private final Chance chance;
    private final List<Plan.Timed> actions = new ArrayList<>();

    private SpreadTrouble(Chance chance) {
        this.chance = chance;
        at(FAULT_MS / 2, new MemberAction.Transfer(WRONG));
        at(FAULT_MS, new LifeAction.Diverge(WRONG, Symptom.STATE));
    }

    /** Members join and need a snapshot, the wrong leader is removed, and the journals of the right members are damaged. */
    static Plan withNewMembers(Chance chance, Plan drawn) {
        if (drawn.parameters().hasDefaultSettings()) {
            // No run fills a segment of the default size, so nobody would need a snapshot.
            return withOpenDispute(chance, drawn);
        }
        SpreadTrouble trouble = new SpreadTrouble(chance);
        long joinMs = FAULT_MS + chance.between(SECOND / 2, 2 * SECOND);
        trouble.at(joinMs, new MemberAction.Change(List.of(4, 5, 6), List.of()));
        trouble.at(joinMs + chance.below(3 * SECOND), new MemberAction.Remove(WRONG));
        for (int node = WRONG + 1; node <= NODES; node++) {
            // If both were up, they would outvote the leader before it has a snapshot to send.
            long crashMs = node == NODES ? FAULT_MS - chance.below(SECOND) : joinMs + chance.below(2 * SECOND);
            trouble.at(crashMs, new LifeAction.Crash(node));
            trouble.at(
                    crashMs, chance.below(2) == 0 ? new DiskAction.DeleteSegment(node) : new DiskAction.Corrupt(node));
            trouble.at(crashMs + chance.between(2 * SECOND, 6 * SECOND), new LifeAction.Start(node));
        }
        return trouble.plan(drawn);
    }

    /** One member is down, so the others are in a dispute. Clients read on both sides, while the lead moves between them. */
    static Plan withOpenDispute(Chance chance, Plan drawn) {
        SpreadTrouble trouble = new SpreadTrouble(chance);
        trouble.at(FAULT_MS - chance.below(SECOND), new LifeAction.Crash(NODES));
        for (long atMs = 2 * FAULT_MS; atMs < SAFETY_MS; atMs += chance.between(SECOND, 4 * SECOND)) {
            trouble.at(atMs, new MemberAction.Transfer(1 + chance.below(2)));
        }
        trouble.at(chance.between(3 * FAULT_MS, SAFETY_MS - 1), new LifeAction.Start(NODES));
        Plan plan = trouble.plan(drawn);
        return drawn.parameters().hasDefaultSettings()
                ? plan.with(plan.parameters().withDefaultSettings())
                : plan;
    }

    /**
     * One member is far behind, and the other stops soon after the fault, so the leader's later snapshots have no witness. In half of the plans
     * both are learners, and the leader goes on alone. They return in any order.
     */
    static Plan withAbsentWitness(Chance chance, Plan drawn) {
        if (drawn.parameters().hasDefaultSettings()) {
            return withOpenDispute(chance, drawn);
        }
        SpreadTrouble trouble = new SpreadTrouble(chance);
        if (chance.below(2) == 0) {
            trouble.at(FAULT_MS / 2 + SECOND / 4, new MemberAction.Demote(2));
            trouble.at(FAULT_MS / 2 + SECOND / 2, new MemberAction.Demote(NODES));
        }
        trouble.at(chance.between(SECOND, FAULT_MS), new LifeAction.Crash(NODES));
        trouble.at(FAULT_MS + chance.below(SECOND), new LifeAction.Crash(2));
        if (chance.below(2) == 0) {
            long crashMs = chance.between(FAULT_MS + SECOND, 2 * FAULT_MS);
            trouble.at(crashMs, new LifeAction.Crash(WRONG));
            trouble.at(crashMs + SECOND / 2, new LifeAction.Start(WRONG));
        }
        for (int node = WRONG + 1; node <= NODES; node++) {
            trouble.at(chance.between(2 * FAULT_MS + SECOND, SAFETY_MS - 1), new LifeAction.Start(node));
        }
        return trouble.plan(drawn);
    }

    private void at(long atMs, Action action) {
        actions.add(new Plan.Timed(atMs, action));
    }

    private Plan plan(Plan drawn) {
        Parameters parameters = Parameters.SIMPLEST
                .with(Parameter.NODES, NODES)
                .with(Parameter.SAFETY_MS, SAFETY_MS)
                .with(Parameter.THINK_MS, (int) chance.between(30, 100))
                .with(Parameter.READ_PERCENT, READ_PERCENT)
                .with(Parameter.SESSIONS, 1)
                .with(Parameter.SEGMENT_BYTES, Parameter.SEGMENT_BYTES.least())
                .with(Parameter.SNAPSHOT_LOG_BYTES, SNAPSHOT_LOG_BYTES[chance.below(SNAPSHOT_LOG_BYTES.length)])
                .with(Parameter.CHECK_MS, INTERVALS_MS[chance.below(INTERVALS_MS.length)]);
        return new Plan(drawn.seed(), parameters, List.of()).and(actions);
    }
}
