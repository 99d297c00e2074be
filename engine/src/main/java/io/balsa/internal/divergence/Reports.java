package io.balsa.internal.divergence;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.codec.BooleanType;
import io.balsa.codec.CheckReportDecoder;
import io.balsa.codec.CheckReportEncoder;
import io.balsa.internal.peer.Links.Link;
import io.balsa.internal.platform.BufferPool;
import io.balsa.internal.request.LoopContext;
import io.balsa.internal.request.MemberVersions;
import io.balsa.internal.wire.Envelope;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/** Sends the checks of this replica to other members. A report may be lost: the next one repeats some of its checks. */
final class Reports {
    private static final int HEAD_LENGTH =
            Envelope.LENGTH + CheckReportEncoder.BLOCK_LENGTH + CheckReportEncoder.checksHeaderLength();

    /** What the sender's digests cover, and how. A release that changes {@code Digest} takes new numbers. */
    private static final int WITH_RESULTS = 1;

    private static final int WITHOUT_RESULTS = 2;
    private static final int REPEATED_CHECKS = 3;

    final int digestFormat;
    /** The check at which this replica was outvoted; 0 unless it is fenced. */
    long divergedAt;
    /** The least index of the snapshot that it asks the leader for; 0 for none. */
    long wantedIndex;
    /** Whether it has a difference that no majority has decided. */
    boolean isDisputed;
    /** Whether its newest snapshot has no witness. */
    boolean awaitsWitness;

    private final UnsafeBuffer frame = BufferPool.emptyBuffer();
    private final CheckReportEncoder report = new CheckReportEncoder();
    private final LoopContext context;
    private final MemberVersions versions;
    private final Checks checks;
    private final Lineage lineage;
    private final Decisions decisions;
    private final Witnesses witnesses;
    final StateHasher hasher;

    Reports(
            LoopContext context,
            MemberVersions versions,
            Checks checks,
            Lineage lineage,
            Decisions decisions,
            Witnesses witnesses,
            boolean comparesResults,
            StateHasher hasher) {
        this.hasher = hasher;
        this.context = context;
        this.versions = versions;
        this.checks = checks;
        this.lineage = lineage;
        this.decisions = decisions;
        this.witnesses = witnesses;
        this.digestFormat = digestFormat(comparesResults);
    }

    static int digestFormat(boolean comparesResults) {
        return comparesResults ? WITH_RESULTS : WITHOUT_RESULTS;
    }

    /** Sends so many of the newest checks to all members. */
    void sendToAll(int newest) {
        Membership members = context.raft().membership();
        sendToEach(members.voters(), newest);
        sendToEach(members.outgoing(), newest);
        sendToEach(members.learners(), newest);
    }

    private void sendToEach(List<Member> members, int newest) {
        for (int i = 0; i < members.size(); i++) {
            send(members.get(i).id(), newest, false);
        }
    }

    /** Sends so many of the newest checks to one member. */
    void send(int member, int newest, boolean isReply) {
        int count = divergedAt == 0 ? Math.min(checks.count(), newest + REPEATED_CHECKS) : 0;
        sendRange(member, checks, checks.count() - count, count, isReply);
    }

    /** Replies with the check of an unverified state. */
    void replyWith(int member, Checks unverified) {
        sendRange(member, unverified, 0, 1, true);
    }

    boolean hasSameFormats(CheckReportDecoder received) {
        return received.digestFormat() == digestFormat && received.stateHashFormat() == hasher.format;
    }

    private void sendRange(int member, Checks sent, int first, int count, boolean isReply) {
        boolean wasHeard = versions.of(member, context.raft()) != 0;
        if (member == context.raft().envelope().nodeId() || decisions.isStoring() || !wasHeard) {
            return;
        }
        context.pool().grow(frame, HEAD_LENGTH + count * Checks.LENGTH, 0);
        Link link = context.links().to(member);
        int blockLength =
                decisions.newest().exists() || awaitsWitness || hasher.isDisabled() || witnesses.areNeededBy(member)
                        ? CheckReportEncoder.BLOCK_LENGTH
                        : CheckReportEncoder.decisionIdEncodingOffset();
        link.envelope(frame, CheckReportEncoder.TEMPLATE_ID, blockLength);
        report.wrap(frame, Envelope.LENGTH)
                .codeVersion(witnesses.codeVersion)
                .divergedAt(divergedAt)
                .wantedIndex(wantedIndex)
                .digestFormat(digestFormat)
                .stateHashFormat(hasher.format)
                .restoredIndex(lineage.restoredIndex())
                .source(lineage.source())
                .isDisputed(isDisputed ? BooleanType.TRUE : BooleanType.FALSE)
                .isReply(isReply ? BooleanType.TRUE : BooleanType.FALSE)
                .decisionId(decisions.followed().id())
                .chosenMember(decisions.followed().member())
                .newestDecisionId(decisions.newest().id())
                .commitIndex(context.raft().commitIndex())
                .awaitsWitness(awaitsWitness ? BooleanType.TRUE : BooleanType.FALSE)
                .isHashDisabled(hasher.isDisabled() ? BooleanType.TRUE : BooleanType.FALSE)
                .origin(witnesses.origin())
                .witnessedIndex(witnesses.upTo())
                .limit(Envelope.LENGTH + blockLength);
        report.putChecks(sent.bytes(), first * Checks.LENGTH, count * Checks.LENGTH);
        link.send(frame, 0, report.limit());
    }

    /** Whether the sender of a report asks for checks, because its newest snapshot has no witness. */
    static boolean awaitsWitness(CheckReportDecoder received) {
        return isWhole(received) && received.awaitsWitnessRaw() == BooleanType.TRUE.value();
    }

    static boolean isHashDisabled(CheckReportDecoder received) {
        return isWhole(received) && received.isHashDisabledRaw() == BooleanType.TRUE.value();
    }

    /** Whether the sender of a report is a witness if its checks agree. Without the last fields, its origin is its source. */
    boolean isOfWitness(CheckReportDecoder received, int member) {
        return isWhole(received)
                ? witnesses.isWitness(member, received.restoredIndex(), received.origin(), received.witnessedIndex())
                : witnesses.isWitness(member, received.restoredIndex(), received.source(), 0);
    }

    private static boolean isWhole(CheckReportDecoder received) {
        return received.encodedLength() > CheckReportDecoder.witnessedIndexEncodingOffset();
    }

    void releaseBuffers() {
        context.pool().release(frame);
    }
}
