package io.balsa.server.command;

import io.balsa.config.BalsaConfig;
import io.balsa.redis.ServerConfig;
import io.balsa.server.cli.BundledServer;
import io.balsa.server.cli.StopOnSignal;
import io.balsa.server.host.RunningHost;
import io.balsa.server.node.RunningNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Adds the commands that run the key-value store to the command line. */
public final class ServerCommands implements BundledServer {
    @Override
    public List<Class<?>> commands() {
        return List.of(NodeCommand.class, DemoCommand.class, ChaosCommand.class, TrainCommand.class);
    }

    @Override
    public int runHost(Path file) throws InterruptedException, IOException {
        try (RunningHost running = NodeCommand.open(file, RunningHost::start)) {
            StopOnSignal.install(running::close, running.closeLimit());
            return NodeCommand.exitCode("host", running.host().awaitStop());
        }
    }

    @Override
    public void check(BalsaConfig config) {
        RunningNode.requireAnswersForValues(config.section(ServerConfig.class), config.limits());
    }
}
