package io.balsa.cli.backup;

import io.balsa.api.CommandFeed.Checkpoint;
import io.balsa.internal.host.LogEnds;
import io.balsa.internal.membership.HistoryId;
import java.util.ArrayList;
import java.util.List;

/** What the hosts have last said about the logs of one group's voters. */
final class VoterLogs {
    /** Newest first. */
    private final List<Seen> voters = new ArrayList<>();

    private boolean isDisputed;

    private record Seen(LogEnds.Log log, long askedAtMs) {}

    /** Once for each host. */
    void add(LogEnds.Log log, long askedAtMs) {
        int at = 0;
        while (at < voters.size() && voters.get(at).askedAtMs > askedAtMs) {
            at++;
        }
        voters.add(at, new Seen(log, askedAtMs));
        isDisputed |= log.isDisputed();
    }

    /**
     * The latest time at which the logs of a majority ended where a copy does; 0 for none. No later entry was committed by then, because one of
     * them would have had it. That does not depend on who leads.
     */
    long completeAtMs(Checkpoint next) {
        int equal = 0;
        for (Seen voter : voters) {
            LogEnds.Log log = voter.log;
            if (log.lastIndex() == next.index() - 1
                    && log.lastTerm() == next.term()
                    && !HistoryId.differ(log.history(), next.history())
                    && ++equal > log.voters() / 2) {
                return voter.askedAtMs;
            }
        }
        return 0;
    }

    /** Changes whenever a voter takes a snapshot after an index; 0 while none has one. */
    long snapshotsAfter(long index) {
        long sum = 0;
        for (Seen voter : voters) {
            sum += voter.log.snapshotIndex() > index ? voter.log.snapshotIndex() : 0;
        }
        return sum;
    }

    boolean isDisputed() {
        return isDisputed;
    }
}
