package io.balsa.benchmarks.cluster;

import io.balsa.benchmarks.command.Machine;
import io.balsa.config.ConfigException;
import io.balsa.config.LimitsConfig;
import io.balsa.journal.JournalConfig;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.openjdk.jmh.results.Result;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.ChainedOptionsBuilder;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;
import org.openjdk.jmh.runner.options.VerboseMode;
import org.openjdk.jmh.util.Statistics;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code ./balsa bench commit}: the two JMH benchmarks of a cluster for a configuration file, as a short table. */
@Command(
        name = "commit",
        mixinStandardHelpOptions = true,
        description = {
            "Measures commit latency and throughput with JMH for a configuration file, in about two minutes.",
            "The members run in one JVM, on loopback ports and in a temporary directory. The file's addresses, data"
                    + " and certificates are not used."
        })
public final class CommitCommand implements Callable<Integer> {
    private static final List<Integer> WINDOWS = List.of(16, 256, 4096);
    private static final String ROW = "%9s  %22s  %10s  %10s  %10s%n";
    private static final int ITERATIONS = 5;

    @Option(
            names = "--config",
            required = true,
            paramLabel = "FILE",
            description = "The configuration of any member (default: none).")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private Path file;

    @Option(names = "--payload", paramLabel = "BYTES", description = "The length of a command (default: 256).")
    private int payload = 256;

    @Option(names = "--rough", hidden = true, description = "For tests: a moment for each row, in this JVM.")
    private boolean rough;

    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    @Override
    public Integer call() {
        try {
            measure(ConfiguredCluster.load(file), spec.commandLine().getOut());
            return ExitCode.OK;
        } catch (ConfigException e) {
            spec.commandLine().getErr().println("balsa: " + e.getMessage());
            return ExitCode.USAGE;
        } catch (RunnerException e) {
            spec.commandLine().getErr().println("balsa: the benchmark failed: " + reasonOf(e));
            return ExitCode.SOFTWARE;
        }
    }

    private void measure(ConfiguredCluster cluster, PrintWriter out) throws RunnerException {
        LimitsConfig limits = cluster.config().limits();
        if (payload < 1 || payload > limits.maxCommandLength()) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--payload is 1 to %d (balsa.limits.max-command-length), not %d"
                            .formatted(limits.maxCommandLength(), payload));
        }
        Machine.head(out, true);
        out.printf(
                "%s: %d %s in one JVM, %s, %s, %s, commands of %d bytes%n%n",
                file,
                cluster.nodes(),
                cluster.nodes() == 1 ? "node" : "nodes",
                durability(cluster),
                profile(cluster),
                cluster.hasTls() ? "TLS" : "no TLS",
                payload);
        out.printf(ROW, "in flight", "commits/s", "p50 us", "p99 us", "p99.9 us")
                .flush();
        printLatency(run(CommitLatencyBenchmark.class, options(cluster)), out);
        int queued = Math.min(limits.submitRingBytes(), CommitThroughputBenchmark.RING_BYTES) / 2 / payload;
        for (int window : WINDOWS) {
            if (window > Math.min(queued, limits.maxPendingCalls())) {
                out.printf("%9d  skipped: more than a node queues%n", window).flush();
            } else {
                ChainedOptionsBuilder options = options(cluster).param("window", Integer.toString(window));
                printThroughput(window, run(CommitThroughputBenchmark.class, options), out);
            }
        }
    }

    private static void printLatency(Statistics us, PrintWriter out) {
        out.printf(
                        ROW,
                        1,
                        whole(1e6 / us.getMean()),
                        whole(us.getPercentile(50)),
                        whole(us.getPercentile(99)),
                        whole(us.getPercentile(99.9)))
                .flush();
    }

    /** The mean and the standard deviation of the iterations. */
    private static void printThroughput(int window, Statistics rate, PrintWriter out) {
        String spread = rate.getN() > 1 ? " +/- " + whole(rate.getStandardDeviation()) : "";
        out.printf(ROW, window, whole(rate.getMean()) + spread, "-", "-", "-").flush();
    }

    private static String whole(double number) {
        return String.format(Locale.ROOT, "%,.0f", number);
    }

    private ChainedOptionsBuilder options(ConfiguredCluster cluster) {
        return new OptionsBuilder()
                .param("config", file.toAbsolutePath().toString())
                .param("nodes", Integer.toString(cluster.nodes()))
                .param("durability", durability(cluster))
                .param("profile", profile(cluster))
                .param("payload", Integer.toString(payload))
                .forks(rough ? 0 : 1)
                // The nodes' logs would tear the table apart. BALSA_LOG_LEVEL turns them on.
                .jvmArgsAppend("-Dlogback.configurationFile=logback-benchmarks.xml")
                .warmupIterations(rough ? 0 : ITERATIONS)
                .warmupTime(TimeValue.seconds(2))
                .measurementIterations(rough ? 1 : ITERATIONS)
                .measurementTime(rough ? TimeValue.milliseconds(20) : TimeValue.seconds(3))
                .shouldFailOnError(true)
                .verbosity(VerboseMode.SILENT);
    }

    private static Statistics run(Class<?> benchmark, ChainedOptionsBuilder options) throws RunnerException {
        Result<?> result = new Runner(options.include(benchmark.getName()).build())
                .runSingle()
                .getPrimaryResult();
        return result.getStatistics();
    }

    private static String durability(ConfiguredCluster cluster) {
        return cluster.config().section(JournalConfig.class).durability().label();
    }

    private static String profile(ConfiguredCluster cluster) {
        return cluster.config().loop().profile().name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** JMH attaches what a benchmark threw to its own exception as suppressed. */
    private static String reasonOf(RunnerException failure) {
        Throwable cause = failure.getCause() == null ? failure : failure.getCause();
        return Stream.of(cause.getSuppressed()).findFirst().orElse(cause).toString();
    }
}
