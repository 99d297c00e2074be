package io.balsa.simulator.check;

import io.balsa.api.Membership;
import io.balsa.api.RoleName;
import io.balsa.internal.core.Raft;
import io.balsa.simulator.Node;
import io.balsa.simulator.frame.SentFrame;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.LogEnd;
import io.balsa.spi.Recovered;
import io.balsa.spi.SnapshotHead;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What is known of one node: what it is, what it was before its last turn, and what it has written. */
final class NodeView {
    private final int id;
    private final @Nullable Node node;
    private final WrittenLog journal;
    private final Terms lostLog = new Terms();
    private final Terms wipedLog = new Terms();
    private @Nullable LogEnd floor;
    private int damagedStarts;
    private Membership membership;
    private Membership membershipBefore;
    private Seen before = Seen.NOTHING;
    private Seen now = Seen.NOTHING;
    private long appliedByMachine;
    private long restoredIndex;
    private long failedWrites;
    private long failedWritesBefore;
    private long failedWritesAtStart;
    private long warranted;
    private boolean hasTruncated;
    private boolean isWiped;

    /** From a recovery until its next start: the journal has writes that the checkers have not seen. */
    boolean isRecoveredOffline;

    /** What can be seen of a node from outside. */
    record Seen(
            RoleName role,
            long term,
            int votedFor,
            long firstIndex,
            long lastIndex,
            long commit,
            long applied,
            List<SnapshotHead> snapshots,
            boolean takesCommands,
            boolean isReady) {
        static final Seen NOTHING = new Seen(RoleName.FOLLOWER, 0, 0, 1, 0, 0, 0, List.of(), false, false);

        static Seen of(Node node) {
            return new Seen(
                    node.role(),
                    node.term(),
                    node.votedFor(),
                    node.firstIndex(),
                    node.lastIndex(),
                    node.commitIndex(),
                    node.appliedIndex(),
                    node.snapshots(),
                    takesCommands(node),
                    isReady(node));
        }

        /** A member can become ready in a turn that sends nothing, and must be judged by what it had heard until then. */
        private static boolean isReady(Node node) {
            Raft raft = node.raft();
            return raft != null && raft.readiness().isReady();
        }

        /** A transfer can begin or end in a turn that sends nothing: a host's leader gives one up and falls asleep at once. */
        private static boolean takesCommands(Node node) {
            Raft raft = node.raft();
            return raft != null && raft.isActiveLeader();
        }

        /** Whether that is still what can be seen. */
        boolean isOf(Node node) {
            return commit == node.commitIndex()
                    && applied == node.appliedIndex()
                    && lastIndex == node.lastIndex()
                    && term == node.term()
                    && role == node.role()
                    && votedFor == node.votedFor()
                    && firstIndex == node.firstIndex()
                    && snapshots == node.snapshots()
                    && takesCommands == takesCommands(node)
                    && isReady == isReady(node);
        }

        boolean isLeader() {
            return role == RoleName.LEADER;
        }
    }

    /** {@code node}: null in tests of a checker alone. */
    NodeView(int id, @Nullable Node node, Membership initial, Supplier<Committed> committed) {
        this.id = id;
        this.node = node;
        this.membership = initial;
        this.membershipBefore = initial;
        this.journal = new WrittenLog(committed);
    }

    int id() {
        return id;
    }

    /** The node itself; null in tests of a checker alone. */
    @Nullable
    Node node() {
        return node;
    }

    /** How often it was readmitted, as its present life says. */
    int generation() {
        Raft raft = node == null ? null : node.raft();
        return raft == null ? 0 : raft.members().ownGeneration();
    }

    /** The generation of a member, as its configuration in force names it. */
    int generationOf(int member) {
        Raft raft = node == null ? null : node.raft();
        return raft == null ? 0 : raft.members().generationOf(member);
    }

    /** Whether it waits for another member's snapshot; {@link StateRecovery} checks that it may. */
    boolean isMissingState() {
        return node != null && node.isMissingState();
    }

    WrittenLog journal() {
        return journal;
    }

    /** The term of an entry of its log, which may only be in memory while the disk is full; 0 outside of the log. */
    long termAt(long index) {
        Terms written = journal.written().log();
        return index > written.last() && node != null && index <= lastInMemory()
                ? node.termAt(index)
                : written.termAt(index);
    }

    /** Its whole log, with the entries that the journal has not taken yet. */
    Terms log() {
        Terms written = journal.written().log();
        if (lastInMemory() <= written.last()) {
            return written;
        }
        Terms whole = new Terms();
        whole.set(written);
        while (whole.last() < lastInMemory()) {
            whole.append(termAt(whole.last() + 1));
        }
        return whole;
    }

    /** 0 unless entries have a reason not to be in the journal. */
    private long lastInMemory() {
        if (node == null || !node.isUp()) {
            return 0;
        }
        boolean mayHold = node.role() == RoleName.LEADER && node.storage().maxSyncDelayNs() > 0;
        return mayHold || mayJournalRefuse() ? node.lastIndex() : 0;
    }

    /**
     * Whether other groups share the journal, its disk is full, or the first entries wait until their history is stored. A node that a recovery
     * has replaced stores nothing more, not even the entries of the turn in which it has heard of that.
     */
    boolean mayJournalRefuse() {
        return node != null
                && (node.isHosted()
                        || node.isReplaced()
                        || node.storage().reserve().wasEverFull()
                        || journal.written().log().last() == 0);
    }

    /** The most up-to-date log that it had stored and then lost to damage; empty for none. */
    Terms lostLog() {
        return lostLog;
    }

    /** How often it has started with a floor. */
    int damagedStarts() {
        return damagedStarts;
    }

    /** Whether it lost that entry to damage, and a floor that its durable log has not reached yet still stands in for it. */
    boolean hasFloorFor(long index, long term) {
        return floor != null
                && lostLog.termAt(index) == term
                && floor.compareTo(new LogEnd(term, index)) >= 0
                && floor.compareTo(journal.durable().log().end()) > 0;
    }

    /** Whether it is rebuilding its log, and has another entry at that index than the one that it lost. */
    boolean isStaleInRebuiltLog(long index) {
        long lostTerm = lostLog.termAt(index);
        return lostTerm != 0
                && hasFloorFor(index, lostTerm)
                && journal.written().log().termAt(index) != lostTerm;
    }

    /** It starts with that floor; null for none. */
    void startWith(@Nullable LogEnd newFloor) {
        floor = newFloor;
        if (newFloor != null) {
            damagedStarts++;
            Terms log = journal.durable().log();
            if (log.end().compareTo(lostLog.end()) >= 0) {
                lostLog.set(log);
            }
        }
    }

    Seen before() {
        return before;
    }

    Seen now() {
        return now;
    }

    Membership membership() {
        return membership;
    }

    /** By which it counted in the turn: a leader appends the next configuration after that, and a candidate none. */
    Membership membershipBefore() {
        return membershipBefore;
    }

    /** Whether it leads, and did not before the turn, or in another term. */
    boolean becameLeader() {
        return now.isLeader() && !(before.isLeader() && before.term() == now.term());
    }

    /** At the end of a turn: whether it has committed an entry of its own log by counting, and then stepped down. A host's round can hold both. */
    boolean hasCountedBeforeSteppingDown() {
        return before.isLeader()
                && !now.isLeader()
                && now.commit() > Math.max(before.commit(), warranted())
                && now.commit() >= now.firstIndex()
                && termAt(now.commit()) == before.term();
    }

    /** Whether it led before the turn and still does. */
    boolean stayedLeader() {
        return now.isLeader() && before.isLeader() && before.term() == now.term();
    }

    /** Last index that its state machine reflects, the command included that it is given right now. */
    long appliedByMachine() {
        return Math.max(appliedByMachine, restoredIndex);
    }

    /** Up to where what it took in this turn, or the snapshot that it has restored, lets it commit; 0 for nothing. */
    long warranted() {
        return Math.max(warranted, restoredIndex);
    }

    /** Whether a write or a sync had failed in this life before the present step. */
    boolean hasFailedWrite() {
        return failedWrites > failedWritesAtStart;
    }

    /** Once a step has ended: whether a write or a sync had failed in this life before that step. */
    boolean hadFailedWrite() {
        return failedWritesBefore > failedWritesAtStart;
    }

    /** Whether a write or a sync fails in this life even now; so many have failed in all lives. */
    boolean failsBy(long failures) {
        return failures > failedWritesAtStart;
    }

    // What happens to it.

    void restart() {
        before = Seen.NOTHING;
        now = Seen.NOTHING;
        appliedByMachine = 0;
        restoredIndex = 0;
        isRecoveredOffline = false;
        failedWritesAtStart = failedWrites;
        endTurn();
    }

    /** Its directory was emptied. Until it starts again, the cluster counts on what it had. */
    void wiped() {
        isWiped = true;
    }

    /** Whether the entry was durable in the directory that it lost last. */
    boolean heldBeforeWipe(long index, long term) {
        return wipedLog.termAt(index) == term;
    }

    /** A life is about to begin: one with an empty directory has written nothing. */
    void beforeStart() {
        if (isWiped) {
            isWiped = false;
            wipedLog.set(journal.durable().log());
            lostLog.truncateFrom(1);
            journal.restart(Recovered.empty(0));
        }
    }

    /** Its state machine has the state of a snapshot: what that reflects is committed. */
    void restored(long index) {
        appliedByMachine = index;
        restoredIndex = index;
    }

    void truncated() {
        hasTruncated = true;
    }

    /**
     * It took an append in this turn. Only one of a leader whose term is not over, and that fits, verifies anything. After a
     * truncation in the same turn nobody can tell from its log what fitted before. With a full disk an append may be taken in part
     * and only in memory, where a truncation leaves no record; that takes a later leader's append in the same turn.
     */
    void took(SentFrame append) {
        long last = append.lastEntryIndex();
        Terms log = journal.written().log();
        boolean fits = last <= log.last() && log.termAt(append.prevLogIndex()) == append.prevLogTerm();
        if (append.term() < before.term()) {
            return;
        }
        if (fits || hasTruncated) {
            warranted = Math.max(warranted, Math.min(last, append.leaderCommit()));
        } else if (lastInMemory() > 0
                && (termAt(append.prevLogIndex()) == append.prevLogTerm() || append.term() < now.term())) {
            warranted = Math.max(warranted, Math.min(Math.min(last, lastInMemory()), append.leaderCommit()));
        } else if (continuesAtEndOf(log, append)) {
            warranted = Math.max(warranted, Math.min(log.last(), append.leaderCommit()));
        }
    }

    /** An append is taken only up to an entry that is too long (Rule 88). It still verifies the entries before that. */
    private static boolean continuesAtEndOf(Terms log, SentFrame append) {
        long termBefore = append.prevLogTerm();
        for (EntryFrame entry : append.entries()) {
            if (entry.index() == log.last() + 1) {
                return termBefore == log.termAt(log.last());
            }
            termBefore = entry.term();
        }
        return false;
    }

    /** A member without state named a committed entry (Rule 52). That counts if this log has the entry, and its term is no earlier. */
    void tookNotice(SentFrame wanted) {
        long index = wanted.committedIndex();
        Terms log = journal.written().log();
        if (wanted.term() <= now.term() && index <= log.last() && log.termAt(index) == wanted.committedTerm()) {
            warranted = Math.max(warranted, index);
        }
    }

    void endTurn() {
        warranted = 0;
        hasTruncated = false;
    }

    void applied(long index) {
        appliedByMachine = index;
    }

    /** A turn was taken. */
    void turned(Seen seen, Membership inForce) {
        before = now;
        now = seen;
        membershipBefore = membership;
        membership = inForce;
    }

    /** A step has ended; so many writes and syncs have failed up to now, in all lives. */
    void stepped(long failures) {
        failedWritesBefore = failedWrites;
        failedWrites = failures;
    }
}
