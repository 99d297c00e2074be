package io.balsa.simulator.generate;

import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.plan.Action;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Plan;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** The actions that a generator adds to a plan. Those after the end of the faults are left out. */
final class Additions {
    final Chance chance;
    final int nodes;
    final long electionMs;
    final long endMs;
    private final List<Plan.Timed> actions = new ArrayList<>();

    Additions(Chance chance, Plan plan) {
        this.chance = chance;
        nodes = plan.parameters().get(Parameter.NODES);
        electionMs = plan.parameters().get(Parameter.ELECTION_MS);
        endMs = SnapshotTrouble.endOf(plan.parameters(), plan.actions());
    }

    void at(long ms, Action... some) {
        for (Action action : some) {
            if (ms < endMs) {
                actions.add(new Plan.Timed(Math.max(0, ms), action));
            }
        }
    }

    int anyNode() {
        return 1 + chance.below(nodes);
    }

    /** Between so many election timeouts. */
    long timeouts(double least, double most) {
        return chance.between((long) (least * electionMs), (long) (most * electionMs));
    }

    List<Integer> shuffled(List<Integer> ids) {
        List<Integer> left = new ArrayList<>(ids);
        List<Integer> order = new ArrayList<>();
        while (!left.isEmpty()) {
            order.add(left.remove(chance.below(left.size())));
        }
        return order;
    }

    static List<Integer> range(int first, int count) {
        return IntStream.range(first, first + count).boxed().toList();
    }

    Plan addTo(Plan plan) {
        return plan.and(actions);
    }
}
