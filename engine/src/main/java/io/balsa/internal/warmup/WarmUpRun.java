package io.balsa.internal.warmup;

import io.balsa.config.BalsaConfig;
import io.balsa.config.SecurityConfig;
import io.balsa.config.WarmUpConfig;
import io.balsa.internal.platform.Interrupts;
import io.balsa.spi.HelperThreads;
import io.balsa.spi.Loggers;
import io.balsa.spi.TransportException;
import io.balsa.spi.WarmUpAwareLogger;
import java.io.IOException;
import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;
import java.net.BindException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.ServiceConfigurationError;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One warm-up: a series of {@link ThrowawayCluster}s, until the time is up or the JIT compiler is idle.
 *
 * <p>C2 leaves out the branches that a method has not taken yet, and discards the compiled method when one is taken. A single long-lived
 * cluster would thus lose its compiled code when it closes and the real node starts. The first cluster is therefore short-lived, and each
 * goes through the rare events, so that their branches are in the profiles early.
 */
public final class WarmUpRun {
    static final System.Logger LOG = Loggers.getLogger("io.balsa.warmup");

    private static final long FIRST_STEP_NS = 100_000_000;
    private static final long MAX_STEP_NS = 1_000_000_000;
    private static final long MIN_LIFE_NS = 4_000_000_000L;
    /** The compiler counts as idle if it worked for less than this share of a cluster's life. */
    private static final int IDLE_PERCENT = 5;
    /** How long the last cluster may take to close, unless the embedder's code hangs. */
    private static final Duration CLOSE_LIMIT = Duration.ofMinutes(1);
    /** A training counts clusters instead of seconds, so that a busy machine gets the same cache. */
    private static final int TRAINING_CLUSTERS = 2;

    private final WarmUpConfig config;
    private final boolean usesTls;
    private final Participant.Factory participants;
    private final ThrowawayConfigs configs;
    private final Deadline deadline;
    private final Load load;
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile boolean hasCompletedCluster;

    private WarmUpRun(BalsaConfig real, boolean usesTls, Workload workload, Participant.Factory participants) {
        this.config = real.section(WarmUpConfig.class);
        this.usesTls = usesTls;
        this.participants = participants;
        deadline = new Deadline(config.durationNs());
        configs = new ThrowawayConfigs(real, workload.longestSample());
        load = new Load(workload);
    }

    /** As the other {@code run}, with TLS if the configuration has it. */
    public static void run(BalsaConfig real, Workload workload, Supplier<Participant.Factory> participants) {
        run(() -> real, () -> usesTls(real), workload, participants);
    }

    private static boolean usesTls(BalsaConfig config) {
        return config.section(SecurityConfig.class).mode() != SecurityConfig.Mode.OFF;
    }

    /**
     * Takes a few clusters through all their events, for a JVM that records an AOT cache.
     *
     * @throws IllegalStateException if they fail, or outlast the warm-up's duration
     */
    public static void train(BalsaConfig real, Workload workload, Participant.Factory participants) {
        WarmUpRun run = new WarmUpRun(real, usesTls(real), workload, participants);
        Throwable failure = run.execute(TRAINING_CLUSTERS);
        if (failure != null) {
            throw new IllegalStateException("the training failed: " + describe(failure), failure);
        }
        if (!run.hasCompletedCluster) {
            throw new IllegalStateException("the training ran out of time; repeat it when the machine is less busy");
        }
    }

    /**
     * Blocks until the warm-up has ended and cleaned up. An interrupt ends it early, and stays set. A failure, also of a supplier, is only
     * logged: a cold node is better than none.
     *
     * @throws IllegalStateException if the JVM shuts down meanwhile, or after a {@link SharedStateMachineException}
     */
    public static void run(
            Supplier<BalsaConfig> real,
            BooleanSupplier usesTls,
            Workload workload,
            Supplier<Participant.Factory> participants) {
        WarmUpRun run;
        try {
            Participant.Factory factory = participants.get();
            run = new WarmUpRun(real.get(), usesTls.getAsBoolean(), workload, factory);
        } catch (RuntimeException | LinkageError | ServiceConfigurationError e) {
            report(e);
            return;
        }
        Throwable failure = run.execute(Integer.MAX_VALUE);
        if (failure != null) {
            report(failure);
        } else if (!run.load.hasRun()) {
            LOG.log(System.Logger.Level.WARNING, "the warm-up ended before a cluster took load; give it more time");
        }
    }

    /** The warm-up was given what may be the real state machine, so it is not safe to go on. */
    public static final class SharedStateMachineException extends IllegalArgumentException {
        private static final long serialVersionUID = 1;

        public SharedStateMachineException() {
            super("the supplier given to WarmUp.of must return a new state machine at each call");
        }
    }

    private static String describe(Throwable failure) {
        return Objects.requireNonNullElse(failure.getMessage(), failure.toString());
    }

    private static void report(Throwable failure) {
        String message = "the warm-up failed: " + describe(failure);
        if (failure instanceof SharedStateMachineException) {
            throw new IllegalStateException(message, failure);
        }
        LOG.log(System.Logger.Level.WARNING, message + ". Starting without it", failure);
    }

    /** Returns what has failed, or null. */
    private @Nullable Throwable execute(int maxClusters) {
        long startNs = System.nanoTime();
        LOG.log(
                System.Logger.Level.INFO,
                "warm-up for up to {0} s; nodes {1} are throwaway members, which are paused and stopped on purpose",
                config.durationNs() / 1e9,
                ThrowawayConfigs.IDS);
        Thread hook = Thread.ofPlatform().name("balsa-warm-up-shutdown").unstarted(this::stop);
        Runtime.getRuntime().addShutdownHook(hook);
        try {
            // On its own thread, because an interrupt would close file channels.
            HelperThreads.create("balsa-warm-up", () -> WarmUpAwareLogger.quietly(() -> work(maxClusters)))
                    .start();
            ended.await(deadline.remainingNs(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            stop();
            // Throws during a shutdown, so that the real node does not start.
            Runtime.getRuntime().removeShutdownHook(hook);
        }
        LOG.log(System.Logger.Level.INFO, "warm-up ended after {0} s", (System.nanoTime() - startNs) / 1e9);
        return deadline.failure();
    }

    private void stop() {
        deadline.cancel();
        if (!Interrupts.await(ended, CLOSE_LIMIT.toNanos())) {
            deadline.fail(new TimeoutException("it does not end; check that its state machine and its caller return"));
        }
    }

    private void work(int maxClusters) {
        try (Scratch scratch = createScratch()) {
            if (usesTls) {
                configs.issueCertificates(scratch.path());
            }
            for (int round = 0; round < maxClusters && !deadline.hasPassed(); round++) {
                Path directory = Files.createDirectory(scratch.path().resolve("cluster-" + round));
                runCluster(directory, Math.min(MAX_STEP_NS, FIRST_STEP_NS * (1 + 3L * round)));
                Scratch.delete(directory);
            }
        } catch (Exception | Error e) {
            deadline.fail(e);
        } finally {
            ended.countDown();
        }
    }

    private Scratch createScratch() throws IOException {
        try {
            return Scratch.create(config.directory());
        } catch (IOException e) {
            throw new IOException(
                    "cannot write to " + config.directory() + " (" + e
                            + "); set balsa.warm-up.directory or java.io.tmpdir to a writable directory",
                    e);
        }
    }

    private void runCluster(Path directory, long stepNs) throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        long compiledNs = compilationTimeNs();
        try (ThrowawayCluster cluster =
                new ThrowawayCluster(configs.members(directory), participants, load, deadline)) {
            cluster.run(stepNs);
            if (!deadline.hasPassed()) {
                hasCompletedCluster = true;
            }
            long lifeNs = System.nanoTime() - startNs;
            if (stepNs > FIRST_STEP_NS && compilationTimeNs() - compiledNs < lifeNs * IDLE_PERCENT / 100) {
                deadline.cancel();
            } else if (deadline.remainingNs() < MIN_LIFE_NS) {
                // Another cluster would not get far, so this one takes load for the rest of the time.
                deadline.sleep(MIN_LIFE_NS);
            }
        } catch (TransportException e) {
            if (!(e.getCause() instanceof BindException)) {
                throw e;
            }
            LOG.log(System.Logger.Level.WARNING, "the warm-up continues on other ports: {0}", e.getMessage());
        }
    }

    /** A compiler that does not report its time counts as always busy. */
    private static long compilationTimeNs() {
        CompilationMXBean compiler = ManagementFactory.getCompilationMXBean();
        return compiler != null && compiler.isCompilationTimeMonitoringSupported()
                ? TimeUnit.MILLISECONDS.toNanos(compiler.getTotalCompilationTime())
                : System.nanoTime();
    }
}
