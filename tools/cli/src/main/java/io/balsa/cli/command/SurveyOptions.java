package io.balsa.cli.command;

import io.balsa.cli.console.StillBusy;
import io.balsa.cli.doctor.Doctor;
import io.balsa.cli.survey.ClusterReport;
import io.balsa.cli.survey.HostsStatus;
import io.balsa.cli.survey.Inquiry;
import io.balsa.cli.survey.NodeInfo;
import io.balsa.cli.survey.RaftPorts;
import io.balsa.cli.survey.Survey;
import io.balsa.config.BalsaConfig;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Which cluster is looked at, and how the answer is printed. */
final class SurveyOptions implements AutoCloseable {
    private static final Duration HOST_PATIENCE = Duration.ofSeconds(10);

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--config",
            arity = "1..*",
            paramLabel = "FILE",
            description = "Configuration of one or more running nodes. The other members are discovered from any that"
                    + " answers.")
    private List<Path> files = new ArrayList<>();

    @Mixin
    private AddressOption address = new AddressOption();

    @Option(
            names = "--output",
            paramLabel = "FORMAT",
            defaultValue = "table",
            description = "table or json (default: ${DEFAULT-VALUE}).")
    private ClusterCall.Output output = ClusterCall.Output.TABLE;

    @Option(names = "--hosts", description = "The members are hosts of many groups. Usually that is detected.")
    private boolean areHosts;

    @Mixin
    private TlsOptions tls = new TlsOptions();

    private List<BalsaConfig> nodes = List.of();

    /** Null until the files are read, and if they are known to be those of hosts. */
    private @Nullable RaftPorts raftPorts;

    /**
     * Reads the files.
     *
     * @return a connection if the members are hosts; null for nodes, which {@link #survey} asks
     * @throws ClusterConnection.Failure if there are only addresses, and nobody answers there
     */
    @Nullable
    ClusterConnection connectToHosts() throws ClusterConnection.Failure {
        List<BalsaConfig> loaded = files.stream().map(NodeFile::load).toList();
        nodes = address.applyTo(loaded);
        requireOneCluster();
        if (!address.isGiven()) {
            nodes = nodes.stream()
                    .map(node -> new DrillFile(node, tls).withoutOriginal())
                    .toList();
        }
        requireNoOriginal(loaded);
        boolean isOfHosts = areHosts || (!address.isGiven() && nodes.stream().anyMatch(NodeFile::isOfHost));
        if (files.isEmpty() || !isOfHosts) {
            isOfHosts |= findsHost();
        }
        return isOfHosts
                ? new ClusterConnection(
                        nodes.getFirst(),
                        AddressOption.addressesOf(nodes),
                        false,
                        HOST_PATIENCE,
                        spec.commandLine(),
                        tls)
                : null;
    }

    /** A script that checks a drill must not pass on the health of the original. */
    private void requireNoOriginal(List<BalsaConfig> loaded) throws ClusterConnection.Failure {
        try {
            for (int i = 0; i < loaded.size(); i++) {
                // --address replaces the file's own member.
                new DrillFile(loaded.get(i), tls).requireNoOriginal(AddressOption.addressesOf(List.of(nodes.get(i))));
            }
        } catch (DrillFile.Failure e) {
            throw new ClusterConnection.Failure(String.valueOf(e.getMessage()));
        }
    }

    /** Connects to the Raft ports. Without a file, that also reveals the cluster's name. */
    private boolean findsHost() throws ClusterConnection.Failure {
        BalsaConfig first = nodes.getFirst();
        String cluster = files.isEmpty() ? "" : first.cluster().name();
        List<String> addresses = AddressOption.addressesOf(nodes);
        RaftPorts ports =
                new RaftPorts(tls.transport(first), cluster, first.cluster().groupId());
        raftPorts = ports;
        if (!files.isEmpty()) {
            return ports.identify(addresses).stream()
                    .map(Inquiry::info)
                    .anyMatch(info -> info != null && info.isOf(cluster) && RaftPorts.isHost(info));
        }
        NodeInfo node = AddressOption.identify(ports, addresses);
        nodes = List.of(AddressOption.named(first, node));
        return RaftPorts.isHost(node);
    }

    /** Null when no host answers. A second look lets elections end that are under way. */
    @Nullable
    HostsStatus take(ClusterConnection hosts, boolean isFirst) {
        HostsStatus status = isFirst ? hosts.firstStatus() : hosts.status();
        if (isFirst
                && status != null
                && status.hosts().stream().anyMatch(host -> host.leaderless().count() > 0)) {
            LockSupport.parkNanos(nodes.getFirst().raft().electionTimeoutNs());
            status = hosts.status();
        }
        return status;
    }

    void explainSilence(ClusterConnection hosts) {
        spec.commandLine().getErr().println("balsa: " + hosts.silence());
        spec.commandLine().getErr().flush();
    }

    boolean hasFiles() {
        return !address.isGiven();
    }

    boolean isJson() {
        return output == ClusterCall.Output.JSON;
    }

    CommandSpec spec() {
        return spec;
    }

    /** After {@link #connectToHosts}. Made once, and asked as often as you like. */
    Survey survey() {
        return new Survey(nodes, this::shortageOfDisk, Objects.requireNonNull(raftPorts));
    }

    private String shortageOfDisk(int id) {
        return nodes.stream()
                .filter(node -> !address.isGiven() && node.cluster().nodeId() == id)
                .findFirst()
                .map(node -> new Doctor(node).shortageOfDisk())
                .orElse("");
    }

    private void requireOneCluster() {
        String first = nodes.getFirst().cluster().name();
        for (int i = 1; i < nodes.size(); i++) {
            String name = nodes.get(i).cluster().name();
            if (!name.equals(first)) {
                throw new UserError(files.getFirst() + " is of the cluster " + first + ", " + files.get(i) + " of "
                        + name + "; name the files of one cluster");
            }
        }
    }

    /** Null when no member answers; {@link #explainSilence} then says why. */
    @Nullable
    ClusterReport take(Survey survey) {
        try (StillBusy busy = new StillBusy(spec.commandLine().getErr(), "asking the members")) {
            return survey.take();
        }
    }

    /** Prints what is known of the node of each file. */
    void explainSilence(Survey survey) {
        PrintWriter err = spec.commandLine().getErr();
        err.println(
                "balsa: no node of the cluster " + nodes.getFirst().cluster().name() + " reports on its Raft port");
        survey.whySilent().forEach(line -> err.println("  " + line));
        err.println(AddressOption.SILENCE_ADVICE);
        err.flush();
    }

    @Override
    public void close() {
        if (raftPorts != null) {
            raftPorts.close();
        }
    }
}
