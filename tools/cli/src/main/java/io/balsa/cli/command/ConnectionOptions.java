package io.balsa.cli.command;

import io.balsa.api.Member;
import io.balsa.cli.survey.NodeInfo;
import io.balsa.cli.survey.RaftPorts;
import io.balsa.config.BalsaConfig;
import io.balsa.config.ClusterConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options of the commands that call a running cluster of nodes or hosts. */
final class ConnectionOptions {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "Configuration of any node or host of the cluster (HOCON).")
    private @Nullable Path file;

    @Mixin
    private AddressOption address = new AddressOption();

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            defaultValue = "60",
            description = "How long to wait for an answer, or for progress (default: ${DEFAULT-VALUE}).")
    private int timeoutSeconds = 60;

    @Mixin
    private TlsOptions tls = new TlsOptions();

    private String defaultSettings = "";
    private @Nullable BalsaConfig config;
    private boolean areHosts;
    private @Nullable List<String> callable;

    boolean hasFile() {
        return file != null;
    }

    @Nullable
    Path file() {
        return file;
    }

    boolean hasAddress() {
        return address.isGiven();
    }

    /** For a command without a file that knows a member by other means. The options override both values. */
    void defaultTo(String member, String settings) {
        address.defaultTo(member);
        defaultSettings = settings;
    }

    Duration timeout() {
        return Duration.ofSeconds(timeoutSeconds);
    }

    /** Of the file, or of the cluster that answers at the addresses. */
    BalsaConfig config() throws ClusterConnection.Failure {
        if (config == null) {
            config = find();
        }
        return config;
    }

    private BalsaConfig find() throws ClusterConnection.Failure {
        Given.requirePositive("--timeout", timeoutSeconds);
        BalsaConfig given =
                address.load(file == null ? List.of() : List.of(file)).getFirst();
        if (file != null) {
            areHosts = NodeFile.isOfHost(given);
            return given;
        }
        given = given.with(defaultSettings);
        try (RaftPorts ports = new RaftPorts(tls.transport(given), "", 0)) {
            NodeInfo member = AddressOption.identify(ports, AddressOption.addressesOf(List.of(given)));
            areHosts = RaftPorts.isHost(member);
            return AddressOption.named(given, member);
        }
    }

    /** The addresses that were given, or else that of the file's own node or host. */
    List<String> namedMembers() throws ClusterConnection.Failure {
        ClusterConfig cluster = config().cluster();
        List<String> named = cluster.initialMembers().all().stream()
                .filter(member -> address.isGiven() || member.id() == cluster.nodeId())
                .map(Member::address)
                .toList();
        for (String member : named) {
            if (!callable().contains(member)) {
                throw new ClusterConnection.Failure(
                        "nothing was changed: this is the file of a drill, which does not answer at " + member);
            }
        }
        return named;
    }

    private List<String> callable() throws ClusterConnection.Failure {
        if (callable == null) {
            List<String> all = AddressOption.addressesOf(List.of(config()));
            try {
                // --address replaces the file's own member.
                callable = file == null
                        ? all
                        : new DrillFile(address.isGiven() ? NodeFile.load(file) : config(), tls).confine(all);
            } catch (DrillFile.Failure e) {
                throw new ClusterConnection.Failure(String.valueOf(e.getMessage()));
            }
        }
        return callable;
    }

    ClusterConnection connect() throws ClusterConnection.Failure {
        return new ClusterConnection(config(), callable(), areHosts, timeout(), spec.commandLine(), tls);
    }
}
