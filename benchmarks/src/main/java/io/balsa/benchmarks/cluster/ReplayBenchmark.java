package io.balsa.benchmarks.cluster;

import io.balsa.Replay;
import io.balsa.benchmarks.engine.ClusterSettings;
import io.balsa.journal.replay.StoredLog;
import io.balsa.spi.LogSource;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.AuxCounters;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/** An operation opens, verifies and replays the data directory of a stopped node, which is in the page cache. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.SECONDS)
@Warmup(iterations = 2, time = 2)
@Measurement(iterations = 3, time = 2)
@Fork(1)
public class ReplayBenchmark {
    /** Commands in the log. */
    @Param("2000000")
    private int logged;

    /** Commands under way while the log was written. With 1, each has a record of its own. */
    @Param({"1", "256"})
    private int window;

    /** Bytes of a command. */
    @Param("32")
    private int payload;

    private CounterFixture cluster;

    /** JMH reports its field as a rate. */
    @State(Scope.Thread)
    @AuxCounters
    public static class Replayed {
        public long commands;
    }

    @Setup
    public void writeTheLog() throws Exception {
        cluster = CounterFixture.start(new ClusterSettings("page-cache", "low-latency", ""), 1, payload);
        for (int i = 0; i < logged; i++) {
            cluster.client().sender().sendOne(window);
        }
        cluster.client().sender().awaitAll();
        cluster.cluster().close();
    }

    @Benchmark
    public void replay(Replayed replayed) throws IOException {
        try (LogSource log = StoredLog.open(cluster.directory().resolve("node-1"))) {
            replayed.commands += Replay.of(log)
                    .committedUpTo(Long.MAX_VALUE)
                    .run(new Counter(false))
                    .commands();
        }
    }

    @TearDown
    public void close() throws IOException {
        if (cluster != null) {
            cluster.close();
        }
    }
}
