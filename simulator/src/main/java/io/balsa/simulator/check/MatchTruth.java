package io.balsa.simulator.check;

import io.balsa.api.PeerStatus;
import io.balsa.simulator.frame.SentFrame;
import java.util.List;
import org.agrona.collections.Object2LongHashMap;

/** 12: matchIndex never falls within a leadership unless the peer's journal was damaged, and never exceeds what the peer acknowledged in that term. */
final class MatchTruth extends Checker {
    MatchTruth(ClusterView cluster) {
        super(cluster);
    }

    private static final int NONE = -1;
    /** What a leader held for acknowledged last, by term, node and its generation. */
    private final Object2LongHashMap<Life> matched = new Object2LongHashMap<>(NONE);

    private boolean wasToldSomething;

    @Override
    void onTaken(NodeView node, SentFrame frame) {
        wasToldSomething |= frame.isAppendReply();
    }

    @Override
    void onTurnEnd(NodeView node) {
        boolean mayHaveMoved = wasToldSomething || node.becameLeader();
        wasToldSomething = false;
        if (mayHaveMoved && node.now().isLeader() && node.node() != null) {
            requireTrue(node, node.node().peers());
        }
    }

    private void requireTrue(NodeView leader, List<PeerStatus> peers) {
        for (int i = 0; i < peers.size(); i++) {
            requireTrue(leader, peers.get(i).nodeId(), peers.get(i).matchIndex());
        }
    }

    private void requireTrue(NodeView leader, int peer, long match) {
        long term = leader.now().term();
        long before = matched.put(new Life(peer, leader.generationOf(peer), term), match);
        // One that was given up while it learned the log, and learns it again, begins anew.
        boolean isLearner = leader.membership().learners().stream().anyMatch(learner -> learner.id() == peer);
        require(
                match >= before
                        || match == 0 && isLearner
                        || cluster.has(peer) && cluster.node(peer).lostLog().last() > 0,
                leader,
                "takes %d for acknowledged after %d",
                match,
                before);
        long told = cluster.acknowledgements().of(peer, term);
        require(match <= told, leader, "takes %d for acknowledged, was told %d", match, told);
    }
}
