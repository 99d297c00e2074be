package io.balsa.internal.core;

import io.balsa.api.PeerState;
import io.balsa.codec.AppendReplyDecoder;
import io.balsa.codec.ApplyState;
import io.balsa.config.RaftConfig;
import io.balsa.internal.wire.ReportedLimits;
import io.balsa.internal.wire.ReportedTimeout;
import io.balsa.spi.Journal;

/**
 * How far one other member has the leader's log, as the leader sees it (Raft Figure 2, nextIndex and matchIndex; dissertation
 * §10.2.1 for pipelining). {@code matchIndex < nextIndex}.
 *
 * <p>The state says which entries may leave ({@link #mayAppend}, {@link #takes}):
 *
 * <ul>
 *   <li>PROBE: one append, and no other before it is answered. It finds out where the logs agree.
 *   <li>REPLICATE: as much as the window takes. {@code nextIndex} runs ahead of what is acknowledged.
 *   <li>SNAPSHOT: none. The member needs entries that the log has no more. Appends without entries ask whether it has
 *       everything up to {@code snapshotIndex}.
 * </ul>
 *
 * <p>A conflict leads to PROBE or SNAPSHOT, an acceptance to REPLICATE.
 */
final class Progress {
    /** Half of the election timeouts for which a member's host excuses a silent leader (Rule 64). */
    private static final int COVERED_TIMEOUTS = 10;

    final int id;
    /** Of becoming leader; -1 when it does not vote. */
    int priority;
    /** Of the schema, as its last reply said; 0 while it was not heard. */
    int version;
    /** Whether it said in this leadership that it takes batch entries. */
    boolean storesBatches;
    /** As {@link Journal#spareBytes}, by its last reply in this leadership. */
    long spareBytes = Journal.UNLIMITED;

    /** Whether it gets no entries, because its disk is full and a majority has room (Rule 46), or its reserve cannot hold them. */
    boolean isPaused;

    /** Whether the heartbeats of this busy host stand in for most of those to the member (Rule 64). */
    boolean isCoveredByHost;

    /** As {@link ReportedLimits#maxEntryLength}, by its last reply in this leadership. */
    int maxEntryLength = ReportedLimits.NONE;
    /** As its last reply said. Outlives a leadership. */
    int electionTimeoutMs = ReportedLimits.NONE;

    /** The last {@code nextIndex} whose entry was too long for the member or for the transport; 0 once another has left. */
    long tooLongIndex;

    /** In this leadership. */
    boolean hasReplied;

    /** As its last acceptance said; negative from a release that does not report it. */
    long appliedIndex;

    /** How long it takes to apply a command, as its last reply said; 0 from a release that does not report it. */
    long commandCostNs;

    /** A caller on that member may wait until it has learned of the commit of this index. */
    long awaitedIndex;

    /** As its last reply said. A release that does not report it counts as ready. */
    ApplyState applyState = ApplyState.STARTING;

    /** How long its syncs take, as its last reply said; 0 from a release that does not report it. */
    long syncNs;

    /** It has restarted since it acknowledged {@code matchIndex}, and its journal may have been damaged. */
    boolean mayHaveLostEntries;

    /** For handovers to it after which it has not led. Outlives a leadership. */
    final Penalty failedTakeovers;

    /** For the leaderships that it lost to this node without a handover. It is kept here, because a member that crashes forgets its own. */
    final Penalty lostLeaderships;

    /** Since when it has ranked above this leader. */
    long betterSinceNs;

    /** The members that it hears, as its last reply said: see {@code AppendReply.heardMembers}. */
    long heardMembers;

    private long penaltyEndNs;
    private final Window window;
    private final ColdFrames cold = new ColdFrames();
    private boolean isReadingSnapshot;
    private long readWaitNs;
    private final RoundTrip roundTrip = new RoundTrip();
    private PeerState state = PeerState.PROBE;
    private long matchIndex;
    private long nextIndex;
    private boolean probeUnderWay;
    private long probeLastIndex;
    private long snapshotIndex;
    private long requestId;
    private long firstValidRequestId;
    private long sentCommit;
    private long sentRound;
    private long ackedRound;
    private long sentAtNs;
    private long heardAtNs;
    private long answeredAtNs;
    private long pledgedUntilNs;

    Progress(int id, RaftConfig config) {
        this.id = id;
        this.window = new Window(config.windowMessages(), config.windowBytes());
        this.failedTakeovers = new Penalty(config, 1);
        this.lostLeaderships = new Penalty(config, Penalty.LOST_LEAD_DELAYS);
    }

    /** A leadership begins, and numbers its requests anew. Within one no number comes again, also when a member leaves and comes back. */
    void beginLeadership() {
        requestId = 0;
    }

    /** The member takes part from now on: nothing is known of it but that it has {@link #heardAtNs one timeout} to answer. */
    void reset(long lastIndex, long nowNs) {
        storesBatches = false;
        hasReplied = false;
        appliedIndex = 0;
        applyState = ApplyState.STARTING;
        syncNs = 0;
        heardMembers = 0;
        penaltyEndNs = nowNs;
        betterSinceNs = nowNs;
        spareBytes = Journal.UNLIMITED;
        isPaused = false;
        maxEntryLength = ReportedLimits.NONE;
        tooLongIndex = 0;
        matchIndex = 0;
        sentCommit = 0;
        sentRound = 0;
        ackedRound = 0;
        sentAtNs = nowNs;
        heardAtNs = nowNs;
        pledgedUntilNs = nowNs;
        answeredAtNs = nowNs;
        isCoveredByHost = false;
        roundTrip.reset();
        becomeProbe(lastIndex + 1);
    }

    /** It contradicts what it acknowledged before its restart (Rule 50). */
    void forgetMatch() {
        matchIndex = 0;
        mayHaveLostEntries = false;
    }

    /** The logs may agree before {@code next}: tries it. */
    void becomeProbe(long next) {
        state = PeerState.PROBE;
        rewind(next);
        probeUnderWay = false;
        probeLastIndex = next - 1;
    }

    /** The member needs {@code next}, which only a snapshot up to {@code lastIndex} can bring. */
    void becomeSnapshot(long next, long lastIndex) {
        state = PeerState.SNAPSHOT;
        rewind(next);
        snapshotIndex = lastIndex;
    }

    /** The member agrees with all that it was asked about: goes on after that, without waiting for answers. */
    private void becomeReplicate() {
        long agreed = state == PeerState.SNAPSHOT ? snapshotIndex : probeLastIndex;
        state = PeerState.REPLICATE;
        nextIndex = Math.max(nextIndex, agreed + 1);
    }

    /** Forgets what is under way. Replies to it move nothing (Rule 7). */
    private void rewind(long next) {
        Check.that(next > matchIndex, "nextIndex stays beyond matchIndex", next, matchIndex);
        nextIndex = next;
        window.clear();
        cold.clear();
        firstValidRequestId = requestId + 1;
    }

    PeerState state() {
        return state;
    }

    boolean isDiskFull() {
        return spareBytes != Journal.UNLIMITED;
    }

    /** Whether an append with entries may leave now, if {@link #takes} admits their length. */
    boolean mayAppend() {
        return switch (state) {
            case PROBE -> !probeUnderWay && !cold.isAwaiting(nextIndex);
            case REPLICATE -> window.isOpen() && !cold.isAwaiting(nextIndex);
            case SNAPSHOT -> false;
        };
    }

    /** Whether so many bytes of entries may leave in one append. A probe is alone, so it has no limit here. */
    boolean takes(int length) {
        return state == PeerState.PROBE || window.takes(length);
    }

    /** Why no further append of that length leaves. */
    AppendLimit limit(int appendBytes) {
        if (window.hasAllMessages()) {
            return AppendLimit.WINDOW_MESSAGES;
        }
        if (!window.takes(appendBytes)) {
            return AppendLimit.WINDOW_BYTES;
        }
        return cold.isAwaiting(nextIndex) ? AppendLimit.JOURNAL : AppendLimit.NONE;
    }

    long matchIndex() {
        return matchIndex;
    }

    long nextIndex() {
        return nextIndex;
    }

    /** Index of the entry before those that an append carries: where the member has to agree (Raft §5.3). */
    long prevIndex() {
        return state == PeerState.SNAPSHOT ? snapshotIndex : nextIndex - 1;
    }

    long nextRequestId() {
        return requestId + 1;
    }

    /** An append left. {@code length}: of its entries, which end at {@code lastIndex}; 0 for none. */
    void onSent(long lastIndex, int length, long nowNs) {
        requestId++;
        sentAtNs = nowNs;
        roundTrip.onSent(requestId, nowNs);
        if (length == 0) {
            return;
        }
        if (state == PeerState.PROBE) {
            probeUnderWay = true;
            probeLastIndex = lastIndex;
        } else {
            window.add(lastIndex, length);
            nextIndex = lastIndex + 1;
        }
    }

    /** The member is silent: it gets no entries until it has answered an append without any. */
    void awaitAnswer() {
        if (state != PeerState.SNAPSHOT) {
            becomeProbe(state == PeerState.PROBE ? nextIndex : matchIndex + 1);
            probeUnderWay = true;
        }
    }

    /** The heartbeat of its host stands in for the one that was due. */
    void skipHeartbeat(long nowNs) {
        sentAtNs = nowNs;
    }

    /** The next heartbeat is due at once, however recently one was sent or skipped. */
    void requireHeartbeat(long nowNs, RaftConfig config) {
        sentAtNs = nowNs - config.electionTimeoutNs();
    }

    void onSentNews(long commitIndex, long readRound) {
        sentCommit = commitIndex;
        sentRound = readRound;
    }

    /**
     * A probe was not answered for so long that it counts as lost. The next append without entries is the probe then: a member
     * that is silent is not sent the same entries again and again.
     */
    void onProbeLost() {
        probeLastIndex = nextIndex - 1;
    }

    /** Whether a reply answers an append of this leadership that was really sent. */
    boolean isPlausible(long replyTo) {
        return replyTo > 0 && replyTo <= requestId;
    }

    /** Any plausible reply: the member is alive, follows this leader, and has seen this round of reads. */
    void onHeard(long nowNs, long round) {
        answeredAtNs = nowNs;
        heardAtNs = nowNs;
        ackedRound = Math.max(ackedRound, Math.min(round, sentRound));
    }

    /** Any plausible reply says how well the member could serve. */
    void onHealth(AppendReplyDecoder reply) {
        short reported = reply.applyStateRaw();
        boolean isKnown = reported >= ApplyState.READY.value() && reported <= ApplyState.HALTED.value();
        applyState = isKnown ? ApplyState.get(reported) : ApplyState.READY;
        syncNs = Math.max(0, reply.syncNs());
        penaltyEndNs = answeredAtNs + Math.max(0, reply.penaltyNs());
        heardMembers = reply.heardMembers();
    }

    /** What is left of its penalty. */
    long penaltyNs(long nowNs) {
        return Math.max(penaltyEndNs - nowNs, Math.max(failedTakeovers.leftNs(nowNs), lostLeaderships.leftNs(nowNs)));
    }

    /** Whether it should not lead for now, but its next replies may say otherwise. */
    boolean isRecovering(RaftConfig config) {
        return applyState == ApplyState.STARTING || applyState == ApplyState.BEHIND || hasSlowDisk(config);
    }

    boolean hears(int member) {
        return (heardMembers & (1L << member)) != 0;
    }

    boolean hasSlowDisk(RaftConfig config) {
        return SyncTime.isSlowForLeader(syncNs, config);
    }

    /** Its host stands in for a reply that load delays (Rule 64). */
    void onHostHeard(long atNs) {
        if (atNs - heardAtNs > 0) {
            heardAtNs = atNs;
        }
    }

    /** As {@link #heardAtNs}, without {@link #onHostHeard}. */
    long answeredAtNs() {
        return answeredAtNs;
    }

    long heartbeatDueNs(RaftConfig config) {
        if (isCoveredByHost) {
            long excusedNs = COVERED_TIMEOUTS * ReportedTimeout.NS_PER_MS * electionTimeoutMs;
            return sentAtNs + Math.min(config.electionTimeoutNs(), excusedNs);
        }
        return sentAtNs + ReportedTimeout.heartbeatIntervalNs(config.heartbeatIntervalNs(), electionTimeoutMs);
    }

    /** Whether a reply is to an append before the latest rewind: such a reply moves nothing. */
    boolean isBeforeRewind(long replyTo) {
        return replyTo < firstValidRequestId;
    }

    /**
     * The member agrees with the log, and is durable up to {@code match}. Any acceptance after the latest rewind ends probing,
     * whichever append it answers: else appends without entries that leave faster than replies return would keep entries back.
     */
    void onAccepted(long match) {
        mayHaveLostEntries &= match < matchIndex;
        matchIndex = Math.max(matchIndex, match);
        nextIndex = Math.max(nextIndex, matchIndex + 1);
        window.release(matchIndex);
        if (state != PeerState.REPLICATE) {
            becomeReplicate();
        }
    }

    /** It votes only as this leader wishes until then, by this leader's clock. */
    void onPledged(long untilNs) {
        if (untilNs - pledgedUntilNs > 0) {
            pledgedUntilNs = untilNs;
        }
    }

    /** A time that is over when it never promised anything. */
    long pledgedUntilNs() {
        return pledgedUntilNs;
    }

    RoundTrip roundTrip() {
        return roundTrip;
    }

    long sentCommit() {
        return sentCommit;
    }

    long sentRound() {
        return sentRound;
    }

    long ackedRound() {
        return ackedRound;
    }

    long heardAtNs() {
        return heardAtNs;
    }

    /** Gives up memory that is not in use. {@code isFollowing}: whether the member may still be sent what was read for it. */
    void releaseBuffers(boolean isFollowing) {
        if (!isFollowing) {
            window.clear();
            cold.clear();
        }
        window.shrink();
    }

    /** Entries for this member that left memory: read from the journal, and not sent yet. */
    void onColdRead() {
        cold.onAnswered();
        readWaitNs = 0;
    }

    void onSnapshotRead(boolean isPending) {
        isReadingSnapshot = isPending;
        readWaitNs = 0;
    }

    /** Adds to the time that this member has waited for one read of the leader's disk, and returns the sum; 0 without a read. */
    long waitForRead(long elapsedNs) {
        readWaitNs = cold.isReading() || isReadingSnapshot ? readWaitNs + elapsedNs : 0;
        return readWaitNs;
    }

    ColdFrames cold() {
        return cold;
    }
}
