package io.balsa.admin;

import io.balsa.RaftHost;
import io.balsa.RaftNode;
import io.balsa.api.RemovedException;
import io.balsa.config.AdminConfig;
import io.balsa.config.BalsaConfig;
import io.balsa.config.ConfigException;
import io.balsa.internal.cli.OutOfMemory;
import io.balsa.internal.cli.ProcessExit;
import io.balsa.internal.platform.JvmFlags;
import io.balsa.internal.platform.ShutdownLog;
import io.balsa.node.StateMachineException;
import io.balsa.spi.BeforeIncarnation;
import io.balsa.spi.JournalException;
import io.balsa.spi.LogText;
import io.balsa.spi.Loggers;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.TransportException;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The {@code main} of a service: runs one node or host with its admin port, and has the shutdown and the exit codes of {@code balsa node}.
 *
 * {@snippet :
 * ServiceProcess.run(args, process -> process.start(RaftNode.builder(process.config())
 *         .journal(ChronicleJournal::open)
 *         .transport(AeronTransport::open)
 *         .stateMachine(new Counter())));
 * }
 *
 * <p>The exit codes are:
 *
 * <ul>
 *   <li>0 if the application has closed the node or host.
 *   <li>1 after a failure that a restart may fix, and if the member was removed or a recovery has replaced its history.
 *   <li>2 if the arguments, the configuration or the JVM's flags are wrong, or the data cannot be opened. Also if the state machine
 *       throws for an entry that was in the log at the start, because each restart would apply it again. With
 *       {@code BALSA_STAY_DOWN_IF_REMOVED=true} in the environment, also after a removal or such a recovery.
 *   <li>3 if the JVM has run out of memory.
 *   <li>130 or 143 after Ctrl-C or SIGTERM.
 * </ul>
 *
 * <p>With {@code BALSA_TRAIN=true} in the environment, {@code run} is a training run for the JDK's AOT cache. The setup runs up to
 * {@code start}, which opens no real data or port. It runs the throwaway clusters of a {@linkplain io.balsa.WarmUp warm-up} instead, and
 * ends the JVM with 0, or with 1 if they fail.
 */
public final class ServiceProcess {
    private static final System.Logger LOG = Loggers.getLogger("io.balsa.admin");
    private static final String STAY_DOWN = "BALSA_STAY_DOWN_IF_REMOVED";
    private static final String TRAIN = "BALSA_TRAIN";
    private static final int FAILED = 1;
    private static final int INVALID = 2;

    /** Close timeouts that closing a node or host may take, and one more for the rest. */
    private static final int CLOSE_STEPS = 5;

    private final BalsaConfig config;
    private final boolean isTraining;
    private final ShutdownSequence shutdown = new ShutdownSequence();
    private @Nullable Member member;

    /** Starts the parts of a service. */
    @FunctionalInterface
    public interface Setup {
        /**
         * Calls {@code process.start} once, on this thread. It may use the node or host, but must then return: only after that does a
         * failure of the node or host end the process.
         *
         * @throws Exception ends the process. An exception of the application's own gives the exit code 1, and a {@link ConfigException} 2
         */
        void run(ServiceProcess process) throws Exception;
    }

    /**
     * A step of Balsa's own start.
     *
     * @hidden Internal, not part of the API.
     */
    @FunctionalInterface
    public interface Opener<T> {
        T open() throws IOException;
    }

    private record Member(
            String kind, BooleanSupplier isStopped, Callable<@Nullable Throwable> awaitStop, long lastIndexAtStart) {}

    /** A failed start whose message says what to do, so that it needs no stack trace. */
    private static final class StartException extends RuntimeException {
        private static final long serialVersionUID = 1;
        private final int exitCode;

        StartException(Exception cause, int exitCode) {
            super(describe(cause), cause);
            this.exitCode = exitCode;
        }
    }

    private ServiceProcess(BalsaConfig config, boolean isTraining) {
        this.isTraining = isTraining;
        this.config = config;
    }

    /**
     * Loads the configuration, runs the setup, waits until the node or host stops, and ends the JVM. Never returns.
     *
     * @param args those of {@code main}: only the path of the configuration file
     */
    public static void run(String[] args, Setup setup) {
        ProcessExit.after(err -> args.length == 1 && !args[0].startsWith("-")
                ? execute(Path.of(args[0]), err, setup, isSet(TRAIN))
                : report(misuse("give one argument, the path of the configuration file"), err));
    }

    /** As {@link #run(String[], Setup)}, for a program that parses its own arguments. */
    public static void run(Path file, Setup setup) {
        ProcessExit.after(err -> execute(file, err, setup, isSet(TRAIN)));
    }

    /**
     * As {@link #run(Path, Setup)}, but returns the exit code, and never trains.
     *
     * @hidden Internal, not part of the API.
     */
    public static int execute(Path file, PrintWriter err, Setup setup) {
        return execute(file, err, setup, false);
    }

    private static int execute(Path file, PrintWriter err, Setup setup, boolean isTraining) {
        ServiceProcess process;
        try {
            process = new ServiceProcess(BalsaConfig.load(file), isTraining);
        } catch (ConfigException e) {
            return report(e, err);
        }
        process.shutdown.installHook();
        try (ShutdownSequence _ = process.shutdown) {
            return process.serve(setup, err);
        } catch (Throwable e) {
            return report(e, err);
        }
    }

    private int serve(Setup setup, PrintWriter err) throws Exception {
        try {
            open(this::checkMachine);
            setup.run(this);
        } catch (Exception e) {
            boolean isLogged = member != null && member.isStopped().getAsBoolean() && isRemoval(e);
            int exitCode = shutdown.hasBegun() || isLogged ? FAILED : report(e, err);
            shutdown.close();
            // A call of the setup also fails if its member was removed, and that decides about a restart.
            return member != null && member.isStopped().getAsBoolean() ? Math.max(exitCode, await(member)) : exitCode;
        }
        if (member == null) {
            throw misuse("the setup has started no node or host: pass its builder to process.start");
        }
        return await(member);
    }

    private AdminConfig checkMachine() throws IOException {
        // The buffers of a state machine may need the flags before a builder checks them.
        JvmFlags.checkForNode();
        AdminConfig admin = config.section(AdminConfig.class);
        if (admin.enabled() && !isTraining) {
            awaitAddress("balsa.admin.address", admin.address());
        }
        return admin;
    }

    /** The contents of the configuration file. */
    public BalsaConfig config() {
        return config;
    }

    /**
     * Starts the node and its {@linkplain AdminServer admin port}. Let an exception of this method pass, because it carries the exit code.
     * The transport opens while the journal does, so its opener must not use the journal.
     *
     * @param meters the application's own, which {@code /metrics} shows too
     */
    public RaftNode start(RaftNode.Builder builder, MeterBinder... meters) {
        requireNoMember();
        exitIfTraining(() -> Training.run(builder));
        RaftNode node = open(builder::start);
        supervise(node, node, closeTimeouts(CLOSE_STEPS));
        shutdown.addLast(open(() -> AdminServer.open(node, meters)));
        return node;
    }

    /** As {@link #start(RaftNode.Builder, MeterBinder...)}, for a host. */
    public RaftHost start(RaftHost.Builder builder, MeterBinder... meters) {
        requireNoMember();
        exitIfTraining(() -> Training.run(builder));
        RaftHost host = open(builder::start);
        member = new Member("host", host::isStopped, host::awaitStop, 0);
        shutdown.addFirst(host, closeTimeouts(CLOSE_STEPS));
        shutdown.addLast(open(() -> AdminServer.open(host, meters)));
        return host;
    }

    /** Does not throw, because the rest of the setup must not run even if it catches exceptions. */
    private void exitIfTraining(Runnable training) {
        if (isTraining) {
            ProcessExit.after(err -> {
                try (ShutdownSequence _ = shutdown) {
                    training.run();
                    return 0;
                } catch (Throwable e) {
                    return report(e, err);
                }
            });
        }
    }

    /**
     * Closes a resource of the application when the process stops. The order is the reverse of the calls, so a server that is added after
     * {@code start} is closed while the node still runs. Thread safe.
     *
     * <p>The whole shutdown may take five times {@code balsa.limits.close-timeout}, and once more for each resource. After that the JVM
     * halts with the exit code 1.
     */
    public void closeOnStop(AutoCloseable resource) {
        shutdown.addFirst(resource, closeTimeouts(1));
    }

    /**
     * Takes over a node that its owner has started, and will close.
     *
     * @hidden Internal, not part of the API.
     */
    public void supervise(RaftNode node, AutoCloseable owner, Duration closeLimit) {
        member = new Member("node", node::isStopped, node::awaitStop, node.lastIndexAtStart());
        shutdown.addFirst(owner, closeLimit);
    }

    /**
     * Waits until the machine has the address of that key.
     *
     * @hidden Internal, not part of the API.
     */
    public void awaitAddress(String key, String host) {
        LateResources.awaitAddress(config, key, host);
    }

    /**
     * Runs the step, and chooses the exit code if it fails.
     *
     * @hidden Internal, not part of the API.
     */
    public <T> T open(Opener<T> step) {
        try {
            return BeforeIncarnation.withCheck(this::checkAdminPort, step::open);
        } catch (JournalException
                | TransportException
                | IOException
                | IllegalArgumentException
                | IllegalStateException e) {
            // The last two are for settings that do not fit together, and for flags of the JVM that are missing.
            throw new StartException(e, LateResources.isTemporary(e, config) ? FAILED : INVALID);
        }
    }

    /** Only once the journal is locked, because a previous process may still hold both. The nodes of a warm-up have another cluster. */
    private void checkAdminPort(NodeIdentity identity) {
        AdminConfig admin = config.section(AdminConfig.class);
        if (admin.enabled() && identity.clusterName().equals(config.cluster().name())) {
            open(() -> {
                AdminServer.listen(config).close();
                return admin;
            });
        }
    }

    private void requireNoMember() {
        if (member != null) {
            throw misuse("a process runs one node or host: call process.start once, and use a host for several groups");
        }
    }

    private static StartException misuse(String message) {
        return new StartException(new IllegalStateException(message), INVALID);
    }

    private Duration closeTimeouts(int count) {
        return Duration.ofNanos(count * config.limits().closeTimeoutNs());
    }

    private static int await(Member member) throws Exception {
        Throwable cause = member.awaitStop().call();
        if (cause == null) {
            return 0;
        }
        OutOfMemory.endIfCausedBy(cause);
        ShutdownLog.write(() ->
                LOG.log(System.Logger.Level.ERROR, "the " + member.kind() + " stopped: its cause is logged above"));
        // The first failure may not repeat. One during the replay would, and each start adds an election to the log.
        boolean isInReplay =
                cause instanceof StateMachineException thrown && thrown.index() <= member.lastIndexAtStart();
        return isInReplay || staysDown(cause) ? INVALID : FAILED;
    }

    private static int report(Throwable failure, PrintWriter err) {
        if (failure instanceof StartException || failure instanceof ConfigException || staysDown(failure)) {
            ShutdownLog.write(
                    () -> describe(failure).lines().forEach(line -> err.println("balsa: " + LogText.escape(line))));
            return failure instanceof StartException start ? start.exitCode : INVALID;
        }
        OutOfMemory.endIfCausedBy(failure);
        ShutdownLog.write(() -> LogText.escape(failure).printStackTrace(err));
        return FAILED;
    }

    /** A removed node exits with 1 by default, which a service manager without a start limit would restart forever. */
    private static boolean staysDown(Throwable failure) {
        return isRemoval(failure) && isSet(STAY_DOWN);
    }

    private static boolean isSet(String variable) {
        return Boolean.parseBoolean(System.getProperty(variable, System.getenv(variable)));
    }

    private static boolean isRemoval(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof RemovedException) {
                return true;
            }
        }
        return false;
    }

    private static String describe(Throwable cause) {
        String message = cause.getMessage();
        return message == null ? cause.toString() : message;
    }
}
