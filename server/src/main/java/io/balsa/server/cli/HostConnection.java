package io.balsa.server.cli;

import io.balsa.RaftClient;
import io.balsa.RaftHostClient;
import io.balsa.api.ClusterOutcome;
import io.balsa.api.Member;
import io.balsa.api.Outcome;
import io.balsa.api.OutcomeException;
import io.balsa.config.BalsaConfig;
import io.balsa.config.ClusterConfig;
import io.balsa.internal.host.HostReport;
import io.balsa.server.console.StillBusy;
import io.balsa.server.host.HostSurvey;
import io.balsa.server.host.HostsStatus;
import io.balsa.spi.ClientTransport;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** A command's client of running hosts. It turns what goes wrong into messages for an operator. One thread. */
final class HostConnection implements AutoCloseable {
    /** Hosts that are silent for this long may be nodes. */
    private static final long DOUBT_SECONDS = 2;

    private static final Duration REPORT = Duration.ofSeconds(1);
    private static final Duration SURVEY = Duration.ofSeconds(5);

    final RaftHostClient client;
    final Duration timeout;

    private final ClusterConfig cluster;
    private final List<String> addresses;
    private final HostSurvey survey;
    private final CommandLine command;
    private final Supplier<ClientTransport> transport;

    /** The hosts did not do what was asked. Ends the process with exit code 1, without a stack trace. */
    static final class Failure extends Exception {
        private static final long serialVersionUID = 1;

        Failure(String message) {
            super(message);
        }
    }

    /** @param hosts configurations of one cluster */
    HostConnection(List<BalsaConfig> hosts, Duration timeout, CommandLine command, TlsOptions tls) {
        this.transport = tls.transport(hosts.getFirst());
        this.cluster = hosts.getFirst().cluster();
        this.addresses = hosts.stream()
                .flatMap(host -> host.cluster().initialMembers().all().stream())
                .map(Member::address)
                .distinct()
                .toList();
        this.timeout = timeout;
        this.command = command;
        this.client = RaftHostClient.start(settings());
        this.survey = new HostSurvey(client, addresses);
    }

    private RaftClient.Builder settings() {
        return RaftClient.builder(addresses)
                .cluster(cluster.name())
                .submitTimeout(timeout)
                .closeTimeout(Duration.ofSeconds(1))
                .transport(transport);
    }

    /** The hosts, from the leader of the catalogue. Commands call this first, because it explains why nobody answers. */
    ClusterOutcome.Done hosts() throws Failure {
        try (StillBusy busy = new StillBusy(command.getErr(), "asking the hosts")) {
            if (unlessNodesAnswer(client.hosts(timeout)) instanceof ClusterOutcome.Done hosts) {
                return hosts;
            }
            HostsStatus status = survey.take(timeout.compareTo(SURVEY) < 0 ? timeout : SURVEY);
            throw new Failure(
                    status == null
                            ? silence()
                            : "the catalogue has no leader; a majority of the hosts must run and reach each other\n"
                                    + HostTables.status(status).stripTrailing());
        }
    }

    /** Null if no host answers; {@link #silence} then says so. */
    @Nullable
    HostsStatus status() {
        return survey.take(SURVEY);
    }

    /** As {@link #status}, for the first question of a command. */
    @Nullable
    HostsStatus firstStatus() {
        try (StillBusy busy = new StillBusy(command.getErr(), "asking the hosts")) {
            return unlessNodesAnswer(
                    CompletableFuture.supplyAsync(() -> survey.take(timeout), Thread::startVirtualThread));
        }
    }

    /** Null if there is no such host, or it does not answer soon. */
    @Nullable
    HostReport reportOf(@Nullable Member host) {
        HostReport report = host == null
                ? null
                : client.report(host.address(), REPORT)
                        .exceptionally(silent -> null)
                        .join();
        return host != null && report != null && report.id() == host.id() ? report : null;
    }

    String silence() {
        return "no host of the cluster " + cluster.name() + " answers at " + String.join(", ", addresses)
                + "; see that they run, and that the file has their addresses and the name of their cluster";
    }

    /** A node ignores a client of hosts, so after a short silence this asks the same addresses as a client of nodes too. */
    private <T extends @Nullable Object> T unlessNodesAnswer(CompletableFuture<T> ofHosts) {
        boolean isAnswered = ofHosts.handle((answer, failure) -> true)
                .completeOnTimeout(false, DOUBT_SECONDS, TimeUnit.SECONDS)
                .join();
        if (!isAnswered) {
            try (RaftClient nodes = settings().group(cluster.groupId()).start()) {
                CompletableFuture<ClusterOutcome> ofNodes = nodes.members(timeout);
                CompletableFuture.anyOf(ofHosts, ofNodes).join();
                if (ofNodes.isDone() && ofNodes.join().isDone()) {
                    throw new UserError("the members of the cluster " + cluster.name()
                            + " are nodes of a single group, not hosts; use balsa member, or balsa status"
                            + " without --hosts");
                }
            }
        }
        return ofHosts.join();
    }

    /** The result of a call to the catalogue. */
    <T> T await(CompletableFuture<T> call) throws Failure {
        try {
            return call.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof IllegalArgumentException refused) {
                throw new UserError(refused.getMessage(), refused);
            }
            if (e.getCause() instanceof OutcomeException failed) {
                throw new Failure(explain(failed.outcome()));
            }
            throw e;
        }
    }

    private static String explain(Outcome outcome) {
        return switch (outcome) {
            case Outcome.NotAppended refused ->
                "the catalogue did not take the request ("
                        + refused.reason().name().toLowerCase(Locale.ROOT).replace('_', ' ')
                        + "); balsa status shows the state of the hosts";
            default -> "the catalogue did not answer in time; it is safe to run the command again";
        };
    }

    StillBusy busy(String what) {
        return new StillBusy(command.getErr(), what);
    }

    void print(String line) {
        command.getOut().println(line);
        command.getOut().flush();
    }

    @Override
    public void close() {
        client.close();
    }
}
