package io.balsa.cli.command;

import io.balsa.RaftClient;
import io.balsa.api.ClusterOutcome;
import io.balsa.api.ClusterRefusal;
import io.balsa.api.Member;
import io.balsa.api.MembershipChange;
import io.balsa.cli.survey.HostsStatus;
import io.balsa.config.Address;
import io.balsa.internal.host.HostReport;
import io.balsa.internal.host.HostValues;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code balsa member}: who is a member of a running cluster. */
@Command(
        name = "member",
        description = {
            "Lists or changes the members of a running cluster.",
            "Each change is atomic. New members must already be running: they receive",
            "the log before they vote."
        },
        mixinStandardHelpOptions = true,
        subcommands = CommandLine.HelpCommand.class)
final class MemberCommand {
    private static final String MEMBER = "ID=HOST:PORT";
    private static final int HIGHEST_PRIORITY = 1000;
    private static final MembershipChange NOTHING = MembershipChange.from(0);

    @Command(description = "Lists the members.", mixinStandardHelpOptions = true)
    int list(@Mixin ClusterCall cluster, @Mixin GroupOption group) {
        return cluster.run(group, caller -> caller.members(cluster.timeout()), "run the command again");
    }

    @Command(description = "Adds members, or changes the addresses of existing ones.", mixinStandardHelpOptions = true)
    int add(
            @Mixin ClusterCall cluster,
            @Mixin From from,
            @Option(
                            names = "--priority",
                            paramLabel = "N",
                            defaultValue = "" + Member.DEFAULT_PRIORITY,
                            description = "Election priority, 0 to 1000; a higher one is preferred as leader (default:"
                                    + " ${DEFAULT-VALUE}).")
                    int priority,
            @Option(
                            names = "--learner",
                            description =
                                    "Adds learners, which receive the log but do not vote until they are promoted.")
                    boolean areLearners,
            @Parameters(
                            paramLabel = MEMBER,
                            arity = "1..*",
                            description = "Each member's id, and the address at which the others reach it.")
                    List<String> members) {
        Given.requireWithin("--priority", priority, 0, HIGHEST_PRIORITY);
        MembershipChange named = put(NOTHING, members, priority);
        return change(
                cluster,
                from,
                areLearners
                        ? new MembershipChange(0, List.of(), List.of(), named.members(), List.of(), List.of())
                        : named);
    }

    @Command(description = "Promotes learners to voters, once they have caught up.", mixinStandardHelpOptions = true)
    int promote(
            @Mixin ClusterCall cluster,
            @Mixin From from,
            @Parameters(paramLabel = "ID", arity = "1..*", description = "The learners to promote.") int[] ids) {
        return change(cluster, from, naming(NOTHING::promote, ids));
    }

    @Command(
            description = {
                "Demotes voters to learners, which keep their ids and data.",
                "A demoted leader hands over. On hosts, this changes only the catalogue."
            },
            mixinStandardHelpOptions = true)
    int demote(
            @Mixin ClusterCall cluster,
            @Mixin From from,
            @Parameters(paramLabel = "ID", arity = "1..*", description = "The voters to demote.") int[] ids) {
        List<Integer> demoted = naming(NOTHING::demote, ids).demoted();
        return cluster.change(
                (connection, present) -> changeVoters(connection, from, change -> change.demote(present, demoted)),
                VoterChange.WHEN_UNKNOWN);
    }

    @Command(
            name = "switch",
            description = {
                "Makes these members the voters, and all other voters learners.",
                "This is a planned switch of sites: one atomic change, which loses nothing.",
                "It returns when one of the new voters leads, and is safe to repeat."
            },
            mixinStandardHelpOptions = true)
    int switchTo(
            @Mixin ClusterCall cluster,
            @Mixin From from,
            @Option(names = "--fewer-voters", description = "Allows a switch to fewer voters than there are now.")
                    boolean allowsFewer,
            @Parameters(paramLabel = "ID", arity = "1..*", description = "All members that are to vote.") int[] ids) {
        List<Integer> voters = naming(NOTHING::promote, ids).promoted();
        ClusterCall.Call call = (connection, present) -> {
            if (connection.areHosts()) {
                throw new UserError("this is a cluster of hosts, which has no standby site to switch to; use balsa host"
                        + " evacuate or replace, which move replicas");
            }
            return changeVoters(connection, from, change -> change.switchTo(present, voters, allowsFewer));
        };
        return cluster.change(call, VoterChange.WHEN_UNKNOWN);
    }

    @Command(
            description = "Removes members, whose nodes then exit. Their ids are never used again.",
            mixinStandardHelpOptions = true)
    int remove(
            @Mixin ClusterCall cluster,
            @Mixin From from,
            @Parameters(paramLabel = "ID", arity = "1..*", description = "The id of a member to remove.") int[] ids) {
        return change(cluster, from, naming(NOTHING::remove, ids));
    }

    @Command(description = "Replaces one member by another.", mixinStandardHelpOptions = true)
    int replace(
            @Mixin ClusterCall cluster,
            @Mixin From from,
            @Parameters(index = "0", paramLabel = "ID", description = "The id of a member to remove.") int id,
            @Parameters(
                            index = "1",
                            paramLabel = MEMBER,
                            description = "The new member, with an id that was never used.")
                    String member) {
        return change(cluster, from, put(naming(NOTHING::remove, id), List.of(member), Member.DEFAULT_PRIORITY));
    }

    @Command(
            description = {
                "Readmits a member whose data directory is empty or an older copy.",
                "Its node or host must be running. Its earlier directories are rejected from then on."
            },
            mixinStandardHelpOptions = true)
    int readmit(
            @Mixin ClusterCall cluster,
            @Parameters(paramLabel = "ID", description = "The member that lost its data.") int id) {
        Given.requirePositive("the ID of a member", id);
        return cluster.run(
                (connection, present) -> connection.areHosts()
                        ? readmitHost(connection, present.membership().find(id), cluster.isTable())
                        : connection.cluster().readmit(id, cluster.timeout()).join(),
                "run the command again");
    }

    /** Waits until the host votes in all its groups. */
    private static ClusterOutcome readmitHost(ClusterConnection hosts, @Nullable Member host, boolean showsProgress)
            throws ClusterConnection.Failure {
        if (host == null) {
            return new ClusterOutcome.Refused(ClusterRefusal.UNKNOWN_MEMBER);
        }
        HostReport report = hosts.client()
                .report(host.address(), hosts.timeout)
                .exceptionally(silent -> null)
                .join();
        if (report == null) {
            return new ClusterOutcome.Refused(ClusterRefusal.SILENT_MEMBER);
        }
        ClusterOutcome outcome =
                hosts.client().readmitHost(host.id(), hosts.timeout).join();
        Progress progress = new Progress(hosts, showsProgress);
        while (outcome.isDone()) {
            report = hosts.reportOf(host);
            HostReport.Groups left =
                    report == null ? null : HostReport.Groups.in(report.values(), HostValues.READMITTING);
            if (left == null || left.names().equals(List.of("catalogue"))) {
                progress.pause("host " + host.id() + " has not confirmed yet that it has the catalogue");
            } else if (left.count() > 0) {
                String state = HostsStatus.count(left.count(), "group") + " still to readmit host " + host.id();
                progress.pause(
                        left.count(),
                        state,
                        state + ": " + HostsStatus.names(left)
                                + "\nEach needs a leader, and a majority without that host.");
            } else {
                break;
            }
        }
        return outcome;
    }

    private static int change(ClusterCall cluster, From from, MembershipChange wanted) {
        ClusterCall.Call call = (connection, present) -> {
            long index = from.index < 0 ? present.index() : from.index;
            var change = new MembershipChange(
                    index, wanted.members(), wanted.removed(), wanted.learners(), wanted.promoted(), List.of());
            return nodes(connection).changeMembers(change, cluster.timeout()).join();
        };
        return cluster.change(call, ClusterCall.SEE_MEMBER_LIST);
    }

    private interface VoterCall {
        ClusterOutcome on(VoterChange change) throws VoterChange.Failure;
    }

    private static ClusterOutcome changeVoters(ClusterConnection connection, From from, VoterCall call)
            throws ClusterConnection.Failure {
        try {
            return call.on(new VoterChange(connection.cluster(), connection.timeout, from.index));
        } catch (VoterChange.Failure e) {
            throw new ClusterConnection.Failure(String.valueOf(e.getMessage()));
        }
    }

    private static RaftClient nodes(ClusterConnection connection) {
        if (connection.areHosts()) {
            throw new UserError(
                    "this is a cluster of hosts; use balsa host add, replace or remove, which move replicas too");
        }
        return connection.cluster();
    }

    private static MembershipChange naming(Function<int[], MembershipChange> change, int... ids) {
        for (int id : ids) {
            Given.requirePositive("the ID of a member", id);
        }
        try {
            return change.apply(ids);
        } catch (IllegalArgumentException e) {
            throw new UserError("name each member once", e);
        }
    }

    /** From {@code ID=HOST:PORT}, with the default priority. */
    static Member member(String text) {
        return put(NOTHING, List.of(text), Member.DEFAULT_PRIORITY).members().getFirst();
    }

    private static MembershipChange put(MembershipChange change, List<String> members, int priority) {
        MembershipChange all = change;
        for (String text : members) {
            int equals = text.indexOf('=');
            try {
                int id = Integer.parseInt(text.substring(0, Math.max(equals, 0)));
                String address = text.substring(equals + 1);
                Address.parse(address);
                all = all.put(new Member(id, address, priority));
            } catch (IllegalArgumentException e) {
                throw new UserError(
                        text + " is not a valid member: write " + MEMBER + ", such as 4=10.0.0.4:9001, each id once",
                        e);
            }
        }
        return all;
    }

    /** Which configuration a change starts from. */
    static final class From {
        @Spec(Spec.Target.MIXEE)
        private CommandSpec spec = CommandSpec.create();

        private long index = -1;

        @Option(
                names = "--from",
                paramLabel = "INDEX",
                defaultValue = "-1",
                description = "Refuses the change unless the membership still has this index, as printed by list.")
        void index(long given) {
            if (given < -1) {
                throw new CommandLine.ParameterException(
                        spec.commandLine(), "--from is an index that balsa member list prints, not " + given);
            }
            index = given;
        }
    }
}
