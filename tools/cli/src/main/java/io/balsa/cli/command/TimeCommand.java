package io.balsa.cli.command;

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
                "Needs --keep-delays or --keep-deadlines, which say what becomes of pending timers and expiring keys."
            },
            mixinStandardHelpOptions = true)
    int reset(
            @Mixin ClusterCall cluster,
            @Mixin GroupOption group,
            @Option(names = "--keep-delays", description = "Each timer keeps its remaining time, and each key its TTL.")
                    boolean keepDelays,
            @Option(names = "--keep-deadlines", description = "Each timer keeps its date, and each key its EXPIRETIME.")
                    boolean keepDeadlines) {
        if (keepDelays == keepDeadlines) {
            throw new UserError("""
                say what becomes of pending timers and expiring keys, with exactly one of these:
                --keep-delays     each keeps its remaining time, so one for a real date fires early
                --keep-deadlines  each keeps its date, so a delay that began while the time was ahead ends late
                see docs/operating.md#reset-the-cluster-time\
                """);
        }
        int exitCode = cluster.run(
                group,
                caller -> caller.resetClusterTime(keepDeadlines, cluster.timeout()),
                "it is safe to run it again");
        if (exitCode == ExitCode.OK && cluster.isTable()) {
            spec.commandLine()
                    .getOut()
                    .println("\nthe cluster time follows the clocks again; timers and expiring keys keep their "
                            + (keepDeadlines ? "dates" : "remaining time"));
        }
        return exitCode;
    }
}
