package io.balsa.internal.core;

import io.balsa.api.Membership;
import io.balsa.codec.ApplyState;
import io.balsa.internal.membership.HistoryId;
import io.balsa.internal.membership.MembershipCodec;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.JournalRepair;
import io.balsa.spi.LogEnd;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * What the core offers for the repair of a journal. Its log never has a hole: after damage it starts again from the snapshot, and the
 * <em>floor</em> remembers where it had ended. Until the log reaches the floor, the node votes as if it had, and does not campaign (Rule 50).
 */
public final class LogRepair {
    private final RaftState state;
    private final Roles roles;

    LogRepair(RaftState state, Roles roles) {
        this.state = state;
        this.roles = roles;
    }

    /** Null once the log has reached it. */
    public @Nullable LogEnd floor() {
        return state.floor();
    }

    /**
     * The log of a leader ended there after this node had started. A leader only appends, so this node cannot have had more of its term.
     *
     * @return whether the floor fell
     */
    public boolean onLeaderEnd(LogEnd end) {
        LogEnd floor = state.floor();
        boolean isLower = floor != null && end.term() == floor.term() && end.index() < floor.index();
        if (isLower) {
            state.floor(end);
        }
        return isLower;
    }

    /** The last index that has that term, counting the one before the log; -1 for none. */
    public long lastIndexOf(long term) {
        RaftLog log = state.log;
        long index = log.terms().lastIndexWithTermAtMost(term, log.lastIndex());
        return index >= log.firstIndex() - 1 && log.termAt(index) == term ? index : -1;
    }

    /** Whether {@link #restore} may be called. A leader, if there is one, does the same by replication. */
    public boolean mayRestore() {
        return state.floor() != null && state.leaderId() == 0 && state.history.id() != HistoryId.EMPTY;
    }

    /**
     * Puts a verified entry back into the log, in place of any that conflict with it (Rule 51).
     *
     * @param termBefore of the entry that precedes it in every log that has it
     * @return false if it does not fit this log, or there is no room for it now
     */
    public boolean restore(EntryFrame entry, long termBefore) {
        RaftLog log = state.log;
        long index = entry.index();
        boolean fits = mayRestore()
                && entry.term() <= state.term()
                && index > Math.max(state.commitIndex(), roles.follower.verifiedIndex())
                && index <= log.lastIndex() + 1
                && log.termAt(index - 1) == termBefore
                && (index > 1 || log.lastIndex() == 0 && state.history.admitsFirst(entry.term()));
        if (fits && entry.isBatch()) {
            log.requireBatches();
        }
        return fits && roles.follower.take(entry);
    }

    /** The members that this node listens to. Its shortened log may not name all of them. */
    public Membership heard() {
        return state.contacts.heard();
    }

    /** The newest configuration that this node knows of, which may be ahead of its log. */
    public Membership latest() {
        return state.contacts.latest();
    }

    /** An intact configuration that cannot be restored yet. This node talks to its members, as if another node had sent it. */
    public void onLaterConfiguration(EntryFrame entry) {
        Membership membership = MembershipCodec.decode(entry.buffer(), entry.offset());
        state.contacts.onTold(entry.index(), entry.term(), false, membership);
    }

    /** Stores verified entries that belong in a hole of the running journal. */
    public void patch(JournalRepair journal, DirectBuffer frames, int offset, int length) {
        state.log.wrote(journal.patch(frames, offset, length));
    }

    /** A member has restarted, and may have lost entries that it acknowledged. */
    public void onRestarted(int member) {
        Progress peer = roles.leader.progress().find(member);
        if (peer != null) {
            peer.mayHaveLostEntries = true;
            peer.applyState = ApplyState.STARTING;
        }
    }
}
