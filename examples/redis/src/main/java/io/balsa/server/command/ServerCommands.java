package io.balsa.server.command;

import io.balsa.admin.ServiceProcess;
import io.balsa.cli.command.BundledServer;
import io.balsa.config.BalsaConfig;
import io.balsa.journal.ChronicleJournal;
import io.balsa.redis.ServerConfig;
import io.balsa.server.host.KvHost;
import io.balsa.server.node.RunningNode;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;

/** Adds the commands that run the key-value store to the command line. */
public final class ServerCommands implements BundledServer {
    @Override
    public List<Class<?>> commands() {
        return List.of(NodeCommand.class, DemoCommand.class, ChaosCommand.class, TrainCommand.class);
    }

    @Override
    public int runHost(Path file, PrintWriter err) {
        ChronicleJournal.preload();
        return ServiceProcess.execute(file, err, process -> process.start(KvHost.builder(process.config())));
    }

    @Override
    public void check(BalsaConfig config) {
        RunningNode.requireAnswersForValues(config.section(ServerConfig.class), config.limits());
    }
}
