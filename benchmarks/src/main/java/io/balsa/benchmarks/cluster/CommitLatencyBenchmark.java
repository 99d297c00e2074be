package io.balsa.benchmarks.cluster;

import io.balsa.benchmarks.engine.ClusterSettings;
import io.balsa.benchmarks.load.Sender;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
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

/** One command at a time, from submit on the leader to its callback: framed, replicated, durable on a majority, applied. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.SampleTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 3, time = 2)
@Measurement(iterations = 3, time = 2)
@Fork(1)
public class CommitLatencyBenchmark {
    /** When a command counts as durable; page-cache survives the end of a process, not a power cut. */
    @Param({"page-cache", "fsync"})
    private String durability;

    /** Where the loops run. */
    @Param({"low-latency", "balanced"})
    private String profile;

    /** Members of the cluster; one of one commits alone. */
    @Param({"1", "3", "5"})
    private int nodes;

    /** Bytes of a command. */
    @Param({"32", "256", "1024", "4096", "65536"})
    private int payload;

    private CounterFixture cluster;
    private Sender sender;

    @Setup
    public void start() throws Exception {
        cluster = CounterFixture.start(new ClusterSettings(durability, profile, ""), nodes, payload);
        sender = cluster.client().sender();
    }

    @Benchmark
    public void commit() {
        sender.sendOne(1);
        sender.awaitAll();
    }

    @TearDown
    public void close() throws IOException {
        cluster.close();
    }
}
