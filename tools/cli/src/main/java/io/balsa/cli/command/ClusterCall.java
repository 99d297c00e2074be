package io.balsa.cli.command;

import io.balsa.RaftClient;
import io.balsa.api.ClusterOutcome;
import io.balsa.cli.console.StillBusy;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Asks a running cluster for something, and prints what it says. The options that all such commands share. */
final class ClusterCall {
    static final String SEE_MEMBER_LIST = "check with balsa member list";

    /** How the answer is printed. */
    enum Output {
        TABLE,
        JSON
    }

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private ConnectionOptions options = new ConnectionOptions();

    @Option(
            names = "--output",
            paramLabel = "FORMAT",
            defaultValue = "table",
            description = "table or json (default: ${DEFAULT-VALUE}).")
    private Output output = Output.TABLE;

    @FunctionalInterface
    interface Call {
        /** @param present the members of the nodes' cluster, or the hosts */
        ClusterOutcome on(ClusterConnection connection, ClusterOutcome.Done present) throws ClusterConnection.Failure;
    }

    Duration timeout() {
        return options.timeout();
    }

    /** Calls the named group; without one, the nodes or the catalogue of the hosts. */
    int run(GroupOption group, Function<RaftClient, CompletableFuture<ClusterOutcome>> call, String whenUnknown) {
        return run(
                (connection, _) -> call.apply(group.name == null ? connection.cluster() : connection.group(group.name))
                        .join(),
                whenUnknown);
    }

    /**
     * @param whenUnknown what to do when the outcome is unknown
     * @return the exit code
     */
    int run(Call call, String whenUnknown) {
        try (ClusterConnection connection = options.connect();
                StillBusy busy = connection.busy("asking the cluster")) {
            ClusterOutcome members = connection.members();
            return print(
                    members instanceof ClusterOutcome.Done present ? call.on(connection, present) : members,
                    whenUnknown);
        } catch (ClusterConnection.Failure failure) {
            return RootCommand.report(failure, spec.commandLine().getErr());
        }
    }

    /** As {@link #run(Call, String)}, for a change of the members. */
    int change(Call call, String whenUnknown) {
        Call advised = (connection, present) -> {
            ClusterOutcome outcome = call.on(connection, present);
            if (outcome instanceof ClusterOutcome.Done done) {
                connection.advise(present.membership(), done.membership());
            }
            return outcome;
        };
        return run(advised, whenUnknown);
    }

    /** Whether the answer is printed for people. */
    boolean isTable() {
        return output == Output.TABLE;
    }

    private int print(ClusterOutcome outcome, String whenUnknown) {
        PrintWriter out = spec.commandLine().getOut();
        PrintWriter err = spec.commandLine().getErr();
        switch (outcome) {
            case ClusterOutcome.Done done -> {
                out.print(output == Output.JSON ? MemberText.json(done) : MemberText.table(done));
                out.flush();
                return ExitCode.OK;
            }
            case ClusterOutcome.Refused refused ->
                err.println("balsa: nothing was changed: " + RefusalText.of(refused.why()));
            case ClusterOutcome.Unknown unknown ->
                err.println("balsa: the outcome is unknown ("
                        + unknown.reason().name().toLowerCase(Locale.ROOT).replace('_', ' ')
                        + "); " + whenUnknown);
        }
        err.flush();
        return ExitCode.SOFTWARE;
    }
}
