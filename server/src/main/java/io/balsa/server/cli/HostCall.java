package io.balsa.server.cli;

import io.balsa.config.BalsaConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options of the commands that call running hosts. */
final class HostCall {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--config",
            required = true,
            paramLabel = "FILE",
            description = "Configuration of any host of the cluster (HOCON).")
    private Path file = Path.of("");

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            defaultValue = "60",
            description = "How long to wait for an answer, or for progress (default: ${DEFAULT-VALUE}).")
    private int timeoutSeconds = 60;

    @Mixin
    private TlsOptions tls = new TlsOptions();

    HostConnection connect() {
        Given.requirePositive("--timeout", timeoutSeconds);
        BalsaConfig config = NodeFile.load(file);
        return new HostConnection(List.of(config), Duration.ofSeconds(timeoutSeconds), spec.commandLine(), tls);
    }
}
