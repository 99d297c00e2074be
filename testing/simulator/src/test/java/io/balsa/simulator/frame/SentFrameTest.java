package io.balsa.simulator.frame;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.codec.AppendEntriesEncoder;
import io.balsa.codec.AppendReplyEncoder;
import io.balsa.codec.AppendResult;
import io.balsa.codec.BooleanType;
import io.balsa.codec.ClientHelloEncoder;
import io.balsa.codec.EntryType;
import io.balsa.codec.ReadIndexReplyEncoder;
import io.balsa.codec.RepliesEncoder;
import io.balsa.codec.ReplyStatus;
import io.balsa.codec.VoteKind;
import io.balsa.codec.VoteReplyEncoder;
import io.balsa.codec.VoteRequestEncoder;
import io.balsa.internal.wire.Envelope;
import io.balsa.simulator.frame.SentFrame.Kind;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.NodeIdentity;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Every field of a frame that the simulator reads has the value that was encoded. */
class SentFrameTest {
    private static final int SENDER = 1;
    private static final int RECEIVER = 2;

    private final Envelope envelope = new Envelope(new NodeIdentity("test", 0, SENDER), 1);
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[1024]);
    private final SentFrame frame = new SentFrame();

    @Test
    void aVoteRequestTellsTheLogOfTheCandidate() {
        voteRequest(VoteKind.VOTE);
        assertThat(frame.kind()).isEqualTo(Kind.VOTE_REQUEST);
        assertThat(frame.sender()).isEqualTo(SENDER);
        assertThat(frame.receiver()).isEqualTo(RECEIVER);
        assertThat(frame.term()).isEqualTo(7);
        assertThat(frame.campaignId()).isEqualTo(8);
        assertThat(frame.lastLogIndex()).isEqualTo(9);
        assertThat(frame.lastLogTerm()).isEqualTo(6);
        assertThat(frame.requestsVote()).isTrue();
        assertThat(frame.isPreVote()).isFalse();
    }

    @Test
    void aPreVoteRequestsNoVote() {
        voteRequest(VoteKind.PRE_VOTE);
        assertThat(frame.isPreVote()).isTrue();
        assertThat(frame.requestsVote()).isFalse();
    }

    private void voteRequest(VoteKind kind) {
        VoteRequestEncoder body = new VoteRequestEncoder().wrap(buffer, Envelope.LENGTH);
        body.term(7).campaignId(8).lastLogIndex(9).lastLogTerm(6).kind(kind);
        seal(VoteRequestEncoder.TEMPLATE_ID, VoteRequestEncoder.BLOCK_LENGTH, body.limit());
    }

    @Test
    void onlyAGrantedVoteIsAVote() {
        voteReply(VoteKind.VOTE, BooleanType.TRUE);
        assertThat(frame.kind()).isEqualTo(Kind.VOTE_REPLY);
        assertThat(frame.term()).isEqualTo(7);
        assertThat(frame.campaignId()).isEqualTo(8);
        assertThat(frame.grantsVote()).isTrue();
        voteReply(VoteKind.VOTE, BooleanType.FALSE);
        assertThat(frame.isGranted()).isFalse();
        assertThat(frame.grantsVote()).isFalse();
        voteReply(VoteKind.PRE_VOTE, BooleanType.TRUE);
        assertThat(frame.isPreVote()).isTrue();
        assertThat(frame.isGranted()).isTrue();
        assertThat(frame.grantsVote()).isFalse();
    }

    private void voteReply(VoteKind kind, BooleanType granted) {
        VoteReplyEncoder body = new VoteReplyEncoder().wrap(buffer, Envelope.LENGTH);
        body.term(7).campaignId(8).kind(kind).granted(granted);
        seal(VoteReplyEncoder.TEMPLATE_ID, VoteReplyEncoder.BLOCK_LENGTH, body.limit());
    }

    @Test
    void entriesComeOneAfterTheOtherEachTimeTheyAreAskedFor() {
        append("a", "longer than a word", "");
        assertThat(frame.kind()).isEqualTo(Kind.APPEND_ENTRIES);
        assertThat(frame.term()).isEqualTo(7);
        assertThat(frame.requestId()).isEqualTo(3);
        assertThat(frame.prevLogIndex()).isEqualTo(10);
        assertThat(frame.prevLogTerm()).isEqualTo(6);
        assertThat(frame.leaderCommit()).isEqualTo(5);
        assertThat(frame.entryCount()).isEqualTo(3);
        assertThat(frame.lastEntryIndex()).isEqualTo(13);
        assertThat(frame.entriesLength())
                .isEqualTo(EntryFrame.frameLength(1) + EntryFrame.frameLength(18) + EntryFrame.frameLength(0));
        Iterable<EntryFrame> entries = frame.entries();
        assertThat(payloads(entries)).containsExactly("11 a", "12 longer than a word", "13 ");
        assertThat(payloads(entries)).containsExactly("11 a", "12 longer than a word", "13 ");
    }

    @Test
    void aHeartbeatHasNoEntries() {
        append();
        assertThat(frame.entries()).isEmpty();
        assertThat(frame.entriesLength()).isZero();
        assertThat(frame.lastEntryIndex()).isEqualTo(frame.prevLogIndex());
    }

    private void append(String... payloads) {
        UnsafeBuffer entries = new UnsafeBuffer(new byte[512]);
        EntryFrame.Writer writer = new EntryFrame.Writer();
        int length = 0;
        for (int i = 0; i < payloads.length; i++) {
            UnsafeBuffer payload = new UnsafeBuffer(new byte[payloads[i].length()]);
            payload.putStringWithoutLengthAscii(0, payloads[i]);
            length += writer.write(entries, length, EntryType.COMMAND, 11 + i, 7, payload);
        }
        AppendEntriesEncoder body = new AppendEntriesEncoder().wrap(buffer, Envelope.LENGTH);
        body.term(7).requestId(3).prevLogIndex(10).prevLogTerm(6).leaderCommit(5);
        body.entryCount(payloads.length).putFrames(entries, 0, length);
        seal(AppendEntriesEncoder.TEMPLATE_ID, AppendEntriesEncoder.BLOCK_LENGTH, body.limit());
    }

    private static List<String> payloads(Iterable<EntryFrame> entries) {
        List<String> payloads = new ArrayList<>();
        for (EntryFrame entry : entries) {
            String payload = entry.buffer().getStringWithoutLengthAscii(entry.offset(), entry.length());
            payloads.add(entry.index() + " " + payload);
        }
        return payloads;
    }

    @ParameterizedTest
    @EnumSource(
            value = AppendResult.class,
            names = {"ACCEPTED", "CONFLICT", "STALE_TERM"})
    void aReplyToAnAppendSaysWhatBecameOfIt(AppendResult result) {
        AppendReplyEncoder body = new AppendReplyEncoder().wrap(buffer, Envelope.LENGTH);
        body.term(7)
                .requestId(3)
                .matchIndex(10)
                .conflictTerm(4)
                .conflictIndex(5)
                .rejectedIndex(6);
        body.result(result);
        seal(AppendReplyEncoder.TEMPLATE_ID, AppendReplyEncoder.BLOCK_LENGTH, body.limit());
        assertThat(frame.kind()).isEqualTo(Kind.APPEND_REPLY);
        assertThat(frame.term()).isEqualTo(7);
        assertThat(frame.requestId()).isEqualTo(3);
        assertThat(frame.matchIndex()).isEqualTo(10);
        assertThat(frame.conflictTerm()).isEqualTo(4);
        assertThat(frame.conflictIndex()).isEqualTo(5);
        assertThat(frame.rejectedIndex()).isEqualTo(6);
        assertThat(frame.isAcknowledgement()).isEqualTo(result == AppendResult.ACCEPTED);
        assertThat(frame.isConflict()).isEqualTo(result == AppendResult.CONFLICT);
    }

    @Test
    void aReadIndexIsRead() {
        ReadIndexReplyEncoder body = new ReadIndexReplyEncoder().wrap(buffer, Envelope.LENGTH);
        body.correlationId(1).readIndex(12);
        seal(ReadIndexReplyEncoder.TEMPLATE_ID, ReadIndexReplyEncoder.BLOCK_LENGTH, body.limit());
        assertThat(frame.kind()).isEqualTo(Kind.READ_INDEX_REPLY);
        assertThat(frame.readIndex()).isEqualTo(12);
    }

    @Test
    void oneAppliedCommandAmongTheRepliesIsReported() {
        replies(ReplyStatus.NOT_APPENDED, ReplyStatus.APPLIED, ReplyStatus.UNKNOWN);
        assertThat(frame.kind()).isEqualTo(Kind.REPLIES);
        assertThat(frame.reportsApplied()).isTrue();
        replies(ReplyStatus.NOT_APPENDED, ReplyStatus.UNKNOWN);
        assertThat(frame.reportsApplied()).isFalse();
    }

    private void replies(ReplyStatus... statuses) {
        RepliesEncoder body = new RepliesEncoder().wrap(buffer, Envelope.LENGTH);
        RepliesEncoder.ReplyEncoder replies = body.replyCount(statuses.length);
        for (ReplyStatus status : statuses) {
            replies.next().correlationId(1).status(status).putPayload(new byte[5], 0, 5);
        }
        seal(RepliesEncoder.TEMPLATE_ID, RepliesEncoder.BLOCK_LENGTH, body.limit());
    }

    @Test
    void whatMembersDoNotSayToEachOtherIsOther() {
        voteRequest(VoteKind.VOTE);
        seal(ClientHelloEncoder.TEMPLATE_ID, 0, Envelope.LENGTH);
        assertThat(frame.kind()).isEqualTo(Kind.OTHER);
        assertThat(frame.term()).isZero();
        assertThat(frame.isPreVote() || frame.requestsVote() || frame.isGranted() || frame.isAppend())
                .isFalse();
        assertThat(frame.isAppendReply() || frame.isAcknowledgement() || frame.isConflict() || frame.reportsApplied())
                .isFalse();
    }

    private void seal(int template, int blockLength, int length) {
        envelope.write(buffer, RECEIVER, template, blockLength);
        frame.wrap(buffer, length);
    }
}
