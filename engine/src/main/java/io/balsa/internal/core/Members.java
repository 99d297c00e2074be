package io.balsa.internal.core;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.ClusterRefusal;
import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.api.MembershipChange;
import io.balsa.api.RoleName;
import io.balsa.codec.BooleanType;
import io.balsa.codec.ReadmissionDecoder;
import io.balsa.codec.ReadmissionReplyDecoder;
import io.balsa.internal.membership.ChangeState;
import io.balsa.internal.membership.Quorum;
import io.balsa.internal.wire.MessageCheck;
import io.balsa.internal.wire.ReceivedFrame;
import io.balsa.spi.Plausible;
import java.util.List;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** Who is a member and who leads, and how that is changed. Called as {@link Raft} is. */
public final class Members implements RaftView.Configuration {
    /** In place of a successor: whoever is best. */
    public static final int ANYBODY = Transfer.ANYBODY;

    /** The note that keeps a promise not to vote across restarts (Rule 14). */
    public static final String PLEDGE_NOTE = Pledge.NOTE;

    private final NewLife newLife;
    private final RaftState state;
    private final Roles roles;
    private final Replication replication;

    Members(RaftState state, Roles roles) {
        this.state = state;
        this.roles = roles;
        this.replication = new Replication(state, roles);
        this.newLife = new NewLife(state, roles);
    }

    /**
     * Begins to change who is a member, when this node is the leader. {@link #changeState} tells what becomes of it.
     *
     * @return why it does not; null when it begins
     */
    public @Nullable ClusterRefusal change(MembershipChange change) {
        checkLeads();
        return roles.leader.reconfiguration().begin(change, false);
    }

    /** As {@link #change}, but former members may be added. The caller ensures that they have kept their promises (Rule 66). */
    public @Nullable ClusterRefusal changeWithReturns(MembershipChange change) {
        checkLeads();
        return roles.leader.reconfiguration().begin(change, true);
    }

    /** Gives up a change that has appended nothing yet. A readmission goes on. */
    public void cancelChange() {
        checkLeads();
        Reconfiguration changes = roles.leader.reconfiguration();
        if (!changes.readmission().isUnderWay()) {
            changes.forget();
        }
    }

    /**
     * Begins to take another member in again as a new life, when this node is the leader. {@link #changeState} tells what becomes of it.
     *
     * @return why it does not; null when it begins
     */
    public @Nullable ClusterRefusal readmit(int id) {
        checkLeads();
        return roles.leader.reconfiguration().readmit(id);
    }

    /**
     * As {@link #readmit}, also for a member that is catching up for a change. That change is abandoned and the member becomes a permanent
     * learner, which the caller must promote or remove.
     */
    public @Nullable ClusterRefusal readmitEvenIfJoining(int id) {
        checkLeads();
        return roles.leader.reconfiguration().readmitEvenIfJoining(id);
    }

    /** A member has this node's snapshot at that index up to that position. Progress gives it more time to catch up. */
    public void onSnapshotProgress(int member, long snapshotIndex, long position) {
        roles.leader.reconfiguration().onSnapshotProgress(member, snapshotIndex, position);
    }

    /** A whole {@code Readmission} or {@code ReadmissionReply}, from whatever life of whatever other node. */
    public void onReadmission(ReceivedFrame received, DirectBuffer frame) {
        int from = received.sender();
        if (received.template() == ReadmissionDecoder.TEMPLATE_ID) {
            ReadmissionDecoder readmission = new ReadmissionDecoder()
                    .wrap(frame, received.bodyOffset(), received.blockLength(), received.version());
            if (MessageCheck.isSound(readmission, state.term())) {
                newLife.onReadmission(readmission, from);
            } else {
                state.observer.onDropped("damaged message");
            }
            return;
        }
        ReadmissionReplyDecoder reply = new ReadmissionReplyDecoder()
                .wrap(frame, received.bodyOffset(), received.blockLength(), received.version());
        Readmission asking = roles.leader.reconfiguration().readmission();
        long life = received.senderIncarnation();
        if (life >= 1 && Plausible.isCount(life) && asking.isAnswer(from, reply.term(), reply.attempt())) {
            asking.onAnswer(life, received.senderOrigin(), reply.mayVoteRaw() == BooleanType.TRUE.value());
        }
    }

    /** Whether this node sends the log to new members that no configuration names yet. */
    @Override
    public boolean hasNewcomers() {
        return !state.membership().equals(state.configurations.membership());
    }

    /** How often this node was readmitted, as its present life says. */
    public int ownGeneration() {
        return state.own.generation();
    }

    /** How often a member was readmitted, by the configuration in force. */
    @Override
    public int generationOf(int id) {
        return state.configurations.generationOf(id);
    }

    /** What is known of the change that this node began last, whatever its role is by now. */
    public ChangeState changeState() {
        return roles.leader.reconfiguration().changeState();
    }

    /** Why the change that this node began last was refused afterwards, or null. */
    public @Nullable ClusterRefusal changeRefusal() {
        return roles.leader.reconfiguration().refusal();
    }

    /**
     * Begins to hand leadership over, when this node is the leader. It takes no commands until another node leads, or until an election
     * timeout is over.
     *
     * @param target who is to lead, or {@link #ANYBODY}
     * @return why it does not; null when it begins
     */
    public @Nullable ClusterRefusal transfer(int target) {
        checkLeads();
        return roles.leader
                .transfer()
                .begin(target, state.isStopping ? HandoverReason.STOPPING : HandoverReason.REQUESTED);
    }

    @Override
    public boolean isHandoverDue() {
        return roles.present() == RoleName.LEADER && roles.leader.succession.isDue();
    }

    /** This node shuts down. It still votes and replicates, but does not campaign, not even when a leader hands over to it. */
    public void declineLeadership() {
        state.isStopping = true;
    }

    /** Rule 52: this node does not campaign while it has no state. */
    public void onStateLost(boolean isLost) {
        state.isStateLost = isLost;
    }

    /** The member that this leader told to campaign a moment ago, or 0. */
    public int successor() {
        return roles.leader.transfer().expected();
    }

    /** Whether a leader hears enough members for one of them to be elected. */
    public boolean canElect() {
        checkLeads();
        return roles.leader.transfer().isMajorityPresent();
    }

    private void checkLeads() {
        Check.that(roles.present() == RoleName.LEADER, "only a leader is asked", state.nodeId, state.leaderId());
    }

    /** How the members get the log, for who measures it. */
    public Replication replication() {
        return replication;
    }

    /** Index of the entry that put the configuration in force; 0 while only the file names members. */
    @Override
    public long configurationIndex() {
        return state.configurations.index();
    }

    /** What this node tells who asks for the members. Until the end of a change is committed, it is under way, and so joint. */
    public ClusterOutcome.Done told() {
        return roles.leader.reconfiguration().told();
    }

    /** Term of the entry of a configuration, or a later one where it is purged: of what was committed there. */
    public long configurationTerm(long index) {
        return state.log.termAt(Math.max(index, state.log.firstIndex() - 1));
    }

    /** Whether a node was a member, and is none by the committed configuration. */
    public boolean wasRemoved(int id) {
        Membership taken = takenIds();
        return taken != null && state.membership().find(id) == null && taken.find(id) != null;
    }

    /** Whether a node was removed by the configuration in force, committed or not, and TLS is in use (Rule 41). Allocates nothing. */
    @Override
    public boolean isShutOut(int id) {
        return state.isShutOut(id);
    }

    /** Whether this history began with a recovery, so that an older one may still run. Allocates nothing. */
    @Override
    public boolean isRecovered() {
        return state.contacts.isRecovered();
    }

    /** The majorities of the configuration in force. */
    @Override
    public Quorum quorum() {
        return state.quorum();
    }

    /** Whether this node knows that the removal of that one is committed. */
    public boolean isRemovalCommitted(int id) {
        return state.configurations.isRemovedAt(id, state.commitIndex());
    }

    /** Whether the configuration in force names that node. It does not name a new member that is catching up. */
    public boolean isConfigured(int id) {
        return state.configurations.membership().find(id) != null;
    }

    /** The log has entries that need this version of the schema: no member that speaks an earlier one is added from now on. */
    public void requireVersion(int version) {
        state.leastVersion = Math.max(state.leastVersion, version);
    }

    /** Whether this node calls the members at new addresses from its file, which the log does not have yet. */
    public boolean isRelocated() {
        return state.configurations.isRelocated();
    }

    /** Whether members were ever changed through the cluster. */
    public boolean haveChanged() {
        return state.configurations.haveChanged();
    }

    /** Whether others have to be told of the configuration, because their files need not name everybody, or have forgotten this node. */
    public boolean needIntroduction() {
        Membership present = state.membership();
        return state.configurations.haveChanged()
                || state.contacts.isForsaken()
                || state.contacts.isDismissing()
                || state.bootstrap.isWaiting()
                || !present.learners().isEmpty() && !present.voters().isEmpty();
    }

    /** The founders that this node waits for before its first election (Rule 35); empty if it does not wait. */
    public List<Member> awaitedFounders() {
        return state.bootstrap.awaitedFounders();
    }

    /** What this node tells of the configuration when it introduces itself. */
    public Membership introduced() {
        return state.contacts.introduced();
    }

    /** What a node that was cut off while it joined tells first, so that the others have its address; null for any other node. */
    public @Nullable Membership strandedJoiner() {
        return state.contacts.strandedJoiner();
    }

    /** From which others learn whose ids are taken; null when nobody was removed, or the present configuration is not committed. */
    public @Nullable Membership takenIds() {
        boolean isSettled = configurationIndex() <= state.commitIndex() && haveChanged();
        return isSettled ? state.takenIds.told(configurationIndex(), state.configurations.membership()) : null;
    }

    /** The {@link Surroundings} have another answer to which members are silent, fenced or outdated. */
    public void onConditionsChanged() {
        state.onConditionsChanged();
    }

    /** Which members this node hears, as {@code AppendReply.heardMembers} has them. */
    public void reportHeard(long members) {
        state.outbox.reportHeard(members);
    }

    /** Applying is paused for a snapshot that has waited so long for the disk; 0 otherwise (Rule 74). */
    public void onPauseStalled(long stalledNs) {
        state.isPauseStalled = stalledNs > state.config.journalStallNs();
    }

    /** Whether a member is known to be too old for the log. */
    public boolean isOutdated(int id) {
        return state.isOutdated(id);
    }

    /** Whether another member has not been heard for some election timeouts. */
    public boolean isSilent(int id) {
        return state.isSilent(id);
    }

    /** A frame of another node passed the check of histories, and told that one. */
    public void onHistory(int id, long history) {
        state.bootstrap.onHistory(id, history);
    }

    /** Keeps links to these nodes of another history, in place of those that were named before. They are not listened to. */
    public void reachAlso(List<Member> outsiders) {
        if (!outsiders.equals(state.outsiders)) {
            state.outsiders = outsiders;
            state.connect();
        }
    }

    /** Whether that node has been heard lately although it is no member, and is told so. */
    public boolean isDismissing(int id) {
        return state.contacts.isDismissing(id);
    }

    /** A frame came from a node that is no member. */
    public void onStranger(int id) {
        state.contacts.onStranger(id);
    }
}
