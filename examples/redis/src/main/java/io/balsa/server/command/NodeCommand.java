package io.balsa.server.command;

import io.balsa.admin.ServiceProcess;
import io.balsa.config.BalsaConfig;
import io.balsa.journal.ChronicleJournal;
import io.balsa.redis.ServerConfig;
import io.balsa.server.node.RunningNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code balsa node}: runs one node until it is told to stop or fails. */
@Command(
        name = "node",
        description = {"Runs one node until SIGTERM or SIGINT.", "After a restart, the node recovers from its journal."
        },
        mixinStandardHelpOptions = true)
final class NodeCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--config", required = true, paramLabel = "FILE", description = "The node's configuration (HOCON).")
    private Path file = Path.of("");

    @Override
    public Integer call() {
        ChronicleJournal.preload();
        return ServiceProcess.execute(file, spec.commandLine().getErr(), process -> {
            RunningNode running = process.open(() -> start(process));
            process.supervise(running.node(), running, running.closeLimit());
        });
    }

    private static RunningNode start(ServiceProcess process) throws IOException {
        BalsaConfig config = process.config();
        process.awaitAddress(
                "balsa.server.address", config.section(ServerConfig.class).address());
        return RunningNode.start(config);
    }
}
