package io.balsa.simulator.check;

import io.balsa.simulator.frame.SentFrame;
import io.balsa.spi.Recovered;
import org.agrona.collections.Int2ObjectHashMap;

/** 13: a success for an index means that it is durable at the sender and equal to the leader's entry. */
final class AckTruth extends Checker {
    /** By node: what it has acknowledged since its last start with a floor. A repair may replace earlier entries with those that it had lost. */
    private final Int2ObjectHashMap<Acknowledgements> sinceDamage = new Int2ObjectHashMap<>();

    AckTruth(ClusterView cluster) {
        super(cluster);
    }

    @Override
    void onStart(NodeView node, Recovered recovered) {
        if (recovered.floor() != null) {
            sinceDamage.put(node.id(), new Acknowledgements());
        }
    }

    @Override
    void onSent(NodeView node, SentFrame frame) {
        if (!frame.isAcknowledgement()) {
            return;
        }
        long index = frame.matchIndex();
        Acknowledgements since = sinceDamage.get(node.id());
        if (since != null) {
            since.add(node.id(), frame.term(), index);
        }
        count.judge();
        Terms durable = node.journal().durable().log();
        require(index <= durable.last(), node, "acknowledges %d, durable is %d", index, durable.last());
        Leaderships.Leadership leadership = cluster.leaderships().find(frame.term());
        boolean isEqual = leadership != null && durable.termAt(index) == leadership.termAt(index);
        require(isEqual, node, "acknowledges %d in term %d, whose leader has another entry", index, frame.term());
    }

    @Override
    void onTruncate(NodeView node, long fromIndex) {
        long promised = sinceDamage
                .getOrDefault(node.id(), cluster.acknowledgements())
                .of(node.id(), node.journal().written().term());

        if (promised > 0) {
            count.judge();
        }
        require(fromIndex > promised, node, "truncates from %d, %d was acknowledged in this term", fromIndex, promised);
    }
}
