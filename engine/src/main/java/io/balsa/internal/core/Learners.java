package io.balsa.internal.core;

import io.balsa.api.ClusterRefusal;
import io.balsa.api.Member;
import io.balsa.config.RaftConfig;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Members that have to catch up before a change takes effect: new ones, and learners that are promoted (dissertation §4.2.1). The log reaches them in rounds: each brings what the
 * leader had when the round began. A member has caught up after a round that took no longer than an election timeout, because then it
 * holds up no commit for longer than that.
 */
final class Learners {
    private final RaftState state;
    private final ProgressTracker progress;
    private final Replicator replicator;
    private final List<Learner> learners = new ArrayList<>();
    private long sinceNs;

    private static final class Learner {
        private final int id;
        private final boolean isNew;
        private final CatchUpDeadline deadline;
        private long roundEnd;
        private long roundSinceNs;
        private boolean hasCaughtUp;

        private Learner(int id, boolean isNew, CatchUpDeadline deadline) {
            this.deadline = deadline;
            this.id = id;
            this.isNew = isNew;
        }
    }

    Learners(RaftState state, ProgressTracker progress, Replicator replicator) {
        this.state = state;
        this.progress = progress;
        this.replicator = replicator;
    }

    /** These begin to catch up. Nobody else does any more. */
    void begin(List<Member> members) {
        learners.clear();
        sinceNs = state.nowNs();
        for (Member member : members) {
            Learner learner = new Learner(
                    member.id(),
                    isNew(member),
                    new CatchUpDeadline(state.config.changes().learnerTimeoutNs(), sinceNs));
            beginRound(learner);
            learners.add(learner);
        }
        state.learners(members.stream().filter(this::isNew).toList());
        progress.follow(state.membership(), state.log.lastIndex(), state.nowNs());
    }

    void onSnapshotProgress(int member, long snapshotIndex, long position) {
        for (Learner learner : learners) {
            if (learner.id == member) {
                learner.deadline.onSnapshotProgress(snapshotIndex, position, state.nowNs());
            }
        }
    }

    /** Whether this member catches up, and no other. */
    boolean isOnly(int id) {
        return learners.size() == 1 && learners.getFirst().id == id;
    }

    boolean awaits(int id) {
        for (int i = 0; i < learners.size(); i++) {
            if (learners.get(i).id == id) {
                return !learners.get(i).hasCaughtUp;
            }
        }
        return false;
    }

    private boolean isNew(Member member) {
        return state.configurations.membership().find(member.id()) == null;
    }

    /** They are members by the configuration that is appended next. What is known of them stays. */
    void promote() {
        learners.clear();
        state.promoteLearners();
    }

    private void beginRound(Learner learner) {
        learner.roundEnd = state.log.lastIndex();
        learner.roundSinceNs = state.nowNs();
    }

    /** Whether all of them may vote. */
    boolean haveCaughtUp() {
        boolean all = true;
        for (Learner learner : learners) {
            Progress peer = progress.find(learner.id);
            if (!learner.hasCaughtUp && peer != null && hasEndedRound(learner, peer)) {
                learner.hasCaughtUp = state.nowNs() - learner.roundSinceNs <= state.config.electionTimeoutNs();
                beginRound(learner);
            }
            all &= learner.hasCaughtUp;
        }
        return all;
    }

    /** Rule 69: whether all have also applied the log as it was when they caught up. Once a turn from then on. */
    boolean haveApplied() {
        boolean all = true;
        for (Learner learner : learners) {
            Progress peer = progress.find(learner.id);
            all &= peer != null && peer.appliedIndex >= learner.roundEnd;
        }
        return all;
    }

    /** One that is promoted may have the whole log from before, and have ended since. */
    private boolean hasEndedRound(Learner learner, Progress peer) {
        return peer.matchIndex() >= learner.roundEnd && (learner.isNew || wasHeard(peer));
    }

    /** Since the change began. */
    private boolean wasHeard(Progress peer) {
        return peer.heardAtNs() - sinceNs > 0;
    }

    /** One that was never heard may be starting yet. */
    private long patienceNs(Progress peer) {
        RaftConfig.Changes patience = state.config.changes();
        return Math.max(
                wasHeard(peer) ? patience.learnerSilenceNs() : patience.learnerStartNs(),
                2 * state.config.electionTimeoutNs());
    }

    /** It is older than the cluster's version (Rule 80). */
    private boolean cannotReadLog(Progress peer) {
        return peer.hasReplied && peer.version < state.leastVersion;
    }

    /** It would stop at the next batch entry (Rule 37). */
    private boolean lacksBatches(Progress peer) {
        return peer.hasReplied && !peer.storesBatches && replicator.maxBatchLength() > 0;
    }

    /** Why they are given up, or null. */
    @Nullable
    ClusterRefusal failure() {
        long nowNs = state.nowNs();
        boolean isOverdue = nowNs - sinceNs > state.config.changes().learnerTimeoutNs();
        for (Learner learner : learners) {
            isOverdue &= learner.deadline.hasPassed(nowNs);
            Progress peer = progress.find(learner.id);
            if (peer != null && nowNs - peer.heardAtNs() > patienceNs(peer)) {
                return ClusterRefusal.SILENT_MEMBER;
            }
            if (peer != null && (lacksBatches(peer) || cannotReadLog(peer))) {
                return ClusterRefusal.EARLIER_RELEASE;
            }
        }
        return isOverdue ? ClusterRefusal.NOT_CAUGHT_UP : null;
    }
}
