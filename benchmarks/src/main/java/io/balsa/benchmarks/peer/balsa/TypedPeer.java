package io.balsa.benchmarks.peer.balsa;

import io.balsa.benchmarks.peer.Cluster;
import io.balsa.benchmarks.peer.Members;
import io.balsa.benchmarks.peer.Node;
import io.balsa.benchmarks.peer.Replies;
import io.balsa.benchmarks.peer.Session;
import io.balsa.benchmarks.peer.Spec;
import java.util.List;

/** This engine through the typed layer: records in the binary codec, and a future for each command. The ledger has callbacks instead. */
public final class TypedPeer extends BalsaPeer {
    @Override
    public String name() {
        return "typed";
    }

    @Override
    public List<String> modes() {
        return List.of("balanced", "low-latency");
    }

    @Override
    public boolean supportsReads() {
        return false;
    }

    @Override
    public boolean supportsCost() {
        return false;
    }

    @Override
    public boolean supportsManyClients() {
        return false;
    }

    @Override
    public boolean supportsFaults() {
        return false;
    }

    @Override
    public Cluster start(Spec spec) throws Exception {
        return BalsaCluster.start(spec, true, Spec.NODES);
    }

    @Override
    public Cluster startSingle(Spec spec) throws Exception {
        return BalsaCluster.start(spec, true, 1);
    }

    @Override
    public Node startNode(Spec spec, Members members, int node) {
        if (spec.hasNames()) {
            return BalsaNode.start(spec, members, node, NamedLedger::new);
        }
        return BalsaNode.start(
                spec, members, node, spec.accounts() > 0 ? TypedLedger::new : tape -> new TypedTape(tape, spec));
    }

    @Override
    public Session connect(Spec spec, Members members, Replies replies) {
        return BalsaCluster.remoteTyped(spec, members.addresses(), spec.accounts() == 0, replies);
    }

    /** As {@link #connect}, but with futures for a ledger too. */
    public static Session connectWithFutures(Spec spec, Members members, Replies replies) {
        return BalsaCluster.remoteTyped(spec, members.addresses(), true, replies);
    }
}
