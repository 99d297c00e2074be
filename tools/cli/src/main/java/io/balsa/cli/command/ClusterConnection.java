package io.balsa.cli.command;

import io.balsa.RaftClient;
import io.balsa.RaftHost;
import io.balsa.RaftHostClient;
import io.balsa.api.ClusterOutcome;
import io.balsa.api.ClusterRefusal;
import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.api.Outcome;
import io.balsa.api.OutcomeException;
import io.balsa.cli.console.StillBusy;
import io.balsa.cli.survey.HostSurvey;
import io.balsa.cli.survey.HostsStatus;
import io.balsa.cli.survey.Inquiry;
import io.balsa.cli.survey.NodeInfo;
import io.balsa.cli.survey.RaftPorts;
import io.balsa.cli.survey.StatusProbe;
import io.balsa.config.BalsaConfig;
import io.balsa.config.ClusterConfig;
import io.balsa.internal.host.HostReport;
import io.balsa.spi.ClientTransport;
import io.balsa.spi.NodeIdentity;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** A command's connection to running nodes or hosts. It turns what goes wrong into messages for an operator. One thread. */
final class ClusterConnection implements AutoCloseable {
    /** Members that are silent for this long may be of the other kind. */
    private static final long DOUBT_SECONDS = 2;

    private static final Duration REPORT = Duration.ofSeconds(1);
    private static final Duration SURVEY = Duration.ofSeconds(5);

    final Duration timeout;

    private final ClusterConfig cluster;
    private final List<String> addresses;
    private final CommandLine command;
    private final Supplier<ClientTransport> transport;
    private final boolean hasTls;
    private boolean areHosts;
    private @Nullable RaftClient nodeClient;
    private @Nullable RaftHostClient hostClient;
    private @Nullable HostSurvey survey;

    /** The cluster did not do what was asked. Ends the process with exit code 1, without a stack trace. */
    static final class Failure extends Exception {
        private static final long serialVersionUID = 1;

        Failure(String message) {
            super(message);
        }
    }

    /**
     * @param addresses where to look for the cluster of {@code config}
     * @param areHosts whether its members are known to be hosts
     */
    ClusterConnection(
            BalsaConfig config,
            List<String> addresses,
            boolean areHosts,
            Duration timeout,
            CommandLine command,
            TlsOptions tls) {
        this.transport = tls.transport(config);
        this.hasTls = tls.isOn(config);
        this.cluster = config.cluster();
        this.addresses = addresses;
        this.areHosts = areHosts;
        this.timeout = timeout;
        this.command = command;
    }

    /** Whether the members are hosts. Certain once {@link #members} is done. */
    boolean areHosts() {
        return areHosts;
    }

    /** The members, from the leader of the nodes or of the hosts' catalogue. */
    ClusterOutcome members() {
        CompletableFuture<ClusterOutcome> answer = cluster().members(timeout);
        if (!areHosts && isOfOtherKind(answer, false)) {
            areHosts = true;
            return members();
        }
        return answer.join();
    }

    /** As {@link #members}, for a command that cannot go on without them. */
    ClusterOutcome.Done requireMembers() throws Failure {
        try (StillBusy busy = busy("asking the cluster")) {
            return switch (members()) {
                case ClusterOutcome.Done done -> done;
                case ClusterOutcome.Refused refused -> throw new Failure(RefusalText.of(refused.why()));
                case ClusterOutcome.Unknown _ -> throw new Failure(RefusalText.of(ClusterRefusal.NOT_ASKED));
            };
        }
    }

    /** The client of the nodes, or of the hosts' catalogue. */
    RaftClient cluster() {
        if (areHosts) {
            return client().catalogueClient();
        }
        if (nodeClient == null) {
            nodeClient = settings().group(cluster.groupId()).start();
        }
        return nodeClient;
    }

    /** The client of one group of hosts. */
    RaftClient group(String name) throws Failure {
        hosts();
        try {
            return client().group(name).join();
        } catch (CompletionException e) {
            throw new Failure(String.valueOf((e.getCause() == null ? e : e.getCause()).getMessage()));
        }
    }

    /** The catalogue's entry for a group. */
    RaftHost.Group findGroup(String name) throws Failure {
        return await(client().groups()).stream()
                .filter(listed -> listed.name().equals(name))
                .findAny()
                .orElseThrow(() -> new UserError("there is no group " + name + "; balsa group list shows the names"));
    }

    /** The client of hosts. */
    RaftHostClient client() {
        if (hostClient == null) {
            hostClient = RaftHostClient.start(settings().submitTimeout(timeout));
        }
        return hostClient;
    }

    /** A link to one member, for one of its groups. The caller closes it. */
    StatusProbe probe(String address, int groupId) {
        return new StatusProbe(transport.get(), address, new NodeIdentity(cluster.name(), groupId, 0));
    }

    private HostSurvey survey() {
        if (survey == null) {
            survey = new HostSurvey(client(), addresses);
        }
        return survey;
    }

    private RaftClient.Builder settings() {
        return RaftClient.builder(addresses)
                .spareLinks(false)
                .cluster(cluster.name())
                .closeTimeout(Duration.ofSeconds(1))
                .transport(transport);
    }

    /** The hosts, from the leader of the catalogue. Commands call this first, because it explains why nobody answers. */
    ClusterOutcome.Done hosts() throws Failure {
        try (StillBusy busy = new StillBusy(command.getErr(), "asking the hosts")) {
            if (unlessNodesAnswer(client().hosts(timeout)) instanceof ClusterOutcome.Done hosts) {
                return hosts;
            }
            HostsStatus status = survey().take(timeout.compareTo(SURVEY) < 0 ? timeout : SURVEY);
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
        return survey().take(SURVEY);
    }

    /** The status values of the hosts that answer. */
    List<NodeInfo> hostValues() {
        status();
        return survey().values();
    }

    /** As {@link #status}, for the first question of a command. */
    @Nullable
    HostsStatus firstStatus() {
        try (StillBusy busy = new StillBusy(command.getErr(), "asking the hosts")) {
            HostSurvey hosts = survey();
            return unlessNodesAnswer(
                    CompletableFuture.supplyAsync(() -> hosts.take(timeout), Thread::startVirtualThread));
        }
    }

    /** Null if there is no such host, or it does not answer soon. */
    @Nullable
    HostReport reportOf(@Nullable Member host) {
        HostReport report = host == null
                ? null
                : client().report(host.address(), REPORT)
                        .exceptionally(silent -> null)
                        .join();
        return host != null && report != null && report.id() == host.id() ? report : null;
    }

    String silence() {
        if (!survey().refusals().isEmpty()) {
            return survey().refusals().entrySet().stream()
                    .map(host -> host.getKey() + ": " + host.getValue())
                    .collect(Collectors.joining("\n"));
        }
        return "no host of the cluster " + cluster.name() + " answers at " + String.join(", ", addresses)
                + "; check that they are running, and that the file has their addresses and the name of their cluster";
    }

    /**
     * Nodes ignore a client of hosts, and hosts a client of nodes. So after a short silence this asks the addresses what they are, until one says so.
     *
     * @return whether they are of the other kind, so that the call will not be answered
     */
    private boolean isOfOtherKind(CompletableFuture<?> call, boolean isForHosts) {
        try (RaftPorts ports = new RaftPorts(transport, cluster.name(), cluster.groupId())) {
            while (!endsSoon(call)) {
                List<NodeInfo> members = ports.identify(addresses).stream()
                        .map(Inquiry::info)
                        .filter(info -> info != null && info.isOf(cluster.name()))
                        .toList();
                if (!members.isEmpty()) {
                    return members.stream().allMatch(info -> RaftPorts.isHost(info) != isForHosts);
                }
            }
            return false;
        }
    }

    private static boolean endsSoon(CompletableFuture<?> call) {
        return call.handle((answer, failure) -> true)
                .completeOnTimeout(false, DOUBT_SECONDS, TimeUnit.SECONDS)
                .join();
    }

    private <T extends @Nullable Object> T unlessNodesAnswer(CompletableFuture<T> ofHosts) {
        if (!areHosts && isOfOtherKind(ofHosts, true)) {
            throw new UserError("the members of the cluster " + cluster.name()
                    + " are nodes of a single group, not hosts; use balsa member, and leave out --group and --hosts");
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
                "the catalogue did not accept the request ("
                        + refused.reason().name().toLowerCase(Locale.ROOT).replace('_', ' ')
                        + "); balsa status shows the state of the hosts";
            default -> "the catalogue did not answer in time; it is safe to run the command again";
        };
    }

    StillBusy busy(String what) {
        return new StillBusy(command.getErr(), what);
    }

    /** After a change of the members. It goes to standard error, because the output may be JSON. */
    void advise(Membership before, Membership after) {
        command.getErr().print(ChangeAdvice.tolerance(before, after, hostClient != null));
        if (hasTls) {
            command.getErr().print(ChangeAdvice.denial(before, after));
        }
        command.getErr().flush();
    }

    void print(String line) {
        command.getOut().println(line);
        command.getOut().flush();
    }

    @Override
    public void close() {
        if (nodeClient != null) {
            nodeClient.close();
        }
        if (hostClient != null) {
            hostClient.close();
        }
    }
}
