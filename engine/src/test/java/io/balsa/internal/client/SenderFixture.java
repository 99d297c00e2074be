package io.balsa.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Reason;
import io.balsa.codec.BooleanType;
import io.balsa.codec.CommandOrder;
import io.balsa.codec.MessageHeaderDecoder;
import io.balsa.codec.RepliesDecoder;
import io.balsa.codec.RepliesEncoder;
import io.balsa.codec.ReplyStatus;
import io.balsa.codec.RequestKind;
import io.balsa.codec.RequestsDecoder;
import io.balsa.codec.RequestsDecoder.RequestDecoder;
import io.balsa.codec.SessionReplyEncoder;
import io.balsa.config.LimitsConfig;
import io.balsa.internal.client.lane.Sender;
import io.balsa.internal.client.session.ClientSession;
import io.balsa.internal.client.session.OwnSession;
import io.balsa.internal.wire.Envelope;
import io.balsa.internal.wire.FrameSink;
import io.balsa.spi.Checksum;
import io.balsa.spi.CommandBatch;
import io.balsa.spi.CommandNumber;
import io.balsa.spi.NodeIdentity;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** A {@link Sender} whose leader is the test. */
final class SenderFixture implements FrameSink {
    static final long SESSION = 5;
    static final long PROCESS = 99;

    final CallsFixture queue;
    final ClientSession client;
    final OwnSession session;
    final Sender sender;
    long epoch = 1;
    /** How many more frames the link takes. */
    int room = Integer.MAX_VALUE;

    private final List<Sent> sent = new ArrayList<>();

    /** One request as the leader receives it. */
    record Sent(long token, RequestKind kind, long session, long sequence, CommandOrder order, List<String> payloads) {
        long number() {
            return CommandNumber.number(sequence);
        }

        @Override
        public String toString() {
            boolean hasNumber = kind == RequestKind.ONCE || kind == RequestKind.ONCE_BATCH;
            return kind + (hasNumber ? " " + number() : "") + " " + payloads;
        }
    }

    SenderFixture(LimitsConfig.Builder limits) {
        this(limits, null);
    }

    /** @param terms null for a session without a timeout */
    SenderFixture(LimitsConfig.Builder limits, @Nullable SessionTerms terms) {
        queue = new CallsFixture(limits);
        client = new ClientSession(queue.calls, PROCESS, terms);
        session = client.own;
        Envelope envelope = new Envelope(new NodeIdentity("test", 0, 1), 1);
        sender = new Sender(queue.calls, session, envelope, PROCESS, limits.build());
    }

    SenderFixture openSession(long id) {
        grant(askForSession(), id);
        return this;
    }

    /** As in a cluster with {@code balsa.sessions.max-open = 0}. */
    SenderFixture withoutSession() {
        refuse(askForSession(), ReplyStatus.NOT_APPENDED, Reason.FAILED);
        return this;
    }

    Sent askForSession() {
        assertThat(session.isReady()).isFalse();
        session.poll(queue.nowNs, true);
        List<Sent> opening = send();
        assertThat(opening).extracting(Sent::kind).containsExactly(RequestKind.SESSION);
        return opening.getFirst();
    }

    /** Answers a request to open or resume a session. */
    void grant(Sent request, long id) {
        UnsafeBuffer reply = new UnsafeBuffer(new byte[SessionReplyEncoder.BLOCK_LENGTH]);
        new SessionReplyEncoder()
                .wrap(reply, 0)
                .holder(id)
                .idleMs(60_000)
                .ordered(BooleanType.TRUE)
                .strict(BooleanType.TRUE);
        int length = SessionReplyEncoder.ownCheckEncodingOffset();
        reply(request, ReplyStatus.APPLIED, id, 0, new UnsafeBuffer(reply, 0, length));
    }

    /** Takes what is queued and sends what waits. @return what left */
    List<Sent> send() {
        while (queue.calls.hasWaiting()) {
            queue.take().forEach(sender::add);
        }
        sent.clear();
        int calls = sender.sendTo(this, 2, epoch, queue.nowNs);
        assertThat(sent.stream().mapToInt(each -> each.payloads().size()).sum()).isEqualTo(calls);
        return List.copyOf(sent);
    }

    void applied(Sent request, long index, boolean isContinuation, List<String> results) {
        boolean isOne = results.size() == 1;
        DirectBuffer payload = isOne
                ? new UnsafeBuffer(results.getFirst().getBytes(StandardCharsets.UTF_8))
                : LengthPrefixed.of(results);
        reply(request, isOne ? ReplyStatus.APPLIED : ReplyStatus.RESULTS, index, isContinuation ? 1 : 0, payload);
    }

    void refuse(Sent request, ReplyStatus status, Reason reason) {
        reply(request, status, 0, reason.code(), new UnsafeBuffer(new byte[0]));
    }

    void reply(Sent request, ReplyStatus status, long index, int reason, DirectBuffer payload) {
        ExpandableArrayBuffer frame = new ExpandableArrayBuffer();
        new RepliesEncoder()
                .wrap(frame, 0)
                .leaderId(2)
                .replyCount(1)
                .next()
                .correlationId(request.token())
                .index(index)
                .term(1)
                .status(status)
                .reason((short) reason)
                .putPayload(payload, 0, payload.capacity());
        RepliesDecoder replies = new RepliesDecoder();
        sender.onReplies(replies.wrap(frame, 0, RepliesDecoder.BLOCK_LENGTH, RepliesDecoder.SCHEMA_VERSION), why -> {});
    }

    /** Nothing that was sent is answered any more. */
    void loseLink() {
        sender.loseSentBefore(++epoch);
    }

    @Override
    public int maxFrameLength() {
        return 64 * 1024;
    }

    @Override
    public boolean send(DirectBuffer frame, int offset, int length) {
        if (room == 0) {
            return false;
        }
        room--;
        RequestsDecoder decoder = new RequestsDecoder();
        int blockLength = new MessageHeaderDecoder().wrap(frame, offset).blockLength();
        decoder.wrap(frame, offset + Envelope.LENGTH, blockLength, RequestsDecoder.SCHEMA_VERSION);
        for (RequestDecoder request : decoder.request()) {
            UnsafeBuffer payload = new UnsafeBuffer(0, 0);
            request.wrapPayload(payload);
            List<String> payloads = payloads(request.kind(), payload);
            sent.add(new Sent(
                    request.correlationId(),
                    request.kind(),
                    request.session(),
                    request.sequence(),
                    request.order(),
                    payloads));
        }
        return true;
    }

    private static List<String> payloads(RequestKind kind, DirectBuffer payload) {
        if (kind != RequestKind.ONCE_BATCH && kind != RequestKind.SUBMIT_BATCH) {
            return List.of(payload.getStringWithoutLengthUtf8(0, payload.capacity()));
        }
        assertThat(CommandBatch.isValid(payload, 0, payload.capacity(), new Checksum()))
                .isTrue();
        return LengthPrefixed.read(
                payload, CommandBatch.HEADER_LENGTH, payload.capacity() - CommandBatch.HEADER_LENGTH);
    }
}
