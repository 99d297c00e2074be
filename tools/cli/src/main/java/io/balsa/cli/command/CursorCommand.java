package io.balsa.cli.command;

import io.balsa.cli.command.ClusterConnection.Failure;
import java.io.IOException;
import java.io.PrintWriter;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code balsa cursor}: the named cursors of a running cluster's feed. */
@Command(
        name = "cursor",
        description = "Lists and deletes the named cursors of the feed.",
        mixinStandardHelpOptions = true,
        subcommands = CommandLine.HelpCommand.class)
final class CursorCommand {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Command(description = "Prints each cursor, and the index at which it resumes.", mixinStandardHelpOptions = true)
    void list(@Mixin FeedCall cluster) throws IOException, Failure {
        PrintWriter out = spec.commandLine().getOut();
        cluster.run(client -> {
            var cursors = client.cursors(cluster.timeout()).join();
            out.printf("%-12s  %s%n", "index", "cursor");
            cursors.forEach((name, index) -> out.printf("%-12s  %s%n", index, name));
            out.flush();
        });
    }

    @Command(description = "Deletes a cursor, which releases the log that it holds.", mixinStandardHelpOptions = true)
    void delete(@Mixin FeedCall cluster, @Parameters(paramLabel = "NAME", description = "The cursor.") String name)
            throws IOException, Failure {
        cluster.run(client -> {
            if (!client.cursors(cluster.timeout()).join().containsKey(name)) {
                throw new UserError("there is no cursor " + name + "; balsa cursor list shows them");
            }
            client.deleteCursor(name, cluster.timeout()).join();
            spec.commandLine().getOut().println("deleted the cursor " + name);
        });
    }
}
