package io.balsa.server.cli;

import io.balsa.RaftClient;
import io.balsa.api.ClusterOutcome;
import io.balsa.api.ClusterRefusal;
import io.balsa.server.console.StillBusy;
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
            return BalsaCommand.report(failure, spec.commandLine().getErr());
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
            case ClusterOutcome.Refused refused -> err.println("balsa: nothing was changed: " + reason(refused.why()));
            case ClusterOutcome.Unknown unknown ->
                err.println("balsa: the outcome is unknown ("
                        + unknown.reason().name().toLowerCase(Locale.ROOT).replace('_', ' ')
                        + "); " + whenUnknown);
        }
        err.flush();
        return ExitCode.SOFTWARE;
    }

    static String reason(ClusterRefusal why) {
        return switch (why) {
            case CHANGE_UNDER_WAY ->
                "another change is in progress; try again when balsa member list shows that it has finished";
            case OUTDATED -> "the membership has changed meanwhile; check balsa member list and try again";
            case NO_VOTER -> "no voter would be left";
            case UNKNOWN_MEMBER -> "no member has that id";
            case ADDRESS_TAKEN -> "two members would have the same address";
            case ID_TAKEN -> "a member of that id was removed before; give the new one an id of its own";
            case SILENT_MEMBER ->
                "the new member does not answer: check that it is running, and that the others can reach its address."
                        + " The leader waits for balsa.raft.learner-start-limit until one answers."
                        + " If it has stopped while it applied the log, its own log says why";
            case NOT_CAUGHT_UP -> "the new member did not catch up within balsa.raft.learner-timeout";
            case TRANSFER_UNDER_WAY -> "a leadership transfer is already in progress";
            case NO_SUCCESSOR ->
                "no other member can take over now: it does not answer, lacks entries, is a learner,"
                        + " or runs the first release";
            case NOT_TAKEN_OVER ->
                "the member did not take over in time; the leader is unchanged. balsa status shows whether it is still"
                        + " catching up";
            case NOT_ASKED -> "no leader is reachable; check that a majority of the nodes is running";
            case NO_MAJORITY ->
                "too few members are reachable to commit the change, and a member that moves or is readmitted does not"
                        + " count; start the missing members or remove them first, and move one member at a time";
            case EARLIER_RELEASE ->
                "a member runs a release that does not support this, or was down while the others were upgraded:"
                        + " upgrade it, start it, or remove it";
            case TIME_NOT_AHEAD ->
                "the cluster time is not ahead of the members' clocks; if these are wrong, set them first";
            case CLOCKS_DISAGREE ->
                "no majority of the members has clocks that agree: set the clocks, and start the members that are down";
            case TIME_RESET_TOO_OFTEN -> "the cluster time was reset too often; move the data to a new cluster";
            case OPERATE_ROLE_NEEDED -> "this needs a certificate with the role operate";
            case REMOVED_MEMBER -> "the certificate belongs to a removed member; use one with the role operate";
            case VOTES_ALREADY -> "that member is already a voter";
            case PLACED_BY_CATALOGUE -> "the catalogue decides which replicas vote; evacuate the host instead";
            case READMITTED_TOO_OFTEN -> "that member was readmitted too often; replace it by one with another id";
        };
    }
}
