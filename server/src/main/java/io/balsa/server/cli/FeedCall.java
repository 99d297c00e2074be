package io.balsa.server.cli;

import io.balsa.RaftClient;
import io.balsa.api.ClusterOutcome;
import io.balsa.api.ClusterRefusal;
import io.balsa.api.CommandFeed.FeedException;
import io.balsa.config.BalsaConfig;
import io.balsa.config.ClusterConfig;
import io.balsa.server.cli.HostConnection.Failure;
import io.balsa.server.cluster.NodeInfo;
import io.balsa.server.console.StillBusy;
import io.balsa.server.survey.RaftPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Connects the commands about the feed to a cluster of nodes, or to one group of hosts. */
final class FeedCall {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "Configuration of any node or host of the cluster (HOCON).")
    private @Nullable Path file;

    @Mixin
    private AddressOption address = new AddressOption();

    @Option(names = "--group", paramLabel = "NAME", description = "The group, in a cluster of hosts.")
    private @Nullable String group;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            defaultValue = "60",
            description = "How long to wait for a leader (default: ${DEFAULT-VALUE}).")
    private int timeoutSeconds = 60;

    @Mixin
    private TlsOptions tls = new TlsOptions();

    @FunctionalInterface
    interface Use {
        void of(RaftClient client) throws IOException, Failure;
    }

    Duration timeout() {
        return Duration.ofSeconds(timeoutSeconds);
    }

    BalsaConfig config() throws Failure {
        Given.requirePositive("--timeout", timeoutSeconds);
        BalsaConfig config =
                address.load(file == null ? List.of() : List.of(file)).getFirst();
        if (file != null) {
            checkGroup(NodeFile.isOfHost(config));
            return config;
        }
        try (RaftPorts ports = new RaftPorts(tls.transport(config), "", 0)) {
            NodeInfo node = AddressOption.identify(ports, AddressOption.addressesOf(List.of(config)));
            checkGroup(RaftPorts.isHost(node));
            return AddressOption.named(config, node);
        }
    }

    private void checkGroup(boolean isOfHosts) {
        if (isOfHosts != (group != null)) {
            throw new UserError(
                    isOfHosts
                            ? "this is a cluster of hosts; name a group with --group"
                            : "this is a cluster of nodes, which has no groups; leave out --group");
        }
    }

    void run(BalsaConfig config, Use use) throws IOException, Failure {
        try {
            if (group == null) {
                onNodes(config, use);
            } else {
                try (HostConnection hosts = new HostConnection(List.of(config), timeout(), spec.commandLine(), tls)) {
                    hosts.hosts();
                    use.of(hosts.client.group(group).join());
                }
            }
        } catch (FeedException e) {
            throw new Failure(String.valueOf(e.getMessage()));
        } catch (CompletionException e) {
            throw new Failure(String.valueOf((e.getCause() == null ? e : e.getCause()).getMessage()));
        }
    }

    private void onNodes(BalsaConfig config, Use use) throws IOException, Failure {
        ClusterConfig cluster = config.cluster();
        List<String> addresses = AddressOption.addressesOf(List.of(config));
        try (RaftClient client = RaftClient.builder(addresses)
                .cluster(cluster.name())
                .group(cluster.groupId())
                .closeTimeout(Duration.ofSeconds(1))
                .transport(tls.transport(config))
                .start()) {
            // A feed waits for a cluster without end, and would never show that the file names none.
            try (StillBusy busy = new StillBusy(spec.commandLine().getErr(), "asking the cluster")) {
                ClusterOutcome answer = client.members(timeout()).join();
                if (!answer.isDone()) {
                    throw new Failure(ClusterCall.reason(
                            answer instanceof ClusterOutcome.Refused refused
                                    ? refused.why()
                                    : ClusterRefusal.NOT_ASKED));
                }
            }
            use.of(client);
        }
    }
}
