package io.balsa.internal.divergence;

import io.balsa.api.Member;
import io.balsa.internal.divergence.Votes.Peer;
import io.balsa.internal.request.LoopContext;
import io.balsa.spi.SnapshotHead;
import java.util.List;

/**
 * Tracks how far a second member has computed the state of this replica (Rule 53). Such a member is a <em>witness</em>.
 *
 * <p>A state that has no witness may be wrong, and the member that would show it may be down. So this replica keeps the log for that member,
 * and holds its newer snapshots back. Both have a limit, because a healthy cluster whose witnesses are gone looks the same.
 */
final class Witnesses {
    /** Check intervals after which a witness counts as absent. The first check that two replicas share may take two. */
    private static final int INTERVALS = 3;

    private final LoopContext context;
    private final Votes votes;
    private final Lineage lineage;
    private final Decisions decisions;
    private final long codeVersion;
    private final long intervalNs;

    /** The newest check at which a witness had the same state. */
    private long witnessedIndex;

    private boolean hasAgreed;
    private long agreedAtNs;

    /** Of the snapshot that a member waits for; 0 for none. */
    private long awaitedIndex;

    private long awaitedSinceNs;
    private long awaitedAtNs;

    Witnesses(
            LoopContext context, Votes votes, Lineage lineage, Decisions decisions, long codeVersion, long intervalNs) {
        this.context = context;
        this.votes = votes;
        this.lineage = lineage;
        this.decisions = decisions;
        this.codeVersion = codeVersion;
        this.intervalNs = intervalNs;
        if (lineage.restoredIndex() == 0) {
            onAgreement(0);
        }
    }

    /** This replica has another state. */
    void reset() {
        witnessedIndex = 0;
        hasAgreed = false;
    }

    /** Whether a member has computed its state apart from this replica: it has another source, or began from a witnessed snapshot. */
    boolean isWitness(Peer peer, long restoredIndex) {
        return votes.isMember(peer.id)
                && ((lineage.isIndependent() && restoredIndex <= index())
                        || (peer.source != lineage.source()
                                && votes.isMember(peer.source)
                                && votes.isMember(lineage.source())));
    }

    /** @param stateIndex at which the witness had the same state; 0 if the checks showed only equal results */
    void onAgreement(long stateIndex) {
        witnessedIndex = Math.max(witnessedIndex, stateIndex);
        hasAgreed = true;
        agreedAtNs = context.clock().nowNs();
    }

    /** An operator's choice needs no witness. */
    private long index() {
        return decisions.followed().exists() ? Math.max(witnessedIndex, decisions.fromIndex()) : witnessedIndex;
    }

    boolean covers(SnapshotHead head) {
        return head.index() <= index() && head.index() >= decisions.fromIndex() && lineage.mayBeOwn(head);
    }

    /** The lowest index that a witness needs; {@link Long#MAX_VALUE} while one keeps up, or if no member could be one. */
    long neededFrom(long appliedAtNs) {
        boolean isAbsent = !hasAgreed || appliedAtNs - agreedAtNs >= INTERVALS * intervalNs;
        return isAbsent && isPossibleWithout(0) ? index() + 1 : Long.MAX_VALUE;
    }

    /** A member needs this snapshot, which has no witness. Returns whether none is to be expected any more. */
    boolean endsWaitFor(int member, SnapshotHead head) {
        if (!isPossibleWithout(member)) {
            return true;
        }
        awaitedAtNs = context.clock().nowNs();
        if (head.index() != awaitedIndex) {
            awaitedIndex = head.index();
            awaitedSinceNs = awaitedAtNs;
        }
        return context.clock().hasPassed(INTERVALS * intervalNs, awaitedSinceNs);
    }

    /** Whether a member waits for a snapshot, or is about to fetch it. */
    boolean isAwaited() {
        long offerNs = context.raftConfig().electionTimeoutNs();
        return awaitedIndex != 0
                && !context.clock().hasPassed(offerNs, awaitedAtNs)
                && !context.clock().hasPassed(INTERVALS * intervalNs + 2 * offerNs, awaitedSinceNs);
    }

    /** Whether any other member could be a witness. One that has not reported could. */
    boolean isPossibleWithout(int member) {
        List<Member> members = context.raft().membership().all();
        for (int i = 0; i < members.size(); i++) {
            int id = members.get(i).id();
            if (id != member && id != context.raft().envelope().nodeId() && !votes.hasOtherCode(id, codeVersion)) {
                return true;
            }
        }
        return false;
    }
}
