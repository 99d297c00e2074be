package io.balsa.internal.core;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.ClusterRefusal;
import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.api.MembershipChange;
import io.balsa.codec.EntryType;
import io.balsa.internal.membership.ChangePlan;
import io.balsa.internal.membership.ChangeState;
import io.balsa.internal.membership.Configurations;
import io.balsa.internal.membership.MembershipCodec;
import io.balsa.internal.membership.ReadRounds;
import io.balsa.spi.EntryFrame;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * How a leader changes who is a member (Raft §6). New members learn the log first. Then the leader appends the joint configuration, and
 * when that is committed the new one. A leader that finds a joint configuration in its log ends it the same way, whoever began it.
 * So the joint configuration already lists a demoted voter as a learner, beside its place in the old half.
 *
 * <p>Until they have caught up, new members are in no log: before the joint configuration is appended, a change can be given up without a trace.
 */
final class Reconfiguration {
    private final RaftState state;
    private final ProgressTracker progress;
    private final Transfer transfer;
    private final Learners learners;
    private final Readmission readmission;
    private final QuorumCheck quorumCheck;
    private final UnsafeBuffer payload = new UnsafeBuffer(0, 0);
    private @Nullable List<Member> wanted;
    private List<Member> wantedLearners = List.of();
    /** For the change that is wanted, another member was asked to lead. */
    private boolean hasGivenWay;
    /** Rule 69: the change gives up a voter, or a host makes it without an operator. */
    private boolean awaitsApply;

    private @Nullable ClusterRefusal refusal;
    /** Of the entry that decides what becomes of the change; 0 while there is none. */
    private long decidedAt;

    private long decidedTerm;
    private long settledIndex;

    Reconfiguration(
            RaftState state, ProgressTracker progress, Transfer transfer, ReadRounds rounds, Replicator replicator) {
        this.state = state;
        this.progress = progress;
        this.transfer = transfer;
        this.learners = new Learners(state, progress, replicator);
        this.quorumCheck = new QuorumCheck(state, progress, rounds);
        this.readmission = new Readmission(state, progress, quorumCheck);
    }

    /** Begins a change. @return why it does not, or null */
    @Nullable
    ClusterRefusal begin(MembershipChange change, boolean allowsReturns) {
        Configurations present = state.configurations;
        if (state.allowsReturns() && !change.demoted().isEmpty()) {
            return ClusterRefusal.PLACED_BY_CATALOGUE;
        }
        if (isUnderWay()) {
            return ClusterRefusal.CHANGE_UNDER_WAY;
        }
        if (change.fromIndex() != present.index()) {
            return ClusterRefusal.OUTDATED;
        }
        ChangePlan plan = allowsReturns
                ? ChangePlan.withReturns(change, present)
                : ChangePlan.of(change, present, state.takenIds::has);
        if (plan.refusal() != null) {
            return plan.refusal();
        }
        if (!quorumCheck.isPossible(joint(plan.voters(), plan.learners()), QuorumCheck.NOBODY)) {
            return ClusterRefusal.NO_MAJORITY;
        }
        refusal = null;
        decidedAt = 0;
        hasGivenWay = false;
        readmission.clear();
        quorumCheck.reset();
        wanted = plan.voters();
        awaitsApply = allowsReturns
                || change.removed().stream().anyMatch(present.quorum()::isVoter)
                || change.demoted().stream().anyMatch(present.quorum()::isVoter);
        wantedLearners = plan.learners();
        learners.begin(plan.catchingUp());
        return null;
    }

    /** Begins to take a member in again. That is a change like any other, and no other begins meanwhile. @return why it does not, or null */
    @Nullable
    ClusterRefusal readmit(int id) {
        ClusterRefusal why = isUnderWay() ? ClusterRefusal.CHANGE_UNDER_WAY : readmission.begin(id);
        if (why == null) {
            decidedAt = 0;
            wanted = state.configurations.membership().voters();
        }
        return why;
    }

    /** As {@link #readmit}, but replaces a change that only waits for this member to catch up. That change has appended nothing yet. */
    @Nullable
    ClusterRefusal readmitEvenIfJoining(int id) {
        return learners.isOnly(id) && !readmission.isUnderWay() ? readmission.begin(id) : readmit(id);
    }

    Readmission readmission() {
        return readmission;
    }

    void onSnapshotProgress(int member, long snapshotIndex, long position) {
        learners.onSnapshotProgress(member, snapshotIndex, position);
        readmission.onSnapshotProgress(member, snapshotIndex, position);
    }

    /** Whether the change waits for that member to copy the log. */
    boolean awaits(int member) {
        return learners.awaits(member) || (readmission.isUnderWay() && readmission.member() == member);
    }

    boolean isUnderWay() {
        return wanted != null || state.configurations.membership().isJoint() || isEnding();
    }

    /**
     * Whether the change that this leader began is over but for the commit of its last entry. A new leader may not know yet that the
     * configuration of its log is committed: that alone is no change.
     */
    private boolean isEnding() {
        return decidedAt != 0
                && decidedTerm == state.term()
                && !state.configurations.membership().isJoint()
                && !isCommitted();
    }

    private boolean isCommitted() {
        return state.configurations.index() <= state.commitIndex();
    }

    /** What to tell who asks for the members: a change that is ending is under way, and so joint. */
    ClusterOutcome.Done told() {
        Configurations present = state.configurations;
        return isEnding()
                ? new ClusterOutcome.Done(present.indexBefore(), present.before(), state.leaderId())
                : new ClusterOutcome.Done(present.index(), state.membership(), state.leaderId());
    }

    private Membership joint(List<Member> voters, List<Member> nonVoters) {
        return new Membership(voters, state.configurations.membership().voters(), nonVoters);
    }

    /** Takes the next step, if it is time. Once a turn of a leader. */
    void poll() {
        if (wanted != null) {
            prepare(wanted);
        }
        Configurations present = state.configurations;
        if (!isCommitted() || !state.surroundings.isMigrated()) {
            return;
        }
        if (present.index() == settledIndex) {
            recordRelocation();
            return;
        }
        Membership inForce = present.membership();
        if (!inForce.isJoint()) {
            settledIndex = present.index();
            state.contacts.dismiss(present.leavers());
        } else if (hasRoomFor(inForce)) {
            append(new Membership(inForce.voters(), List.of(), inForce.learners()));
        }
    }

    /**
     * Writes the addresses of a cluster that has moved to the log. The voters stay, so no joint configuration is needed. A commit in this term
     * shows that a majority answers at these addresses (Rule 32).
     */
    private void recordRelocation() {
        Membership inForce = state.configurations.membership();
        if (state.configurations.isRelocated()
                && wanted == null
                && state.log.termAt(state.commitIndex()) == state.term()
                && hasRoomFor(inForce)) {
            append(inForce);
        }
    }

    /**
     * A leader that moves itself would be called where nobody listens yet, and lose its office. So it hands over first, and the change goes to
     * the next leader, for whom new members are ready soon. When nobody takes over, or others move too, this leader makes the change.
     *
     * @return whether the change has to wait for that
     */
    private boolean givesWay(List<Member> voters) {
        if (!isOnlyThisNodeMoving(voters)) {
            return false;
        }
        if (!hasGivenWay) {
            // Before an entry of its term is committed, a leader does not know who could follow.
            hasGivenWay = state.log.termAt(state.commitIndex()) == state.term();
            return !hasGivenWay || transfer.begin(Transfer.ANYBODY, HandoverReason.NEW_ADDRESS) == null;
        }
        return transfer.isUnderWay();
    }

    /** Whoever moves too would hand over in its turn, and the change would go round. */
    private boolean isOnlyThisNodeMoving(List<Member> voters) {
        boolean isMoving = false;
        for (Member next : voters) {
            Member present = state.membership().find(next.id());
            if (present != null && !next.address().equals(present.address())) {
                if (next.id() != state.nodeId) {
                    return false;
                }
                isMoving = true;
            }
        }
        return isMoving;
    }

    private void prepare(List<Member> voters) {
        if (readmission.isUnderWay()) {
            readmission.poll();
            retireOldLife();
        } else if (readmission.end() == null) {
            learn(voters);
        }
        if (readmission.end() != null) {
            wanted = null;
            if (learners.isOnly(readmission.member())) {
                learners.begin(List.of());
            }
        }
    }

    /** The voters stay, so no joint configuration is needed: the old life is in no majority from here on, and the new one not yet. */
    private void retireOldLife() {
        if (!readmission.isDue() || !isCommitted()) {
            quorumCheck.reset();
            return;
        }
        Map<Integer, Integer> generations = new TreeMap<>(state.configurations.generations());
        generations.put(readmission.member(), readmission.generation());
        // A joining member is recorded as a learner, because only a member has a generation.
        byte[] configuration = encode(state.membership(), generations);
        if (!hasRoomFor(configuration)) {
            quorumCheck.reset();
        } else if (readmission.isConfirmed()) {
            learners.promote();
            readmission.onAppended(append(configuration));
        }
    }

    private void learn(List<Member> voters) {
        Membership joint = joint(voters, wantedLearners);
        boolean areReady = learners.haveCaughtUp() && (!awaitsApply || learners.haveApplied());
        ClusterRefusal failure = areReady && !quorumCheck.isPossible(joint, QuorumCheck.NOBODY)
                ? ClusterRefusal.NO_MAJORITY
                : learners.failure();
        if (failure != null) {
            refuse(failure);
        } else if (areReady && isCommitted() && hasRoomFor(joint) && !givesWay(voters)) {
            appendOnceConfirmed(joint);
        } else {
            quorumCheck.reset();
        }
    }

    private void appendOnceConfirmed(Membership joint) {
        QuorumCheck.Result result = quorumCheck.confirm(joint, QuorumCheck.NOBODY);
        if (result == QuorumCheck.Result.FAILED) {
            refuse(ClusterRefusal.NO_MAJORITY);
        } else if (result == QuorumCheck.Result.CONFIRMED) {
            wanted = null;
            learners.promote();
            decidedAt = append(joint);
            decidedTerm = state.term();
        }
    }

    private void refuse(ClusterRefusal why) {
        refusal = why;
        forget();
    }

    /** This node leads no more, or gives the change up. What was appended goes its way. */
    void forget() {
        readmission.leave();
        if (wanted != null) {
            wanted = null;
            learners.begin(List.of());
        }
    }

    private boolean hasRoomFor(Membership membership) {
        return hasRoomFor(encode(membership, state.configurations.generations()));
    }

    private boolean hasRoomFor(byte[] configuration) {
        return state.log.takes(EntryFrame.frameLength(configuration.length));
    }

    private byte[] encode(Membership membership, Map<Integer, Integer> generations) {
        return MembershipCodec.encode(membership, state.takenIds.with(state.configurations.taken()), generations);
    }

    /** Appends a configuration, which is in force from now on. @return its index */
    long append(Membership membership) {
        return append(encode(membership, state.configurations.generations()));
    }

    private long append(byte[] configuration) {
        long present = state.configurations.index();
        Check.that(present <= state.commitIndex(), "15: one change at a time", present, state.commitIndex());
        payload.wrap(configuration);
        boolean isFirst = state.log.lastIndex() == 0;
        int version = isFirst ? state.surroundings.firstVersion() : 0;
        boolean enablesBatches = isFirst && state.foundingBatches.found(state.nodeId, state.membership(), state.term());
        state.log.origin(0, version, state.log.clusterTimeMs());
        long index =
                state.log.append(EntryType.CONFIGURATION, state.term(), payload, 0, payload.capacity(), enablesBatches);
        state.configurations.append(index, payload, 0);
        state.onMembershipChanged();
        progress.follow(state.membership(), index, state.nowNs());
        return index;
    }

    /** What is known of the change that was begun last, whatever this node's role is by now. */
    ChangeState changeState() {
        ChangeState readmitted = readmission.end();
        if (readmitted != null) {
            return readmitted;
        }
        if (wanted != null) {
            return ChangeState.UNDER_WAY;
        }
        if (decidedAt == 0) {
            return refusal == null ? ChangeState.LOST : ChangeState.REFUSED;
        }
        if (decidedAt < state.log.firstIndex() - 1) {
            return ChangeState.UNKNOWN;
        }
        if (decidedAt > state.commitIndex()) {
            return ChangeState.UNDER_WAY;
        }
        if (state.log.termAt(decidedAt) != decidedTerm) {
            return ChangeState.LOST;
        }
        boolean isSettled = !state.configurations.membership().isJoint() && isCommitted();
        return isSettled ? ChangeState.DONE : ChangeState.UNDER_WAY;
    }

    /** Why the change that was begun last was refused afterwards; null when it was not. */
    @Nullable
    ClusterRefusal refusal() {
        return readmission.end() == null ? refusal : readmission.refusal();
    }
}
