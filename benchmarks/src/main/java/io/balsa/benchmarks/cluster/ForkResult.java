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
 * @param rejection the text of the first rejection; empty if there was none
 */
record ForkResult(List<Load> loads, boolean isWarm, long elections, String rejection) {
    static final List<Double> PERCENTILES = List.of(50.0, 99.0, 99.9);

    /**
     * @param perSecond commands that were answered
     * @param latenciesUs at the {@link #PERCENTILES}
     * @param stagesUs by the name of each stage, in their order: the time from the call at the same percentiles. Empty where no command
     *     reached the stage
     * @param failure the reason of the last failed command; empty if none failed
     */
    record Load(
            double perSecond,
            List<Double> latenciesUs,
            Map<String, List<Double>> stagesUs,
            long failed,
            String failure,
            long rejected) {}

    /**
     * The {@link #PERCENTILES} of so many commands, in microseconds. Those that the histogram lacks count as infinitely slow: to leave out
     * the commands that failed or were never sent would hide an overload.
     */
    static List<Double> percentilesUs(Histogram answeredNs, long due) {
        long answered = answeredNs.getTotalCount();
        return PERCENTILES.stream()
                .map(percentile -> percentile * due / answered)
                .map(share -> share <= 100 ? answeredNs.getValueAtPercentile(share) / 1000.0 : Double.POSITIVE_INFINITY)
                .toList();
    }
}
