package io.balsa.benchmarks.load;

import io.balsa.benchmarks.command.Subject;
import io.balsa.benchmarks.peer.Cost;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What {@code bench load --sweep} found, as it is written to disk.
 *
 * @param subject  who was measured
 * @param workload what was offered
 * @param capacity what a closed loop achieved
 * @param rates    in the order in which they were measured
 */
public record SweepReport(Subject subject, Workload workload, Capacity capacity, List<Rate> rates) {
    /**
     * @param clients        that share the load, without the bystander
     * @param timeoutMs      a call is in time if it is answered so long after it was due, or earlier
     * @param seconds        for which each rate is offered
     * @param recoveryLimitS the longest time for which a recovery is awaited
     */
    public record Workload(
            String place,
            int clients,
            boolean tls,
            int readsPercent,
            Cost cost,
            int timeoutMs,
            int seconds,
            int recoveryLimitS) {}

    /**
     * @param perSec calls that were answered in time
     * @param window calls in flight
     * @param failed calls of the closed loop that were not answered in time
     * @param isWarm whether the {@link WarmUp} came to an end
     */
    public record Capacity(double perSec, int window, long failed, boolean isWarm) {}

    /**
     * One offered rate.
     *
     * @param share         of the capacity
     * @param ratePerSec    that share in calls
     * @param valid         whether the generator kept the rate
     * @param answeredShare {@link Calls#answeredPerSec} of the load, as a share of the capacity
     * @param elections     how far the term rose, also during the recovery; null if a node could not be asked
     * @param recoveryS     from the drop to half the capacity to the last failed call; null if calls still failed at the limit
     * @param isNewCluster  whether it is the first rate of its cluster
     */
    public record Rate(
            double share,
            long ratePerSec,
            boolean valid,
            double answeredShare,
            Calls load,
            Calls bystander,
            @Nullable Long elections,
            @Nullable Double recoveryS,
            boolean isNewCluster) {}

    /**
     * The calls that were due while a rate was offered. Times count from when a call was due, and are null without such a call.
     *
     * @param sent             all of them: the sum of the answered, refused and unknown ones
     * @param answered         in time
     * @param answeredPerSec   answers in time that arrived in the second half, when the queues have filled
     * @param p50Ms            and {@code p99Ms}: of the calls that were answered in time
     * @param refused          calls that certainly had no effect, by reason
     * @param unknown          the other failed calls, by reason
     * @param lostSessions     how often the client reported that it had no session; Balsa's reports a reason for each call instead
     * @param answeredBySecond answers in time by the second of their arrival, through the recovery
     * @param failedBySecond   the same for failures
     */
    public record Calls(
            long sent,
            long answered,
            double answeredPerSec,
            @Nullable Double p50Ms,
            @Nullable Double p99Ms,
            Map<String, Long> refused,
            Map<String, Long> unknown,
            @Nullable Double refusalP50Ms,
            long lostSessions,
            List<Long> answeredBySecond,
            List<Long> failedBySecond) {
        long failed() {
            return sent - answered;
        }
    }
}
