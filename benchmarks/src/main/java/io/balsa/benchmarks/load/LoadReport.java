package io.balsa.benchmarks.load;

import io.balsa.benchmarks.command.Subject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.HistogramIterationValue;
import org.jspecify.annotations.Nullable;

/**
 * What one run of {@code bench load} found, as it is written to disk.
 *
 * @param subject who was measured
 * @param place   of the client
 * @param paces   what was measured, in order
 * @param idle    null without idle clients
 * @param besideIdle the paces again, beside the idle clients
 * @param cold    the first seconds of the new processes; null without {@code --cold}
 */
public record LoadReport(
        Subject subject,
        String place,
        List<PaceReport> paces,
        @Nullable Idle idle,
        List<PaceReport> besideIdle,
        @Nullable PaceReport cold) {
    /** The percentiles that tables show. A curve has a point for each. */
    public static final List<Double> PERCENTILES = List.of(50.0, 90.0, 99.0, 99.9, 99.99);

    /**
     * The cost of idle clients while no command is sent, in percent of one processor.
     *
     * @param nodesPercent of all node processes together; 0 if the nodes run in the clients' process
     */
    public record Idle(int clients, double nodesPercent, double processPercent) {}

    /**
     * One pace.
     *
     * @param pace           as {@link Pace#word}
     * @param ratePerSec     of an open loop; 0 for a closed one
     * @param throughput     commands per second
     * @param valid          whether an open loop got what it offered
     * @param isWarm         whether its {@link WarmUp} came to an end
     * @param cpuUs          processor time of a command over nodes and client, in microseconds
     * @param allocatedBytes by the threads of the engine, for each command; null where they cannot be told from others
     * @param p50Us          and so on: latencies in microseconds
     * @param busiestUs      processor time of a command on the thread of the nodes that works most; null where that is not known
     * @param diskBytes      written for each command, by all nodes; null if unknown
     * @param syncs          of the disk for each command; null if unknown
     * @param curve          pairs of percentile and latency in microseconds
     * @param byProcess      null where the nodes share the process of the client, and in the reports of earlier releases
     */
    public record PaceReport(
            String pace,
            long ratePerSec,
            double throughput,
            boolean valid,
            boolean isWarm,
            double cpuUs,
            @Nullable Double allocatedBytes,
            double p50Us,
            double p99Us,
            double p999Us,
            double maxUs,
            @Nullable Double busiestUs,
            @Nullable Double diskBytes,
            @Nullable Double syncs,
            List<double[]> curve,
            @Nullable ProcessorTime byProcess) {
        private static final int TICKS_PER_HALF_DISTANCE = 4;
        private static final double US = 1000.0;

        static PaceReport of(Measured one) {
            return new PaceReport(
                    one.pace().word(),
                    one.pace().ratePerSec(),
                    one.throughput(),
                    one.isValid(),
                    one.isWarm(),
                    one.cpuUs(),
                    one.allocatedPerCommand(),
                    one.us(50),
                    one.us(99),
                    one.us(99.9),
                    one.us(100),
                    one.busiestUs(),
                    one.diskBytesPerCommand(),
                    one.syncsPerCommand(),
                    curve(one.latencies()),
                    one.byProcess());
        }

        private static List<double[]> curve(Histogram histogram) {
            List<double[]> points = new ArrayList<>();
            for (HistogramIterationValue value : histogram.percentiles(TICKS_PER_HALF_DISTANCE)) {
                points.add(new double[] {value.getPercentileLevelIteratedTo(), value.getValueIteratedTo() / US});
            }
            PERCENTILES.forEach(percentile ->
                    points.add(new double[] {percentile, histogram.getValueAtPercentile(percentile) / US}));
            points.sort(Comparator.comparingDouble(point -> point[0]));
            return points;
        }

        /** The latency in microseconds at one of {@link #PERCENTILES}. */
        public double us(double percentile) {
            return curve.stream()
                    .filter(point -> point[0] >= percentile)
                    .mapToDouble(point -> point[1])
                    .findFirst()
                    .orElse(maxUs);
        }
    }
}
