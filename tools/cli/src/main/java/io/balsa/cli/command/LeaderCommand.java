package io.balsa.cli.command;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code balsa leader}: who leads a running cluster. */
@Command(
        name = "leader",
        description = "Transfers the leadership of a running cluster.",
        mixinStandardHelpOptions = true,
        subcommands = CommandLine.HelpCommand.class)
final class LeaderCommand {
    @Command(
            description = "Transfers leadership to another member. Commands pause for a few milliseconds.",
            mixinStandardHelpOptions = true)
    int transfer(
            @Mixin ClusterCall cluster,
            @Mixin GroupOption group,
            @Parameters(
                            paramLabel = "ID",
                            arity = "0..1",
                            defaultValue = "0",
                            description = "The new leader (default: the most suitable other member).")
                    int id) {
        Given.requireWithin("ID", id, 0, Integer.MAX_VALUE);
        return cluster.run(
                group, caller -> caller.transferLeadership(id, cluster.timeout()), ClusterCall.SEE_MEMBER_LIST);
    }
}
