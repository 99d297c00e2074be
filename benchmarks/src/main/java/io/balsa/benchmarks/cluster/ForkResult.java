package io.balsa.benchmarks.cluster;

import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;

/**
 * What one fork of {@link ServiceBenchmark} measured. It reaches {@link CommitCommand} as JSON.
 *
 * @param loads one for each rate, and then the peak
 * @param isWarm whether the warm-up came to an end
 * @param elections how far the term rose after the warm-up
 */
record ForkResult(List<Load> loads, boolean isWarm, long elections) {
    static final List<Double> PERCENTILES = List.of(50.0, 99.0, 99.9);

    /**
     * @param perSecond calls that were answered
     * @param latenciesUs at the {@link #PERCENTILES}
     * @param stagesUs by the name of each stage, in their order: the time from the call at the same percentiles. Empty where no command
     *     reached the stage
     * @param failure the reason of the last failed call; empty if none failed
     */
    record Load(
            double perSecond,
            List<Double> latenciesUs,
            Map<String, List<Double>> stagesUs,
            long failed,
            String failure,
            List<Answers> answers) {}

    /**
     * The replies to the commands of a load, or to its queries.
     *
     * @param call "command" or "query"
     * @param rejected by a typed state machine. They are among the {@code count}
     * @param rejection the text of the first of those
     */
    record Answers(String call, long count, long rejected, String rejection, Kinds kinds) {}

    /** @param isSampled whether the counts are estimates */
    record Kinds(Map<String, Long> counts, boolean isSampled) {}

    /**
     * The {@link #PERCENTILES} of so many calls, in microseconds. Those that the histogram lacks count as infinitely slow: to leave out
     * the calls that failed or were never sent would hide an overload.
     */
    static List<Double> percentilesUs(Histogram answeredNs, long due) {
        long answered = answeredNs.getTotalCount();
        return PERCENTILES.stream()
                .map(percentile -> percentile * due / answered)
                .map(share -> share <= 100 ? answeredNs.getValueAtPercentile(share) / 1000.0 : Double.POSITIVE_INFINITY)
                .toList();
    }
}
