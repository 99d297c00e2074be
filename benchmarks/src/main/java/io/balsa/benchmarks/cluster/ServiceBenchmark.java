package io.balsa.benchmarks.cluster;

import io.balsa.benchmarks.command.ReportFiles;
import io.balsa.benchmarks.load.Connector;
import io.balsa.benchmarks.load.LoadClient;
import io.balsa.benchmarks.load.Measured;
import io.balsa.benchmarks.load.Pace;
import io.balsa.benchmarks.load.Plateau;
import io.balsa.benchmarks.load.ReadMix;
import io.balsa.benchmarks.load.WarmUp;
import io.balsa.benchmarks.machine.Directories;
import io.balsa.benchmarks.peer.Spec;
import io.balsa.benchmarks.peer.Waiting;
import io.balsa.benchmarks.peer.balsa.BalsaCluster;
import io.balsa.internal.replay.ContextLoader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;
import org.openjdk.jmh.infra.IterationParams;
import org.openjdk.jmh.runner.IterationType;

/**
 * The benchmark behind {@code bench commit}. A warm-up iteration runs all loads in turn, and each measured iteration one: the rates, and then
 * the peak. JMH times an operation from its start, which omits the wait of those that were due meanwhile. So an operation here is a whole
 * load, which times each command from when it was due.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.SingleShotTime)
@Warmup(iterations = 1, time = 5)
@Measurement(iterations = 3, time = 5)
@Fork(3)
public class ServiceBenchmark {
    private static final String STAGE_METRIC = "balsa.command.stage";

    /** A member's configuration file; empty for three members with the defaults. */
    @Param("")
    private String config;

    /** Of the state machine and the commands. */
    @Param("")
    private String classPath;

    /** The state machine's class; empty for a counter. */
    @Param("")
    private String machine;

    /** The class that makes the commands; empty for zeros. */
    @Param("")
    private String commands;

    /** The class that makes the queries; empty for zeros. */
    @Param("")
    private String queries;

    /** The percentage of calls that are queries. */
    @Param("0")
    private int reads;

    /** A {@link CallerPlace}. */
    @Param("leader")
    private String place;

    /** Bytes of a call of zeros. */
    @Param("256")
    private int payload;

    /** Calls per second, with spaces between. */
    @Param("1000 10000")
    private String rates;

    /** Calls in flight at the peak. */
    @Param("4096")
    private int window;

    /** The file for the {@link ForkResult}; empty to print it. */
    @Param("")
    private String report;

    private final List<ForkResult.Load> loads = new ArrayList<>();
    private List<Pace> paces;
    private UserService service;
    private Path directory;
    private BalsaCluster cluster;
    private ServiceSession session;
    private LoadClient client;
    private boolean isWarm = true;
    private long elections;

    @Setup
    @SuppressWarnings("NullAway.Init") // the client's constructor connects, which sets the session
    public void start() throws Exception {
        paces = Stream.concat(
                        Stream.of(rates.split(" ")).map(rate -> Pace.open(Long.parseLong(rate))),
                        Stream.of(Pace.closed(window)))
                .toList();
        ConfiguredCluster configured =
                config.isEmpty() ? ConfiguredCluster.ofDefaults() : ConfiguredCluster.load(Path.of(config));
        service = new UserService(classPath, machine, commands, queries, payload);
        directory = Directories.temporary("commit");
        Spec caller = new Spec("balanced", true, payload, directory, "");
        try (var _ = new ContextLoader(getClass().getClassLoader())) {
            cluster = BalsaCluster.start(caller, configured.nodes(), configured::at, service::nextMachine);
        }
        Connector own = replies -> session = new ServiceSession(cluster, CallerPlace.of(place), service, replies);
        client = new LoadClient(cluster, Long.BYTES, reads == 0 ? own : replies -> new ReadMix(reads, own, replies));
    }

    @Benchmark
    public void load(IterationParams iteration) throws IOException, InterruptedException {
        Duration time = Duration.ofNanos(iteration.getTime().convertTo(TimeUnit.NANOSECONDS));
        try {
            if (iteration.getType() == IterationType.WARMUP) {
                // A slow service takes many seconds to answer one second of load.
                Duration limit = time.multipliedBy(Plateau.MOST_WARMUPS);
                isWarm = WarmUp.run(cluster, client, paces, (int) time.toSeconds(), limit);
                awaitRest();
                var _ = session.takeAnswers();
            } else {
                loads.add(measure(paces.get(loads.size() % paces.size()), time.toNanos()));
            }
        } catch (RuntimeException e) {
            close(); // JMH skips the tear-down after a failure
            throw e;
        }
    }

    private ForkResult.Load measure(Pace pace, long ns) throws IOException, InterruptedException {
        long term = cluster.term();
        long failedBefore = session.failed();
        Map<String, Histogram> before = stages();

        Measured measured = client.run(pace, ns);

        awaitRest();
        elections += cluster.term() - term;
        long failed = session.failed() - failedBefore;
        List<ForkResult.Answers> answers = session.takeAnswers();
        for (ForkResult.Answers to : answers) {
            if (to.rejected() > 0 && to.rejected() == to.count()) {
                throw new IllegalArgumentException("the state machine rejected every " + to.call() + ", first with \""
                        + to.rejection() + "\"; make calls that it accepts");
            }
        }
        Map<String, List<Double>> stagesUs = new LinkedHashMap<>();
        stages().forEach((stage, times) -> {
            times.subtract(before.get(stage));
            long count = times.getTotalCount();
            stagesUs.put(stage, count == 0 ? List.of() : ForkResult.percentilesUs(times, count));
        });
        return new ForkResult.Load(
                measured.throughput() * (measured.commands() - failed) / Math.max(1, measured.commands()),
                pace.ratePerSec() == 0
                        ? List.of()
                        : ForkResult.percentilesUs(measured.latencies(), pace.commandsIn(ns)),
                stagesUs,
                failed,
                failed == 0 ? "" : session.lastFailure(),
                answers);
    }

    /** Commands that have timed out are still applied, and would delay the next load. */
    private void awaitRest() {
        Waiting.until("the end of a load", () -> {
            session.requireRunning();
            return cluster.hasAppliedAll();
        });
    }

    /** Of all nodes since their start, because the lead may move. */
    private Map<String, Histogram> stages() {
        Map<String, Histogram> stages = new LinkedHashMap<>();
        cluster.nodes().stream()
                .flatMap(node -> node.metrics().durations().stream())
                .filter(durations -> durations.name().equals(STAGE_METRIC))
                .forEach(
                        durations -> stages.merge(durations.tags().get("stage"), durations.histogram(), (sum, more) -> {
                            sum.add(more);
                            return sum;
                        }));
        return stages;
    }

    @TearDown
    public void report() throws IOException {
        close();
        ForkResult result = new ForkResult(loads, isWarm, elections);
        if (report.isEmpty()) {
            System.out.println(result);
        } else {
            ReportFiles.write(Path.of(report), result);
        }
    }

    private void close() throws IOException {
        try (var _ = service) {
            cluster.close();
        } finally {
            Directories.delete(directory);
        }
    }
}
