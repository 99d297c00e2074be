package io.balsa.cli.command;

import io.balsa.cli.console.Table;
import io.balsa.cli.doctor.ConfigChecks;
import io.balsa.cli.survey.RedisSettings;
import io.balsa.config.BalsaConfig;
import io.balsa.config.Setting;
import io.balsa.spi.JournalException;
import io.balsa.spi.TransportException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.databind.json.JsonMapper;

/** {@code balsa config}: what a node would make of its file. */
@Command(
        name = "config",
        description = "Checks the configuration file of a node, or shows its effective values.",
        mixinStandardHelpOptions = true,
        subcommands = CommandLine.HelpCommand.class)
final class ConfigCommand {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Command(
            description = "Reports every error in a file. Exits with 0 if a node can start with it, otherwise 2.",
            mixinStandardHelpOptions = true)
    int check(
            @Option(names = "--config", required = true, paramLabel = "FILE", description = "The file (HOCON).")
                    Path file,
            @Option(
                            names = "--output",
                            paramLabel = "FORMAT",
                            defaultValue = "table",
                            description = "table or json (default: ${DEFAULT-VALUE}).")
                    ClusterCall.Output output) {
        if (output == ClusterCall.Output.JSON) {
            Verdict verdict = verdict(file);
            print(new JsonMapper().writeValueAsString(verdict) + "\n");
            return verdict.isRight() ? ExitCode.OK : ExitCode.USAGE;
        }
        Verdict verdict = right(file);
        print(file + " is valid: node " + verdict.nodeId() + " of " + verdict.cluster() + ", " + verdict.valuesSet()
                + " values set\n");
        return ExitCode.OK;
    }

    /**
     * On a file, for programs.
     *
     * @param isRight   whether a node can start with it
     * @param nodeId    0 when it is wrong
     * @param cluster   name of it; empty when it is wrong
     * @param valuesSet how many are not the default
     * @param errors    none when it is right
     */
    record Verdict(boolean isRight, int nodeId, String cluster, long valuesSet, List<String> errors) {}

    private Verdict verdict(Path file) {
        try {
            return right(file);
        } catch (UserError wrong) {
            List<String> errors = String.valueOf(wrong.getMessage())
                    .lines()
                    .map(String::strip)
                    .toList();
            return new Verdict(false, 0, "", 0, errors);
        }
    }

    /** @throws UserError with every error */
    private Verdict right(Path file) {
        BalsaConfig config = NodeFile.check(file, this::warn);
        config.warnings().forEach(this::warn);
        try {
            checkForServer(config);
            ConfigChecks.run(config);
        } catch (JournalException | TransportException | IllegalArgumentException e) {
            throw new UserError(e.getMessage(), e);
        }
        long changed = config.settings().stream()
                .filter(setting -> !setting.isDefault())
                .count();
        return new Verdict(true, config.cluster().nodeId(), config.cluster().name(), changed, List.of());
    }

    @Command(
            description = "Prints every effective value and its origin, such as a file and line.",
            mixinStandardHelpOptions = true)
    int show(
            @Option(names = "--config", required = true, paramLabel = "FILE", description = "The file (HOCON).")
                    Path file,
            @Option(names = "--set", description = "Only values that are not the default.") boolean set,
            @Option(
                            names = "--output",
                            paramLabel = "FORMAT",
                            defaultValue = "table",
                            description = "table or json (default: ${DEFAULT-VALUE}).")
                    ClusterCall.Output output) {
        List<Setting> settings = NodeFile.load(file, this::warn).settings().stream()
                .filter(setting -> !set || !setting.isDefault())
                .toList();
        if (output == ClusterCall.Output.JSON) {
            print(new JsonMapper().writeValueAsString(settings) + "\n");
        } else {
            Table table = new Table("key", "from", "value");
            settings.forEach(setting -> table.row(setting.key(), setting.origin(), setting.value()));
            print(table.toString());
        }
        return ExitCode.OK;
    }

    /** A file without {@code balsa.server} may be an embedder's, to whose node the server's rules do not apply. */
    private void checkForServer(BalsaConfig config) {
        try {
            BundledServer.find().ifPresent(server -> server.check(config));
        } catch (IllegalArgumentException e) {
            if (RedisSettings.of(config).isSet()) {
                throw e;
            }
            warn("an embedded node or a host accepts this, but balsa node does not: " + e.getMessage());
        }
    }

    private void warn(String warning) {
        PrintWriter err = spec.commandLine().getErr();
        err.println("balsa: " + warning);
        err.flush();
    }

    private void print(String text) {
        PrintWriter out = spec.commandLine().getOut();
        out.print(text);
        out.flush();
    }
}
