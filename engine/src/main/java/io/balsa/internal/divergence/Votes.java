package io.balsa.internal.divergence;

import io.balsa.core.Raft;
import io.balsa.internal.membership.Quorum;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the other members reported, compared with the checks of this replica. Of an agreement only the newest index is kept, so nothing is
 * allocated while all agree. Only voters count.
 */
final class Votes {
    private static final Peer[] NO_PEERS = new Peer[0];

    private final Raft raft;
    private final List<Dissent> dissents = new ArrayList<>(0);
    private Peer[] peers = NO_PEERS;

    /**
     * A member has another value at a check.
     *
     * @param isOfState whether the value is the state hash, and not the digest
     * @param agreedAt the newest index before the check at which this replica is known to have been right
     */
    record Dissent(int member, long index, boolean isOfState, long value, long agreedAt, long seenAtNs) {
        private boolean isAbout(long otherIndex, boolean otherIsOfState) {
            return index == otherIndex && isOfState == otherIsOfState;
        }
    }

    /** Another member, as of its last report. */
    static final class Peer {
        final int id;
        /** The newest check on which it agreed with this replica. */
        long agreedAt;

        private long incarnation;
        /** The check at which it was outvoted; 0 unless it is fenced. */
        private long divergedAt;

        private Peer(int id) {
            this.id = id;
        }
    }

    Votes(Raft raft) {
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
        if (hasDissent() && (peer.incarnation != incarnation || divergedAt != 0)) {
            dissents.removeIf(dissent -> dissent.member == member);
        }
        peer.incarnation = incarnation;
        peer.divergedAt = divergedAt;
        return peer;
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

    boolean hasDissent() {
        return !dissents.isEmpty();
    }

    /** @return false if it was known */
    boolean add(Dissent dissent) {
        if (valueOf(dissent.member, dissent) != null) {
            return false;
        }
        return dissents.add(dissent);
    }

    /** A member has the same value. It may have had another before it was repaired. */
    void onAgreement(int member, long index, boolean isOfState) {
        if (hasDissent()) {
            dissents.removeIf(dissent -> dissent.member == member && dissent.isAbout(index, isOfState));
        }
    }

    /** Rule 48: whether a majority has the value of that dissent. Members that only differ from this replica are none. */
    boolean isOfMajority(Dissent dissent) {
        return quorum().reached(id -> hasSameValue(id, dissent) ? 1 : 0) >= 1;
    }

    private boolean hasSameValue(int member, Dissent dissent) {
        Dissent other = valueOf(member, dissent);
        return other != null && other.value == dissent.value;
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
        Quorum quorum = quorum();
        for (Dissent dissent : dissents) {
            boolean isMember = raft.membership().find(dissent.member) != null;
            if (isMember && quorum.reached(id -> sidesWithThis(id, dissent) ? 1 : 0) < 1) {
                return dissent;
            }
        }
        return null;
    }

    private boolean sidesWithThis(int member, Dissent dissent) {
        return agreedAt(member, Long.MAX_VALUE) >= dissent.index && valueOf(member, dissent) == null;
    }

    /** The newest check on which a majority agreed with this replica, whose own newest is at {@code ownIndex}. */
    long checkedIndex(long ownIndex) {
        return Math.max(0, quorum().reached(id -> agreedAt(id, ownIndex)));
    }

    private long agreedAt(int member, long ownIndex) {
        Peer peer = find(member);
        return member == self() ? ownIndex : peer == null ? 0 : peer.agreedAt;
    }

    /** Whether all voters are fenced, and this one was outvoted last. Of several at the same check, the lowest id counts as the last. */
    boolean isLastOfAllFenced(long divergedAt) {
        Quorum quorum = quorum();
        for (int voter : quorum.voters()) {
            Peer peer = find(voter);
            long other = peer == null ? 0 : peer.divergedAt;
            boolean isEarlier = other != 0 && (other < divergedAt || (other == divergedAt && voter > self()));
            if (voter != self() && !isEarlier) {
                return false;
            }
        }
        return quorum.isVoter(self());
    }

    /** This replica no longer has its checks before that index. */
    void forgetBefore(long index) {
        if (hasDissent()) {
            dissents.removeIf(dissent -> dissent.index < index);
        }
    }

    private Quorum quorum() {
        return new Quorum(raft.membership());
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
