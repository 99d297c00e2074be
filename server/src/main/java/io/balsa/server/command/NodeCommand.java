package io.balsa.server.command;

import io.balsa.api.RemovedException;
import io.balsa.config.AdminConfig;
import io.balsa.config.BalsaConfig;
import io.balsa.internal.platform.ShutdownLog;
import io.balsa.journal.ChronicleJournal;
import io.balsa.redis.ServerConfig;
import io.balsa.server.cli.NodeFile;
import io.balsa.server.cli.OutOfMemory;
import io.balsa.server.cli.StopOnSignal;
import io.balsa.server.cli.UserError;
import io.balsa.server.node.RunningNode;
import io.balsa.spi.JournalException;
import io.balsa.spi.TransportException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

/** {@code balsa node}: runs one node until it is told to stop or fails. */
@Command(
        name = "node",
        description = {"Runs one node until SIGTERM or SIGINT.", "After a restart, the node recovers from its journal."
        },
        mixinStandardHelpOptions = true)
final class NodeCommand implements Callable<Integer> {
    private static final System.Logger LOG = System.getLogger("io.balsa.server");
    private static final String STAY_DOWN = "BALSA_STAY_DOWN_IF_REMOVED";

    @Option(names = "--config", required = true, paramLabel = "FILE", description = "The node's configuration (HOCON).")
    private Path file = Path.of("");

    @Override
    public Integer call() throws InterruptedException, IOException {
        try (RunningNode node = open(file, NodeCommand::start)) {
            StopOnSignal.install(node::close, node.closeLimit());
            return exitCode("node", node.awaitStop());
        }
    }

    private static RunningNode start(BalsaConfig config) throws IOException {
        LateResources.awaitAddress(
                config,
                "balsa.server.address",
                config.section(ServerConfig.class).address());
        return RunningNode.start(config);
    }

    /** Starts a node or a host. */
    @FunctionalInterface
    interface Starter<T> {
        T start(BalsaConfig config) throws IOException;
    }

    /** @param cause what stopped the node or host; null when it was closed */
    static int exitCode(String what, @Nullable Throwable cause) {
        if (cause == null) {
            return ExitCode.OK;
        }
        OutOfMemory.endIfCausedBy(cause);
        ShutdownLog.write(
                () -> LOG.log(System.Logger.Level.ERROR, "the " + what + " stopped: " + describe(cause), cause));
        return staysDown(cause) ? ExitCode.USAGE : ExitCode.SOFTWARE;
    }

    /** A removed node exits with 1 by default, which a service manager without a start limit would restart forever. */
    private static boolean staysDown(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof RemovedException) {
                return Boolean.parseBoolean(System.getProperty(STAY_DOWN, System.getenv(STAY_DOWN)));
            }
        }
        return false;
    }

    /** @throws IOException if a port is in use, or an address, name or mount is missing. That may pass, so the exit code must be one that a service manager restarts */
    static <T> T open(Path file, Starter<T> starter) throws IOException {
        ChronicleJournal.preload();
        BalsaConfig config = NodeFile.loadOwn(file);
        try {
            AdminConfig admin = config.section(AdminConfig.class);
            if (admin.enabled()) {
                LateResources.awaitAddress(config, "balsa.admin.address", admin.address());
            }
            return starter.start(config);
        } catch (JournalException
                | TransportException
                | IOException
                | IllegalArgumentException
                | IllegalStateException e) {
            if (LateResources.isTemporary(e, config)) {
                throw new IOException(e.getMessage(), e);
            }
            // The last two are for settings that do not fit together, and for flags of the JVM that are missing.
            throw new UserError(e.getMessage(), e);
        } catch (RuntimeException e) {
            throw staysDown(e) ? new UserError(e.getMessage(), e) : e;
        }
    }

    private static @Nullable String describe(Throwable cause) {
        return cause.getMessage() == null ? cause.toString() : cause.getMessage();
    }
}
