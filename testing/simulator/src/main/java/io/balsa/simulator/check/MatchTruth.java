package io.balsa.simulator.check;

import io.balsa.api.PeerStatus;
import io.balsa.simulator.frame.SentFrame;
import java.util.List;
import org.agrona.collections.Object2LongHashMap;

/** 12: matchIndex falls within a leadership at most once for each damaged start of the peer, and never exceeds what the peer acknowledged in that term. */
final class MatchTruth extends Checker {
    MatchTruth(ClusterView cluster) {
        super(cluster);
    }

    private static final int NONE = -1;
    /** What a leader held for acknowledged last, by term, node and its generation. */
    private final Object2LongHashMap<Life> matched = new Object2LongHashMap<>(NONE);

    /** How many damaged starts of a peer preceded the leadership, or have explained a fall in it. */
    private final Object2LongHashMap<Life> usedStarts = new Object2LongHashMap<>(NONE);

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

    void requireTrue(NodeView leader, int peer, long match) {
        long term = leader.now().term();
        Life life = new Life(peer, leader.generationOf(peer), term);
        long before = matched.put(life, match);
        int damagedStarts = cluster.has(peer) ? cluster.node(peer).damagedStarts() : 0;
        if (before == NONE) {
            usedStarts.put(life, damagedStarts);
        }
        // One that was given up while it learned the log, and learns it again, begins anew.
        boolean isLearner = leader.membership().learners().stream().anyMatch(learner -> learner.id() == peer);
        if (match != before) {
            count.judgeUnless(match < before);
        }
        if (match < before && !(match == 0 && isLearner)) {
            long used = usedStarts.getValue(life);
            require(used < damagedStarts, leader, "takes %d for acknowledged after %d", match, before);
            usedStarts.put(life, used + 1);
        }
        long told = cluster.acknowledgements().of(peer, term);
        require(match <= told, leader, "takes %d for acknowledged, was told %d", match, told);
    }
}
