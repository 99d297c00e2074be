package io.balsa.internal.core;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.codec.BooleanType;
import io.balsa.codec.IntroductionDecoder;
import io.balsa.config.Address;
import io.balsa.internal.membership.Configurations;
import io.balsa.internal.membership.MembershipCodec;
import io.balsa.internal.membership.Quorum;
import io.balsa.internal.membership.TermGaps;
import io.balsa.internal.wire.MessageCheck;
import io.balsa.spi.SnapshotHead;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Whom this node speaks to beyond the members that its log names.
 *
 * <p>A node that was away, or is new, may have a log that does not name those who lead and vote by now. They introduce themselves with the
 * configuration that they have, and it listens to them until its own log is as far. A member that was removed may never get the entry that
 * says so. It is introduced to the configuration that lacks it, and stops. When the others' logs begin later than its removal, they learn its
 * address from itself: a node that is without a leader for long introduces itself, too. Until that is committed, and a while longer, the others still
 * listen to it: it may be the leader, and has to hand over.
 */
final class Contacts {
    /** Election timeouts for which a removed member is spoken to. */
    private static final int PATIENCE = 20;
    /** Election timeouts for which it is listened to after its removal was committed. */
    private static final int LISTENING = 4;
    /** Election timeouts without a leader after which the cluster may go on without this node. */
    private static final int SUSPICION = 8;

    private final RaftState state;
    private final Quorum.Score acceptances;
    private final List<Former> former = new ArrayList<>();
    private List<Member> leavers = List.of();
    private long configuredAt;
    private long leavingSinceNs;
    /** The newest configuration that others told, while it is ahead of this node's own. */
    private @Nullable Told told;
    /** The newest of them that is committed. It says where members are by now. */
    private @Nullable Told settled;
    /** Of the latest committed configuration that others told, and in which this node votes; -1 for none. */
    private long admittedAt = -1;

    private boolean isRemoved;
    private boolean isBegun;
    private long ledAtNs;
    private long lookedAtIndex = -1;
    private long takenIndex;

    private record Former(Member member, long sinceNs) {}

    private record Told(long index, long term, Membership membership, Quorum quorum) {}

    Contacts(RaftState state) {
        this.state = state;
        this.acceptances = id -> state.own.isAcceptedBy(id) ? 1 : 0;
    }

    /** Whom this node listens to. */
    Membership heard() {
        return without(with(heardBeyondMembers()), this::isGivenUp);
    }

    private List<Member> heardBeyondMembers() {
        List<Member> others = new ArrayList<>(leavers);
        if (told != null) {
            others.addAll(told.membership().all());
        }
        return others;
    }

    /** The newest configuration that this node knows of, in its log or not. */
    Membership latest() {
        return told == null ? state.membership() : told.membership();
    }

    /** Another configuration may be in force. */
    void onConfiguration() {
        if (state.configurations.index() != configuredAt) {
            configuredAt = state.configurations.index();
            // Only a recovery opens a term with a configuration. The members that it gave up have nothing to hand over.
            boolean isOfRecovery = termOf(configuredAt) != termOf(configuredAt - 1);
            leavers = isOfRecovery ? List.of() : state.configurations.leavers();
            leavingSinceNs = state.nowNs();
        }
    }

    /** Whom this node may speak to. */
    Membership reached() {
        List<Member> others = heardBeyondMembers();
        former.forEach(one -> others.add(one.member()));
        Membership members = with(others);
        return without(
                settled == null ? members : members.withDetailsOf(settled.membership()),
                one -> isGivenUp(one) || isAvoided(one));
    }

    /**
     * Rule 83. The old history's configurations are in force again while a node replays the log up to the recovery. They may name members that it
     * has never heard, and so cannot refuse for their directories. Such a member would take this history's term, and could then lead this node.
     */
    private boolean isGivenUp(Member member) {
        if (member.id() == state.nodeId || !isReplaying()) {
            return false;
        }
        return told != null
                ? told.membership().find(member.id()) == null
                : !state.lives.wasEverHeard(member.id())
                        || state.history.ancestry().hasLost(member);
    }

    /** Rule 85. A member of this history may have the id and the address of an avoided one. */
    private boolean isAvoided(Member member) {
        return state.history.ancestry().avoids(member)
                && (isReplaying() || state.membership().find(member.id()) == null);
    }

    private boolean isReplaying() {
        return precedesRecovery(termOf(state.configurations.index()));
    }

    /** A readmitted member has lost its note of the recovery. But it is in the term of its readmission, and without a gap there is no recovery. */
    private boolean precedesRecovery(long term) {
        return term < state.history.ancestry().recoveryTerm()
                || (isBeforeReadmission() && TermGaps.separates(term, state.term()));
    }

    private boolean isBeforeReadmission() {
        return state.configurations.index() < state.own.readmittedAt();
    }

    /**
     * Rule 83. A node that is being added has no note of a recovery, and the old history may be adding it too. An answer would give that history
     * this node's term. Without a gap there is no recovery, and no election needs the answer of a node that is in no configuration.
     */
    boolean mayAnswer(long term) {
        return !TermGaps.separates(term, state.term()) || state.configurations.lastIndexWithMember(state.nodeId) >= 0;
    }

    /** Whether an older history may still run. Allocates nothing. */
    boolean isRecovered() {
        return state.history.ancestry().recoveryTerm() > 0 || (isBeforeReadmission() && isReplaying());
    }

    /** Of that entry, or of the nearest one that the log has. */
    private long termOf(long index) {
        return state.log.termAt(Math.clamp(index, state.log.firstIndex() - 1, state.log.lastIndex()));
    }

    private static Membership without(Membership members, Predicate<Member> isLeftOut) {
        if (members.all().stream().noneMatch(isLeftOut)) {
            return members;
        }
        UnaryOperator<List<Member>> kept =
                part -> part.stream().filter(isLeftOut.negate()).toList();
        return new Membership(
                kept.apply(members.voters()), kept.apply(members.outgoing()), kept.apply(members.learners()));
    }

    private Membership with(List<Member> others) {
        Membership members = state.membership();
        if (others.isEmpty()) {
            return members;
        }
        List<Member> learners = new ArrayList<>(members.learners());
        for (Member other : others) {
            if (members.find(other.id()) == null && learners.stream().noneMatch(known -> known.id() == other.id())) {
                learners.add(other);
            }
        }
        return new Membership(members.voters(), members.outgoing(), learners);
    }

    /** Members were removed for good, and may not know. */
    void dismiss(List<Member> leavers) {
        boolean isNew = false;
        for (Member leaver : leavers) {
            if (leaver.id() != state.nodeId
                    && former.stream().noneMatch(one -> one.member().id() == leaver.id())) {
                former.add(new Former(leaver, state.nowNs()));
                isNew = true;
            }
        }
        if (isNew) {
            state.connect();
        }
    }

    /** A node is heard that is no member. If it was one, or the file names it as a voter, it learns that it is none. */
    void onStranger(int id) {
        Member member = state.configurations.formerMember(id);
        if (member != null && state.configurations.index() <= state.commitIndex()) {
            dismiss(List.of(member));
        } else if (member == null && state.membership().find(id) == null) {
            dismiss(state.configurations.fileVoters().stream()
                    .filter(voter -> voter.id() == id)
                    .toList());
        }
    }

    /** Whether this node speaks to a node in order to tell it that it is no member. */
    boolean isDismissing() {
        return !former.isEmpty();
    }

    boolean isDismissing(int id) {
        return former.stream().anyMatch(one -> one.member().id() == id);
    }

    /** Whether nobody leads for so long that the others may not know this node any more. */
    boolean isForsaken() {
        return state.configurations.lastIndexWithMember(state.nodeId) >= 0 && isLongWithoutLeader();
    }

    private boolean isLongWithoutLeader() {
        return state.nowNs() - ledAtNs > SUSPICION * state.config.electionTimeoutNs();
    }

    /** The members and this node, if it has a part of the log that does not name it, and no leader sends the rest; else null. */
    @Nullable
    Membership strandedJoiner() {
        Configurations known = state.configurations;
        boolean isStranded = known.isFromLog() && known.lastIndexWithMember(state.nodeId) < 0 && isLongWithoutLeader();
        Member self = isStranded ? known.fileMember(state.nodeId) : null;
        return self == null ? null : with(List.of(self));
    }

    /**
     * Whether a majority takes this node for who it is, so that it may vote although its directory is new. It may be a member by a
     * configuration that only others have, and these may need its vote before they can send that.
     *
     * <p>A node that was readmitted asks nobody: it needs the log up to its readmission, which holds all that its old life promised (Rule 28).
     */
    boolean isAccepted() {
        if (state.own.readmittedAt() > 0) {
            return Math.min(state.commitIndex(), state.log.durableIndex()) >= state.own.readmittedAt();
        }
        return isAcceptedBy(state.quorum()) || told != null && isAcceptedBy(told.quorum());
    }

    private boolean isAcceptedBy(Quorum quorum) {
        return quorum.isVoter(state.nodeId) && quorum.reached(acceptances) >= 1;
    }

    /** The members as this node tells them; with itself, so that it can be answered, when they may go on without it. */
    Membership introduced() {
        Member self = isForsaken() ? state.configurations.formerMember(state.nodeId) : null;
        return self == null ? state.membership() : with(List.of(self));
    }

    /** A node introduces itself with its configuration. @return false when what it says cannot be; then nothing of it was used */
    boolean onIntroduction(IntroductionDecoder message, int limit, int from) {
        int at = message.limit() + IntroductionDecoder.configurationHeaderLength();
        int length = at <= limit ? message.configurationLength() : -1;
        boolean sound = MessageCheck.isSound(message, state.term())
                && length >= 0
                && length <= limit - at
                && MembershipCodec.isSound(message.buffer(), at, length);
        Membership membership = sound ? MembershipCodec.decode(message.buffer(), at) : null;
        if (membership == null || !membership.all().stream().allMatch(Contacts::hasAddress)) {
            return false;
        }
        boolean isCommitted = message.committedRaw() == BooleanType.TRUE.value();
        // A removed member is still answered, so that it learns of its removal, but not believed.
        if (!state.isShutOut(from) && !isOfOtherHistory(from, message)) {
            state.bootstrap.onIntroduction(from, membership);
            onTold(message.index(), message.term(), isCommitted, membership);
        }
        answer(from, message.index(), message.term(), membership);
        return true;
    }

    /** Rule 83: the indexes of another history say nothing about this one. Only a notice can stop this node for it (Rule 84). */
    private boolean isOfOtherHistory(int from, IntroductionDecoder message) {
        long own = state.history.ancestry().name();
        long theirs = Math.max(0, message.recovery());
        if (own != 0 && theirs != 0) {
            return own != theirs;
        }
        return isOfOlderHistory(from, message.term()) || isOfNewerHistory(theirs != 0, message);
    }

    /**
     * An earlier release names no recovery, which may be a rehearsal. It is believed only by a node that serves nothing, so that a lost member
     * still ends. A group on a host leaves all this to the catalogue.
     */
    private boolean isOfNewerHistory(boolean isNamed, IntroductionDecoder message) {
        if (state.log.lastIndex() == 0 || state.allowsReturns()) {
            return false;
        }
        boolean isNewer = TermGaps.separatesLive(state.term(), message.term());
        return (isNamed && state.term() < message.firstTerm()) || (isNewer && !isLongWithoutLeader());
    }

    /**
     * Terms never fall along a log, so a configuration from before a recovery says nothing about this one, whatever its index. The note of the
     * recovery decides, because a survivor's log lacks the recovery while it fetches the best log.
     */
    private boolean isOfOlderHistory(int from, long term) {
        return term < state.history.ancestry().firstTerm() || isBeforeUnnamedRecovery(from, term);
    }

    /** Only the log shows a recovery by an earlier release, or one whose name this node has not learned yet. */
    private boolean isBeforeUnnamedRecovery(int from, long term) {
        boolean isOlder = TermGaps.separatesLive(term, termOf(state.configurations.index()));
        return state.membership().find(from) == null && isOlder;
    }

    /** Answers a node that takes itself for a member by an older configuration than the committed one, or by its file alone. */
    private void answer(int from, long index, long term, Membership membership) {
        long present = state.configurations.index();
        Member sender = membership.find(from);
        boolean isOutdated = present <= state.commitIndex() && !isAhead(present, index, term);
        boolean wouldFound = index == 0 && new Quorum(membership).isVoter(from);
        if (sender != null
                && (wouldFound || isOutdated && state.configurations.haveChanged())
                && state.membership().find(from) == null) {
            dismiss(List.of(sender));
        }
    }

    private static boolean hasAddress(Member member) {
        try {
            Address.parse(member.address());
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** Rule 56: the log does not reach this snapshot yet, and may name none of its members. */
    void onSnapshotAhead(SnapshotHead head) {
        Membership members = MembershipCodec.decode(new UnsafeBuffer(head.configuration()), 0);
        // Not as committed, because its addresses must not replace those of a cluster that has moved since.
        onTold(head.configurationIndex(), head.term(), false, members);
    }

    void onTold(long index, long term, boolean isCommitted, Membership membership) {
        if (isCommitted && membership.find(state.nodeId) == null) {
            checkRemoved(index, term);
        } else if (isCommitted && index > 0 && new Quorum(membership).isVoter(state.nodeId)) {
            admittedAt = Math.max(admittedAt, index);
        }
        if (isCommitted && index > 0) {
            // Before the first change a file names the members, and perhaps one that nobody has added yet.
            state.takenIds.add(index, membership);
        }
        // Its sender may be replaying the log too.
        if (precedesRecovery(term) || !isAhead(state.configurations.index(), index, term)) {
            return;
        }
        Told next = new Told(index, term, membership, new Quorum(membership));
        boolean isNewer = told == null || term > told.term() || term == told.term() && index > told.index();
        boolean isSettled =
                isCommitted && Configurations.isChange(index) && (settled == null || index > settled.index());
        told = isNewer ? next : told;
        settled = isSettled ? next : settled;
        if (isNewer || isSettled) {
            state.connect();
        }
    }

    /**
     * Who waits to become a member is told of configurations without it, too. An admission that is not committed here may have been
     * overwritten. If it was not, the others tell of it first. A file alone admits nobody: it may have been edited.
     */
    private void checkRemoved(long index, long term) {
        long committedAt = state.configurations.lastIndexWithMember(state.nodeId, state.commitIndex());
        boolean isAdmitted = committedAt > 0;
        long namedAt = state.configurations.lastIndexWithMember(state.nodeId);
        boolean wasMember = isAdmitted && isAhead(namedAt, index, term) || admittedAt >= 0 && index > admittedAt;
        // Rule 66. A restart forgets what was committed, so any return counts that this removal does not follow.
        boolean hasReturned = state.allowsReturns() && (index <= admittedAt || !isAhead(namedAt, index, term));
        if (!isRemoved && wasMember && !hasReturned && mayLeave()) {
            isRemoved = true;
            state.observer.onRemoved(index);
        }
    }

    private boolean mayLeave() {
        return !(state.surroundings.host() instanceof Surroundings.Host host)
                || !host.allowsReturns()
                || host.mayLeave();
    }

    private boolean isAhead(Told one) {
        return isAhead(state.configurations.index(), one.index(), one.term());
    }

    /** Whether an entry of another log is later than that one here. What is committed here has its index for ever. */
    private boolean isAhead(long ownIndex, long index, long term) {
        if (ownIndex <= state.commitIndex()) {
            return index > ownIndex && term >= committedTermUpTo(index);
        }
        long ownTerm = state.log.termAt(ownIndex);
        return term > ownTerm || term == ownTerm && index > ownIndex;
    }

    /** Terms never fall along a log, so an entry at that index with an older term than this can never be committed. */
    private long committedTermUpTo(long index) {
        return termOf(Math.min(index, state.commitIndex()));
    }

    /** Before the frames of a turn are read: after a pause, those of a removed member may have waited for any time. */
    void onTurn() {
        if (hasHeardEnoughOfLeavers()) {
            state.connect();
        }
    }

    /** Once a turn: forgets who need not be spoken to any more, and finds out when this node itself is to go. */
    void poll() {
        if (state.leaderId() != 0 || !isBegun) {
            isBegun = true;
            ledAtNs = state.nowNs();
        }
        boolean changed = !former.isEmpty() && former.removeIf(this::isOver);
        if (told != null && !isAhead(told)) {
            told = null;
            changed = true;
        }
        if (settled != null && !isAhead(settled)) {
            settled = null;
            changed = true;
        }
        if (changed) {
            state.connect();
        }
        long index = state.configurations.index();
        if (index != takenIndex && index <= state.commitIndex()) {
            takenIndex = index;
            state.takenIds.add(index, state.configurations.taken());
        }
        if (index != lookedAtIndex && index <= state.commitIndex() && state.leaderId() != state.nodeId) {
            checkOwnConfiguration(index);
        }
    }

    /** A removal that is ignored for now is looked at again in the next turn. */
    private void checkOwnConfiguration(long index) {
        if (isRemoved || state.configurations.formerMember(state.nodeId) == null) {
            lookedAtIndex = index;
        } else if (mayLeave()) {
            isRemoved = true;
            state.observer.onRemoved(index);
        }
    }

    private boolean hasHeardEnoughOfLeavers() {
        if (leavers.isEmpty()) {
            return false;
        }
        if (state.configurations.index() > state.commitIndex()) {
            leavingSinceNs = state.nowNs();
        }
        boolean isEnough = state.nowNs() - leavingSinceNs > LISTENING * state.config.electionTimeoutNs();
        leavers = isEnough ? List.of() : leavers;
        return isEnough;
    }

    private boolean isOver(Former one) {
        return state.nowNs() - one.sinceNs() > PATIENCE * state.config.electionTimeoutNs();
    }
}
