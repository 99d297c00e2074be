package io.balsa.core;

import io.balsa.api.ClusterRefusal;
import io.balsa.api.Member;
import io.balsa.config.RaftConfig;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * New members that receive the log and do not vote yet (dissertation §4.2.1). The log reaches them in rounds: each brings what the
 * leader had when the round began. A member has caught up after a round that took no longer than an election timeout, because then it
 * holds up no commit for longer than that.
 */
final class Learners {
    private final RaftState state;
    private final ProgressTracker progress;
    private final List<Learner> learners = new ArrayList<>();
    private long sinceNs;

    private static final class Learner {
        private final int id;
        private long roundEnd;
        private long roundSinceNs;
        private boolean hasCaughtUp;

        private Learner(int id) {
            this.id = id;
        }
    }

    Learners(RaftState state, ProgressTracker progress) {
        this.state = state;
        this.progress = progress;
    }

    /** These begin to learn. Nobody else does any more. */
    void begin(List<Member> members) {
        learners.clear();
        sinceNs = state.nowNs();
        for (Member member : members) {
            Learner learner = new Learner(member.id());
            beginRound(learner);
            learners.add(learner);
        }
        state.learners(members);
        progress.follow(state.membership(), state.log.lastIndex(), state.nowNs());
    }

    /** They vote by the configuration that is appended next. What is known of them stays. */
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
            if (!learner.hasCaughtUp && peer != null && peer.matchIndex() >= learner.roundEnd) {
                learner.hasCaughtUp = state.nowNs() - learner.roundSinceNs <= state.config.electionTimeoutNs();
                beginRound(learner);
            }
            all &= learner.hasCaughtUp;
        }
        return all;
    }

    /** One that was never heard may be starting yet. */
    private long patienceNs(Progress peer) {
        boolean wasHeard = peer.heardAtNs() - sinceNs > 0;
        RaftConfig.Changes patience = state.config.changes();
        return Math.max(
                wasHeard ? patience.learnerSilenceNs() : patience.learnerStartNs(),
                2 * state.config.electionTimeoutNs());
    }

    /** It would listen to lives that were retired. */
    private boolean isTooEarly(Progress peer) {
        return state.configurations.needLaterRelease()
                && peer.heardAtNs() - sinceNs > 0
                && peer.version < Members.GENERATIONS_FROM;
    }

    /** Why they are given up, or null. */
    @Nullable
    ClusterRefusal failure() {
        long nowNs = state.nowNs();
        for (Learner learner : learners) {
            Progress peer = progress.find(learner.id);
            if (peer != null && nowNs - peer.heardAtNs() > patienceNs(peer)) {
                return ClusterRefusal.SILENT_MEMBER;
            }
            if (peer != null && isTooEarly(peer)) {
                return ClusterRefusal.EARLIER_RELEASE;
            }
        }
        return nowNs - sinceNs > state.config.changes().learnerTimeoutNs() ? ClusterRefusal.NOT_CAUGHT_UP : null;
    }
}
