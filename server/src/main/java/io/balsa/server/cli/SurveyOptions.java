package io.balsa.server.cli;

import io.balsa.config.BalsaConfig;
import io.balsa.server.console.StillBusy;
import io.balsa.server.doctor.Doctor;
import io.balsa.server.host.HostsStatus;
import io.balsa.server.survey.ClusterReport;
import io.balsa.server.survey.Survey;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Which cluster is looked at, and how the answer is printed. */
final class SurveyOptions {
    private static final Duration HOST_PATIENCE = Duration.ofSeconds(10);

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--config",
            required = true,
            arity = "1..*",
            paramLabel = "FILE",
            description = "Configuration of a node that runs, or of several: one that answers names the others.")
    private List<Path> files = new ArrayList<>();

    @Option(
            names = "--output",
            paramLabel = "FORMAT",
            defaultValue = "table",
            description = "table or json (default: ${DEFAULT-VALUE}).")
    private ClusterCall.Output output = ClusterCall.Output.TABLE;

    @Option(
            names = "--hosts",
            description = "The members are hosts of many groups. Not needed on the machine of a host.")
    private boolean areHosts;

    @Mixin
    private TlsOptions tls = new TlsOptions();

    private List<BalsaConfig> nodes = List.of();

    /** Reads the files. @return a connection if they are those of hosts; null for nodes, which {@link #survey} asks */
    @Nullable
    HostConnection connectToHosts() {
        nodes = files.stream().map(NodeFile::load).toList();
        requireOneCluster();
        return areHosts || nodes.stream().anyMatch(NodeFile::isOfHost)
                ? new HostConnection(nodes, HOST_PATIENCE, spec.commandLine(), tls)
                : null;
    }

    /** Null when no host answers. A second look lets elections end that are under way. */
    @Nullable
    HostsStatus take(HostConnection hosts, boolean isFirst) {
        HostsStatus status = isFirst ? hosts.firstStatus() : hosts.status();
        if (isFirst
                && status != null
                && status.hosts().stream().anyMatch(host -> host.leaderless().count() > 0)) {
            LockSupport.parkNanos(nodes.getFirst().raft().electionTimeoutNs());
            status = hosts.status();
        }
        return status;
    }

    void explainSilence(HostConnection hosts) {
        spec.commandLine().getErr().println("balsa: " + hosts.silence());
        spec.commandLine().getErr().flush();
    }

    boolean isJson() {
        return output == ClusterCall.Output.JSON;
    }

    CommandSpec spec() {
        return spec;
    }

    /** After {@link #connectToHosts}. Made once, and asked as often as you like. */
    Survey survey() {
        Map<Integer, Doctor> doctors = new HashMap<>();
        nodes.forEach(config -> doctors.put(config.cluster().nodeId(), new Doctor(config)));
        return Survey.of(nodes, id -> {
                    Doctor doctor = doctors.get(id);
                    return doctor == null ? "" : doctor.shortageOfDisk();
                })
                .over(tls.forSockets(nodes.getFirst()));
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
        List<Integer> ids =
                nodes.stream().map(node -> node.cluster().nodeId()).distinct().toList();
        boolean namesAll = nodes.stream()
                .flatMap(node -> node.cluster().initialMembers().all().stream())
                .allMatch(member -> ids.contains(member.id()));
        err.println("balsa: no node answers where its file says"
                + (namesAll ? "" : "; name the files of others too: --config node1.conf node2.conf"));
        ids.forEach(id -> err.println("  node " + id + ": " + survey.whySilent(id)));
        err.println(
                "See the end of each node's log, and balsa doctor on its machine. A node that is embedded in another"
                        + " program has no Redis port: ask it with balsa member list. For hosts of many groups, add"
                        + " --hosts.");
        err.flush();
    }
}
