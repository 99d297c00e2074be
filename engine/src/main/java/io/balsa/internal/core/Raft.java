package io.balsa.internal.core;

import io.balsa.api.Membership;
import io.balsa.api.PeerState;
import io.balsa.api.PeerStatus;
import io.balsa.api.RoleName;
import io.balsa.codec.AppendEntriesDecoder;
import io.balsa.codec.AppendReplyDecoder;
import io.balsa.codec.BooleanType;
import io.balsa.codec.CampaignNowDecoder;
import io.balsa.codec.CommandOrder;
import io.balsa.codec.EntryType;
import io.balsa.codec.IntroductionDecoder;
import io.balsa.codec.VoteReplyDecoder;
import io.balsa.codec.VoteRequestDecoder;
import io.balsa.config.RaftConfig;
import io.balsa.internal.membership.Quorum;
import io.balsa.internal.wire.Envelope;
import io.balsa.internal.wire.MessageCheck;
import io.balsa.internal.wire.Outbox;
import io.balsa.internal.wire.ReceivedFrame;
import io.balsa.internal.wire.ReceivedFrame.Speaker;
import io.balsa.internal.wire.ReportedLimits;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.Plausible;
import io.balsa.spi.SnapshotHead;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One member of a Raft group, as a function of events (Ongaro and Ousterhout, "In Search of an Understandable Consensus
 * Algorithm", extended version; "§" alone means a section of it, "dissertation §" one of Ongaro's dissertation).
 *
 * <p>Every method is called by the loop thread. In one turn: {@link #onTime}, any {@link #onMessage}, {@link #onTick}, any {@link #append},
 * then {@link #replicate}, {@link #persist}, {@link #onDurable}, {@link #acknowledge}, {@link #commit}, {@link #onApplied}, in this order.
 * A {@link BrokenInvariantException} or a {@link io.balsa.spi.JournalException} from any of them ends the node: it must not
 * be called again.
 *
 * @hidden Internal, not part of the API.
 */
public final class Raft implements RaftView {
    /** {@link #append} refused: this node is not the leader. */
    public static final long NOT_LEADER = -1;
    /** {@link #append} refused: too much waits for commit. */
    public static final long BUSY = -2;
    /** Most bytes that the frame which carries one command to a peer adds to it. A transport must take so much. */
    public static final int COMMAND_OVERHEAD =
            Outbox.HEAD_LENGTH + EntryFrame.frameLength(0) + EntryFrame.ALIGNMENT - 1;

    private final RaftState state;
    private final Roles roles;
    private final Invariants invariants;
    private final Members members;
    private final Candidacy candidacy;
    private final DiskSpace diskSpace;
    private final Participation participation;
    private final Quorum.Score presences;
    private final ReceivedFrame received = new ReceivedFrame();
    private final VoteRequestDecoder voteRequest = new VoteRequestDecoder();
    private final VoteReplyDecoder voteReply = new VoteReplyDecoder();
    private final AppendEntriesDecoder append = new AppendEntriesDecoder();
    private final AppendReplyDecoder appendReply = new AppendReplyDecoder();
    private final IntroductionDecoder introduction = new IntroductionDecoder();
    private Role role;
    private boolean started;
    private boolean isGathered;

    public Raft(Setup setup) {
        state = new RaftState(setup);
        roles = new Roles(state);
        invariants = new Invariants(state, roles);
        members = new Members(state, roles);
        candidacy = new Candidacy(state, roles);
        diskSpace = new DiskSpace(state, roles);
        participation = new Participation(state, roles, diskSpace);
        presences = id -> id == state.nodeId || state.lives.wasHeard(id) ? 1 : 0;
        role = roles.follower;
    }

    /** A turn begins. What is heard in it is heard now. {@code nowNs}: of a monotonic clock, never falling. */
    public void onTime(long nowNs) {
        state.nowNs(nowNs);
        state.pledge.onTurn(nowNs);
        state.contacts.onTurn();
    }

    /**
     * Looks at the timers, after this turn's messages were heard: a node that stood still for a while listens to its leader
     * before it takes the silence for a death.
     */
    public void onTick(long nowNs) {
        state.nowNs(nowNs);
        if (!started) {
            started = true;
            state.resetElectionTimer();
        }
        state.syncs.poll(nowNs, state.log.durablePosition(), state.log.isSyncing());
        state.lives.poll();
        if (state.own.isAsking() && state.contacts.isAccepted()) {
            state.own.accept();
        }
        state.contacts.poll();
        state.bootstrap.poll();
        if (!isGathered && (state.leaderId() != 0 || !state.pledge.binds())) {
            gather();
        }
        role = role.onTick();
    }

    /**
     * The election timeout is there to be sure that a leader died. Where none was heard in this life, none has to be outwaited: once a majority
     * is there, a follower without a leader campaigns soon. Pre-votes see to it that this disturbs nobody.
     */
    private void gather() {
        isGathered = state.quorum().reached(presences) >= 1;
        if (isGathered && role == roles.follower && state.leaderId() == 0) {
            state.hastenElectionTimer();
        }
    }

    /** A frame between members that concerns the protocol. Its envelope fits this node. */
    public void onMessage(DirectBuffer frame, int offset, int length) {
        if (!received.wrap(frame, offset, length) || !isFromAnother() || !received.hasWholeBlock(Speaker.MEMBER)) {
            state.observer.onDropped("damaged or foreign frame");
        } else if (!handle(frame, offset + length, received.sender())) {
            state.observer.onDropped("damaged message");
        }
    }

    /**
     * The transport hints that the leader's process has died (Rule 87). Repeating that changes nothing.
     *
     * @param isSpread whether the campaign gets a random delay, so that the many groups of a host elect different members
     */
    public void onLeaderPortClosed(boolean isSpread) {
        if (role == roles.follower && state.leaderId() != 0) {
            roles.follower.onLeaderPortClosed(isSpread);
        }
    }

    /** A long frame that only a leader sends is arriving from that member, and heartbeats may wait behind it (Rule 31). */
    public void onLeaderTraffic(int from) {
        if (role == roles.follower) {
            roles.follower.onTraffic(from);
        }
    }

    /** A long frame that only a follower sends is arriving from that member, and its replies may wait behind it (Rule 31). */
    public void onFollowerTraffic(int from) {
        Progress peer = role == roles.leader ? roles.leader.progress().find(from) : null;
        if (peer != null) {
            // It confirms no round of reads, and renews no lease.
            peer.onHeard(state.nowNs(), 0);
        }
    }

    /** That member has forwarded commands or asked for a read index. Its callers wait for the commit index, so that is not held for a round. */
    public void onCallsOf(int member) {
        Progress peer = role == roles.leader ? roles.leader.progress().find(member) : null;
        if (peer != null) {
            peer.awaitedIndex = state.log.lastIndex();
        }
    }

    private boolean isFromAnother() {
        return received.sender() >= 1 && received.sender() != state.nodeId;
    }

    /** Returns false when what the message says cannot be; then nothing of it was used. */
    private boolean handle(DirectBuffer frame, int limit, int from) {
        int body = received.bodyOffset();
        int block = received.blockLength();
        int version = received.version();
        return switch (received.template()) {
            case AppendEntriesDecoder.TEMPLATE_ID -> {
                append.wrap(frame, body, block, version);
                yield onAppend(limit, from);
            }
            case AppendReplyDecoder.TEMPLATE_ID ->
                onAppendReply(appendReply.wrap(frame, body, block, version), limit, from);
            case VoteRequestDecoder.TEMPLATE_ID -> onVoteRequest(voteRequest.wrap(frame, body, block, version), from);
            case VoteReplyDecoder.TEMPLATE_ID -> onVoteReply(voteReply.wrap(frame, body, block, version), limit, from);
            case CampaignNowDecoder.TEMPLATE_ID ->
                onCampaignNow(new CampaignNowDecoder().wrap(frame, body, block, version), from);
            case IntroductionDecoder.TEMPLATE_ID ->
                state.contacts.onIntroduction(introduction.wrap(frame, body, block, version), limit, from);
            default -> false;
        };
    }

    private boolean onAppend(int limit, int from) {
        boolean sound = MessageCheck.isSound(append, state.term()) && state.incoming.isSound(append, limit);
        role = sound ? role.onAppend(append, from) : role;
        return sound;
    }

    private boolean onAppendReply(AppendReplyDecoder reply, int limit, int from) {
        boolean sound = MessageCheck.isSound(reply, state.term());
        Progress peer = role == roles.leader ? roles.leader.progress().find(from) : null;
        if (sound && peer != null && reply.term() == state.term()) {
            peer.electionTimeoutMs = ReportedLimits.electionTimeoutMs(reply.buffer(), reply.limit(), limit);
            peer.maxEntryLength = ReportedLimits.maxEntryLength(reply.buffer(), reply.limit(), limit);
            peer.commandCostNs = ReportedLimits.commandCostNs(reply.buffer(), reply.limit(), limit);
            onCommandLimit(from, reply.buffer(), reply.limit(), limit);
        }
        role = sound ? role.onAppendReply(reply, from) : role;
        return sound;
    }

    private boolean onVoteRequest(VoteRequestDecoder request, int from) {
        boolean sound = MessageCheck.isSound(request, state.term());
        role = sound ? role.onVoteRequest(request, from) : role;
        return sound;
    }

    private boolean onVoteReply(VoteReplyDecoder reply, int limit, int from) {
        boolean sound = MessageCheck.isSound(reply, state.term());
        if (sound && state.log.lastIndex() == 0) {
            state.foundingBatches.onVoteReply(from, reply.storesBatchesRaw() == BooleanType.TRUE.value());
        }
        if (sound && reply.term() == state.term()) {
            onCommandLimit(from, reply.buffer(), reply.limit(), limit);
        }
        role = sound ? role.onVoteReply(reply, from) : role;
        return sound;
    }

    private void onCommandLimit(int from, DirectBuffer frame, int blockEnd, int frameEnd) {
        state.limits.onReported(from, state.term(), ReportedLimits.maxCommandLength(frame, blockEnd, frameEnd));
    }

    private boolean onCampaignNow(CampaignNowDecoder message, int from) {
        boolean sound = MessageCheck.isSound(message, state.term());
        if (sound && message.term() == state.term()) {
            role = role.onHandover(message.lastLogIndex(), Math.max(0, message.syncNs()), from);
        }
        return sound;
    }

    /** Leader: what the next entries say of their origin. */
    public void origin(long session, long sequence, long clusterTimeMs) {
        if (takesCommands()) {
            state.log.origin(session, sequence, clusterTimeMs);
        }
    }

    /** Leader, after {@link #origin}: the {@link EntryFrame#callerId} of the next entries. */
    public void caller(int id) {
        state.log.caller(id);
    }

    /** Leader, after {@link #origin}: the order of the next entries. */
    public void order(CommandOrder order) {
        state.log.order(order);
    }

    /**
     * Appends one entry that callers wait for, when this node is the leader.
     *
     * @param payload copied before this returns. Of a batch: a valid {@link io.balsa.spi.CommandBatch} within {@link #maxBatchLength}
     * @return its first index, or {@link #NOT_LEADER}, or {@link #BUSY}: then it certainly was not appended
     */
    public long append(EntryType type, DirectBuffer payload, int offset, int length) {
        return takesCommands() ? roles.leader.append(type, payload, offset, length) : NOT_LEADER;
    }

    /** Appends one command, as {@link #append(EntryType, DirectBuffer, int, int)} does. */
    public long append(long session, long sequence, long clusterTimeMs, DirectBuffer payload, int offset, int length) {
        origin(session, sequence, clusterTimeMs);
        return append(EntryType.COMMAND, payload, offset, length);
    }

    /** Appends the entry that resets the cluster time, with a stamp of a later era. Returns as {@link #append} does. */
    public long appendTimeReset(long stamp) {
        state.log.originOfReset(stamp);
        long index = append(EntryType.TIME_ERA, new UnsafeBuffer(0, 0), 0, 0);
        if (index > 0) {
            state.log.reachTime(stamp);
        }
        return index;
    }

    /** As {@link Leader#appendMigration}, when this node {@linkplain #isActiveLeader leads}. Returns as {@link #append} does. */
    public long appendMigration(int version) {
        return isActiveLeader() ? roles.leader.appendMigration(version) : NOT_LEADER;
    }

    /** The highest {@linkplain io.balsa.spi.TimeStamps time stamp} that this log ever held. The next entry has no lower one. */
    public long lastTimeStamp() {
        return state.log.timeStamp();
    }

    /** As leader this node takes batches of at most so many bytes, once the cluster may write them. It takes none unless told. */
    public void limitBatches(int maxLength) {
        RaftConfig config = state.config;
        // A batch fits a usual append, and leaves room for others among what may be uncommitted.
        long frameLength = Math.min(config.maxAppendBytes(), config.maxUncommittedBytes() / 4);
        state.batchLimit = Math.clamp(frameLength - EntryFrame.HEADER_LENGTH - EntryFrame.ALIGNMENT, 0, maxLength);
    }

    /** Sets this node's longest command, which it reports to candidates and leaders (Rule 88). */
    public void limitCommands(int maxLength) {
        state.limits.own(maxLength);
        state.outbox.reportCommandLimit(maxLength);
    }

    /** Leader: the longest command that all members take, as far as they have reported. */
    public int maxCommandLength() {
        return state.limits.lowest(roles.leader.progress().all(), state.term());
    }

    /** Leader: whether a command is within {@link #maxCommandLength}. A refusal is logged with the member that causes it. */
    public boolean admitsCommand(int length) {
        return state.limits.admits(length, roles.leader.progress().all(), state.term(), state.observer);
    }

    /** The state machine, or its snapshot, has had a batch entry: every member takes them (Rule 37). */
    public void onBatchApplied() {
        state.log.onBatchApplied();
    }

    /** Longest batch that the leader takes, as far as this node knows; 0 while it takes only single commands. */
    public int maxBatchLength() {
        return role == roles.leader ? roles.leader.maxBatchLength() : roles.follower.maxBatchLength();
    }

    /** Whether this node leads, and is neither handing over nor fenced. */
    public boolean isActiveLeader() {
        return role == roles.leader && !roles.leader.transfer().isUnderWay() && !state.isFenced;
    }

    /** Whether this node is the {@linkplain #isActiveLeader active leader} of a log that needs no migration (Rule 80). */
    @Override
    public boolean takesCommands() {
        return isActiveLeader() && state.surroundings.isMigrated();
    }

    /** Who is a member and who leads, and how that is changed. */
    @Override
    public Members members() {
        return members;
    }

    /**
     * For a group whose host stands in for its heartbeats.
     *
     * @hidden Internal, not part of the API.
     */
    public Quiescence quiescence(Quiescence.Hosts hosts) {
        return new Quiescence(state, roles, hosts);
    }

    /** Which disks are full, and what follows from that. */
    public DiskSpace diskSpace() {
        return diskSpace;
    }

    /** For the repair of a damaged journal. Allocates. */
    public LogRepair repair() {
        return new LogRepair(state, roles);
    }

    /** Whether this node has applied the log, and keeps up. */
    @Override
    public Readiness readiness() {
        return state.readiness;
    }

    @Override
    public Obstacle obstacle() {
        return participation.obstacle();
    }

    /** Why this node campaigns or does not. */
    public Candidacy candidacy() {
        return candidacy;
    }

    /** Leader: sends to each peer what its window admits, heartbeats, and rounds of reads. */
    public void replicate() {
        role.replicate();
    }

    /** From this turn until the leader releases the entries that it holds (Rule 79); {@link Long#MAX_VALUE} while it holds none. */
    public long nextRoundNs() {
        return roles.leader.nextRoundNs();
    }

    /** Writes this turn's entries to the journal. Returns the bytes written. */
    public int persist() {
        int written = state.log.persist();
        // Also for what was written earlier in the turn, to make room.
        state.log.flush();
        return written;
    }

    /** The journal is durable up to {@code position}. */
    public void onDurable(long position) {
        state.log.onDurable(position);
    }

    /** Entries that were asked of the journal for the peer {@code token}. The buffer is not kept. */
    public void onRead(long token, long firstIndex, DirectBuffer frames, int offset, int length) {
        Progress peer = roles.leader.progress().findEver((int) token);
        if (peer != null) {
            peer.onColdRead();
            if (role == roles.leader && peer == roles.leader.progress().find(peer.id)) {
                roles.leader.onRead(peer, firstIndex, frames, offset, length);
            }
        }
    }

    /** A read of a snapshot for that member has begun or ended. */
    public void onSnapshotRead(int member, boolean isPending) {
        Progress peer = roles.leader.progress().findEver(member);
        if (peer != null) {
            peer.onSnapshotRead(isPending);
        }
    }

    /** Says to others what had to be durable before. */
    public void acknowledge() {
        if (state.hardState.poll(state.nowNs())) {
            state.syncs.onSynced(state.hardState.syncNs());
        }
        role = role.acknowledge();
    }

    /** Leader: counts; then whatever can be checked is. */
    public void commit() {
        state.syncs.afterWrites(state.log.isSyncing());
        role.commit();
        invariants.check();
    }

    /** Before {@link #onApplied}, in a turn that leaves timers of the next entry to fire. The applied index stands still, but that is no pause. */
    public void onFiringTimers() {
        state.readiness.onFiringTimers();
    }

    /** The state machine reflects the log up to {@code index}; told once a turn, after it was given what was committed. */
    public void onApplied(long index) {
        invariants.onApplied(index);
        state.usableIndex = state.isStateLost || state.isFenced || state.backfillTarget != null ? 0 : index;
        boolean wasReady = state.readiness.isReady();
        state.readiness.onApplied(index, knownCommitIndex());
        if (!wasReady && state.readiness.isReady() && role == roles.follower) {
            roles.follower.onReady();
        }
        participation.onApplied(knownCommitIndex());
        if (state.log.tail().isElastic()) {
            // A member that is silent or slow must not make the tail of every group grow to its limit.
            long heardSinceNs = state.nowNs() - state.config.electionTimeoutNs();
            long done = state.passedIndex(index);
            boolean keepsLag = role == roles.leader && state.log.tail().hasRoomForLag();
            long sent = keepsLag ? roles.leader.progress().slowestMatch(heardSinceNs) : done;
            state.log.keepAfter(Math.min(done, sent));
        }
    }

    /** Between turns: gives up memory that is not in use. Entries up to {@code appliedIndex} are read from the journal if a peer needs them. */
    public void releaseBuffers(long appliedIndex) {
        state.log.releaseBuffers(state.passedIndex(appliedIndex));
        state.incoming.shrink();
        roles.leader.progress().releaseBuffers(role == roles.leader, state.log.lastIndex());
    }

    /** Between turns: gives up memory that has not been needed since the last call. */
    public void trimBuffers() {
        state.log.tail().trim();
    }

    /** The last turn is over: returns the memory of the tail, with whatever it holds. */
    public void close() {
        state.log.tail().close();
    }

    /**
     * The state machine has the state of a snapshot that a member in this term, or in an earlier one, offered: the log goes on behind
     * it (§7). What the log holds after the snapshot stays, if it holds the snapshot's last entry.
     */
    public void install(SnapshotHead head) {
        if (state.goOnAfter(head)) {
            state.onMembershipChanged();
        }
    }

    /** Whether the log holds the last entry of a snapshot, or begins right after it. */
    public boolean reaches(SnapshotHead head) {
        return state.log.reaches(head);
    }

    /**
     * Rule 56: the state machine has the state of a snapshot that the log does not reach, and the log is to get the entries before it too.
     * Meanwhile {@link #install} may restart the log after any committed entry up to that snapshot.
     */
    public void backfill(SnapshotHead head) {
        state.backfill(head);
        state.contacts.onSnapshotAhead(head);
    }

    /** The snapshot of a {@link #backfill}, until the commit index reaches it; else null. */
    public @Nullable SnapshotHead backfillTarget() {
        return state.backfillTarget;
    }

    /**
     * Whether a snapshot that the leader of the present term offers may be fetched now.
     *
     * @throws BrokenInvariantException when it contradicts what is committed here (Rule 36)
     */
    public boolean admitsSnapshot(long index, long term) {
        return state.committedLog.admits(state.leaderId(), index, term) && state.history.isStored();
    }

    /**
     * Rule 52: before this node believes a member that an entry is committed, it enters that member's term, because the leader of an earlier one
     * may not have the entry.
     *
     * @return whether it is in a durable term that is no earlier
     */
    public boolean reachTerm(long memberTerm) {
        if (memberTerm > state.term() && Plausible.isTerm(memberTerm, state.term())) {
            role = roles.follower.enterTerm(memberTerm, 0, 0);
        }
        return memberTerm <= state.term() && isTermDurable();
    }

    /** A member in that term says that an entry is committed. Returns whether this log holds the entry, after {@link #reachTerm}. */
    public boolean holdsCommitted(long memberTerm, long index, long term) {
        return reachTerm(memberTerm) && index >= firstIndex() - 1 && index <= lastIndex() && termAt(index) == term;
    }

    /** After {@link #holdsCommitted}. A leader, and a candidate that is about to be one, commit only by counting. */
    public void learnCommitted(long index) {
        if (role == roles.follower || candidacy.isPreVote()) {
            state.commitTo(index);
        }
    }

    /** What a snapshot stands for that reflects the log up to this index, which is committed. */
    public SnapshotHead headAt(long index, long clusterTimeMs, long id) {
        return state.configurations.headAt(index, state.log.termAt(index), clusterTimeMs, id);
    }

    /**
     * Gives back the log before an index that a snapshot reflects. A member that is removed keeps its log: only there it finds, when it is
     * started again, that it was one, and does not wait to be added.
     */
    public void purgeBefore(long index) {
        Check.that(index <= state.commitIndex() + 1, "only the committed is purged", index, state.commitIndex());
        if (state.configurations.formerMember(state.nodeId) == null) {
            state.log.purgeBefore(index);
        }
    }

    /** Whether this node leads, and a member has reported an empty log, as one does that has lost its data. */
    public boolean hasEmptyLog(int member) {
        Progress peer = role == roles.leader ? roles.leader.progress().find(member) : null;
        return peer != null && peer.nextIndex() == 1;
    }

    /** Whether this node leads, and a member needs entries that this log has no more. */
    public boolean needsSnapshot(int member) {
        Progress peer = role == roles.leader ? roles.leader.progress().find(member) : null;
        return peer != null && peer.state() == PeerState.SNAPSHOT;
    }

    /**
     * The round of confirmation that a read arriving now waits for; -1 when this node is not the leader. Together with
     * {@link #readIndex} it is worth something in this term only: in a later leadership the round would be confirmed, and the
     * index old. {@code nowNs}: with leases of a clock that was read after the read arrived, or an old lease may seem to hold.
     */
    public long openRead(long nowNs) {
        return role == roles.leader ? roles.leader.openRead(nowNs) : -1;
    }

    /** As {@link #openRead(long)}, for who does not know when the read arrived: no lease answers it. */
    public long openRead() {
        return role == roles.leader ? roles.leader.openRound() : -1;
    }

    /** What has to be applied before a read arriving now may be answered; waits for a commit of the leader's own term. */
    @Override
    public long readIndex() {
        return Math.max(state.commitIndex(), roles.leader.openingIndex());
    }

    /** Rounds up to this one are confirmed; -1 when this node is not the leader. */
    @Override
    public long confirmedRound() {
        return role == roles.leader ? roles.leader.confirmedRound() : -1;
    }

    /** Looks at the entry that covers an index; false when it is not in memory, or not in the log. */
    public boolean entryAt(long index, EntryFrame view) {
        return state.log.entryAt(index, view);
    }

    @Override
    public RoleName role() {
        return roles.present();
    }

    @Override
    public long term() {
        return state.term();
    }

    /** Whether a crash leaves the present term and vote. */
    public boolean isTermDurable() {
        return state.hardState.isDurable();
    }

    /** 0 for nobody. */
    public int votedFor() {
        return state.hardState.votedFor();
    }

    /** 0 for nobody. */
    @Override
    public int leaderId() {
        return state.leaderId();
    }

    @Override
    public long commitIndex() {
        return state.commitIndex();
    }

    /** Last index that the journal has, durable or not; what follows is in memory. */
    public long writtenIndex() {
        return state.log.writtenIndex();
    }

    public long durableIndex() {
        return state.log.durableIndex();
    }

    public long firstIndex() {
        return state.log.firstIndex();
    }

    @Override
    public long lastIndex() {
        return state.log.lastIndex();
    }

    /** Term of an index from {@code firstIndex() - 1} to {@code lastIndex()}. */
    @Override
    public long termAt(long index) {
        return state.log.termAt(index);
    }

    /** What a leader knows of the others; empty on any other node. */
    public List<PeerStatus> peers() {
        return role == roles.leader ? roles.leader.peers() : List.of();
    }

    /** The last index up to {@code limit} whose term is at most {@code term}. It may lie before the log. */
    public long lastIndexWithTermAtMost(long term, long limit) {
        return state.log.terms().lastIndexWithTermAtMost(term, Math.min(limit, lastIndex()));
    }

    /** Highest index of which this node knows that it is committed, also where its own log does not reach so far. */
    public long knownCommitIndex() {
        long told = role == roles.follower ? roles.follower.leaderCommit() : 0;
        return Math.max(state.commitIndex(), told);
    }

    /** Entries of the leader's log that a member lacks; 0 for the leader, -1 when this node cannot know. */
    public long lagOf(int member) {
        if (role == roles.leader) {
            return roles.leader.lagOf(member);
        }
        return member == state.leaderId() ? 0 : -1;
    }

    /** Last index that the present leader has verified here; 0 for none, and on a leader. */
    public long verifiedIndex() {
        return role == roles.follower ? roles.follower.verifiedIndex() : 0;
    }

    @Override
    public Membership membership() {
        return state.membership();
    }

    /** Writes the header of the frames that the node sends on its own account; learns what others say of themselves. */
    @Override
    public Membership latestMembership() {
        return repair().latest();
    }

    @Override
    public Envelope envelope() {
        return state.outbox.envelope();
    }
}
