package io.balsa.internal.request;

import io.balsa.internal.core.Raft;
import io.balsa.internal.membership.Lineage;
import io.balsa.internal.membership.Survivor.Entry;
import io.balsa.internal.membership.TermGaps;
import io.balsa.internal.statemachine.RuleVersions;
import io.balsa.internal.statemachine.Service;
import org.jspecify.annotations.Nullable;

/** What a replica reports of its history, from its log and the forks that it has applied (Rules 82 and 83). Loop thread. */
final class OwnHistory {
    private OwnHistory() {}

    /**
     * The lineage for a welcome. Every recovery and restore makes the term jump. So without a jump, no fork lies between the applied entries and
     * the node's term. With one, the node names no history until it has applied an entry beyond it. Allocates nothing.
     */
    static Lineage toAnnounce(Raft raft, Service service, long appliedIndex) {
        long appliedTerm = service.forks().term();
        // A restored snapshot has the version, and no root yet.
        if (appliedTerm == 0 && service.clusterVersion() < RuleVersions.LINEAGE && !service.isDiscarded()) {
            appliedTerm = termOf(raft, appliedIndex);
        }
        return TermGaps.separates(appliedTerm, raft.term())
                ? Lineage.PENDING
                : service.forks().lineage();
    }

    /** 0 if the log does not have that index. */
    static long termOf(Raft raft, long index) {
        return index >= raft.firstIndex() - 1 && index <= raft.lastIndex() ? raft.termAt(index) : 0;
    }

    /** The last entry that compaction has removed. */
    static Entry purged(Raft raft) {
        return new Entry(raft.termAt(raft.firstIndex() - 1), raft.firstIndex() - 1);
    }

    /** {@link Lineage#NONE} while the state is older than the start of the log, as during the installation of a snapshot. */
    static Lineage beforeLog(Raft raft, Service service) {
        return service.forks().term() >= raft.termAt(raft.firstIndex() - 1)
                ? service.forks().lineage()
                : Lineage.NONE;
    }

    /** As {@link Lineage#lastKept}, on a leader. The log decides as far as it reaches, and then the terms that the state has recorded. */
    static @Nullable Entry lastKept(Raft raft, Service service, Entry seen, long committedByTerm) {
        Entry purged = purged(raft);
        long index = raft.lastIndexWithTermAtMost(seen.term(), seen.index());
        if (index >= purged.index()) {
            return new Entry(raft.termAt(index), index);
        }
        Lineage lineage = beforeLog(raft, service);
        if (!lineage.forks().isEmpty() && service.lastAppliedAtMost(seen) instanceof Entry recorded) {
            return recorded;
        }
        if (lineage.covers(seen.index(), seen.term())) {
            return lineage.lastKept(seen, committedByTerm, purged);
        }
        // A leader from before the recovery wrote this entry, so its log had all that was committed by its term.
        Entry later = lineage.lastUnforked(purged);
        boolean isKept = seen.index() < later.index()
                && seen.term() > 0
                && committedByTerm <= later.term()
                && !TermGaps.separatesLive(seen.term(), later.term());
        return isKept ? seen : null;
    }
}
