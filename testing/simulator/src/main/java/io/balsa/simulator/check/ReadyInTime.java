package io.balsa.simulator.check;

import io.balsa.simulator.frame.SentFrame;
import io.balsa.spi.Recovered;
import org.agrona.collections.Int2ObjectHashMap;

/** 53: a member first calls itself ready only when it has applied a commit index that a leader has told it, and an entry of that leader's term. */
final class ReadyInTime extends Checker {
    private final Int2ObjectHashMap<Told> told = new Int2ObjectHashMap<>();

    /** Since the member started: the latest term of a leader, and the lowest commit index of that term, because appends overtake each other. */
    private static final class Told {
        long term;
        long commit;
        boolean wasReady;
    }

    ReadyInTime(ClusterView cluster) {
        super(cluster);
    }

    @Override
    void onStart(NodeView node, Recovered recovered) {
        told.remove(node.id());
    }

    @Override
    void onTaken(NodeView node, SentFrame frame) {
        Told heard = toldOf(node);
        if (frame.isAppend() && frame.term() == node.now().term()) {
            if (!heard.wasReady && frame.term() > heard.term && node.before().applied() < heard.commit) {
                cluster.judgements.reach("a member changes leaders while it catches up");
            }
            heard.commit =
                    frame.term() > heard.term ? frame.leaderCommit() : Math.min(heard.commit, frame.leaderCommit());
            heard.term = frame.term();
        }
    }

    @Override
    void onTurnEnd(NodeView view) {
        Told heard = toldOf(view);
        if (heard.wasReady || !view.now().isReady()) {
            return;
        }
        heard.wasReady = true;
        count.judge();
        long applied = view.now().applied();
        long term = view.now().term();
        if (applied == view.before().applied()
                && view.now().commit() == view.before().commit()) {
            cluster.judgements.reach("a member becomes ready in a turn that commits and applies nothing");
        }
        boolean hasLed = view.now().isLeader() || view.before().isLeader();
        require(hasLed || heard.term == term, view, "is ready before it has heard the leader of its term");
        require(
                hasLed || applied >= heard.commit,
                view,
                "is ready at index %d, but was told of the commit of %d",
                applied,
                heard.commit);
        long appliedTerm = cluster.committed().termAt(applied);
        require(appliedTerm == term, view, "is ready in term %d, but has applied only term %d", term, appliedTerm);
    }

    private Told toldOf(NodeView node) {
        return told.computeIfAbsent(node.id(), _ -> new Told());
    }
}
