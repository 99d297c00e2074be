package io.balsa.benchmarks.peer.balsa;

import io.balsa.RaftClient;
import io.balsa.benchmarks.engine.ClusterSettings;
import io.balsa.benchmarks.peer.Cluster;
import io.balsa.benchmarks.peer.DistributedPeer;
import io.balsa.benchmarks.peer.Members;
import io.balsa.benchmarks.peer.Node;
import io.balsa.benchmarks.peer.Place;
import io.balsa.benchmarks.peer.Replies;
import io.balsa.benchmarks.peer.Session;
import io.balsa.benchmarks.peer.Spec;
import java.time.Duration;
import java.util.List;

/** This engine, over Aeron UDP and Chronicle Queue journals. */
public class BalsaPeer implements DistributedPeer {
    @Override
    public String name() {
        return "balsa";
    }

    @Override
    public String version() {
        String version = BalsaPeer.class.getPackage().getImplementationVersion();
        return version == null ? "this tree" : version;
    }

    @Override
    public List<String> modes() {
        return List.of("low-latency", "balanced");
    }

    @Override
    public boolean supports(Place place) {
        return true;
    }

    @Override
    public boolean supportsReads() {
        return true;
    }

    @Override
    public boolean supportsCost() {
        return true;
    }

    @Override
    public boolean supportsManyClients() {
        return true;
    }

    @Override
    public Cluster start(Spec spec) throws Exception {
        return BalsaCluster.start(spec, false, Spec.NODES);
    }

    @Override
    public Cluster startSingle(Spec spec) throws Exception {
        return BalsaCluster.start(spec, false, 1);
    }

    @Override
    public boolean supportsTls() {
        return true;
    }

    @Override
    public boolean supportsTransfer() {
        return true;
    }

    @Override
    public boolean supportsIndependentClients() {
        return true;
    }

    @Override
    public Node startNode(Spec spec, Members members, int node) {
        return BalsaNode.start(spec, members, node, tape -> LargeState.of(tape, spec.stateBytes()));
    }

    @Override
    public Session connect(Spec spec, Members members, Replies replies) {
        return BalsaCluster.remote(spec, members.addresses(), replies);
    }

    @Override
    public AutoCloseable connectIdle(Spec spec, Members members) {
        return BalsaCluster.idle(spec, members.addresses());
    }

    /** A client with a thread of its own, for what only this engine has. */
    public static RaftClient client(Spec spec, Members members) {
        return BalsaCluster.client(spec, members.addresses()).start();
    }

    @Override
    public String settings(Spec spec) {
        return BalsaCluster.settings(spec);
    }

    @Override
    public Duration electionTimeout(Spec spec) {
        return BalsaNode.electionTimeout(spec);
    }

    @Override
    public String callTimeoutSetting(Duration timeout) {
        return "balsa.limits.submit-timeout = " + timeout.toMillis() + "ms";
    }

    @Override
    public String usualMode() {
        return "balanced";
    }

    @Override
    public String usualSettings() {
        return ClusterSettings.usualTimes();
    }
}
