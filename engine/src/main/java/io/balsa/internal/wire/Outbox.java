package io.balsa.internal.wire;

import io.balsa.codec.AppendEntriesEncoder;
import io.balsa.codec.AppendReplyEncoder;
import io.balsa.codec.AppendResult;
import io.balsa.codec.ApplyState;
import io.balsa.codec.BooleanType;
import io.balsa.codec.CampaignNowEncoder;
import io.balsa.codec.ReadmissionEncoder;
import io.balsa.codec.ReadmissionReplyEncoder;
import io.balsa.codec.ReportedLimitsEncoder;
import io.balsa.codec.VoteKind;
import io.balsa.codec.VoteReplyEncoder;
import io.balsa.codec.VoteRequestEncoder;
import io.balsa.spi.Journal;
import io.balsa.spi.Transport;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/**
 * Encodes what the core says to a peer and hands it to the transport. Every method returns false when the link had no
 * room: nothing was sent, and nothing may be noted as sent.
 */
public final class Outbox {
    public static final int HEAD_LENGTH =
            Envelope.LENGTH + SilentMembers.SHORT_BLOCK_LENGTH + AppendEntriesEncoder.framesHeaderLength();

    private final Transport transport;
    private final Envelope envelope;
    private final ExpandableArrayBuffer frame = new ExpandableArrayBuffer(
            Envelope.LENGTH + AppendReplyEncoder.BLOCK_LENGTH + ReportedLimitsEncoder.BLOCK_LENGTH);
    private final VoteRequestEncoder voteRequest = new VoteRequestEncoder();
    private final VoteReplyEncoder voteReply = new VoteReplyEncoder();
    private final AppendEntriesEncoder append = new AppendEntriesEncoder();
    private final AppendReplyEncoder appendReply = new AppendReplyEncoder();
    private LongSupplier clockMs = () -> 0;
    private BooleanType storesBatches = BooleanType.FALSE;
    private LongSupplier spareBytes = () -> Journal.UNLIMITED;
    private Supplier<ApplyState> applyState = () -> ApplyState.READY;
    private LongSupplier syncNs = () -> 0;
    private LongSupplier penaltyNs = () -> 0;
    private long heardMembers;
    private int maxCommandLength = ReportedLimits.NONE;
    private int electionTimeoutMs = ReportedLimits.NONE;
    private int maxEntryLength = ReportedLimits.NONE;
    private int commandCostNs = ReportedLimits.NONE;

    public Outbox(Transport transport, Envelope envelope) {
        this.transport = transport;
        this.envelope = envelope;
    }

    public Envelope envelope() {
        return envelope;
    }

    /** The wall clock that replies report from now on. */
    public void reportClock(LongSupplier wallMs) {
        clockMs = wallMs;
    }

    /** Replies say from now on that this node takes batch entries. */
    public void reportBatches() {
        storesBatches = BooleanType.TRUE;
    }

    /** What replies say from now on of the disk; see {@link Journal#spareBytes}. */
    public void reportSpace(LongSupplier spare) {
        spareBytes = spare;
    }

    /** Replies say from now on that a command takes this node so long. */
    public void reportCommandCost(long ns) {
        commandCostNs = Math.clamp(ns, 1, ReportedLimits.NONE - 1);
    }

    /** What replies say from now on of how well this node could serve. */
    public void reportHealth(Supplier<ApplyState> applying, LongSupplier expectedSyncNs, LongSupplier penaltyLeftNs) {
        applyState = applying;
        syncNs = expectedSyncNs;
        penaltyNs = penaltyLeftNs;
    }

    /** What replies say from now on in {@code heardMembers}. */
    public void reportHeard(long members) {
        heardMembers = members;
    }

    /** What replies say from now on; see {@link ReportedLimits#maxCommandLength}. */
    public void reportCommandLimit(int length) {
        maxCommandLength = length;
    }

    /** What replies say from now on; see {@link ReportedLimits#maxEntryLength}. */
    public void reportEntryLimit(int length) {
        maxEntryLength = length;
    }

    /** What replies say from now on; see {@link ReportedLimits#electionTimeoutMs}. */
    public void reportElectionTimeout(long timeoutNs) {
        electionTimeoutMs = ReportedTimeout.toMs(timeoutNs);
    }

    /** Most bytes of entries that fit one append. */
    public int maxFramesLength() {
        return transport.maxReplicationFrameLength() - HEAD_LENGTH;
    }

    public VoteRequestEncoder voteRequest() {
        return voteRequest.wrap(frame, Envelope.LENGTH);
    }

    public boolean sendVoteRequest(int peer) {
        return send(peer, VoteRequestEncoder.TEMPLATE_ID, VoteRequestEncoder.BLOCK_LENGTH);
    }

    public boolean sendVoteReply(int peer, long term, long campaignId, VoteKind kind, boolean granted) {
        voteReply
                .wrap(frame, Envelope.LENGTH)
                .term(term)
                .campaignId(campaignId)
                .kind(kind)
                .granted(granted ? BooleanType.TRUE : BooleanType.FALSE)
                .storesBatches(storesBatches)
                .syncNs(syncNs.getAsLong())
                .clockMs(clockMs.getAsLong());
        return sendWithLimits(peer, VoteReplyEncoder.TEMPLATE_ID, VoteReplyEncoder.BLOCK_LENGTH);
    }

    public boolean sendCampaignNow(int peer, long term, long lastLogIndex, long majoritySyncNs) {
        new CampaignNowEncoder()
                .wrap(frame, Envelope.LENGTH)
                .term(term)
                .lastLogIndex(lastLogIndex)
                .syncNs(majoritySyncNs);
        return send(peer, CampaignNowEncoder.TEMPLATE_ID, CampaignNowEncoder.BLOCK_LENGTH);
    }

    /** The caller fills every field, then calls {@link #sendReadmission}. */
    public ReadmissionEncoder readmission() {
        return new ReadmissionEncoder().wrap(frame, Envelope.LENGTH);
    }

    public boolean sendReadmission(int peer) {
        return send(peer, ReadmissionEncoder.TEMPLATE_ID, ReadmissionEncoder.BLOCK_LENGTH);
    }

    public boolean sendReadmissionReply(int peer, long term, long attempt, boolean mayVote) {
        new ReadmissionReplyEncoder()
                .wrap(frame, Envelope.LENGTH)
                .term(term)
                .attempt(attempt)
                .mayVote(mayVote ? BooleanType.TRUE : BooleanType.FALSE);
        return send(peer, ReadmissionReplyEncoder.TEMPLATE_ID, ReadmissionReplyEncoder.BLOCK_LENGTH);
    }

    /** The caller fills every field, then calls {@link #sendAppend}. */
    public AppendEntriesEncoder append() {
        return append.wrap(frame, Envelope.LENGTH);
    }

    /** Whether an append with so many bytes of entries can carry {@link SilentMembers}. */
    public boolean hasRoomForSilentMembers(int framesLength) {
        return framesLength <= maxFramesLength() - AppendEntriesEncoder.silentMembersEncodingLength();
    }

    public boolean sendAppend(int peer, long silentMembers, DirectBuffer frames, int offset, int length) {
        int blockLength = SilentMembers.SHORT_BLOCK_LENGTH;
        if (silentMembers != SilentMembers.NONE && hasRoomForSilentMembers(length)) {
            append.silentMembers(silentMembers);
            blockLength = AppendEntriesEncoder.BLOCK_LENGTH;
        }
        envelope.write(frame, peer, AppendEntriesEncoder.TEMPLATE_ID, blockLength);
        frame.putInt(Envelope.LENGTH + blockLength, length, AppendEntriesEncoder.BYTE_ORDER);
        int headLength = Envelope.LENGTH + blockLength + AppendEntriesEncoder.framesHeaderLength();
        return length == 0
                ? transport.send(peer, frame, 0, headLength)
                : transport.send(peer, frame, 0, headLength, frames, offset, length);
    }

    /** Every field set to what says nothing; the caller overwrites what its result needs. */
    public AppendReplyEncoder appendReply(AppendResult result, long term, long requestId, long readRound) {
        long spare = spareBytes.getAsLong();
        return appendReply
                .wrap(frame, Envelope.LENGTH)
                .term(term)
                .requestId(requestId)
                .readRound(readRound)
                .matchIndex(0)
                .conflictTerm(0)
                .conflictIndex(0)
                .rejectedIndex(0)
                .result(result)
                .votesWithheldNs(0)
                .storesBatches(storesBatches)
                .diskFull(spare == Journal.UNLIMITED ? BooleanType.FALSE : BooleanType.TRUE)
                .spareBytes(spare)
                .appliedIndex(0)
                .applyState(applyState.get())
                .penaltyNs(penaltyNs.getAsLong())
                .heardMembers(heardMembers)
                .syncNs(syncNs.getAsLong())
                .clockMs(clockMs.getAsLong());
    }

    public boolean sendAppendReply(int peer) {
        return sendWithLimits(peer, AppendReplyEncoder.TEMPLATE_ID, AppendReplyEncoder.BLOCK_LENGTH);
    }

    private boolean sendWithLimits(int peer, int templateId, int blockLength) {
        envelope.write(frame, peer, templateId, blockLength);
        int blockEnd = Envelope.LENGTH + blockLength;
        ReportedLimits.put(frame, blockEnd, maxCommandLength, electionTimeoutMs, maxEntryLength);
        ReportedLimits.putCommandCost(frame, blockEnd, commandCostNs);
        return transport.send(peer, frame, 0, blockEnd + ReportedLimitsEncoder.BLOCK_LENGTH);
    }

    private boolean send(int peer, int templateId, int blockLength) {
        envelope.write(frame, peer, templateId, blockLength);
        return transport.send(peer, frame, 0, Envelope.LENGTH + blockLength);
    }
}
