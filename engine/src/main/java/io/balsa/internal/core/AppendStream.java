package io.balsa.internal.core;

import io.balsa.config.RaftConfig;
import io.balsa.internal.wire.Outbox;
import io.balsa.internal.wire.ReportedLimits;
import io.balsa.spi.EntryFrame;

/**
 * Whether a follower can get the next entry of its leader. Heartbeats are short, so they pass where an entry does not, and if that entry reaches
 * no majority, the commit index shows no lag either.
 */
final class AppendStream {
    private final RaftLog log;
    private final Outbox outbox;
    private final RaftObserver observer;
    private final long timeoutNs;

    /** The leader's log is known to reach this far. */
    private long offeredIndex;

    /** The entry that is missing, and since when; 0 for none. */
    private long missingIndex;

    private long missingSinceNs;
    private boolean isStuck;

    /** Of an entry that this node cannot store; 0 for none. */
    private long tooLongIndex;

    AppendStream(RaftLog log, Outbox outbox, RaftObserver observer, RaftConfig config) {
        this.log = log;
        this.outbox = outbox;
        this.observer = observer;
        timeoutNs = Math.max(config.journalStallNs(), 2 * config.electionTimeoutNs());
    }

    /** The leader is gone, and the next may have another log. */
    void reset() {
        offeredIndex = 0;
        missingIndex = 0;
        isStuck = false;
        forgetTooLong();
    }

    /** After an append was handled. Only appends end the wait: on a slow link none arrives while a long entry is in transit. */
    void onAppend(long prevIndex, long verifiedIndex, long nowNs) {
        offeredIndex = Math.max(offeredIndex, prevIndex);
        boolean waitsForDisk = log.durableIndex() < log.lastIndex() || log.isDiskFull();
        long missing = offeredIndex > verifiedIndex && !waitsForDisk ? verifiedIndex + 1 : 0;
        if (missing != missingIndex) {
            missingIndex = missing;
            missingSinceNs = nowNs;
        }
        isStuck = missing != 0 && nowNs - missingSinceNs > timeoutNs;
        if (tooLongIndex != 0 && log.lastIndex() >= tooLongIndex) {
            forgetTooLong();
        }
    }

    /** Whether this node can store the entry. If not, its replies ask the leader not to send it again (Rule 88). */
    boolean admits(EntryFrame entry) {
        boolean fits = entry.frameLength() <= log.maxEntryLength();
        if (!fits && tooLongIndex != entry.index()) {
            tooLongIndex = entry.index();
            outbox.reportEntryLimit(log.maxEntryLength());
            observer.onWarning("cannot store entry " + entry.index() + " of " + entry.frameLength()
                    + " bytes; restart it with balsa.journal.max-record-length and balsa.raft.tail-bytes above that");
        }
        return fits;
    }

    private void forgetTooLong() {
        tooLongIndex = 0;
        outbox.reportEntryLimit(ReportedLimits.NONE);
    }

    boolean isEntryTooLong() {
        return tooLongIndex != 0;
    }

    boolean isStuck() {
        return isStuck;
    }
}
