package io.balsa.benchmarks.floor;

import io.balsa.benchmarks.machine.Directories;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;

/**
 * The latency that the idle machine adds by itself, measured like an open loop: from the time at which each step was due.
 *
 * @param us for each kind of step, the latencies at the percentiles that were asked for
 */
public record Jitter(Map<String, List<Double>> us) {
    private static final long SPIN_INTERVAL_NS = 50_000;
    private static final long SLEEP_INTERVAL_NS = 200_000;
    private static final long SYNC_INTERVAL_NS = 1_000_000;
    private static final int RECORD_LENGTH = 512;

    /** Waits until {@code dueNs}, and does its work. */
    private interface Step {
        void run(long dueNs) throws IOException;
    }

    /** Measures each kind of step for that long. */
    public static Jitter measure(Duration each, List<Double> percentiles) throws IOException {
        Map<String, List<Double>> us = new LinkedHashMap<>();
        us.put("a spinning thread, 20,000/s", run(SPIN_INTERVAL_NS, each, percentiles, Jitter::spin));
        us.put("a sleeping thread, 5,000/s", run(SLEEP_INTERVAL_NS, each, percentiles, Jitter::sleep));
        Path directory = Directories.temporary("jitter");
        try (FileChannel file =
                FileChannel.open(directory.resolve("log"), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            ByteBuffer record = ByteBuffer.allocateDirect(RECORD_LENGTH);
            Step sync = dueNs -> {
                spin(dueNs);
                file.write(record.clear(), 0);
                file.force(false);
            };
            // The first sync allocates the block.
            sync.run(System.nanoTime());
            us.put("a write and a sync, 1,000/s", run(SYNC_INTERVAL_NS, each, percentiles, sync));
        } finally {
            Directories.delete(directory);
        }
        return new Jitter(us);
    }

    /** One step serves all that are due when it begins, as group commit does. A slow disk therefore builds no backlog. */
    private static List<Double> run(long intervalNs, Duration duration, List<Double> percentiles, Step step)
            throws IOException {
        Histogram latencies = new Histogram(3);
        long dueNs = System.nanoTime();
        long endNs = dueNs + duration.toNanos();
        while (dueNs - endNs < 0) {
            long beganNs = System.nanoTime();
            step.run(dueNs);
            long doneNs = System.nanoTime();
            do {
                latencies.recordValue(doneNs - dueNs);
                dueNs += intervalNs;
            } while (dueNs - beganNs <= 0);
        }
        return percentiles.stream()
                .map(percentile -> latencies.getValueAtPercentile(percentile) / 1000.0)
                .toList();
    }

    private static void spin(long dueNs) {
        while (dueNs - System.nanoTime() > 0) {
            Thread.onSpinWait();
        }
    }

    private static void sleep(long dueNs) {
        while (dueNs - System.nanoTime() > 0) {
            LockSupport.parkNanos(dueNs - System.nanoTime());
        }
    }
}
