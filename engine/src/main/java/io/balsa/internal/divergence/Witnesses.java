package io.balsa.internal.divergence;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.internal.request.LoopContext;
import io.balsa.spi.Journal;
import io.balsa.spi.SnapshotHead;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks how far a second member has computed the state of this replica (Rule 53). Such a member is a <em>witness</em>.
 *
 * <p>A state that has no witness may be wrong, so it replaces no other member's own. Each member must therefore be able to catch up from the log,
 * or from a snapshot that has a witness. This class says what to keep for that, and stores which snapshot it is, because the witness may be
 * down after a restart.
 */
final class Witnesses {
    private static final String NOTE = "witnessed";
    private static final String ID = "id";
    private static final String INDEX = "index";
    private static final String OLDER_ID = "older";

    /** Check intervals after which a witness counts as absent. The first check that two replicas share may take two. */
    private static final int INTERVALS = 3;

    /** Only members with this version can be compared. */
    final long codeVersion;

    final SecondHash secondHash;

    private final LoopContext context;
    private final Note note;
    private final Votes votes;
    private final Lineage lineage;
    private final Decisions decisions;
    private final long intervalNs;

    /** The newest check at which a witness had the same state. */
    private long witnessedIndex;

    /** Of the newest snapshot that has a witness, as in the note. The index is 0 for none. */
    private long snapshotIndex;

    private long snapshotId;
    /** The same index, once the note is durable. */
    private long storedIndex;
    /** Of the snapshot before it, which serves if that one is lost; 0 unless it has a witness too. */
    private long olderId;

    /** Null until a member has waited for a witness. */
    private @Nullable Wait wait;

    private static final class Wait {
        /** Of the snapshot. */
        long index;

        long sinceNs;
        long askedAtNs;
        /** The members with their own state that have waited in vain, and when each was last considered for an offer. */
        final TreeMap<Integer, Long> overdue = new TreeMap<>();
    }

    Witnesses(
            LoopContext context,
            Journal journal,
            Votes votes,
            Lineage lineage,
            Decisions decisions,
            SecondHash secondHash,
            long codeVersion,
            long intervalNs) {
        this.context = context;
        this.note = new Note(journal, NOTE);
        this.votes = votes;
        this.lineage = lineage;
        this.decisions = decisions;
        this.secondHash = secondHash;
        this.codeVersion = codeVersion;
        this.intervalNs = intervalNs;
    }

    /** At the start, after the restore. A replay from an earlier snapshot than the noted one may give another state. */
    void readNote() {
        Map<String, String> lines = note.read();
        if (lines == null || lines.isEmpty()) {
            return;
        }
        try {
            long index = Long.parseLong(lines.get(INDEX));
            snapshotId = Long.parseLong(lines.get(ID));
            olderId = Long.parseLong(lines.getOrDefault(OLDER_ID, "0"));
            snapshotIndex = index <= lineage.restoredIndex() ? index : 0;
            storedIndex = snapshotIndex;
            if (snapshotIndex != index) {
                writeNote();
            }
        } catch (NumberFormatException damaged) {
            snapshotIndex = 0;
        }
    }

    /** This replica has the state of another member's snapshot. */
    void onInstalled(SnapshotHead head, boolean isWitnessed) {
        secondHash.onRestored();
        witnessedIndex = 0;
        storedIndex = 0;
        if (isWitnessed) {
            remember(head, 0);
        } else if (snapshotIndex != 0 || olderId != 0) {
            snapshotIndex = 0;
            olderId = 0;
            note.write(Map.of());
        }
    }

    /**
     * Once a turn.
     *
     * @param stored this replica's snapshots, the newest first
     * @param isTaking whether another is being taken. The log must not be purged up to the snapshot that it displaces
     * @return whether the newest has no witness yet
     */
    boolean poll(List<SnapshotHead> stored, boolean isTaking) {
        for (int i = 0; i < stored.size() && supersedesNote(stored.get(i)); i++) {
            if (covers(stored.get(i)) && !(isTaking && i > 0 && mayBeNeeded(stored.get(i)))) {
                boolean hasOlder = i + 1 < stored.size() && covers(stored.get(i + 1));
                remember(stored.get(i), hasOlder ? stored.get(i + 1).id() : 0);
                break;
            }
        }
        if (storedIndex != snapshotIndex && note.isDurable()) {
            storedIndex = snapshotIndex;
        }
        return !stored.isEmpty() && supersedesNote(stored.getFirst());
    }

    /** A snapshot that was lost may be written again at the same index. */
    private boolean supersedesNote(SnapshotHead head) {
        return head.index() > snapshotIndex || (head.index() == snapshotIndex && head.id() != snapshotId);
    }

    private void remember(SnapshotHead head, long older) {
        snapshotIndex = head.index();
        snapshotId = head.id();
        olderId = older;
        writeNote();
    }

    private void writeNote() {
        note.write(Map.of(
                ID, Long.toString(snapshotId), INDEX, Long.toString(snapshotIndex), OLDER_ID, Long.toString(olderId)));
    }

    /**
     * Whether no single fault can be in both this state and a member's: one of them began from a snapshot that is no later than a witnessed state
     * of the other, or they have no origin in common.
     *
     * @param restoredIndex as in the member's report, like the other two
     */
    boolean isWitness(int member, long restoredIndex, int origin, long witnessedUpTo) {
        int own = origin();
        boolean areApart = own != origin && own != member && origin != self();
        return votes.isMember(member)
                && ((own == self() && restoredIndex <= upTo())
                        || (origin == member && lineage.restoredIndex() <= witnessedUpTo)
                        || (areApart && votes.isMember(own) && votes.isMember(origin)));
    }

    /** As {@link Lineage#origin}. Once the restored state has a witness, any fault is this replica's own. */
    int origin() {
        return lineage.restoredIndex() <= upTo() ? self() : lineage.origin();
    }

    /** The newest index at which this state is known to have had a witness, also before a restart. */
    long upTo() {
        return Math.max(index(), snapshotIndex);
    }

    /** Whether a member needs the {@link #origin} and {@link #upTo} to tell if this replica is its witness. */
    boolean areNeededBy(int member) {
        return !lineage.isIndependent() || votes.isCopy(member);
    }

    /** @param stateIndex at which the witness had the same state; 0 if the checks showed only equal results */
    void onAgreement(long stateIndex) {
        witnessedIndex = Math.max(witnessedIndex, stateIndex);
    }

    /** The state that an operator has chosen needs no witness. Its member's later snapshots do. */
    private long index() {
        long covered = secondHash.coveredBy(witnessedIndex);
        return decisions.followed().member() == self() ? Math.max(covered, decisions.fromIndex()) : covered;
    }

    boolean covers(SnapshotHead head) {
        return head.index() >= decisions.fromIndex()
                && (isNoted(head) || (head.index() <= index() && lineage.mayBeOwn(head)));
    }

    private boolean isNoted(SnapshotHead head) {
        return (head.index() == snapshotIndex && head.id() == snapshotId) || (olderId != 0 && head.id() == olderId);
    }

    /** The lowest index to keep: the log may go as far as a snapshot has a witness, or as far as every member has applied it. */
    long neededFrom() {
        long appliedByAll = votes.lowestReportedIndex();
        return appliedByAll == Long.MAX_VALUE ? Long.MAX_VALUE : Math.max(appliedByAll, storedIndex) + 1;
    }

    /** Whether the next snapshot would displace the last one that has a witness, although a third member may need that. */
    boolean needsOlderOf(List<SnapshotHead> stored) {
        return stored.size() > 1 && !covers(stored.getFirst()) && covers(stored.get(1)) && mayBeNeeded(stored.get(1));
    }

    private boolean mayBeNeeded(SnapshotHead head) {
        return votes.lowestReportedIndex() < head.index()
                && context.raft().membership().all().size() > 2;
    }

    /**
     * A member needs this snapshot, which has no witness. Returns whether it may have it: at once if there is no other member to be a witness. If
     * none has come in time, also if it has no state to lose, or none can come any more.
     */
    boolean endsWaitFor(int member, SnapshotHead head, boolean hasOwnState) {
        if (!hasThirdMember(member, false)) {
            return true;
        }
        Wait present = wait == null ? new Wait() : wait;
        wait = present;
        boolean wasOverdue = waiting().contains(member);
        present.askedAtNs = context.clock().nowNs();
        if (head.index() != present.index) {
            present.index = head.index();
            present.sinceNs = present.askedAtNs;
        }
        boolean hasWaited = context.clock().hasPassed(INTERVALS * intervalNs, present.sinceNs);
        if (hasWaited && !isPossibleWithout(member)) {
            present.overdue.remove(member);
            return true;
        }
        if (hasOwnState && (hasWaited || wasOverdue)) {
            present.overdue.put(member, present.askedAtNs);
            if (!wasOverdue) {
                DivergenceLog.logUnwitnessed(context.raft().envelope(), member);
            }
        }
        return hasWaited && !hasOwnState;
    }

    /** The members that cannot catch up until a witness returns or an operator decides. Allocates nothing while there are none. */
    List<Integer> waiting() {
        if (wait == null || wait.overdue.isEmpty()) {
            return List.of();
        }
        wait.overdue.values().removeIf(askedAtNs -> context.clock().hasPassed(offerNs(), askedAtNs));
        return List.copyOf(wait.overdue.keySet());
    }

    /** Whether a member waits for a snapshot, or is about to fetch it. */
    boolean isAwaited() {
        return wait != null
                && !context.clock().hasPassed(offerNs(), wait.askedAtNs)
                && !context.clock().hasPassed(INTERVALS * intervalNs + 2 * offerNs(), wait.sinceNs);
    }

    /** A member that waits is considered for an offer at least once in this time. */
    private long offerNs() {
        return context.raftConfig().electionTimeoutNs();
    }

    /** Whether any other member could be a witness. One that has not reported could. */
    boolean isPossibleWithout(int member) {
        return hasThirdMember(member, true);
    }

    private boolean hasThirdMember(int member, boolean mustKeepUp) {
        List<Member> members = context.raft().membership().all();
        for (int i = 0; i < members.size(); i++) {
            int id = members.get(i).id();
            if (id != member
                    && id != self()
                    && !votes.hasOtherCode(id, codeVersion)
                    && !(mustKeepUp && dependsOnThisState(id))) {
                return true;
            }
        }
        return false;
    }

    /**
     * Only a single voter commits without any other member, and so can leave all of them behind its log. Each then needs its snapshot, or is a copy
     * of it already. One that is down may return with more than it had.
     */
    private boolean dependsOnThisState(int member) {
        Membership members = context.raft().membership();
        return members.voters().size() == 1
                && members.outgoing().isEmpty()
                && members.voters().getFirst().id() == self()
                && !context.raft().members().isSilent(member)
                && (context.raft().needsSnapshot(member) || votes.isCopy(member));
    }

    private int self() {
        return context.raft().envelope().nodeId();
    }
}
