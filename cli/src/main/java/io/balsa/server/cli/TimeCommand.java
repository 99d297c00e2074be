package io.balsa.server.cli;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code balsa time}: the cluster time of a running cluster. */
@Command(
        name = "time",
        description = "Repairs the cluster time of a running cluster.",
        mixinStandardHelpOptions = true,
        subcommands = CommandLine.HelpCommand.class)
final class TimeCommand {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Command(
            description = {
                "Resets a cluster time that is in the future to the members' clocks.",
                "Each key keeps the time to live that TTL shows."
            },
            mixinStandardHelpOptions = true)
    int reset(
            @Mixin ClusterCall cluster,
            @Mixin GroupOption group,
            @Option(names = "--keep-deadlines", description = "Each key keeps the date that EXPIRETIME shows instead.")
                    boolean keepDeadlines) {
        int exitCode = cluster.run(
                group,
                caller -> caller.resetClusterTime(keepDeadlines, cluster.timeout()),
                "it is safe to run it again");
        if (exitCode == ExitCode.OK && cluster.isTable()) {
            spec.commandLine()
                    .getOut()
                    .println("\nthe cluster time follows the clocks again; keys keep their "
                            + (keepDeadlines ? "dates of expiry" : "time to live"));
        }
        return exitCode;
    }
}
