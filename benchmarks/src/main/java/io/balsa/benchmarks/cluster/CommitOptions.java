package io.balsa.benchmarks.cluster;

import io.balsa.benchmarks.command.MeasureOptions;
import io.balsa.benchmarks.load.Pace;
import io.balsa.benchmarks.load.Plateau;
import io.balsa.internal.replay.ContextLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.runner.options.Options;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;
import org.openjdk.jmh.runner.options.VerboseMode;
import picocli.CommandLine.Option;

/** The options of {@code bench commit}. Filled in by picocli, then only read. */
final class CommitOptions extends MeasureOptions {
    private static final int USUAL_PAYLOAD = 256;
    private static final long MAX_RATE = 100_000_000;
    private static final long SPARE_S = 600;

    @Option(
            names = "--config",
            required = true,
            paramLabel = "FILE",
            description = "The configuration of any member (default: none).")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private Path file;

    @Option(
            names = "--compare",
            paramLabel = "FILE",
            description = "A second configuration. The forks of the two alternate (default: none).")
    private @Nullable Path other;

    @Option(
            names = "--class",
            paramLabel = "NAME",
            description = "The state machine: a class with a constructor without parameters, or Class#method for a"
                    + " static method that returns a new one (default: a counter).")
    private String machine = "";

    @Option(
            names = "--commands",
            paramLabel = "NAME",
            description = "Named as --class: a LongFunction<byte[]> that makes the command with each number from 0"
                    + " (default: --payload zeros).")
    private String commands = "";

    @Option(
            names = "--queries",
            paramLabel = "NAME",
            description = "As --commands, for the queries of --reads (default: --payload zeros).")
    private String queries = "";

    @Option(
            names = "--reads",
            paramLabel = "PERCENT",
            description = "The share of calls that are linearizable queries instead of commands. Rates and latencies"
                    + " then count both (default: 0).")
    private int readsPercent;

    @Option(
            names = "--place",
            paramLabel = "PLACE",
            description = "The node that takes the calls: leader, follower, or all for each member in turn (default:"
                    + " leader).")
    private String place = "leader";

    @Option(
            names = "--class-path",
            paramLabel = "PATHS",
            description =
                    "Their jars and directories, as for java -cp. Balsa's own jars are not needed (default: none).")
    private String classPath = "";

    @Option(
            names = "--payload",
            paramLabel = "BYTES",
            description = "The length of a call for the default counter (default: " + USUAL_PAYLOAD + ").")
    private @Nullable Integer payload;

    @Option(
            names = "--rate",
            split = ",",
            defaultValue = "1000,10000",
            paramLabel = "PER-SECOND",
            description = "The rates at which latency is measured (default: ${DEFAULT-VALUE}).")
    private List<Long> rates = List.of();

    @Option(names = "--window", paramLabel = "COMMANDS", description = "Calls in flight at the peak (default: 4096).")
    private int window = 4096;

    @Option(names = "--forks", paramLabel = "N", description = "JVMs for each configuration, 2 or more (default: 3).")
    private int forks = 3;

    @Option(
            names = "--rough",
            hidden = true,
            description = "For tests: one run in this JVM, with a moment for each load.")
    private boolean rough;

    @Override
    public void check() {
        super.check();
        if (forks < 2) {
            throw new IllegalArgumentException("--forks is 2 or more, because the results of JVMs differ");
        }
        if (rates.isEmpty() || rates.stream().anyMatch(rate -> rate < 1 || rate > MAX_RATE)) {
            throw new IllegalArgumentException("--rate is 1 to " + MAX_RATE + " commands per second");
        }
        var _ = Pace.closed(window);
        if (machine.isEmpty() != commands.isEmpty() || machine.isEmpty() && !(classPath + queries).isEmpty()) {
            throw new IllegalArgumentException("to measure your service, give both --class, its state machine, and"
                    + " --commands, a LongFunction<byte[]> that makes its commands; see docs/tuning.md");
        }
        if (payload != null && !commands.isEmpty()) {
            throw new IllegalArgumentException("--commands makes the commands; leave out --payload");
        }
        checkReads();
        CallerPlace callers = CallerPlace.of(place);
        for (Path each : files()) {
            ConfiguredCluster cluster = ConfiguredCluster.load(each);
            if (callers == CallerPlace.FOLLOWER && cluster.nodes() == 1) {
                throw new IllegalArgumentException(each + " has only one voter; leave out --place follower");
            }
            int longest = cluster.config().limits().maxCommandLength();
            if (commands.isEmpty() && (payload() < 1 || payload() > longest)) {
                throw new IllegalArgumentException(
                        "--payload is 1 to %d (balsa.limits.max-command-length), not %d".formatted(longest, payload()));
            }
        }
        checkClasses();
    }

    private void checkReads() {
        if (readsPercent < 0 || readsPercent > 100) {
            throw new IllegalArgumentException("--reads is 0 to 100, not " + readsPercent);
        }
        if (hasQueries() && queries.isEmpty() && !machine.isEmpty()) {
            throw new IllegalArgumentException(
                    "--reads needs --queries, a LongFunction<byte[]> that makes your service's queries");
        }
        if (!hasQueries() && !queries.isEmpty()) {
            throw new IllegalArgumentException("--queries needs --reads, their share of the calls in percent");
        }
    }

    private void checkClasses() {
        try (var _ = new ContextLoader(getClass().getClassLoader());
                UserService service = new UserService(classPath, machine, commands, queries, payload())) {
            var _ = service.nextMachine();
            var _ = service.commands().apply(0);
            var _ = service.queries().apply(0);
        } catch (IllegalArgumentException e) {
            // The message is complete, and would be printed with that of its cause.
            throw new IllegalArgumentException(e.getMessage());
        }
    }

    List<Path> files() {
        return other == null ? List.of(file) : List.of(file, other);
    }

    /** Ascending, so that an overload comes after the rates that it would disturb. */
    List<Long> rates() {
        return rates.stream().distinct().sorted().toList();
    }

    int forks() {
        return rough ? 1 : forks;
    }

    boolean hasQueries() {
        return readsPercent > 0;
    }

    private int payload() {
        return Objects.requireNonNullElse(payload, USUAL_PAYLOAD);
    }

    String describeService() {
        String service = machine.isEmpty()
                ? "a counter with commands of " + payload() + " bytes"
                : machine + " with the commands of " + commands;
        return service + ", " + CallerPlace.of(place).description()
                + (hasQueries() ? ", " + readsPercent + " % queries" : "");
    }

    /** For one fork, which writes its {@link ForkResult} to {@code report}. */
    Options ofFork(Path config, Path report) {
        return new OptionsBuilder()
                .include(ServiceBenchmark.class.getName())
                .param("config", config.toAbsolutePath().toString())
                .param("classPath", classPath)
                .param("machine", machine)
                .param("commands", commands)
                .param("queries", queries)
                .param("reads", Integer.toString(readsPercent))
                .param("place", place)
                .param("payload", Integer.toString(payload()))
                .param("rates", rates().stream().map(String::valueOf).collect(Collectors.joining(" ")))
                .param("window", Integer.toString(window))
                .param("report", report.toString())
                .forks(rough ? 0 : 1)
                // The nodes' logs would tear the table apart. BALSA_LOG_LEVEL turns them on.
                .jvmArgsAppend("-Dlogback.configurationFile=logback-benchmarks.xml")
                .warmupIterations(rough ? 0 : 1)
                .warmupTime(TimeValue.seconds(warmupS()))
                .measurementIterations(rates().size() + 1)
                .measurementTime(rough ? TimeValue.milliseconds(50) : TimeValue.seconds(seconds()))
                .timeout(TimeValue.seconds((long) Plateau.MOST_WARMUPS * warmupS() + 2L * seconds() + SPARE_S))
                .shouldFailOnError(true)
                .verbosity(System.getenv("BALSA_LOG_LEVEL") == null ? VerboseMode.SILENT : VerboseMode.NORMAL)
                .build();
    }

    @Override
    protected void describeDefaults(Map<String, String> texts) {
        super.describeDefaults(texts);
        texts.put("meaning-seconds", "The time at each rate and at the peak, in each fork");
    }

    @Override
    protected boolean needsDisk() {
        return true;
    }

    @Override
    protected int untoldSeconds() {
        return 5;
    }
}
