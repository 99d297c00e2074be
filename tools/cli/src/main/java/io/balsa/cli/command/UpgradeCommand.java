package io.balsa.cli.command;

import io.balsa.RaftClient;
import io.balsa.RaftHost;
import io.balsa.RaftHostClient;
import io.balsa.api.ClusterOutcome;
import io.balsa.api.ClusterRefusal;
import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.cli.command.ClusterConnection.Failure;
import io.balsa.cli.survey.HostsStatus;
import io.balsa.cli.survey.StatusProbe;
import io.balsa.cli.survey.UpgradeState;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code balsa upgrade}: the operator's hold on a newer schema or version of the state machine. */
@Command(
        name = "upgrade",
        description =
                "Holds back or releases a newer schema or version of the state machine, and the cluster's version.",
        mixinStandardHelpOptions = true,
        subcommands = CommandLine.HelpCommand.class)
final class UpgradeCommand {
    private static final int GROUPS_IN_FLIGHT = 64;
    private static final int MAX_NAMED_FAILURES = 10;
    private static final Duration SETTLING = Duration.ofSeconds(5);
    private static final Duration REPEAT = Duration.ofMillis(50);

    @Command(
            description = {
                "Keeps the present schema, version and cluster version in force, so that members can be rolled back.",
                "Prints what is in force, and how that limits a rollback.",
                "On hosts without --group: for every group that exists now."
            },
            mixinStandardHelpOptions = true)
    void hold(@Mixin ConnectionOptions options, @Mixin GroupOption group) throws Failure {
        run(options, group, true);
    }

    @Command(
            description = {
                "Lets a newer schema, version and cluster version come into force once the members have them.",
                "Prints what is in force, and which members are awaited.",
                "On hosts without --group: for every group."
            },
            mixinStandardHelpOptions = true)
    void release(@Mixin ConnectionOptions options, @Mixin GroupOption group) throws Failure {
        run(options, group, false);
    }

    private static void run(ConnectionOptions options, GroupOption group, boolean isHeld) throws Failure {
        try (ClusterConnection connection = options.connect()) {
            ClusterOutcome.Done cluster = connection.requireMembers();
            if (group.name != null) {
                RaftClient client = connection.group(group.name);
                int groupId = connection.findGroup(group.name).id();
                runOnOne(connection, client, cluster.membership(), groupId, isHeld);
            } else if (connection.areHosts()) {
                runOnAllGroups(connection, isHeld);
            } else {
                runOnOne(connection, connection.cluster(), cluster.membership(), 0, isHeld);
            }
        }
    }

    /** @param groupId of a group of hosts; 0 for nodes */
    private static void runOnOne(
            ClusterConnection connection, RaftClient client, Membership members, int groupId, boolean isHeld)
            throws Failure {
        if (!(client.members(connection.timeout).join() instanceof ClusterOutcome.Done present)) {
            throw new Failure("nothing was changed: " + RefusalText.of(ClusterRefusal.NOT_ASKED));
        }
        Member leader = members.find(present.leaderId());
        try (StatusProbe probe = leader == null ? null : connection.probe(leader.address(), groupId)) {
            Supplier<UpgradeState> state = () -> new UpgradeState(
                    Stream.ofNullable(probe == null ? null : probe.ask(groupId).info())
                            .toList());
            boolean isUnchanged = state.get().isEverywhere(isHeld);
            String failure = call(client, isHeld, connection.timeout).join();
            if (!failure.isEmpty()) {
                throw new Failure(failure);
            }
            connection.print(headline(isHeld, isUnchanged, ""));
            await(state, isHeld).describe(isHeld).forEach(connection::print);
        }
    }

    private static void runOnAllGroups(ClusterConnection connection, boolean isHeld) throws Failure {
        Supplier<UpgradeState> state = () -> new UpgradeState(connection.hostValues());
        boolean isUnchanged = state.get().isEverywhere(isHeld);
        int groups = callAllGroups(connection, isHeld);
        connection.print(headline(isHeld, isUnchanged, " in " + HostsStatus.count(groups, "group"))
                + (isHeld ? "; a group that is created later is not held" : ""));
        if (groups > 0) {
            await(state, isHeld).describe(isHeld).forEach(connection::print);
        }
    }

    /** The request is sent even if it seems to change nothing, because a status is not a linearizable read. */
    private static String headline(boolean isHeld, boolean isUnchanged, String scope) {
        if (isUnchanged) {
            return (isHeld ? "upgrades are held already" : "there was no hold") + scope + ", so nothing was changed";
        }
        return (isHeld ? "upgrades are held" : "upgrades are released") + scope;
    }

    /** A release comes into force a moment after the hold has ended. */
    private static UpgradeState await(Supplier<UpgradeState> state, boolean isHeld) {
        long deadlineNs = System.nanoTime() + SETTLING.toNanos();
        UpgradeState now = state.get();
        while (!now.isSettled(isHeld) && System.nanoTime() - deadlineNs < 0) {
            LockSupport.parkNanos(REPEAT.toNanos());
            now = state.get();
        }
        return now;
    }

    /** @return how many there are */
    private static int callAllGroups(ClusterConnection connection, boolean isHeld) throws Failure {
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
            throw new Failure("it failed for " + failures.size() + " of " + groups.size()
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
                    case ClusterOutcome.Refused refused -> "nothing was changed: " + RefusalText.of(refused.why());
                    case ClusterOutcome.Unknown _ -> "the outcome is unknown; it is safe to run it again";
                });
    }
}
