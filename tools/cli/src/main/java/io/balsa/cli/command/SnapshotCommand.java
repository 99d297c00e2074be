package io.balsa.cli.command;

import io.balsa.RaftHost;
import io.balsa.cli.command.ClusterConnection.Failure;
import io.balsa.cli.console.StillBusy;
import io.balsa.cli.survey.Inquiry;
import io.balsa.cli.survey.NodeInfo;
import io.balsa.cli.survey.RaftPorts;
import io.balsa.cli.survey.StatusProbe;
import java.time.Duration;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;

/** {@code balsa snapshot}: has a running node, or a host's replica, take a snapshot. */
@Command(
        name = "snapshot",
        description = {
            "Has a running node take a snapshot, and waits until it is durable.",
            "It asks the node of --config, or each of --address, and needs no leader.",
            "For hosts, --group selects that host's replica. Without it, this is balsa group snapshot."
        },
        mixinStandardHelpOptions = true)
final class SnapshotCommand implements Callable<Integer> {
    private static final Duration REPEAT = Duration.ofMillis(50);

    @Mixin
    private ConnectionOptions options = new ConnectionOptions();

    @Mixin
    private GroupOption group = new GroupOption();

    @Override
    public Integer call() throws Failure {
        try (ClusterConnection connection = options.connect()) {
            for (String address : options.namedMembers()) {
                NodeInfo member = identify(connection, address);
                if (RaftPorts.isHost(member) && group.name == null) {
                    GroupCommand.snapshotAll(connection);
                    break;
                }
                long index = take(connection, address, groupOf(connection, member));
                connection.print((RaftPorts.isHost(member) ? "host " : "node ") + member.number("node_id") + " at "
                        + address + " has a snapshot" + (group.name == null ? "" : " of group " + group.name)
                        + " up to index " + index);
            }
        }
        return ExitCode.OK;
    }

    private NodeInfo identify(ClusterConnection connection, String address) throws Failure {
        String cluster = options.config().cluster().name();
        try (StatusProbe probe =
                connection.probe(address, options.config().cluster().groupId())) {
            Inquiry inquiry = probe.ask();
            NodeInfo member = inquiry.info();
            if (member == null) {
                throw new Failure(address
                        + (inquiry.refusal().isEmpty()
                                ? " does not answer. " + AddressOption.SILENCE_ADVICE
                                : ": " + inquiry.refusal()));
            }
            if (!member.isOf(cluster)) {
                throw new UserError(address + " belongs to the cluster " + member.text("cluster_name") + ", not to "
                        + cluster + "; check the address");
            }
            return member;
        }
    }

    private int groupOf(ClusterConnection connection, NodeInfo member) throws Failure {
        if (!RaftPorts.isHost(member)) {
            if (group.name != null) {
                throw new UserError("this is a node of a single group, not a host; leave out --group");
            }
            return (int) member.number("group_id");
        }
        int host = (int) member.number("node_id");
        connection.hosts();
        RaftHost.Group found = connection.findGroup(Objects.requireNonNull(group.name));
        if (!found.hosts().contains(host)) {
            throw new UserError(
                    "host " + host + " has no replica of group " + group.name + "; ask one of " + found.hosts());
        }
        return found.id();
    }

    /** @return the index of the snapshot */
    private static long take(ClusterConnection connection, String address, int groupId) throws Failure {
        long deadlineNs = System.nanoTime() + connection.timeout.toNanos();
        try (StatusProbe probe = connection.probe(address, groupId);
                StillBusy busy = connection.busy("waiting for the snapshot")) {
            SnapshotCall call = new SnapshotCall(probe, address, groupId);
            do {
                OptionalLong index = call.poll();
                if (index.isPresent()) {
                    return index.getAsLong();
                }
                LockSupport.parkNanos(REPEAT.toNanos());
            } while (System.nanoTime() - deadlineNs < 0);
            throw call.timedOut();
        }
    }
}
