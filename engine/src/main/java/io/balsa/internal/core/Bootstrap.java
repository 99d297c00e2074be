package io.balsa.internal.core;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.internal.membership.HistoryId;
import java.util.List;

/**
 * Decides whether a node with an empty log may take part in founding a cluster (Rule 35). Empty nodes that make a majority of their file
 * would elect a leader among themselves, although another member of that file already runs a cluster. So they first wait for all members
 * to answer, and do not found one at all once a member turns out to have a cluster, after a restart neither. They still follow its leader, and
 * vote for candidates that have its log. Only {@code balsa.raft.bootstrap-wait} limits the wait: a node cannot tell a first start from the loss of its directory.
 *
 * <p>A file may be older than the cluster's members. So a cluster that contacts this node also bars it if the file names none of its members, and
 * a node that has nobody to wait for first listens for one.
 */
final class Bootstrap {
    /** Members that start together answer each other within this many election timeouts, and are not reported. */
    private static final int QUIET_TIMEOUTS = 2;

    /** Twice the longest pause between the attempts of a running member to connect, by default. */
    private static final long LISTEN_NS = 2_000_000_000L;

    private static final long REMINDER_NS = 60_000_000_000L;

    private final RaftState state;
    private boolean isStarted;
    private long startedAtNs;
    private boolean hasWaited;
    private boolean isReported;
    private int reportedMissing;
    private long reportedAtNs;
    /** A node of an existing cluster that has contacted this one, and is no voter of its file; 0 for none. */
    private int stranger;

    private boolean isStrangerReported;

    Bootstrap(RaftState state) {
        this.state = state;
    }

    /** Once a turn. */
    void poll() {
        if (state.history.awaitedMember() != 0) {
            await();
        }
        if (hasWaited) {
            if (stranger != 0 && !isStrangerReported && isFounder() && !isBarred()) {
                isStrangerReported = true;
                state.observer.onContactedByCluster(stranger);
            }
            return;
        }
        if (!isStarted) {
            isStarted = true;
            startedAtNs = state.nowNs();
        }
        boolean isOver = state.nowNs() - startedAtNs >= state.config.changes().bootstrapWaitNs();
        boolean isAlone = state.quorum().voters().length == 1;
        hasWaited = !isFounder() || isOver || (isAlone ? hasListened() : countMissing() == 0);
        if (isWaiting()
                && !isAlone
                && state.nowNs() - startedAtNs >= QUIET_TIMEOUTS * state.config.electionTimeoutNs()) {
            reportMissing();
        }
    }

    /** An operator who limits the wait has declared this a first start. */
    private boolean hasListened() {
        return stranger != 0
                || state.config.changes().bootstrapWaitNs() != Long.MAX_VALUE
                || state.nowNs() - startedAtNs >= LISTEN_NS;
    }

    private void reportMissing() {
        int missing = countMissing();
        if (missing != reportedMissing || state.nowNs() - reportedAtNs >= REMINDER_NS) {
            reportedMissing = missing;
            reportedAtNs = state.nowNs();
            state.observer.onAwaitingFounders(awaitedFounders());
        }
    }

    /** The voters of its file that this node still waits for; empty if it does not wait. */
    List<Member> awaitedFounders() {
        return isWaiting()
                ? state.membership().voters().stream()
                        .filter(voter -> isMissing(voter.id()))
                        .toList()
                : List.of();
    }

    private void await() {
        if (state.log.durableIndex() > 0) {
            state.history.awaitClusterOf(0, false);
        } else if (isBarred() && state.history.isUnlisted() && !isReported) {
            isReported = true;
            state.observer.onNotListed(state.history.awaitedMember());
        }
    }

    /** An operator who takes that member out of the file wants another cluster, unless this node has begun to receive the first. */
    private boolean isBarred() {
        int member = state.history.awaitedMember();
        return member != 0 && (state.quorum().isVoter(member) || HistoryId.isCommitted(state.history.id()));
    }

    private int countMissing() {
        int missing = 0;
        for (int voter : state.quorum().voters()) {
            missing += isMissing(voter) ? 1 : 0;
        }
        return missing;
    }

    private boolean isMissing(int voter) {
        return voter != state.nodeId && !state.lives.wasHeard(voter);
    }

    /** Whether this node has no log, and is a voter by its file. It may have an id already, while a snapshot is on its way. */
    private boolean isFounder() {
        return state.log.lastIndex() == 0
                && state.history.id() != HistoryId.UNKNOWN
                && state.quorum().isVoter(state.nodeId);
    }

    /** Whether this node may campaign, and vote for a candidate, with an empty log. */
    boolean isAllowed() {
        return !isFounder() || hasWaited && !isBarred() && stranger == 0;
    }

    /** Whether it still waits for members to answer. It introduces itself meanwhile, so that those who do not list it can. */
    boolean isWaiting() {
        return !hasWaited && !isBarred() && isFounder();
    }

    /** A member reports its history. A tentative one is a bootstrap in progress, which may come to nothing. */
    void onHistory(int member, long history) {
        boolean hasCluster = HistoryId.isCommitted(history) || history == HistoryId.UNNAMED;
        boolean isNews = state.history.awaitedMember() == 0
                || !isBarred() && state.quorum().isVoter(member);
        if (hasCluster && isFounder() && !state.quorum().isVoter(member)) {
            stranger = member;
        }
        if (hasCluster && isFounder() && isNews) {
            state.history.awaitClusterOf(member, false);
        }
    }

    /** A member introduces its configuration. */
    void onIntroduction(int member, Membership theirs) {
        boolean isTheirVoter = theirs.voters().stream().map(Member::id).anyMatch(id -> id == member);
        if (isFounder() && state.quorum().isVoter(member) && isTheirVoter && theirs.find(state.nodeId) == null) {
            state.history.awaitClusterOf(
                    isBarred() && state.history.isUnlisted() ? state.history.awaitedMember() : member, true);
        }
    }
}
