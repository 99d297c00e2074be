package io.balsa.internal.runtime;

import io.balsa.codec.ReadIndexRequestEncoder;
import io.balsa.internal.core.Raft;
import io.balsa.internal.peer.Links.Link;
import io.balsa.internal.request.LoopContext;
import io.balsa.internal.wire.Envelope;
import io.balsa.spi.Plausible;
import io.balsa.spi.TimeStamps;
import org.agrona.ExpandableArrayBuffer;
import org.jspecify.annotations.Nullable;

/**
 * What a promotion of this learner would lose (Rule 81). An append does not say how long it was on its way, or whether its sender still leads.
 * So a learner asks for a read index: once it has stored that entry, it has every command that was committed before it asked. Loop thread.
 */
public final class StandbyLag {
    private static final long NS_PER_MS = 1_000_000;
    private static final long NONE = 0;

    private final ExpandableArrayBuffer frame = new ExpandableArrayBuffer();
    private final ReadIndexRequestEncoder request = new ReadIndexRequestEncoder();
    private final LoopContext context;
    private final Raft raft;
    private final Applier applier;
    private final ApplyLag applyLag = new ApplyLag();

    // Times are positive, and count from the origin. A request carries its time as a negative id, which no read has.
    private boolean hasAsked;
    private long originNs;
    private long completeAtNs = NONE;
    private long awaitedAtNs = NONE;
    private long awaitedIndex;
    private long highestIndex;

    /**
     * All numbers are 0 on a voter.
     *
     * @param entries that this node knows to be committed, and has not stored as such
     * @param ms it has stored every command that was committed longer ago
     * @param isEstimate whether {@code ms} is only the age of its last entry by the wall clock, and no bound
     * @param unappliedEntries committed entries that it has stored, and must apply before it could serve
     * @param applyMs how long the oldest of them has waited
     */
    public record Reading(
            boolean isLearner, long entries, long ms, boolean isEstimate, long unappliedEntries, long applyMs) {}

    StandbyLag(LoopContext context, Applier applier) {
        this.applier = applier;
        this.context = context;
        this.raft = context.raft();
    }

    /** A few times a second. A request or a reply that is lost is made up for by the next. */
    void poll() {
        if (isLearner()) {
            applyLag.sample(
                    storedIndex(), applier.appliedIndex(), context.clock().nowNs());
        } else {
            // After a demotion, what it measured before its promotion would pass for a lag.
            completeAtNs = NONE;
            awaitedAtNs = NONE;
        }
        if (!isLearner() || raft.leaderId() == 0 || context.isLeader()) {
            return;
        }
        if (!hasAsked) {
            hasAsked = true;
            originNs = context.clock().nowNs() - 1;
        }
        Link link = context.links().to(raft.leaderId());
        link.envelope(frame, ReadIndexRequestEncoder.TEMPLATE_ID, ReadIndexRequestEncoder.BLOCK_LENGTH);
        request.wrap(frame, Envelope.LENGTH).correlationId(-nowNs());
        link.send(frame, 0, request.limit());
    }

    void onReadIndex(long correlationId, long readIndex) {
        long askedAtNs = -correlationId;
        confirm();
        if (!hasAsked || !Plausible.isCount(readIndex) || askedAtNs <= completeAtNs || askedAtNs > nowNs()) {
            return;
        }
        highestIndex = Math.max(highestIndex, readIndex);
        // A learner that is steadily behind would never reach an index that each reply replaces.
        if (awaitedAtNs == NONE) {
            awaitedAtNs = askedAtNs;
            awaitedIndex = readIndex;
        }
    }

    private void confirm() {
        if (awaitedAtNs != NONE && storedIndex() >= awaitedIndex) {
            completeAtNs = awaitedAtNs;
            awaitedAtNs = NONE;
        }
    }

    /** For metrics and the status. Null on an empty node that waits to be added. */
    @Nullable
    Reading report() {
        return isLearner() && raft.lastIndex() == 0 && raft.term() == 0 ? null : read();
    }

    /** Until a leader has answered this process, only the time of the last entry is known. */
    public Reading read() {
        if (!isLearner()) {
            return new Reading(false, 0, 0, false, 0, 0);
        }
        confirm();
        long ns = completeAtNs == NONE
                ? Math.max(0, context.clock().wallMs() - TimeStamps.millis(raft.lastTimeStamp())) * NS_PER_MS
                : nowNs() - completeAtNs;
        long ms = Math.ceilDiv(ns + context.clock().elapsedNs(), NS_PER_MS);
        return new Reading(
                true,
                Math.max(highestIndex, raft.knownCommitIndex()) - storedIndex(),
                ms,
                completeAtNs == NONE,
                Math.max(0, storedIndex() - applier.appliedIndex()),
                applyLag.ns(applier.appliedIndex(), context.clock().nowNs()) / NS_PER_MS);
    }

    private boolean isLearner() {
        return !raft.members().quorum().isVoter(raft.envelope().nodeId());
    }

    private long storedIndex() {
        return Math.min(raft.commitIndex(), raft.durableIndex());
    }

    private long nowNs() {
        return context.clock().nowNs() - originNs;
    }
}
