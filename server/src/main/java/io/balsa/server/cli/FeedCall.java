package io.balsa.server.cli;

import io.balsa.RaftClient;
import io.balsa.api.ClusterOutcome;
import io.balsa.api.ClusterRefusal;
import io.balsa.api.CommandFeed.FeedException;
import io.balsa.api.Member;
import io.balsa.config.BalsaConfig;
import io.balsa.config.ClusterConfig;
import io.balsa.server.cli.HostConnection.Failure;
import io.balsa.server.console.StillBusy;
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
            required = true,
            paramLabel = "FILE",
            description = "Configuration of any node or host of the cluster (HOCON).")
    private Path file = Path.of("");

    @Option(names = "--group", paramLabel = "NAME", description = "The group, in a cluster of hosts.")
    private @Nullable String group;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            defaultValue = "60",
            description = "How long to wait for the first answer (default: ${DEFAULT-VALUE}).")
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

    BalsaConfig config() {
        Given.requirePositive("--timeout", timeoutSeconds);
        BalsaConfig config = NodeFile.load(file);
        if (NodeFile.isOfHost(config) != (group != null)) {
            throw new UserError(
                    group == null
                            ? file + " is the file of a host; name a group with --group"
                            : file + " is the file of a node, which has no groups; leave out --group");
        }
        return config;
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
        List<String> addresses =
                cluster.initialMembers().all().stream().map(Member::address).toList();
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
