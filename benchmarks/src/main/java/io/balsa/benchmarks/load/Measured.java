package io.balsa.benchmarks.load;

import java.util.OptionalLong;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * What a loop found.
 *
 * @param pace      of the loop
 * @param commands  that were due while it was measured, all of them answered
 * @param ns        it was measured for, until the last of them was answered
 * @param cpuNs     of all processors, used by client and nodes in that time, in whatever processes: compilation and
 *                  collections too
 * @param byProcess that time for one command; null where the nodes share the process of the client
 * @param busiestNs processor time of the thread that worked most, the client's aside; empty where nodes have processes of their own
 * @param allocated bytes, by the nodes' own threads in that time; empty where they cannot be told from others
 * @param latencies in nanoseconds, from when a command was due to its answer
 * @param isWarm    whether its {@link WarmUp} came to an end
 * @param written   to the disk in that time; null if it was not counted
 */
public record Measured(
        Pace pace,
        long commands,
        long ns,
        long cpuNs,
        @Nullable ProcessorTime byProcess,
        OptionalLong busiestNs,
        OptionalLong allocated,
        Histogram latencies,
        boolean isWarm,
        @Nullable DiskWrites written) {
    private static final double SECOND_NS = 1e9;
    private static final double ENOUGH = 0.99;

    /** Share of the offered rate. */
    public static final double OVERLOADED_BELOW = 0.9;

    /** A pace at which commands were refused or lost. */
    static Measured lost(Pace pace) {
        return new Measured(
                pace, 0, 0, 0, null, OptionalLong.empty(), OptionalLong.empty(), new Histogram(3), true, null);
    }

    /** The same, begun while the rate still rose or a JVM still compiled. */
    Measured cold() {
        return new Measured(pace, commands, ns, cpuNs, byProcess, busiestNs, allocated, latencies, false, written);
    }

    Measured with(DiskWrites writes) {
        return new Measured(pace, commands, ns, cpuNs, byProcess, busiestNs, allocated, latencies, isWarm, writes);
    }

    @Nullable
    Double diskBytesPerCommand() {
        return written == null || commands == 0 ? null : (double) written.bytes() / commands;
    }

    @Nullable
    Double syncsPerCommand() {
        return written == null || commands == 0 ? null : (double) written.syncs() / commands;
    }

    /** Whether commands were refused or lost. */
    boolean isLost() {
        return ns == 0;
    }

    /** Commands per second. */
    public double throughput() {
        return ns == 0 ? 0 : commands * SECOND_NS / ns;
    }

    /** Whether an open loop got what it offered; a closed one always does. */
    public boolean isValid() {
        return !pace.isOpen() || throughput() >= ENOUGH * pace.ratePerSec();
    }

    /** Whether an open loop fell further behind than a stall at its end explains, so that higher rates are pointless. */
    boolean isOverloaded() {
        return throughput() < OVERLOADED_BELOW * pace.ratePerSec();
    }

    /** At that percentile, in microseconds. */
    public double us(double percentile) {
        return latencies.getValueAtPercentile(percentile) / 1000.0;
    }

    /** Processor time of a command, in microseconds. */
    public double cpuUs() {
        return commands == 0 ? 0 : cpuNs / 1000.0 / commands;
    }

    /** Processor time that the busiest thread of the nodes takes for a command, in microseconds; null where it is not known. */
    public @Nullable Double busiestUs() {
        return busiestNs.isEmpty() || commands == 0 ? null : busiestNs.getAsLong() / 1000.0 / commands;
    }

    /** Bytes that the nodes' own threads allocated for a command; null where they cannot be told from others. */
    public @Nullable Double allocatedPerCommand() {
        return allocated.isEmpty() || commands == 0 ? null : (double) allocated.getAsLong() / commands;
    }
}
