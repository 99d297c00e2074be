package io.balsa.internal.core;

import io.balsa.codec.AppendReplyDecoder;
import io.balsa.internal.membership.ReadRounds;
import io.balsa.internal.wire.SilentMembers;
import io.balsa.spi.EntryFrame;
import java.util.Arrays;
import org.agrona.DirectBuffer;

/**
 * What a leader sends to each peer (Raft §5.3, pipelined): each turn the entries that wait, in appends of their usual length and as
 * far as the window is open; an append without entries when there is news or a heartbeat is due.
 */
final class Replicator {
    /** Of entries for one peer in one turn, so that a peer that is far behind keeps nobody waiting for long. */
    static final int TURN_BYTES = 256 * 1024;

    private final RaftState state;
    private final ProgressTracker progress;
    private final ReadRounds reads;
    private final SpaceQuorum space;
    private final EntryFrame view = new EntryFrame();
    private long committedAtNs;
    private boolean haveAllAgreedToBatches;

    Replicator(RaftState state, ProgressTracker progress, ReadRounds reads, SpaceQuorum space) {
        this.space = space;
        this.state = state;
        this.progress = progress;
        this.reads = reads;
    }

    void beginLeadership() {
        haveAllAgreedToBatches = state.batchesAgreedIn == state.configurations.index() && state.log.storesBatches();
        considerBatches();
    }

    /**
     * Rule 37: the first batch entry is written only once every member has said that it takes them, or {@link FoundingBatches} assumes so.
     * Senders rely on that for the rest of the term.
     * The configuration has to be committed: else a truncation could bring back a member that was not asked.
     */
    void considerBatches() {
        if (!haveAllAgreedToBatches && state.configurations.index() <= state.commitIndex()) {
            boolean all = state.log.storesBatches();
            for (Progress peer : progress.all()) {
                all &= peer.storesBatches || state.foundingBatches.assumesSupport(peer.id, state.term());
            }
            haveAllAgreedToBatches = all;
        }
    }

    /** Whether the next entry should record the agreement, so that later leaders need not ask a member that is down. */
    boolean isAgreementUnlogged() {
        return haveAllAgreedToBatches && !state.log.hasBatches();
    }

    /** Longest batch that this leader takes; 0 for none. */
    int maxBatchLength() {
        return haveAllAgreedToBatches || state.log.hasBatches() ? batchLimit() : 0;
    }

    private int batchLimit() {
        return Math.min(state.batchLimit, state.limits.lowest(progress.all(), state.term()));
    }

    /** As {@link DiskSpace#advisedBatchLength}. */
    int advisedBatchLength() {
        return space.isReadOnly() ? 0 : maxBatchLength();
    }

    /** The commit index rose. */
    void onCommitted() {
        committedAtNs = state.nowNs();
    }

    void replicate() {
        for (Progress peer : progress.all()) {
            if (peer.prevIndex() < state.log.firstIndex() - 1) {
                // The log was purged meanwhile.
                goBack(peer, peer.nextIndex());
            }
            boolean due = state.nowNs() - peer.heartbeatDueNs(state.config) >= 0;
            if (due) {
                peer.onProbeLost();
            }
            if (!sendWaiting(peer) && (due || hasNews(peer))) {
                send(peer, peer.prevIndex(), state.log.tail().buffer(), 0, 0, 0);
            }
        }
    }

    /** Sends what the window admits. @return whether anything left */
    private boolean sendWaiting(Progress peer) {
        if (peer.isPaused) {
            return false;
        }
        int total = 0;
        while (total < TURN_BYTES && peer.nextIndex() <= state.log.releasedIndex() && peer.mayAppend()) {
            int sent = sendEntries(peer);
            if (sent == 0) {
                break;
            }
            total += sent;
        }
        return total > 0;
    }

    /** Reads cannot wait. A commit index waits for the next append with entries, for a moment where none is on its way to one. */
    private boolean hasNews(Progress peer) {
        return owesCommit(peer) || reads.newestRound() > peer.sentRound();
    }

    private boolean owesCommit(Progress peer) {
        // The next round carries the commit index, which is soon enough unless a caller on that member waits for it.
        long lastIndex = peer.awaitedIndex > peer.sentCommit() ? state.log.releasedIndex() : state.log.lastIndex();
        boolean hasAll = peer.nextIndex() > lastIndex;
        boolean isDue = state.nowNs() - committedAtNs >= state.config.commitNoticeDelayNs();
        return hasAll && isDue && state.commitIndex() > peer.sentCommit();
    }

    /** Sends one append with entries. @return how many bytes of them left */
    private int sendEntries(Progress peer) {
        LogTail tail = state.log.tail();
        long next = peer.nextIndex();
        ColdFrames cold = peer.cold();
        if (tail.contains(next)) {
            cold.clear();
            long last = tail.run(next, maxBytes());
            int length = tail.runLength();
            return send(peer, last, tail.buffer(), tail.runOffset(), length, tail.runEntries()) ? length : 0;
        }
        if (cold.contains(next)) {
            readAhead(peer);
            long last = cold.run(next, maxBytes());
            int length = cold.runLength();
            return send(peer, last, cold.buffer(), cold.runOffset(), length, cold.runEntries()) ? length : 0;
        }
        readCold(peer, next);
        return 0;
    }

    private int maxBytes() {
        return Math.min(state.config.maxAppendBytes(), state.outbox.maxFramesLength());
    }

    private boolean send(Progress peer, long lastIndex, DirectBuffer frames, int offset, int length, int entries) {
        if (length > 0 && !peer.takes(length)) {
            return false;
        }
        if (length > 0 && isTooLong(peer, view.wrap(frames, offset).frameLength())) {
            return false;
        }
        // A conflict may name an edge of the member's log that lies inside a batch of this one. The whole batch is sent
        // then.
        long prev = length == 0 ? peer.prevIndex() : view.wrap(frames, offset).index() - 1;
        long round = reads.newestRound();
        state.outbox
                .append()
                .term(state.term())
                .requestId(peer.nextRequestId())
                .prevLogIndex(prev)
                .prevLogTerm(state.log.termAt(prev))
                .leaderCommit(state.commitIndex())
                .readRound(round)
                .entryCount(entries)
                .maxBatchLength(advisedBatchLength());
        boolean sent = state.outbox.sendAppend(peer.id, silentMembers(peer), frames, offset, length);
        if (sent) {
            peer.onSent(lastIndex, length, state.nowNs());
            peer.onSentNews(state.commitIndex(), round);
        }
        return sent;
    }

    /** Rule 88: the member then gets only heartbeats, until a limit is raised or a snapshot replaces the entry. */
    private boolean isTooLong(Progress peer, int entryLength) {
        boolean isTooLong = entryLength > Math.min(peer.maxEntryLength, state.outbox.maxFramesLength());
        if (isTooLong && peer.tooLongIndex != peer.nextIndex()) {
            state.observer.onWarning(
                    "cannot send entry " + peer.nextIndex() + " of " + entryLength + " bytes to node " + peer.id
                            + (entryLength > peer.maxEntryLength
                                    ? "; the log of that node names the limits to raise"
                                    : "; raise the frame limit of the transport"));
        }
        peer.tooLongIndex = isTooLong ? peer.nextIndex() : 0;
        return isTooLong;
    }

    /** For the readiness of the receiver: see {@link Reachability}. */
    private long silentMembers(Progress receiver) {
        long limitNs = Reachability.SILENT_TIMEOUTS * state.config.electionTimeoutNs();
        long silent = SilentMembers.NONE;
        for (Progress peer : progress.all()) {
            if (state.nowNs() - peer.heardAtNs() > limitNs) {
                int position = Arrays.binarySearch(state.quorum().voters(), peer.id);
                silent |= position < 0 ? SilentMembers.NONE : SilentMembers.voter(position);
                silent |= peer == receiver ? SilentMembers.RECEIVER : SilentMembers.NONE;
            }
        }
        return silent;
    }

    /** What follows is read while the member is sent what is here. */
    private void readAhead(Progress peer) {
        long missing = peer.cold().missing();
        boolean isCold = missing > 0
                && missing <= state.log.lastIndex()
                && !state.log.tail().contains(missing);
        if (isCold && !peer.cold().isReading()) {
            readCold(peer, missing);
        }
    }

    private void readCold(Progress peer, long from) {
        peer.cold().onAsked();
        state.log.readCold(peer.id, from, Math.max(ColdFrames.READ_BYTES, maxBytes()));
    }

    /** Entries from the journal. They are used only when they are still what the peer needs and what the log holds. */
    void onRead(Progress peer, long firstIndex, DirectBuffer frames, int offset, int length) {
        if (length == 0) {
            return;
        }
        int end = offset + length;
        int at = offset;
        view.wrap(frames, at);
        while (at + view.frameLength() < end) {
            at += view.frameLength();
            view.wrap(frames, at);
        }
        // The log may have been purged or truncated while the journal read.
        boolean present = view.index() >= state.log.firstIndex()
                && view.lastIndex() <= state.log.lastIndex()
                && state.log.termAt(view.index()) == view.term();
        boolean isNext = firstIndex <= peer.nextIndex() && peer.nextIndex() <= view.lastIndex();
        if (present && (isNext || peer.cold().isContinuedBy(firstIndex))) {
            peer.cold().keep(firstIndex, view.lastIndex(), frames, offset, length);
        }
    }

    /** Goes back by whole terms (§5.3): to where the logs may agree, and never behind what the peer has acknowledged. */
    void onConflict(Progress peer, AppendReplyDecoder reply) {
        long rejected = reply.rejectedIndex();
        if (rejected <= peer.matchIndex() && peer.mayHaveLostEntries) {
            peer.forgetMatch();
        }
        if (rejected <= peer.matchIndex() || rejected > state.log.lastIndex()) {
            state.observer.onDropped("conflict where the peer agreed before");
            return;
        }
        long next = Math.min(reply.conflictIndex(), rejected);
        long term = reply.conflictTerm();
        if (term != 0) {
            long candidate = state.log.terms().lastIndexWithTermAtMost(term, rejected - 1);
            boolean sameTerm = state.log.terms().termAt(candidate) == term;
            // The terms of purged entries are unknown. Going back to index 1 for that would claim an empty log.
            long earliest = Math.max(candidate + 1, state.log.firstIndex() - 1);
            next = sameTerm ? candidate + 1 : Math.min(earliest, next);
        }
        goBack(peer, Math.max(next, peer.matchIndex() + 1));
    }

    private void goBack(Progress peer, long next) {
        long firstIndex = state.log.firstIndex();
        if (next >= firstIndex) {
            peer.becomeProbe(next);
        } else {
            peer.becomeSnapshot(next, firstIndex - 1);
        }
    }
}
