package io.balsa.server.cli;

import io.balsa.RaftClient;
import io.balsa.RaftHost;
import io.balsa.RaftHostClient;
import io.balsa.api.ClusterOutcome;
import io.balsa.server.survey.HostsStatus;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Gatherers;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code balsa upgrade}: the operator's hold on a newer schema or version of the state machine. */
@Command(
        name = "upgrade",
        description = "Holds back or releases a newer schema or version of the state machine.",
        mixinStandardHelpOptions = true,
        subcommands = CommandLine.HelpCommand.class)
final class UpgradeCommand {
    private static final int GROUPS_IN_FLIGHT = 64;
    private static final int MAX_NAMED_FAILURES = 10;

    @Command(
            description = {
                "Keeps the present schema and version in force, so that members can be rolled back.",
                "On hosts without --group: for every group that exists now."
            },
            mixinStandardHelpOptions = true)
    void hold(@Mixin ConnectionOptions options, @Mixin GroupOption group) throws ClusterConnection.Failure {
        run(options, group, true);
    }

    @Command(
            description = {
                "Lets a newer schema and version come into force once the members have them.",
                "On hosts without --group: for every group."
            },
            mixinStandardHelpOptions = true)
    void release(@Mixin ConnectionOptions options, @Mixin GroupOption group) throws ClusterConnection.Failure {
        run(options, group, false);
    }

    private static void run(ConnectionOptions options, GroupOption group, boolean isHeld)
            throws ClusterConnection.Failure {
        String done = isHeld ? "upgrades are held" : "upgrades are released";
        try (ClusterConnection connection = options.connect()) {
            connection.requireMembers();
            if (group.name == null && connection.areHosts()) {
                connection.print(done + " in " + HostsStatus.count(callAllGroups(connection, isHeld), "group")
                        + (isHeld ? "; a group that is created later is not held" : ""));
                return;
            }
            RaftClient client = group.name == null ? connection.cluster() : connection.group(group.name);
            String failure = call(client, isHeld, connection.timeout).join();
            if (!failure.isEmpty()) {
                throw new ClusterConnection.Failure(failure);
            }
            connection.print(done);
        }
    }

    /** @return how many there are */
    private static int callAllGroups(ClusterConnection connection, boolean isHeld) throws ClusterConnection.Failure {
        RaftHostClient hosts = connection.client();
        List<RaftHost.Group> groups = connection.await(hosts.groups());
        List<String> failures = groups.stream()
                .gather(Gatherers.mapConcurrent(
                        GROUPS_IN_FLIGHT,
                        group -> hosts.group(group.name())
                                .thenCompose(client -> call(client, isHeld, connection.timeout))
                                .exceptionally(Throwable::getMessage)
                                .thenApply(failure -> failure.isEmpty() ? "" : group.name() + ": " + failure)
                                .join()))
                .filter(failure -> !failure.isEmpty())
                .toList();
        if (!failures.isEmpty()) {
            throw new ClusterConnection.Failure("it failed for " + failures.size() + " of " + groups.size()
                    + " groups; run it again\n"
                    + String.join("\n", failures.subList(0, Math.min(failures.size(), MAX_NAMED_FAILURES))));
        }
        return groups.size();
    }

    /** @return why it failed; empty if it did not */
    private static CompletableFuture<String> call(RaftClient client, boolean isHeld, Duration timeout) {
        return (isHeld ? client.holdUpgrade(timeout) : client.releaseUpgrade(timeout))
                .thenApply(outcome -> switch (outcome) {
                    case ClusterOutcome.Done _ -> "";
                    case ClusterOutcome.Refused refused -> "nothing was changed: " + ClusterCall.reason(refused.why());
                    case ClusterOutcome.Unknown _ -> "the outcome is unknown; it is safe to run it again";
                });
    }
}
