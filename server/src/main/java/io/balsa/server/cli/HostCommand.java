package io.balsa.server.cli;

import io.balsa.server.host.RunningHost;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code balsa host}: runs a host of many groups. */
@Command(
        name = "host",
        description = "Runs one host of many key-value groups until SIGTERM or SIGINT.",
        mixinStandardHelpOptions = true)
final class HostCommand implements Callable<Integer> {
    @Option(names = "--config", paramLabel = "FILE", description = "The host's configuration (HOCON).")
    private @Nullable Path file;

    @Override
    public Integer call() throws InterruptedException {
        if (file == null) {
            throw new UserError("to run a host, name its configuration: balsa host --config FILE");
        }
        try (RunningHost running = NodeCommand.open(file, RunningHost::start)) {
            StopOnSignal.install(running::close, running.closeLimit());
            return NodeCommand.exitCode("host", running.host().awaitStop());
        }
    }
}
