package io.balsa.internal.core;

import io.balsa.api.PeerState;
import io.balsa.api.PeerStatus;
import io.balsa.api.RoleName;
import io.balsa.codec.AppendEntriesDecoder;
import io.balsa.codec.AppendReplyDecoder;
import io.balsa.codec.AppendResult;
import io.balsa.codec.BooleanType;
import io.balsa.codec.EntryType;
import io.balsa.internal.membership.HistoryId;
import io.balsa.internal.membership.Quorum;
import io.balsa.internal.membership.ReadRounds;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.Journal;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Appends, replicates and counts (Raft §5.3, §5.4.2). It counts itself only as far as it is durable itself, so any majority
 * commits, with or without its own disk. It gives up when a majority has been silent for an election timeout (check-quorum,
 * dissertation §6.2), or when its succession is due.
 */
final class Leader extends Role {
    private final Quorum.Score matches = this::matchOf;
    private final Quorum.Score acknowledgements = id -> id == state.nodeId ? Long.MAX_VALUE : matchOf(id);
    private final Quorum.Score heard = this::heardAtOf;
    private final Quorum.Score rounds = this::roundOf;
    private final ReadRounds reads = new ReadRounds();
    private final ProgressTracker progress;
    private final Replicator replicator;
    private final Reconfiguration reconfiguration;
    private final Transfer transfer;
    final Ranks ranks;
    final ApplyPace pace;
    final Succession succession;
    private final Lease lease;
    private final SpaceQuorum space;
    private final HistoryNaming naming;
    private final UnsafeBuffer nothing = new UnsafeBuffer(0, 0);
    /** Null unless this node leads, and may hold entries. */
    private @Nullable RoundPacer pacer;

    private long openingIndex;
    private @Nullable Quorum heardQuorum;
    private long quorumHeardNs;
    private long journalSeenNs;
    private long seenCommit;
    private long commitStalledNs;

    Leader(RaftState state, Roles roles) {
        super(state, roles);
        progress = new ProgressTracker(state.nodeId, state.config);
        space = new SpaceQuorum(state, progress);
        replicator = new Replicator(state, progress, reads, space);
        ranks = new Ranks(state, progress);
        transfer = new Transfer(state, progress, ranks);
        pace = new ApplyPace(state, progress);
        succession = new Succession(state, progress, ranks, transfer, pace);
        reconfiguration = new Reconfiguration(state, progress, transfer, reads, replicator);
        lease = new Lease(state, progress);
        naming = new HistoryNaming(state);
    }

    /** Begins a leadership with an entry of its own term: a no-op, or the members where the log does not name them yet. */
    Leader enter() {
        int lostLeader = state.lostLeaderId();
        long ledNs = state.latestLeadershipNs();
        state.leaderId(state.nodeId);
        if (state.history.id() == HistoryId.EMPTY) {
            state.log.beginHistory(HistoryId.tentative(state.drawName()), state.term());
        }
        progress.onLed(state.haveLed);
        state.haveLed = 0;
        progress.reset(state.membership(), state.log.lastIndex(), state.nowNs());
        openingIndex = state.configurations.isFromLog() ? appendNoOp() : reconfiguration.append(state.membership());
        replicator.beginLeadership();
        // The timeouts assume that a round takes less than a heartbeat interval.
        long boundNs = Math.min(state.log.maxSyncDelayNs(), state.config.heartbeatIntervalNs() / 2);
        pacer = boundNs > 0 ? new RoundPacer(state.log, boundNs, state.nowNs()) : null;
        space.update();
        succession.beginLeadership(lostLeader, ledNs);
        journalSeenNs = state.nowNs();
        commitStalledNs = 0;
        roles.present(RoleName.LEADER);
        return this;
    }

    private long appendNoOp() {
        EntryType type = state.log.openingType();
        // The stamp of a truncated reset is stale: deadlines would move back to it, and pass with the next entry.
        long timeMs = type == EntryType.TIME_ERA ? state.surroundings.majorityTimeMs() : state.log.clusterTimeMs();
        // After a recovery or a restore, this random number names the history (Rule 83).
        state.log.origin(state.drawName(), 0, timeMs);
        long index = state.log.append(type, state.term(), nothing, 0, 0);
        state.log.origin(0, 0, timeMs);
        return index;
    }

    /** Ends a leadership: nothing that it had begun stays behind. */
    void leave() {
        reconfiguration.forget();
        transfer.leave();
        succession.endLeadership();
        state.log.release();
        pacer = null;
    }

    /** Index of the entry that opened this leadership. */
    long openingIndex() {
        return openingIndex;
    }

    /** Appends what a caller waits for. Returns its index, or {@link Raft#BUSY}. */
    long append(EntryType type, DirectBuffer payload, int offset, int length) {
        return space.fits(EntryFrame.frameLength(length)) ? appendUnlessBusy(type, payload, offset, length) : Raft.BUSY;
    }

    /**
     * Appends the entry that raises an old log to that version. Like the opening entry it may use the closed share of the reserves, because the
     * writes that free space wait for it. The time stands still, or sessions that follow it would expire by the outage of the upgrade.
     */
    long appendMigration(int version) {
        state.log.origin(0, version, state.log.clusterTimeMs());
        return appendUnlessBusy(EntryType.CLUSTER_VERSION, nothing, 0, 0);
    }

    /** As {@link DiskSpace#appendCursorChange}. */
    long appendCursorChange(boolean isDeletion, DirectBuffer payload, int offset, int length) {
        if (!space.fitsCursor(isDeletion, EntryFrame.frameLength(length))) {
            return Raft.BUSY;
        }
        // The time stands still, or timers would fire whose cancellations are being refused.
        state.log.origin(0, 0, state.log.clusterTimeMs());
        long index = appendUnlessBusy(EntryType.CURSOR, payload, offset, length);
        if (index > 0) {
            space.onCursorAppended(EntryFrame.frameLength(length));
        }
        return index;
    }

    private long appendUnlessBusy(EntryType type, DirectBuffer payload, int offset, int length) {
        RaftLog log = state.log;
        long commit = state.commitIndex();
        long waiting = log.bytesAfter(commit) + EntryFrame.frameLength(length);
        if (waiting > state.config.maxUncommittedBytes() || !log.hasRoom(length, commit)) {
            return Raft.BUSY;
        }
        // A configuration waits for no room, and may have pushed uncommitted commands out of the count.
        if (!log.isInTail(Math.max(commit, openingIndex) + 1)) {
            return Raft.BUSY;
        }
        return log.append(type, state.term(), payload, offset, length, replicator.isAgreementUnlogged());
    }

    @Override
    Role onTick() {
        long nowNs = state.nowNs();
        if (succession.isForcedOut()) {
            return roles.follower.stepDown(0);
        }
        space.onTick();
        boolean isStalled = succession.onTick(isReadStalled(nowNs), space.isFullInMinority());
        transfer.onTick();
        boolean lostQuorum = hasLostQuorum(nowNs);
        return lostQuorum || isStalled ? roles.follower.stepDown(0) : this;
    }

    /** When a majority was heard only rises while the configuration stays: as long as that is not long ago, nobody need count. */
    private boolean hasLostQuorum(long nowNs) {
        Quorum present = state.quorum();
        if (present != heardQuorum || nowNs - quorumHeardNs > state.config.electionTimeoutNs()) {
            heardQuorum = present;
            quorumHeardNs = present.reached(heard);
        }
        return nowNs - quorumHeardNs > state.config.electionTimeoutNs();
    }

    /**
     * Whether nothing commits while a member waits for old entries or a snapshot from this disk. No write shows that the disk hangs then,
     * because back-pressure keeps the journal idle, or because writes end in the page cache.
     */
    private boolean isReadStalled(long nowNs) {
        // While the whole node stood still, the journal could not report.
        long elapsedNs = Math.min(nowNs - journalSeenNs, state.config.heartbeatIntervalNs());
        journalSeenNs = nowNs;
        long commit = state.commitIndex();
        if (commit != seenCommit || commit == state.log.lastIndex()) {
            seenCommit = commit;
            commitStalledNs = 0;
            return false;
        }
        commitStalledNs += elapsedNs;
        long longestNs = 0;
        for (Progress peer : progress.all()) {
            longestNs = Math.max(longestNs, peer.waitForRead(elapsedNs));
        }
        return Math.min(longestNs, commitStalledNs) > state.config.journalStallNs();
    }

    @Override
    Role onAppendOfTerm(AppendEntriesDecoder append, int from) {
        throw new BrokenInvariantException(
                "a term has one leader: an append of term " + append.term() + " from " + from);
    }

    @Override
    Role onAppendReplyOfTerm(AppendReplyDecoder reply, int from) {
        Progress peer = progress.find(from);
        long replyTo = reply.requestId();
        if (peer == null || !peer.isPlausible(replyTo) || reply.matchIndex() > state.log.lastIndex()) {
            state.observer.onDropped("reply to no request of this leadership");
            if (peer != null && peer.isPlausible(replyTo) && peer.state() == PeerState.PROBE) {
                // Its snapshot reaches beyond this log. The last entry here shows it the contradiction (Rule 36).
                peer.becomeProbe(state.log.lastIndex() + 1);
            }
            return this;
        }
        peer.onHeard(state.nowNs(), reply.readRound());
        peer.version = reply.actingVersion();
        peer.hasReplied = true;
        peer.onHealth(reply);
        boolean isFull = reply.diskFullRaw() == BooleanType.TRUE.value();
        peer.spareBytes = isFull ? Math.max(0, reply.spareBytes()) : Journal.UNLIMITED;
        peer.storesBatches = reply.storesBatchesRaw() == BooleanType.TRUE.value();
        replicator.considerBatches();
        if (peer.roundTrip().onReply(replyTo, state.nowNs())) {
            lease.renew(peer, reply.votesWithheldNs());
        }
        if (peer.isBeforeRewind(replyTo)) {
            return this;
        }
        if (reply.result() == AppendResult.ACCEPTED) {
            peer.onAccepted(reply.matchIndex());
            peer.appliedIndex = reply.appliedIndex();
            if (state.history.id() == HistoryId.UNNAMED) {
                naming.onAccepted(from, reply.history());
            }
        } else if (reply.result() == AppendResult.CONFLICT) {
            replicator.onConflict(peer, reply);
        }
        return this;
    }

    @Override
    void replicate() {
        if (pacer != null) {
            pacer.poll(state.nowNs(), state.commitIndex());
        }
        replicator.replicate();
        reads.onLeft();
        transfer.poll();
    }

    /** As {@link Raft#nextRoundNs}. */
    long nextRoundNs() {
        return pacer != null && state.log.isHolding() ? pacer.waitNs(state.nowNs()) : Long.MAX_VALUE;
    }

    /** Longest batch that this leader takes; 0 for none. */
    int maxBatchLength() {
        return replicator.maxBatchLength();
    }

    int advisedBatchLength() {
        return replicator.advisedBatchLength();
    }

    SpaceQuorum space() {
        return space;
    }

    /** Changes who is a member. */
    Reconfiguration reconfiguration() {
        return reconfiguration;
    }

    /** Hands leadership over. */
    Transfer transfer() {
        return transfer;
    }

    /** What this node knows of the others while it leads. */
    ProgressTracker progress() {
        return progress;
    }

    /** Entries that a member needed and that had left memory. */
    void onRead(Progress peer, long firstIndex, DirectBuffer frames, int offset, int length) {
        replicator.onRead(peer, firstIndex, frames, offset, length);
    }

    @Override
    void commit() {
        if (state.commitIndex() < state.log.lastIndex()) {
            count();
        }
        reconfiguration.poll();
        replicator.considerBatches();
        if (state.history.id() == HistoryId.UNNAMED) {
            naming.poll(progress.all());
        }
    }

    private void count() {
        long reached = state.quorum().reached(matches);
        // Only an entry of the leader's own term commits by counting, and those before it with it (§5.4.2, Rule 22).
        if (reached > state.commitIndex() && state.log.termAt(reached) == state.term()) {
            state.commitTo(reached);
            replicator.onCommitted();
            if (pacer != null) {
                pacer.onCommitted(reached, state.nowNs());
            }
        }
    }

    List<PeerStatus> peers() {
        List<PeerStatus> peers = new ArrayList<>();
        for (Progress peer : progress.all()) {
            peers.add(new PeerStatus(peer.id, peer.state(), peer.matchIndex(), peer.nextIndex()));
        }
        return peers;
    }

    /** Entries that a member lacks; -1 while it has not agreed with this log yet. */
    long lagOf(int id) {
        long match = matchOf(id);
        return id != state.nodeId && match == 0 ? -1 : state.log.lastIndex() - match;
    }

    /** Last index that left for any other member; all have left where there is no other. */
    long sentIndex() {
        Progress[] peers = progress.all();
        long sent = peers.length == 0 ? state.log.lastIndex() : 0;
        for (Progress peer : peers) {
            sent = Math.max(sent, peer.nextIndex() - 1);
        }
        return sent;
    }

    /** Last index that a majority has as soon as it is durable on this node. */
    long acknowledgedIndex() {
        return Math.min(state.quorum().reached(acknowledgements), state.log.lastIndex());
    }

    long shortestRoundTripNs(int id) {
        Progress peer = progress.find(id);
        return peer == null ? Long.MAX_VALUE : peer.roundTrip().shortestNs();
    }

    /** Nanoseconds that a member takes to acknowledge an append, smoothed; -1 when not known. */
    long roundTripNs(int id) {
        Progress peer = progress.find(id);
        return peer == null ? -1 : peer.roundTrip().smoothedNs();
    }

    /** Rule 14: a lease says something once an entry of this term is committed, and nothing while somebody else may campaign. */
    long openRead(long nowNs) {
        boolean isLeased = lease.holds(nowNs) && state.commitIndex() >= openingIndex && !transfer.mayBeObeyed();
        return isLeased ? ReadRounds.NONE : openRound();
    }

    long openRound() {
        return reads.open();
    }

    long confirmedRound() {
        return state.quorum().reached(rounds);
    }

    private long matchOf(int id) {
        if (!state.lives.counts(id)) {
            return 0;
        }
        Progress peer = progress.find(id);
        return peer == null ? state.log.durableIndex() : peer.matchIndex();
    }

    private long heardAtOf(int id) {
        Progress peer = progress.find(id);
        return peer == null ? state.nowNs() : peer.heardAtNs();
    }

    private long roundOf(int id) {
        Progress peer = progress.find(id);
        return peer == null ? reads.newestRound() : peer.ackedRound();
    }
}
