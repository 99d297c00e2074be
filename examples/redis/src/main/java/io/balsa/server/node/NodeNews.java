package io.balsa.server.node;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.api.RaftListener;
import io.balsa.api.Refusal;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The latest of what a node only tells as events. Any thread reads. */
final class NodeNews implements RaftListener {
    private final Map<Integer, Refusal> refused = new ConcurrentHashMap<>();
    private volatile @Nullable Refusal refusedBy;
    private final int nodeId;
    private boolean wasMember;
    private volatile boolean isLeaving;

    /** @param nodeId of the node itself */
    public NodeNews(int nodeId) {
        this.nodeId = nodeId;
    }

    /** Why a member is not listened to here; null when it is, or is not heard. */
    public @Nullable Refusal refused(int member) {
        return refused.get(member);
    }

    /** Why the others do not listen to this node, or null. */
    public @Nullable Refusal refusedBy() {
        return refusedBy;
    }

    /** Whether the node was removed from its cluster, or is about to be. */
    public boolean isLeaving() {
        return isLeaving;
    }

    /** A node that joins is no member yet, and does not leave. */
    @Override
    public void onMembership(Membership membership) {
        boolean isMember = membership.voters().stream().map(Member::id).anyMatch(id -> id == nodeId);
        isLeaving = wasMember && !isMember;
        wasMember |= isMember;
    }

    @Override
    public void onLeader(int leaderId, long term) {
        if (leaderId != 0) {
            refusedBy = null;
        }
    }

    @Override
    public void onMember(int nodeId, boolean answers) {
        if (answers) {
            refused.remove(nodeId);
        }
    }

    @Override
    public void onRefused(int nodeId, Refusal why) {
        refused.put(nodeId, why);
    }

    @Override
    public void onRefusedBy(int nodeId, Refusal why) {
        refusedBy = why;
    }
}
