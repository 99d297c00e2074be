package io.balsa.cli.doctor;

import io.balsa.api.Member;
import io.balsa.cli.client.ClientTls;
import io.balsa.cli.survey.Inquiry;
import io.balsa.cli.survey.MemberReport;
import io.balsa.cli.survey.NodeInfo;
import io.balsa.cli.survey.RaftPorts;
import io.balsa.cli.survey.RedisSettings;
import io.balsa.cli.survey.Survey;
import io.balsa.config.BalsaConfig;
import io.balsa.config.ClusterConfig;
import io.balsa.spi.ClientTransport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The node that is looked at, if it runs.
 *
 * @param state  of its process
 * @param report how it stands in its cluster; null when it does not answer, or is no member
 * @param clocks by how many milliseconds those of the members that answer are ahead of this machine's, by id
 * @param clusterTimeAheadMs by how much the cluster time is ahead of the members' clocks; 0 for not
 * @param refusal why TLS or authentication with it failed; empty if not
 */
record OwnNode(
        State state,
        @Nullable MemberReport report,
        Map<Integer, Long> clocks,
        long clusterTimeAheadMs,
        String refusal) {
    private static final String WHAT = "node";
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    /** Of the process. */
    enum State {
        ENDED,
        /** Its Redis port is not known, or cannot be reached. */
        UNKNOWN,
        /** Its file has no Redis port, and nothing has answered at its Raft port. */
        NOT_FOUND,
        RUNS,
        /** A member that answers only on its Redis port. */
        RUNS_WITHOUT_REPORT,
        /** It answers only on its Raft port, as a host or an embedded node does. */
        RUNS_WITHOUT_REDIS,
        /** It has all the clients that it takes, so nobody else can ask it. */
        FULL,
        /** TLS or authentication with it fails. */
        REFUSED,
        /** A process takes connections where the node should, and answers none. */
        STANDS_STILL
    }

    /** Asks the node's own Redis port, because that is among what is checked. */
    static OwnNode of(BalsaConfig config, ClientTls tls) {
        RedisSettings server = RedisSettings.of(config);
        if (!server.isSet() || server.port() == 0) {
            return new OwnNode(server.isSet() ? State.UNKNOWN : State.NOT_FOUND, null, Map.of(), 0, "");
        }
        Inquiry inquiry = Inquiry.at(server.local(), PATIENCE, tls);
        return new OwnNode(stateOf(config, inquiry), null, Map.of(), 0, inquiry.refusal());
    }

    /** This, with what the members report on their Raft ports. */
    OwnNode inCluster(BalsaConfig config, Supplier<ClientTransport> transports) {
        ClusterConfig own = config.cluster();
        try (RaftPorts ports = new RaftPorts(transports, own.name(), own.groupId())) {
            Survey survey = new Survey(List.of(config), id -> "", ports);
            MemberReport member = Stream.ofNullable(survey.take())
                    .flatMap(cluster -> cluster.members().stream())
                    .filter(one -> one.id() == own.nodeId() && one.term() >= 0)
                    .findFirst()
                    .orElse(null);
            MemberReport shown = state == State.RUNS_WITHOUT_REPORT ? member : null;
            return new OwnNode(state, shown, survey.clocks(), survey.clusterTimeAheadMs(), refusal);
        }
    }

    /** This, unless the node or host of the file answers at its member address. */
    OwnNode orAtRaftPort(BalsaConfig config, Supplier<ClientTransport> transports) {
        ClusterConfig cluster = config.cluster();
        Member self = Objects.requireNonNull(cluster.initialMembers().find(cluster.nodeId()));
        try (RaftPorts ports = new RaftPorts(transports, cluster.name(), cluster.groupId())) {
            NodeInfo info = ports.identify(List.of(self.address())).getFirst().info();
            return info != null && isOwn(config, info)
                    ? new OwnNode(State.RUNS_WITHOUT_REDIS, null, clocks, info.number("cluster_time_ahead_ms"), "")
                    : this;
        }
    }

    /** Of a node that is no member yet the others know nothing. */
    private static State stateOf(BalsaConfig config, Inquiry inquiry) {
        return switch (inquiry.outcome()) {
            case ANSWERED -> {
                NodeInfo info = inquiry.info();
                if (info == null || !isOwn(config, info)) {
                    yield State.ENDED;
                }
                boolean isMember = ("," + info.text("members")).contains("," + info.number("node_id") + "@");
                yield isMember ? State.RUNS_WITHOUT_REPORT : State.RUNS;
            }
            case FULL -> State.FULL;
            case REFUSED -> State.REFUSED;
            case STANDS_STILL -> State.STANDS_STILL;
            case NOBODY, FOREIGN -> State.ENDED;
            case UNREACHABLE -> State.UNKNOWN;
        };
    }

    private static boolean isOwn(BalsaConfig config, @Nullable NodeInfo info) {
        return info != null
                && info.isOf(config.cluster().name())
                && info.number("node_id") == config.cluster().nodeId();
    }

    boolean hasProcess() {
        return state != State.ENDED && state != State.UNKNOWN && state != State.NOT_FOUND;
    }

    Finding look() {
        if (report == null) {
            return switch (state) {
                case ENDED -> Finding.ok(WHAT, "does not run, unless it is embedded in another program");
                case NOT_FOUND ->
                    Finding.ok(WHAT, "does not answer on this machine; the lines below assume that it does not run");
                case UNKNOWN ->
                    Finding.ok(WHAT, "cannot be asked at a Redis port; the lines below assume that it does not run");
                case REFUSED ->
                    Finding.warn(
                            WHAT, "runs, but cannot be asked: " + refusal, "see its log, and the certificate check");
                case RUNS_WITHOUT_REDIS ->
                    Finding.ok(WHAT, "runs, and answers on its Raft port; balsa status shows its state");
                case RUNS -> Finding.ok(WHAT, "runs, and is not a member yet");
                case RUNS_WITHOUT_REPORT ->
                    Finding.warn(WHAT, "runs, but does not report on its Raft port", "balsa status says why");
                case FULL ->
                    Finding.warn(
                            WHAT,
                            "runs, and has as many clients as balsa.server.max-connections allows",
                            "close some, or allow more");
                case STANDS_STILL ->
                    Finding.fail(
                            WHAT,
                            "a process accepts connections at its Redis port but does not answer: it is stalled",
                            "check that it is not suspended, and the end of its log; otherwise kill it and start the"
                                    + " node");
            };
        }
        if (report.isWell()) {
            return Finding.ok(WHAT, "runs, as " + report.role());
        }
        String remedy = "balsa status shows the state of the whole cluster";
        return report.note().startsWith("is rejected by the cluster")
                ? Finding.fail(WHAT, report.note(), remedy)
                : Finding.warn(WHAT, report.note(), remedy);
    }
}
