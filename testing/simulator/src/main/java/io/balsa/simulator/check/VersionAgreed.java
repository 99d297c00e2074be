package io.balsa.simulator.check;

import io.balsa.api.Member;
import io.balsa.api.PeerStatus;
import io.balsa.api.RoleName;
import io.balsa.config.RaftConfig;
import io.balsa.simulator.Node;
import io.balsa.simulator.frame.SentFrame;
import io.balsa.simulator.frame.WireVersions;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.LogEnd;
import io.balsa.spi.Recovered;
import java.util.LinkedHashMap;
import java.util.Map;
import org.agrona.collections.Int2ObjectHashMap;

/**
 * Rule 80: a leader raises the cluster's version only without a hold, and after it has heard every member run the new release for the wait. A replica
 * has that version exactly if it has applied the entry, and from then on it counts no older member. In a log below
 * version 19, a leader of this release writes nothing between its opening entry and the one that migrates the log. It judges from what the operator did, from the
 * frames that nodes took, and from the entries that leaders wrote.
 */
final class VersionAgreed extends Checker {
    /** In election timeouts. A leader finds a member silent after four, and checks that once in each, so it can miss a shorter absence. */
    private static final int NOTICED_AFTER = 6;

    private final Int2ObjectHashMap<Knowledge> byNode = new Int2ObjectHashMap<>();
    /** The entries that set the present version, and whether each was written during a hold. */
    private final Map<LogEnd, Boolean> raises = new LinkedHashMap<>();

    /** What one node has heard in its present term. */
    private static final class Knowledge {
        final Int2ObjectHashMap<Peer> peers = new Int2ObjectHashMap<>();
        long term;
        long turnedAtNs;
    }

    private static final class Peer {
        /** The highest that was heard. A late frame of an earlier one does not show which release the member runs. */
        long incarnation;

        long silentNs;
        /** When it was last heard with an old release, or had been silent for too long. */
        long missedAtNs = Long.MIN_VALUE;
        /** The highest index that it has acknowledged in a frame which the leader may count. */
        long countable;
    }

    VersionAgreed(ClusterView cluster) {
        super(cluster);
    }

    @Override
    void onStart(NodeView node, Recovered recovered) {
        byNode.remove(node.id());
    }

    /** Of the first raise that is committed; {@link Long#MAX_VALUE} for none. */
    private long raisedIndex() {
        long first = Long.MAX_VALUE;
        for (LogEnd at : raises.keySet()) {
            if (cluster.committed().termAt(at.index()) == at.term()) {
                first = Math.min(first, at.index());
            }
        }
        return first;
    }

    private Knowledge knowledgeOf(NodeView view, Node node) {
        Knowledge known = byNode.computeIfAbsent(view.id(), _ -> new Knowledge());
        if (known.term != node.term()) {
            known.term = node.term();
            known.turnedAtNs = node.monotonicNs();
            known.peers.clear();
        }
        return known;
    }

    @Override
    void onAppend(NodeView view, EntryFrame entry) {
        if (!cluster.hasOldReleases || !(view.node() instanceof Node node)) {
            return;
        }
        int version = WireVersions.versionSetBy(entry);
        if (!node.isImitating() && node.role() == RoleName.LEADER && node.term() == entry.term()) {
            requireMigrated(view, entry);
        }
        if (version == WireVersions.CURRENT && !raises.containsKey(new LogEnd(entry.term(), entry.index()))) {
            raises.put(new LogEnd(entry.term(), entry.index()), cluster.isUpgradeHeld && entry.index() > 1);
            if (entry.index() > 1 && raisedIndex() == Long.MAX_VALUE) {
                requireWait(view, node);
            }
        }
    }

    private void requireMigrated(NodeView view, EntryFrame entry) {
        long previousTerm = view.journal().written().log().termAt(entry.index() - 1);
        if (previousTerm != entry.term()) {
            return;
        }
        int before = cluster.followed().versionAt(entry.index() - 1, previousTerm);
        if (before < WireVersions.MIGRATED) {
            count.judge();
            cluster.judgements.reach("a leader migrates an old log");
            require(
                    WireVersions.versionSetBy(entry) == WireVersions.MIGRATED,
                    view,
                    "writes an entry of type " + entry.type() + " to a log of cluster version " + before);
        }
    }

    private void requireWait(NodeView view, Node leader) {
        Knowledge known = knowledgeOf(view, leader);
        long latestNs = leader.monotonicNs() - leader.options().raft().changes().upgradeWaitNs();
        for (Member member : leader.membership().all()) {
            count.judge();
            Peer peer = known.peers.get(member.id());
            require(
                    peer == null || peer.missedAtNs <= latestNs,
                    view,
                    "raises the version before node " + member.id() + " has run it for the wait");
        }
    }

    @Override
    void onTaken(NodeView view, SentFrame frame) {
        if (!cluster.hasOldReleases || frame.sender() == 0 || !(view.node() instanceof Node node)) {
            return;
        }
        Knowledge known = knowledgeOf(view, node);
        Peer peer = known.peers.computeIfAbsent(frame.sender(), _ -> new Peer());
        peer.silentNs = 0;
        peer.incarnation = Math.max(peer.incarnation, frame.senderIncarnation());
        boolean isOld = frame.version() < WireVersions.CURRENT;
        if (frame.isAcknowledgement() && frame.term() == known.term) {
            if (isOld && frame.senderIncarnation() < peer.incarnation) {
                cluster.judgements.reach("a frame of the old release arrives after the upgrade");
            } else if (isOld) {
                peer.missedAtNs = known.turnedAtNs;
            }
            boolean isRefused = isOld && view.before().applied() >= raisedIndex() && isConfigured(view, frame.sender());
            peer.countable = isRefused ? peer.countable : Math.max(peer.countable, frame.matchIndex());
        }
    }

    /** The change that adds a member needs its replies, to refuse it with the cause. */
    private static boolean isConfigured(NodeView view, int id) {
        return view.membershipBefore().voters().stream().anyMatch(voter -> voter.id() == id);
    }

    @Override
    void onTurnEnd(NodeView view) {
        if (!cluster.hasOldReleases || !(view.node() instanceof Node node)) {
            return;
        }
        long raisedIndex = raisedIndex();
        boolean wasHeld = raises.getOrDefault(new LogEnd(cluster.committed().termAt(raisedIndex), raisedIndex), false);
        require(!wasHeld, view, "commits an entry that raised the version during a hold");
        boolean hasApplied = view.now().applied() >= raisedIndex;
        count.judge();
        require(!hasApplied || node.clusterVersion() == WireVersions.CURRENT, view, "has lost the raised version");
        // The founder relies on its first entry before that is applied, or even written. A node that rebuilds its log
        // has a snapshot's state.
        require(
                hasApplied
                        || node.snapshots().stream().anyMatch(head -> head.index() >= raisedIndex)
                        || node.clusterVersion() < WireVersions.CURRENT
                        || (view.termAt(1) == node.term()
                                && cluster.leaderships().leaderIn(node.term()) == view.id()),
                view,
                "has a version that no entry has raised");
        Knowledge known = knowledgeOf(view, node);
        if (view.stayedLeader()) {
            node.peers().forEach(status -> judgePeer(view, node, known, status));
        }
        known.turnedAtNs = node.monotonicNs();
    }

    private void judgePeer(NodeView view, Node leader, Knowledge known, PeerStatus status) {
        Peer peer = known.peers.computeIfAbsent(status.nodeId(), _ -> new Peer());
        require(
                status.matchIndex() <= peer.countable,
                view,
                "counts index %d for node %d, which is older than the cluster's version",
                status.matchIndex(),
                status.nodeId());
        // A leader that was paused has not missed anything.
        RaftConfig config = leader.options().raft();
        peer.silentNs += Math.min(leader.monotonicNs() - known.turnedAtNs, config.heartbeatIntervalNs());
        if (peer.silentNs >= NOTICED_AFTER * config.electionTimeoutNs()) {
            peer.missedAtNs = known.turnedAtNs;
        }
    }
}
