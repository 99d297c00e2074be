package io.balsa.cli.command;

import io.balsa.RaftClient;
import io.balsa.RaftHost;
import io.balsa.RaftHostClient;
import io.balsa.api.ClusterOutcome;
import io.balsa.api.Member;
import io.balsa.cli.command.ClusterConnection.Failure;
import io.balsa.cli.console.StillBusy;
import io.balsa.cli.console.Table;
import io.balsa.cli.survey.HostsStatus;
import io.balsa.cli.survey.NodeInfo;
import io.balsa.cli.survey.UpgradeNotes;
import io.balsa.internal.host.HostReport;
import io.balsa.internal.host.catalogue.CatalogueCalls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.json.JsonMapper;

/** {@code balsa group}: the groups of a cluster of hosts. */
@Command(
        name = "group",
        description = "Lists, creates, deletes or snapshots the groups of running hosts, also of embedded ones.",
        mixinStandardHelpOptions = true,
        subcommands = CommandLine.HelpCommand.class)
final class GroupCommand {
    /** Calls to the catalogue that are in flight together. */
    private static final int AT_ONCE = 256;

    private static final Duration LOOK = Duration.ofMillis(500);
    private static final Duration LAST_REPORT = Duration.ofSeconds(2);

    @Command(
            description = "Lists the groups. The first host of each is its preferred leader.",
            mixinStandardHelpOptions = true)
    void list(
            @Mixin ConnectionOptions call,
            @Option(
                            names = "--output",
                            paramLabel = "FORMAT",
                            defaultValue = "table",
                            description = "table or json (default: ${DEFAULT-VALUE}).")
                    ClusterCall.Output output)
            throws Failure {
        try (ClusterConnection hosts = call.connect()) {
            hosts.hosts();
            List<RaftHost.Group> groups = hosts.await(hosts.client().groups());
            hosts.print(
                    output == ClusterCall.Output.JSON ? new JsonMapper().writeValueAsString(groups) : table(groups));
        }
    }

    @Command(
            description =
                    "Creates groups, and waits until each has a leader. One that exists with this type stays as it is.",
            mixinStandardHelpOptions = true)
    void create(
            @Mixin ConnectionOptions call,
            @Option(
                            names = "--type",
                            required = true,
                            paramLabel = "TYPE",
                            description = "Selects the state machine; balsa host has kv.")
                    String type,
            @Option(
                            names = "--hosts",
                            split = ",",
                            paramLabel = "ID",
                            description = "The hosts of the replicas, preferred leader first (default: those with the"
                                    + " fewest).")
                    @Nullable
                    List<Integer> ids,
            @Parameters(paramLabel = "NAME", arity = "1..*", description = "Letters, digits and any of . _ : / -")
                    List<String> names)
            throws Failure {
        check("type", List.of(type));
        check("name", names);
        try (ClusterConnection hosts = call.connect()) {
            ClusterOutcome.Done present = hosts.hosts();
            List<RaftHost.Group> groups = createAll(hosts, names, type, ids);
            hosts.print(table(groups));
            for (RaftHost.Group group : groups) {
                awaitLeader(hosts, present, group);
            }
        }
    }

    private static List<RaftHost.Group> createAll(
            ClusterConnection hosts, List<String> names, String type, @Nullable List<Integer> ids) throws Failure {
        List<String> distinct = names.stream().distinct().toList();
        List<RaftHost.Group> groups = new ArrayList<>();
        for (int from = 0; from < distinct.size(); from += AT_ONCE) {
            List<CompletableFuture<RaftHost.Group>> calls = new ArrayList<>();
            for (String name : distinct.subList(from, Math.min(from + AT_ONCE, distinct.size()))) {
                RaftHostClient client = hosts.client();
                calls.add(ids == null ? client.createGroup(name, type) : client.createGroup(name, type, ids));
            }
            for (CompletableFuture<RaftHost.Group> call : calls) {
                groups.add(hosts.await(call));
            }
        }
        return groups;
    }

    /** Only the hosts know the types, so a wrong one shows as a stopped replica. */
    private static void awaitLeader(ClusterConnection hosts, ClusterOutcome.Done present, RaftHost.Group group)
            throws Failure {
        RaftClient client = hosts.await(hosts.client().group(group.name()));
        CompletableFuture<Boolean> isLed = client.members(hosts.timeout).thenApply(ClusterOutcome::isDone);
        while (!isLed.copy()
                .completeOnTimeout(false, LOOK.toMillis(), TimeUnit.MILLISECONDS)
                .join()) {
            for (int id : group.hosts()) {
                HostReport report = hosts.reportOf(present.membership().find(id));
                if (report != null && report.stopped().names().contains(group.name())) {
                    throw new Failure("group " + group.name() + " exists, but its replica on host " + id
                            + " has stopped; see that host's log for the cause. If the type " + group.type()
                            + " is wrong, delete the group");
                }
            }
            if (isLed.isDone() && !isLed.join()) {
                throw new Failure("group " + group.name() + " exists, but has no leader yet; a majority of the hosts "
                        + ids(group) + " must run and know the type " + group.type());
            }
        }
    }

    @Command(description = "Deletes groups and all their data, on every host.", mixinStandardHelpOptions = true)
    void delete(
            @Mixin ConnectionOptions call,
            @Option(names = "--if-exists", description = "Ignores groups that do not exist.") boolean mayBeMissing,
            @Parameters(paramLabel = "NAME", arity = "1..*", description = "As balsa group list shows it.")
                    List<String> names)
            throws Failure {
        check("name", names);
        try (ClusterConnection hosts = call.connect()) {
            hosts.hosts();
            if (!mayBeMissing) {
                requireAll(names, hosts.await(hosts.client().groups()));
            }
            for (String name : names.stream().distinct().toList()) {
                boolean existed = hosts.await(hosts.client().deleteGroup(name));
                hosts.print(existed ? "deleted group " + name : "there is no group " + name);
            }
        }
    }

    @Command(
            description = "Takes a snapshot of every group on every host, and waits until they are" + " written.",
            mixinStandardHelpOptions = true)
    void snapshot(@Mixin ConnectionOptions call) throws Failure {
        try (ClusterConnection hosts = call.connect()) {
            snapshotAll(hosts);
        }
    }

    static void snapshotAll(ClusterConnection hosts) throws Failure {
        List<Member> all = hosts.hosts().membership().all();
        long index = hosts.await(hosts.client().requestSnapshots(hosts.timeout));
        // The hosts give up after the timeout, and then say which groups are left.
        long deadlineNs = System.nanoTime() + hosts.timeout.plus(LAST_REPORT).toNanos();
        List<String> problems = new ArrayList<>();
        for (Member host : all) {
            HostReport report = awaitSnapshots(hosts, host, all, index, deadlineNs);
            if (report == null) {
                problems.add("host " + host.id() + " has not reported its snapshots; check that it is running");
            } else if (report.snapshots().failed().count() > 0) {
                problems.add("host " + host.id() + " has no new snapshot of "
                        + HostsStatus.names(report.snapshots().failed())
                        + whyNoSnapshots(report));
            } else {
                hosts.print("host " + host.id() + " has snapshots of " + HostsStatus.count(report.replicas(), "group")
                        + " and of the catalogue");
            }
        }
        if (!problems.isEmpty()) {
            throw new Failure(String.join("\n", problems));
        }
    }

    private static String whyNoSnapshots(HostReport report) {
        String upgrade = UpgradeNotes.ofDeferredSnapshots(new NodeInfo(report.values()));
        return "; each needs a leader and a state machine that takes snapshots, or a longer --timeout"
                + (upgrade.isEmpty() ? "" : "; " + upgrade + ". " + UpgradeNotes.BACKUP_WITHOUT_SNAPSHOT);
    }

    /** Null if the host is down, or has not finished in time. */
    private static @Nullable HostReport awaitSnapshots(
            ClusterConnection hosts, Member host, List<Member> all, long index, long deadlineNs) {
        try (StillBusy busy = hosts.busy("waiting for the snapshots of host " + host.id())) {
            while (true) {
                HostReport report = hosts.reportOf(host);
                if (report != null && report.snapshots().requestIndex() >= index) {
                    return report;
                }
                if (System.nanoTime() - deadlineNs >= 0 || (report == null && isDown(hosts, host, all))) {
                    return null;
                }
                LockSupport.parkNanos(LOOK.toNanos() / 10);
            }
        }
    }

    private static boolean isDown(ClusterConnection hosts, Member host, List<Member> all) {
        return all.stream().filter(other -> other.id() != host.id()).anyMatch(other -> {
            HostReport report = hosts.reportOf(other);
            return report != null && report.hostsDown().contains(host.id());
        });
    }

    private static void requireAll(List<String> names, List<RaftHost.Group> groups) {
        Set<String> known = groups.stream().map(RaftHost.Group::name).collect(Collectors.toSet());
        for (String name : names) {
            if (!known.contains(name)) {
                throw new UserError(
                        "there is no group " + name + ", so nothing was deleted; balsa group list shows the names");
            }
        }
    }

    private static void check(String what, List<String> texts) {
        try {
            texts.forEach(text -> CatalogueCalls.check(what, text));
        } catch (IllegalArgumentException e) {
            throw new UserError(e.getMessage(), e);
        }
    }

    private static String table(List<RaftHost.Group> groups) {
        Table table = new Table("id", "name", "type", "hosts");
        groups.forEach(group -> table.row(group.id(), group.name(), group.type(), ids(group)));
        return table.toString().stripTrailing();
    }

    private static String ids(RaftHost.Group group) {
        return group.hosts().stream().map(String::valueOf).collect(Collectors.joining(","));
    }
}
