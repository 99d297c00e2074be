package io.balsa.internal.divergence;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.codec.CheckReportDecoder;
import io.balsa.internal.core.Raft;
import io.balsa.internal.membership.Quorum;
import io.balsa.internal.wire.Decision;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * What the other members reported, compared with the checks of this replica. Of an agreement only the newest index is kept, so nothing is
 * allocated while all agree. Only voters count, and one whose state is a copy counts as its source (Rule 53).
 */
final class Votes {
    private static final Peer[] NO_PEERS = new Peer[0];

    private final Raft raft;
    private final Lineage lineage;
    private final List<Dissent> dissents = new ArrayList<>(0);
    private Peer[] peers = NO_PEERS;

    /**
     * A member has another value at a check.
     *
     * @param source the member that it counts as
     * @param isOfState whether the value is the state hash, and not the digest
     * @param agreedAt the newest index before the check at which this replica is known to have been right
     */
    record Dissent(int member, int source, long index, boolean isOfState, long value, long agreedAt, long seenAtNs) {
        private boolean isAbout(long otherIndex, boolean otherIsOfState) {
            return index == otherIndex && isOfState == otherIsOfState;
        }
    }

    /** Another member, as of its last report. */
    static final class Peer {
        final int id;
        /** The member that it counts as. */
        int source;

        boolean isDisputed;
        /** Its newest check. */
        long reportedIndex;

        /** The values of the last check in its last report, which is at {@code lastIndex}. */
        private long lastIndex;

        private long lastFrom;
        private long lastDigest;
        private long lastStateHash;

        long codeVersion;
        boolean hasSameStateType;
        /** That its state follows. */
        Decision decision = Decision.NONE;

        long newestDecisionId;

        /** The newest check on which it agreed with this replica. */
        private long agreedAt;
        /** The same while it counted as itself. */
        private long backedAt;
        /** The newest check that showed its state to be equal to this replica's; 0 if one has differed since. */
        private long matchedAt;
        /** Its source at that check. */
        private int matchedAs;

        private long incarnation;
        /** The check at which it was outvoted; 0 unless it is fenced. */
        private long divergedAt;

        private Peer(int id) {
            this.id = id;
        }

        void onReport(CheckReportDecoder report) {
            codeVersion = report.codeVersion();
            decision = Decision.of(report, decision);
            newestDecisionId = Decision.isIn(report) ? report.newestDecisionId() : 0;
        }

        void onCheck(DirectBuffer report, int offset) {
            lastIndex = Checks.index(report, offset);
            lastFrom = Checks.from(report, offset);
            lastDigest = Checks.digest(report, offset);
            lastStateHash = Checks.stateHash(report, offset);
            reportedIndex = Math.max(reportedIndex, lastIndex);
        }

        boolean hasLastCheckAt(long index) {
            return lastIndex == index;
        }

        /** Whether its last check has the values of that one, of the same index and formats: in all that both have, and in one at least. */
        boolean agreesWith(DirectBuffer check) {
            long hash = Checks.stateHash(check, 0);
            boolean haveHashes = hash != 0 && lastStateHash != 0;
            boolean haveDigests = Checks.from(check, 0) == lastFrom;
            return (haveHashes || haveDigests)
                    && (!haveHashes || hash == lastStateHash)
                    && (!haveDigests || Checks.digest(check, 0) == lastDigest);
        }

        private boolean hasSameCheckAs(Peer other) {
            return lastIndex == other.lastIndex
                    && (lastStateHash != 0 && other.lastStateHash != 0
                            ? lastStateHash == other.lastStateHash
                            : lastFrom == other.lastFrom && lastDigest == other.lastDigest);
        }

        void onEqualCheck(long index, boolean showsEqualStates) {
            agreedAt = Math.max(agreedAt, index);
            if (source == id) {
                backedAt = Math.max(backedAt, index);
            }
            if (showsEqualStates && index >= matchedAt) {
                matchedAt = index;
                matchedAs = source;
            }
        }

        void onDifferingCheck() {
            matchedAt = 0;
        }
    }

    Votes(Raft raft, Lineage lineage) {
        this.lineage = lineage;
        this.raft = raft;
    }

    /** A report begins. What a member said before it restarted or was fenced counts no longer. */
    Peer onReport(int member, long incarnation, long divergedAt) {
        Peer peer = find(member);
        if (peer == null) {
            peer = new Peer(member);
            peers = Arrays.copyOf(peers, peers.length + 1);
            peers[peers.length - 1] = peer;
        }
        if (peer.incarnation != incarnation || divergedAt != 0) {
            onStateReplaced(member, Long.MAX_VALUE);
        }
        peer.incarnation = incarnation;
        peer.divergedAt = divergedAt;
        return peer;
    }

    /** The checks of a member before that index were of a state that it no longer has. */
    void onStateReplaced(int member, long index) {
        if (hasDissent()) {
            dissents.removeIf(dissent -> dissent.member == member && dissent.index < index);
        }
    }

    /** Whether a member has restarted since its last report. */
    boolean hasRestarted(int member, long incarnation) {
        Peer peer = find(member);
        return peer != null && peer.incarnation != incarnation;
    }

    boolean isFenced(int member) {
        Peer peer = find(member);
        return peer != null && peer.divergedAt != 0;
    }

    /** Whether a member's last report said that it is an unconfirmed copy. */
    boolean isCopy(int member) {
        Peer peer = find(member);
        return peer != null && peer.source != member;
    }

    boolean hasOtherCode(int member, long codeVersion) {
        Peer peer = find(member);
        return peer != null && peer.codeVersion != codeVersion;
    }

    boolean hasDissent() {
        return !dissents.isEmpty();
    }

    /** @return false if it was known */
    boolean add(Dissent dissent) {
        Dissent known = valueOf(dissent.member, dissent);
        if (known == null) {
            return dissents.add(dissent);
        }
        if (known.source != dissent.source) {
            dissents.set(dissents.indexOf(known), dissent);
        }
        return false;
    }

    /** A member has the same value. It may have had another before it was repaired. */
    void onAgreement(int member, long index, boolean isOfState) {
        if (hasDissent()) {
            dissents.removeIf(dissent -> dissent.member == member && dissent.isAbout(index, isOfState));
        }
    }

    /** Rule 48: whether a majority has the value of that dissent. Members that only differ from this replica are none. */
    boolean isOfMajority(Dissent dissent) {
        return isMajorityOfSources(voter -> sourceWithSameValue(voter, dissent));
    }

    /** Whether a majority of sources, none of them in a dispute, has reported the same check after that index. */
    boolean doOthersAgreeAfter(long index) {
        return members()
                .anyMatch(
                        one -> one.lastIndex > index && isMajorityOfSources(voter -> sourceWithSameCheck(voter, one)));
    }

    private int sourceWithSameCheck(int member, Peer one) {
        Peer peer = find(member);
        return peer != null && !peer.isDisputed && peer.divergedAt == 0 && peer.hasSameCheckAs(one)
                ? peer.source
                : Lineage.UNKNOWN;
    }

    private int sourceWithSameValue(int member, Dissent dissent) {
        Dissent other = valueOf(member, dissent);
        return other != null && other.value == dissent.value ? other.source : Lineage.UNKNOWN;
    }

    /**
     * Whether the members that the voters count as are a majority. Several voters with one source count once. A single voter needs a learner
     * on its side.
     */
    private boolean isMajorityOfSources(IntUnaryOperator sourceOf) {
        Quorum quorum = quorum();
        int[] sources = IntStream.of(quorum.voters()).map(sourceOf).sorted().toArray();
        return quorum.reached(id -> Arrays.binarySearch(sources, id) >= 0 ? 1 : 0) >= 1
                && memberIds().map(sourceOf).filter(this::isMember).distinct().count() > 1;
    }

    private IntStream memberIds() {
        return membership().all().stream().mapToInt(Member::id);
    }

    /**
     * Rule 53: whether the copied state of this replica has matched those of a majority of sources, or of all members. In the second case no
     * member is left whose state it could overwrite.
     */
    boolean confirmsCopy() {
        return isMajorityOfSources(this::witnessedSource)
                || (quorum().voters().length > 0 && memberIds().allMatch(id -> id == self() || witness(id) != null));
    }

    /** The newest check at which a member with another source than that one's had this replica's state; 0 for none. Allocates nothing. */
    long matchedApartFrom(Peer one) {
        long index = 0;
        for (Peer other : peers) {
            boolean isApart = other != one && other.matchedAs != one.source && isMember(other.matchedAs);
            if (isApart && isMember(other.id) && witness(other.id) != null) {
                index = Math.max(index, other.matchedAt);
            }
        }
        return isMember(one.id) && isMember(one.source) ? index : 0;
    }

    private int witnessedSource(int voter) {
        Peer peer = witness(voter);
        return voter == self() ? lineage.source() : peer == null ? Lineage.UNKNOWN : peer.matchedAs;
    }

    private @Nullable Peer witness(int member) {
        Peer peer = find(member);
        return peer != null && peer.matchedAt > 0 && !peer.isDisputed && peer.divergedAt == 0 ? peer : null;
    }

    private @Nullable Dissent valueOf(int member, Dissent topic) {
        for (Dissent dissent : dissents) {
            if (dissent.member == member && dissent.isAbout(topic.index, topic.isOfState)) {
                return dissent;
            }
        }
        return null;
    }

    /** The oldest dissent against which this replica has no majority either; null for none. */
    @Nullable
    Dissent undecided() {
        if (!hasDissent()) {
            return null;
        }
        return dissents.stream().filter(this::isUndecided).findFirst().orElse(null);
    }

    /** The members of all such dissents. */
    IntStream undecidedMembers() {
        return dissents.stream().filter(this::isUndecided).mapToInt(Dissent::member);
    }

    private boolean isUndecided(Dissent dissent) {
        return isMember(dissent.member) && !isBacked(dissent.index, id -> valueOf(id, dissent) != null);
    }

    /** Whether a majority of independent voters, none of them an opponent, has agreed with this replica at that check or a later one. */
    boolean isBacked(long index, IntPredicate isOpponent) {
        return quorum().reached(id -> isOpponent.test(id) ? 0 : backedAt(id, index)) >= index;
    }

    private long backedAt(int member, long ownIndex) {
        Peer peer = find(member);
        return member == self() && lineage.isIndependent() ? ownIndex : peer == null ? 0 : peer.backedAt;
    }

    /** Whether a member that differed at that index has since been removed or fenced, or has shown the same state. */
    boolean isReconciled(int member, long index) {
        Peer peer = find(member);
        return !isMember(member) || (peer != null && (peer.divergedAt != 0 || peer.matchedAt >= index));
    }

    IntStream otherVoters() {
        return IntStream.of(quorum().voters()).filter(id -> id != self());
    }

    /** The other members that have reported. */
    Stream<Peer> members() {
        return Stream.of(peers).filter(peer -> isMember(peer.id));
    }

    /** Whether all other members have reported a state that follows that decision, or a later one. */
    boolean doAllFollow(Decision decision) {
        return members().filter(peer -> !decision.isAfter(peer.decision)).count() + 1
                >= membership().all().size();
    }

    boolean isMember(int id) {
        return membership().find(id) != null;
    }

    /** The newest check of a member; 0 if it has reported none. */
    long reportedIndex(int member) {
        Peer peer = find(member);
        return peer == null ? 0 : peer.reportedIndex;
    }

    /** The lowest such index of the other members that are not fenced; {@link Long#MAX_VALUE} if there is none. Allocates nothing. */
    long lowestReportedIndex() {
        Membership members = membership();
        return Math.min(
                lowestReportedBy(members.voters()),
                Math.min(lowestReportedBy(members.outgoing()), lowestReportedBy(members.learners())));
    }

    private long lowestReportedBy(List<Member> members) {
        long lowest = Long.MAX_VALUE;
        for (int i = 0; i < members.size(); i++) {
            int id = members.get(i).id();
            lowest = id == self() || isFenced(id) ? lowest : Math.min(lowest, reportedIndex(id));
        }
        return lowest;
    }

    /** The newest check on which a majority agreed with this replica, whose own newest is at {@code ownIndex}. */
    long checkedIndex(long ownIndex, boolean countsCopies) {
        return Math.max(0, quorum().reached(id -> countsCopies ? agreedAt(id, ownIndex) : backedAt(id, ownIndex)));
    }

    long agreedAt(int member, long ownIndex) {
        Peer peer = find(member);
        return member == self() ? ownIndex : peer == null ? 0 : peer.agreedAt;
    }

    /** Whether all voters are fenced, and this one was outvoted last. Of several at the same check, the lowest id counts as the last. */
    boolean isLastOfAllFenced(long divergedAt, Decision followed) {
        Quorum quorum = quorum();
        for (int voter : quorum.voters()) {
            Peer peer = find(voter);
            long other = peer == null ? 0 : peer.divergedAt;
            boolean isOverruled = peer != null && followed.isAfter(peer.decision);
            boolean isEarlier =
                    other != 0 && (isOverruled || other < divergedAt || (other == divergedAt && voter > self()));
            if (voter != self() && !isEarlier) {
                return false;
            }
        }
        return quorum.isVoter(self());
    }

    /** The state of that member follows another decision, so it neither supports nor contradicts this one. */
    void forget(Peer peer) {
        onStateReplaced(peer.id, Long.MAX_VALUE);
        peer.isDisputed = false;
        peer.lastIndex = 0;
        peer.backedAt = 0;
        peer.matchedAt = 0;
    }

    /** This replica has another state. */
    void forgetAll() {
        dissents.clear();
        for (Peer peer : peers) {
            peer.backedAt = 0;
            peer.matchedAt = 0;
        }
    }

    /** This replica no longer has its checks before that index. */
    void forgetBefore(long index) {
        if (hasDissent()) {
            dissents.removeIf(dissent -> dissent.index < index);
        }
    }

    private Quorum quorum() {
        return new Quorum(membership());
    }

    /** A log that is being rebuilt or backfilled may have an older configuration than the state that is compared. */
    private Membership membership() {
        return raft.repair().floor() == null ? raft.membership() : raft.repair().latest();
    }

    private int self() {
        return raft.envelope().nodeId();
    }

    private @Nullable Peer find(int member) {
        for (Peer peer : peers) {
            if (peer.id == member) {
                return peer;
            }
        }
        return null;
    }
}
