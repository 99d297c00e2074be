package io.balsa.server.cli;

import io.balsa.RaftClient;
import io.balsa.api.ClusterOutcome;
import io.balsa.api.ClusterRefusal;
import io.balsa.api.MembershipChange;
import io.balsa.config.BalsaConfig;
import io.balsa.config.ClusterConfig;
import io.balsa.server.cluster.NodeInfo;
import io.balsa.server.console.StillBusy;
import io.balsa.server.survey.RaftPorts;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Asks a running cluster for something, and prints what it says. The options that all such commands share. */
final class ClusterCall {
    private static final String FOR_HOSTS = ", not of a node; use balsa host, balsa group and balsa status";

    /** How the answer is printed. */
    enum Output {
        TABLE,
        JSON
    }

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--config", paramLabel = "FILE", description = "Configuration of any node of the cluster (HOCON).")
    private @Nullable Path file;

    @Mixin
    private AddressOption address = new AddressOption();

    @Option(
            names = "--output",
            paramLabel = "FORMAT",
            defaultValue = "table",
            description = "table or json (default: ${DEFAULT-VALUE}).")
    private Output output = Output.TABLE;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            defaultValue = "60",
            description = "How long to wait for the outcome (default: ${DEFAULT-VALUE}).")
    private int timeoutSeconds = 60;

    @Mixin
    private TlsOptions tls = new TlsOptions();

    /** The calls that the commands use, without futures. */
    record Caller(RaftClient client) {
        ClusterOutcome members(Duration timeout) {
            return client.members(timeout).join();
        }

        ClusterOutcome changeMembers(MembershipChange change, Duration timeout) {
            return client.changeMembers(change, timeout).join();
        }

        ClusterOutcome readmit(int id, Duration timeout) {
            return client.readmit(id, timeout).join();
        }

        ClusterOutcome resetClusterTime(boolean keepDeadlines, Duration timeout) {
            return client.resetClusterTime(keepDeadlines, timeout).join();
        }

        ClusterOutcome transferLeadership(int id, Duration timeout) {
            return client.transferLeadership(id, timeout).join();
        }
    }

    Duration timeout() {
        return Duration.ofSeconds(timeoutSeconds);
    }

    /** @return the exit code */
    int run(Function<Caller, ClusterOutcome> call) {
        return run(call, "balsa member list tells");
    }

    /** As {@link #run(Function)}, with what to do when the outcome is unknown. */
    int run(Function<Caller, ClusterOutcome> call, String whenUnknown) {
        Given.requirePositive("--timeout", timeoutSeconds);
        BalsaConfig config;
        try {
            config = find();
        } catch (HostConnection.Failure silence) {
            return BalsaCommand.report(silence, spec.commandLine().getErr());
        }
        ClusterConfig cluster = config.cluster();
        List<String> addresses = AddressOption.addressesOf(List.of(config));
        try (StillBusy busy = new StillBusy(spec.commandLine().getErr(), "asking the cluster");
                RaftClient client = RaftClient.builder(addresses)
                        .cluster(cluster.name())
                        .group(cluster.groupId())
                        .transport(tls.transport(config))
                        .start()) {
            return print(call.apply(new Caller(client)), whenUnknown);
        }
    }

    /** The cluster of the file, or the one that answers at the addresses. */
    private BalsaConfig find() throws HostConnection.Failure {
        BalsaConfig config =
                address.load(file == null ? List.of() : List.of(file)).getFirst();
        if (file != null) {
            if (NodeFile.isOfHost(config)) {
                throw new UserError(file + " is the file of a host" + FOR_HOSTS);
            }
            return config;
        }
        try (RaftPorts ports = new RaftPorts(tls.transport(config), "", 0)) {
            NodeInfo node = AddressOption.identify(ports, AddressOption.addressesOf(List.of(config)));
            if (RaftPorts.isHost(node)) {
                throw new UserError("this is the address of a host" + FOR_HOSTS);
            }
            return AddressOption.named(config, node);
        }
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
                err.println("balsa: nobody can say whether it was done ("
                        + unknown.reason().name().toLowerCase(Locale.ROOT).replace('_', ' ')
                        + "); " + whenUnknown);
        }
        err.flush();
        return ExitCode.SOFTWARE;
    }

    static String reason(ClusterRefusal why) {
        return switch (why) {
            case CHANGE_UNDER_WAY -> "another change is under way; try again when balsa member list shows its end";
            case OUTDATED -> "the members were changed meanwhile; look at balsa member list and begin anew";
            case NO_VOTER -> "nobody would be left to vote";
            case UNKNOWN_MEMBER -> "no member has that id";
            case ADDRESS_TAKEN -> "two members would have the same address";
            case ID_TAKEN -> "a member of that id was removed before; give the new one an id of its own";
            case SILENT_MEMBER ->
                "the new member does not answer: see that it runs, and that the others reach its address. The leader"
                        + " waits for balsa.raft.learner-start-limit until one answers";
            case NOT_CAUGHT_UP -> "the new member did not catch up within balsa.raft.learner-timeout";
            case TRANSFER_UNDER_WAY -> "leadership is being handed over already";
            case NO_SUCCESSOR ->
                "no other member can take over now: it does not answer, lacks entries, is a learner,"
                        + " or runs the first release";
            case NOT_TAKEN_OVER -> "the member did not take over in time; the leader goes on";
            case NOT_ASKED -> "no leader could be asked; see that a majority of the nodes runs";
            case NO_MAJORITY ->
                "too few answer to commit the change, and a member that moves or is readmitted does not count;"
                        + " start the missing members or remove them first, and move one member at a time";
            case EARLIER_RELEASE ->
                "a member runs a release that does not know this, or the leader has not heard it since its own start:"
                        + " upgrade it, start it, or remove it";
            case TIME_NOT_AHEAD ->
                "the cluster time is not ahead of the members' clocks; if these are wrong, set them first";
            case CLOCKS_DISAGREE ->
                "no majority of the members has clocks that agree: set the clocks, and start the members that are down";
            case TIME_RESET_TOO_OFTEN -> "the cluster time was reset too often; move the data to a new cluster";
            case OPERATE_ROLE_NEEDED -> "this needs a certificate with the role operate";
            case REMOVED_MEMBER -> "the certificate belongs to a removed member; use one with the role operate";
            case VOTES_ALREADY -> "that member votes already";
            case READMITTED_TOO_OFTEN -> "that member was readmitted too often; replace it by one with another id";
        };
    }
}
