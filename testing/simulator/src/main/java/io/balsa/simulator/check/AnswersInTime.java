package io.balsa.simulator.check;

import io.balsa.simulator.Operation;
import io.balsa.simulator.Seconds;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * No call fails that the cluster can answer before its deadline: in a burst that fits its timeout, a failover, a pause, behind one slow command, or far from
 * the cluster. The plan vouches that its load is of that kind.
 *
 * @hidden Internal, not part of the API.
 */
public final class AnswersInTime {
    public static final String NAME = "AnswersInTime";

    private AnswersInTime() {}

    /** Once the deadline of every call has passed. */
    public static void judge(LoadRecord record) {
        List<String> broken = new ArrayList<>(record.firstDefects());
        record.failures()
                .min(Comparator.comparingLong(Operation::endedNs))
                .ifPresent(first -> broken.add("calls failed although the load fits their timeout, first " + first
                        + " of " + Seconds.limit(first.invokedNs()) + ": " + LoadRecord.outcomesOf(record.failures())));
        long longestNs = record.calls()
                .filter(Operation::isApplied)
                .mapToLong(call -> call.endedNs() - call.invokedNs())
                .max()
                .orElse(0);
        record.conclude(
                NAME, broken, "slowest answer " + LoadRecord.inMs(longestNs) + ", " + record.summary(LoadRecord.NEVER));
    }
}
