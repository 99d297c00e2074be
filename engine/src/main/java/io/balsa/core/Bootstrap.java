package io.balsa.core;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.incarnation.HistoryId;

/**
 * Decides whether a node with an empty log may take part in founding a cluster (Rule 35). Empty nodes that make a majority of their file
 * would elect a leader among themselves, although another member of that file already runs a cluster. So they first wait for all members
 * to answer, up to {@code balsa.raft.bootstrap-wait}, and do not found one at all once a member turns out to have a cluster. They still
 * follow its leader, and vote for candidates that have its log.
 */
final class Bootstrap {
    private final RaftState state;
    private boolean isStarted;
    private long startedAtNs;
    private boolean hasWaited;
    private boolean isBarred;
    private boolean isReported;

    Bootstrap(RaftState state) {
        this.state = state;
    }

    /** Once a turn. */
    void poll() {
        if (hasWaited) {
            return;
        }
        if (!isStarted) {
            isStarted = true;
            startedAtNs = state.nowNs();
        }
        boolean isOver = state.nowNs() - startedAtNs >= state.config.changes().bootstrapWaitNs();
        hasWaited = !isFounder() || isOver || haveAllAnswered();
    }

    private boolean haveAllAnswered() {
        for (int voter : state.quorum().voters()) {
            if (voter != state.nodeId && !state.lives.wasHeard(voter)) {
                return false;
            }
        }
        return true;
    }

    /** Whether this node has no history, and is a voter by its file. */
    private boolean isFounder() {
        return state.history.id() == HistoryId.EMPTY && state.quorum().isVoter(state.nodeId);
    }

    /** Whether this node may campaign, and vote for a candidate, with an empty log. */
    boolean isAllowed() {
        return !isFounder() || hasWaited && !isBarred;
    }

    /** Whether it still waits for members to answer. It introduces itself meanwhile, so that those who do not list it can. */
    boolean isWaiting() {
        return !hasWaited && !isBarred && isFounder();
    }

    /** A member reports its history. A tentative one is a bootstrap in progress, which may come to nothing. */
    void onHistory(int member, long history) {
        boolean hasCluster = HistoryId.isCommitted(history) || history == HistoryId.UNNAMED;
        isBarred |= hasCluster && state.quorum().isVoter(member);
    }

    /** A member introduces its configuration. */
    void onIntroduction(int member, Membership theirs) {
        boolean isTheirVoter = theirs.voters().stream().map(Member::id).anyMatch(id -> id == member);
        if (isFounder() && state.quorum().isVoter(member) && isTheirVoter && theirs.find(state.nodeId) == null) {
            isBarred = true;
            if (!isReported) {
                isReported = true;
                state.observer.onNotListed(member);
            }
        }
    }
}
