package io.balsa.internal.core;

import io.balsa.api.ClusterRefusal;
import io.balsa.config.RaftConfig;
import io.balsa.internal.membership.ChangeState;
import io.balsa.internal.membership.Generations;
import org.jspecify.annotations.Nullable;

/**
 * How a leader takes a member in again that lost its data (Rule 28). It asks which process runs under that id. It appends a configuration
 * with the member's next generation, which retires all earlier lives. When the others have committed that, it gives the generation to that
 * one process. Only this leadership does so: no two processes ever get the same generation.
 */
final class Readmission {
    private static final int NOBODY = 0;

    private final RaftState state;
    private final ProgressTracker progress;
    private final QuorumCheck quorumCheck;
    private int member = NOBODY;
    private long attempt;
    /** The process that answered, as an envelope addresses it; 0 before. */
    private long life;

    private int generation;
    /** Of the configuration; 0 before it is appended. */
    private long index;

    /** Null until one begins. */
    private @Nullable CatchUpDeadline deadline;

    private long heardAtNs;
    private long askAtNs;
    private @Nullable ChangeState end;
    private @Nullable ClusterRefusal refusal;

    Readmission(RaftState state, ProgressTracker progress, QuorumCheck quorumCheck) {
        this.state = state;
        this.progress = progress;
        this.quorumCheck = quorumCheck;
    }

    /** @return why it does not begin, or null */
    @Nullable
    ClusterRefusal begin(int id) {
        if (state.membership().find(id) == null) {
            return ClusterRefusal.UNKNOWN_MEMBER;
        }
        if (!isMajorityWithout(id)) {
            return ClusterRefusal.NO_MAJORITY;
        }
        clear();
        quorumCheck.reset();
        member = id;
        attempt++;
        deadline = new CatchUpDeadline(state.config.changes().learnerTimeoutNs(), state.nowNs());
        heardAtNs = state.nowNs();
        askAtNs = state.nowNs();
        return null;
    }

    void onSnapshotProgress(int fetcher, long snapshotIndex, long position) {
        if (fetcher == member && deadline != null) {
            deadline.onSnapshotProgress(snapshotIndex, position, state.nowNs());
        }
    }

    /** Another change begins: nobody asks any more what became of this one. */
    void clear() {
        member = NOBODY;
        life = 0;
        index = 0;
        end = null;
        refusal = null;
    }

    /** The others have to commit the configuration alone. */
    private boolean isMajorityWithout(int id) {
        return quorumCheck.isPossible(state.configurations.membership(), id);
    }

    /** Whether the others have just answered, so that the configuration may be appended. Gives up when they do not. */
    boolean isConfirmed() {
        QuorumCheck.Result result = quorumCheck.confirm(state.configurations.membership(), member);
        if (result == QuorumCheck.Result.FAILED) {
            giveUp(ClusterRefusal.NO_MAJORITY);
        }
        return result == QuorumCheck.Result.CONFIRMED;
    }

    boolean isUnderWay() {
        return member != NOBODY && end == null;
    }

    /** How it ended; null while it is under way, and when none was begun. */
    @Nullable
    ChangeState end() {
        return end;
    }

    /** Why it was refused after it began; null when it was not. */
    @Nullable
    ClusterRefusal refusal() {
        return refusal;
    }

    /** Whether the configuration is to be appended, with {@link #generation} for {@link #member}. */
    boolean isDue() {
        return isUnderWay() && life != 0 && index == 0;
    }

    int member() {
        return member;
    }

    int generation() {
        return generation;
    }

    /** The configuration is in force. What the old life acknowledged, confirmed and promised counts no more. */
    void onAppended(long configurationIndex) {
        index = configurationIndex;
        Progress peer = progress.find(member);
        if (peer != null) {
            peer.reset(index, state.nowNs());
        }
    }

    /** Once a turn while it is under way: asks again, or gives up. */
    void poll() {
        long nowNs = state.nowNs();
        RaftConfig.Changes limits = state.config.changes();
        long patienceNs = Math.max(
                life == 0 ? limits.learnerStartNs() : limits.learnerSilenceNs(), 2 * state.config.electionTimeoutNs());
        if (nowNs - heardAtNs > patienceNs || (deadline != null && deadline.hasPassed(nowNs))) {
            giveUp(ClusterRefusal.SILENT_MEMBER);
        } else if (index == 0 && !isMajorityWithout(member)) {
            giveUp(ClusterRefusal.NO_MAJORITY);
        } else if (nowNs - askAtNs >= 0) {
            askAtNs = nowNs + state.config.heartbeatIntervalNs();
            ask();
        }
    }

    private void ask() {
        boolean isCommitted = index > 0 && index <= state.commitIndex();
        state.outbox
                .readmission()
                .term(state.term())
                .attempt(attempt)
                .life(isCommitted ? life : 0)
                .index(isCommitted ? index : 0)
                .generation(isCommitted ? generation : 0);
        state.outbox.sendReadmission(member);
    }

    private void giveUp(ClusterRefusal why) {
        end = index == 0 ? ChangeState.REFUSED : ChangeState.OVERDUE;
        refusal = index == 0 ? why : null;
    }

    /** Whether a reply answers a question of the present attempt. */
    boolean isAnswer(int from, long term, long answered) {
        return isUnderWay() && from == member && term == state.term() && answered == attempt;
    }

    /** That life answers. Another process than the first cannot take the generation, and counts as silence. */
    void onAnswer(long number, int origin, boolean mayVote) {
        long answering = Generations.addressOf(number, origin);
        if (life == 0) {
            life = answering;
            int heard = Generations.of(Math.max(number, state.lives.of(member)));
            generation = Math.max(heard, state.configurations.generationOf(member)) + 1;
            if (generation > Generations.LAST) {
                giveUp(ClusterRefusal.READMITTED_TOO_OFTEN);
            }
        }
        boolean hasTaken = index > 0 && Generations.of(number) == generation;
        if (hasTaken || answering == life) {
            heardAtNs = state.nowNs();
        }
        if (hasTaken && mayVote) {
            end = ChangeState.DONE;
        }
    }

    /** This node leads no more. */
    void leave() {
        if (isUnderWay()) {
            end = index == 0 ? ChangeState.LOST : ChangeState.UNKNOWN;
        }
    }
}
