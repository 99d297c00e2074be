package io.balsa.simulator.check;

import io.balsa.api.Member;
import io.balsa.internal.core.Raft;
import io.balsa.simulator.Node;
import io.balsa.spi.EntryFrame;

/** 35: the first batch entry of a cluster, and the first that enables them, are written only when the journal of every member stores batches. */
final class BatchesAgreed extends Checker {
    private boolean hasBatches;
    private boolean hasMark;

    BatchesAgreed(ClusterView cluster) {
        super(cluster);
    }

    @Override
    void onBatch(NodeView writer, EntryFrame batch) {
        Node node = writer.node();
        if (hasBatches || node == null) {
            return;
        }
        hasBatches = true;
        judge(writer, node, "writes a batch at %d, which node %d cannot store", batch.index());
    }

    @Override
    void onAppend(NodeView writer, EntryFrame entry) {
        Node node = writer.node();
        if (!hasBatches && !hasMark && node != null && entry.enablesBatches()) {
            hasMark = true;
            judge(writer, node, "enables batches at %d, which node %d cannot store", entry.index());
        }
    }

    private void judge(NodeView writer, Node node, String violation, long index) {
        if (node.membership().all().size() > 1) {
            count.judge();
        }
        for (Member member : node.membership().all()) {
            // One that only catches up for a change is in no configuration yet. The leader refuses it if it lacks
            // support.
            if (node.raft() instanceof Raft raft && !raft.members().isConfigured(member.id())) {
                continue;
            }
            Node peer = cluster.has(member.id()) ? cluster.node(member.id()).node() : null;
            boolean stores = peer == null || peer.storage().storesBatches();
            require(stores, writer, violation, index, member.id());
        }
    }
}
