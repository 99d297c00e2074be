package io.balsa.internal.snapshot;

import io.balsa.api.Member;
import io.balsa.internal.core.Raft;
import io.balsa.internal.peer.Links;
import io.balsa.spi.CarrierSafeLogger;
import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.Map;

/**
 * Rule 52: a node that has its log, but no snapshot of what precedes it, asks all members for one. It stores entries and votes meanwhile, and
 * does not campaign. This object exists only for that time. Loop thread.
 */
public final class LostState {
    private static final System.Logger LOG = new CarrierSafeLogger("io.balsa.snapshot.LostState");

    /** Members that cannot help, with what each said last. */
    private final Map<Integer, Answer> answers = new HashMap<>();

    private final Raft raft;
    private final long leastIndex;
    private final SnapshotSearch search;
    private boolean isReportedGone;

    /** @param index with state, the end of its log; without, the index that it needs a snapshot of */
    private record Answer(boolean hasState, long index) {}

    /**
     * @param appliedIndex what the lost state reflected; 0 at a start
     * @throws NoCopyException when the cluster has no other member
     */
    public LostState(Raft raft, Links links, long intervalNs, long appliedIndex) {
        this.raft = raft;
        this.leastIndex = Math.max(raft.firstIndex() - 1, appliedIndex + 1);
        this.search = new SnapshotSearch(raft, links, intervalNs, leastIndex, false);
        if (appliedIndex == 0 && raft.membership().all().stream().noneMatch(this::isOther)) {
            throw new NoCopyException("the log begins at index " + raft.firstIndex()
                    + ", and no snapshot of what came before can be read. The cluster has no other member, so entries"
                    + " 1 to " + leastIndex + " are gone. Put the snapshots back, or restore a backup");
        }
        raft.members().onStateLost(true);
        LOG.log(
                Level.WARNING,
                name() + " has no intact snapshot that reaches index " + leastIndex + ", and asks the other members"
                        + " for one. Until it arrives, this node stores entries and votes, but serves no reads");
    }

    /** The only member of a cluster has lost its state. */
    public static final class NoCopyException extends IllegalStateException {
        private static final long serialVersionUID = 1;

        private NoCopyException(String message) {
            super(message);
        }
    }

    /** The lowest index that a snapshot must reach. */
    public long leastIndex() {
        return leastIndex;
    }

    /** Once a turn. Goes on during a transfer, whose source may fail. */
    public void poll(long nowNs) {
        search.poll(nowNs);
    }

    /** A member has offered a snapshot. */
    public void onOffer(int member) {
        answers.remove(member);
    }

    /** A member has a state, but its log ends at that index, before the one that is needed. */
    public void onUnavailable(int member, long lastIndex) {
        answers.put(member, new Answer(true, lastIndex));
        reportIfGone();
    }

    /** A member has lost its state too, up to that index. */
    public void onWanted(int member, long itsLeastIndex) {
        answers.put(member, new Answer(false, itsLeastIndex));
        reportIfGone();
    }

    /** Entries are gone if they follow every log that continues a state, and precede every other log. */
    private void reportIfGone() {
        long first = 1;
        long last = leastIndex;
        for (Member member : raft.membership().all()) {
            Answer answer = answers.get(member.id());
            if (answer == null && isOther(member)) {
                return;
            } else if (answer != null && answer.hasState()) {
                first = Math.max(first, answer.index() + 1);
            } else if (answer != null) {
                last = Math.min(last, answer.index());
            }
        }
        if (first <= last && !isReportedGone) {
            isReportedGone = true;
            LOG.log(
                    Level.ERROR,
                    name() + " cannot recover its state: entries " + first + " to " + last + " are gone. No member"
                            + " has them in its log or in an intact snapshot. Put a snapshot that reaches index "
                            + last + " back into the directory of a member and restart it, or restore a backup");
        }
    }

    /** A snapshot up to that index is installed. */
    public void end(long index) {
        raft.members().onStateLost(false);
        LOG.log(Level.INFO, name() + " has recovered its state from another member's snapshot at index " + index);
    }

    private boolean isOther(Member member) {
        return member.id() != raft.envelope().nodeId();
    }

    private String name() {
        return Warnings.nameOf(raft);
    }
}
