package io.balsa.cli.command;

import io.balsa.RaftHost;
import io.balsa.api.ClusterOutcome;
import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.cli.command.ClusterConnection.Failure;
import io.balsa.cli.console.StillBusy;
import io.balsa.cli.survey.StatusProbe;
import io.balsa.internal.host.catalogue.Catalogue;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code balsa dispute}: ends a dispute in a running cluster. */
@Command(
        name = "dispute",
        description = "Ends a dispute between replicas whose states differ.",
        mixinStandardHelpOptions = true,
        subcommands = CommandLine.HelpCommand.class)
final class DisputeCommand {
    @Command(
            description = {
                "Names the member whose state is right, and waits until the others have fetched it.",
                "They keep their own states as *.diverged. A member that is down does so when it returns.",
                "For hosts, --group selects the group. Without it, the dispute is that of the catalogue."
            },
            mixinStandardHelpOptions = true)
    int resolve(
            @Parameters(paramLabel = "ID", description = "The node or host whose state is right.") int id,
            @Mixin ConnectionOptions options,
            @Mixin GroupOption group)
            throws Failure {
        try (ClusterConnection connection = options.connect()) {
            if (group.name != null) {
                resolveInGroup(connection, group.name, id);
            } else {
                List<Member> members = connection.requireMembers().membership().all();
                int groupId = connection.areHosts()
                        ? Catalogue.GROUP_ID
                        : options.config().cluster().groupId();
                resolveAmong(connection, members, groupId, id);
            }
        }
        return ExitCode.OK;
    }

    private static void resolveInGroup(ClusterConnection connection, String name, int id) throws Failure {
        List<Member> hosts = connection.hosts().membership().all();
        RaftHost.Group group = connection.findGroup(name);
        if (!(connection.group(name).members(connection.timeout).join() instanceof ClusterOutcome.Done done)) {
            throw new Failure(
                    "nothing was changed: group " + name + " has no leader; a majority of its hosts must run");
        }
        Membership replicas = done.membership();
        resolveAmong(
                connection,
                hosts.stream().filter(host -> replicas.find(host.id()) != null).toList(),
                group.id(),
                id);
    }

    private static void resolveAmong(ClusterConnection connection, List<Member> members, int groupId, int id)
            throws Failure {
        List<Integer> ids = members.stream().map(Member::id).sorted().toList();
        if (!ids.contains(id)) {
            throw new UserError("no member has the id " + id + "; name one of " + ids);
        }
        Map<Integer, StatusProbe> probes = new TreeMap<>();
        try (StillBusy busy = connection.busy("ending the dispute")) {
            members.forEach(member -> probes.put(member.id(), connection.probe(member.address(), groupId)));
            String hint =
                    groupId == Catalogue.GROUP_ID ? ". This concerns the catalogue; for a group, add --group" : "";
            new DisputeCall(connection, probes, id, hint).run();
        } finally {
            probes.values().forEach(StatusProbe::close);
        }
    }
}
