package io.balsa.benchmarks.rows;

import io.balsa.benchmarks.load.LatencyTimeline;
import io.balsa.benchmarks.load.SteadyLoad;
import io.balsa.benchmarks.peer.Place;
import io.balsa.benchmarks.process.BenchNode;
import io.balsa.benchmarks.process.ProcessCluster;
import java.io.IOException;
import org.HdrHistogram.Histogram;

/**
 * Latency over time at a fixed rate, in three phases of {@code --seconds}: from the first command of new JVMs, from a snapshot on the leader,
 * and from a SIGKILL of the leader.
 */
public final class Timeline implements Rows.Row {
    /** The series of a report: when each interval begins, and the latencies of the commands that were due in it. */
    public static final String SECONDS = "s";

    public static final String P50 = "p50 us";
    public static final String P99 = "p99 us";

    /** The values of a report that say when a phase began. */
    public static final String SNAPSHOT_AT = "snapshot at, s";

    public static final String KILL_AT = "leader killed at, s";

    private static final int INTERVALS_PER_SECOND = 5;
    private static final long INTERVAL_NS = RowRun.SECOND_NS / INTERVALS_PER_SECOND;

    Timeline() {}

    @Override
    public void run(RowRun run) throws Exception {
        RowsOptions options = run.options();
        run.withUsualTimeouts(cluster -> {
            LatencyTimeline intervals = new LatencyTimeline(INTERVAL_NS);
            long snapshotNs;
            long killNs;
            try (SteadyLoad load = new SteadyLoad(
                    run.pace(),
                    options.payload(),
                    replies -> cluster.connect(Place.REMOTE, replies),
                    intervals::record)) {
                long commands = options.ratePerSec() * options.seconds();
                load.awaitAnswers(commands);
                leader(cluster).takeSnapshot();
                snapshotNs = load.elapsedNs();
                load.awaitAnswers(commands);
                leader(cluster).destroy();
                killNs = load.elapsedNs();
                load.awaitAnswers(commands);
                run.find("failed commands", (double) load.lost());
            }
            report(run, intervals, snapshotNs, killNs);
        });
    }

    private static BenchNode leader(ProcessCluster cluster) throws IOException, InterruptedException {
        ProcessCluster.await("a leader", () -> cluster.leader().isPresent());
        return cluster.leader().orElseThrow();
    }

    private static void report(RowRun run, LatencyTimeline intervals, long snapshotNs, long killNs) {
        run.find(SNAPSHOT_AT, (double) snapshotNs / RowRun.SECOND_NS);
        run.find(KILL_AT, (double) killNs / RowRun.SECOND_NS);
        second(run, "first second", intervals, 0);
        second(run, "second before the snapshot", intervals, snapshotNs - RowRun.SECOND_NS);
        second(run, "second of the snapshot", intervals, snapshotNs);
        second(run, "second of the kill", intervals, killNs);
        run.findings().keep(SECONDS, intervals.seconds());
        run.findings().keep(P50, intervals.us(50));
        run.findings().keep(P99, intervals.us(99));
    }

    private static void second(RowRun run, String name, LatencyTimeline intervals, long fromNs) {
        Histogram latencies = intervals.between(fromNs, fromNs + RowRun.SECOND_NS);
        if (latencies.getTotalCount() == 0) {
            run.findings().remark(name + ": no command was answered");
            return;
        }
        run.find(name + ", " + P50, us(latencies, 50));
        run.find(name + ", " + P99, us(latencies, 99));
    }

    private static double us(Histogram latencies, double percentile) {
        return latencies.getValueAtPercentile(percentile) / 1000.0;
    }
}
