package io.balsa.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.OutcomeHandler;
import io.balsa.api.Reason;
import io.balsa.codec.RepliesDecoder;
import io.balsa.codec.RepliesEncoder;
import io.balsa.codec.ReplyStatus;
import io.balsa.codec.RequestsDecoder;
import io.balsa.codec.RequestsDecoder.RequestDecoder;
import io.balsa.config.LimitsConfig;
import io.balsa.frame.Envelope;
import io.balsa.frame.FrameSink;
import io.balsa.spi.NodeIdentity;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Requests under random answers, refusals, losses and full links. Each call has one outcome. Whatever waits leaves in the order of the
 * calls, and a command never leaves while an earlier sending of it may still be applied.
 */
class OpenRequestsTest {
    private static final int STEPS = 5_000;
    private static final long PATIENCE_NS = 400;
    private static final int MAX_REQUESTS = 7;

    private final LimitsConfig limits = LimitsConfig.builder()
            .maxCommandLength(40_000)
            .submitRingBytes(1 << 19)
            .maxPendingCalls(256)
            .build();
    private final CallDesk desk = new CallDesk(limits, this::nowNs, 5, CallEvents.logged());
    private final OwnSession session = new OwnSession(desk);
    private final OpenRequests requests = new OpenRequests(desk, session);
    private final RequestOutcomes outcomes = new RequestOutcomes(requests, desk, reason -> {});
    private final RequestSender sender = new RequestSender(
            requests,
            new Envelope(new NodeIdentity("test", 0, 1), 1),
            new RequestSender.Sender(session, 9),
            this::nextSequence,
            MAX_REQUESTS);
    private final Link link = new Link();
    private final Callers callers = new Callers();
    private long nowNs = 1;
    private long sequence;
    private long epoch = 1;
    private long calls;

    private long nowNs() {
        return nowNs;
    }

    private long nextSequence() {
        return ++sequence;
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void eachCallHasOneOutcomeAndWhatWaitsLeavesInOrder(long seed) {
        Random random = new Random(seed);
        for (int step = 0; step < STEPS; step++) {
            nowNs += random.nextInt(4);
            switch (random.nextInt(10)) {
                case 0, 1, 2 -> call(random);
                case 3, 4, 5 -> send(random);
                case 6, 7, 8 -> answer(random);
                default -> passTime(random);
            }
        }
        nowNs += PATIENCE_NS;
        while (desk.openCount() > 0) {
            nowNs += 20_000_000;
            desk.sweep(nowNs, true);
        }
        assertThat(callers.told).hasSize((int) calls);
        assertThat(desk.held().isEmpty()).isTrue();
        assertThat(requests.hasUnsent()).isFalse();
    }

    /** A payload is long now and then, so that records wrap around the queue's end and frames are full early. */
    private void call(Random random) {
        int length = Long.BYTES + (random.nextInt(20) == 0 ? random.nextInt(35_000) : random.nextInt(200));
        UnsafeBuffer payload = new UnsafeBuffer(new byte[length]);
        payload.putLong(0, calls);
        int kind = random.nextInt(4) == 0 ? CallForms.QUERY : CallForms.PLAIN;
        if (desk.forms().call(kind, payload, 0, length, random.nextLong(1, PATIENCE_NS), calls, callers)) {
            callers.waiting.add(calls++);
        }
        while (desk.hasWaiting()) {
            desk.take(nowNs, this::add);
        }
    }

    private void add(long token, int kind, DirectBuffer payload, int offset, int length) {
        assertThat(requests.add(token, kind, payload, offset, length)).isTrue();
    }

    private void send(Random random) {
        link.frames = random.nextInt(4);
        link.left.clear();
        int sent = sender.send(link, 2, epoch, nowNs);

        assertThat(link.left).hasSize(sent).isSorted();
        if (link.frames > 0) {
            Set<Long> unsent = new HashSet<>(callers.waiting);
            unsent.removeAll(link.underWay.values());
            assertThat(unsent).as("calls that still wait to be sent").isEmpty();
        }
    }

    private void answer(Random random) {
        if (link.underWay.isEmpty()) {
            return;
        }
        List<Long> tokens = new ArrayList<>(new TreeSet<>(link.underWay.keySet()));
        long token = tokens.get(random.nextInt(tokens.size()));
        boolean isWaitedFor = callers.waiting.contains(link.underWay.remove(token));
        long ignored = outcomes.ignored();
        switch (random.nextInt(3)) {
            case 0 -> reply(token, ReplyStatus.APPLIED, 0);
            case 1 -> reply(token, ReplyStatus.NOT_APPENDED, Reason.NOT_LEADER.code());
            default -> reply(token, ReplyStatus.UNKNOWN, Reason.LEADER_LOST.code());
        }
        assertThat(outcomes.ignored() - ignored).isEqualTo(isWaitedFor ? 0 : 1);
        reply(token, ReplyStatus.APPLIED, 0);
        assertThat(outcomes.ignored() - ignored)
                .as("an answer that comes twice")
                .isEqualTo(isWaitedFor ? 1 : 2);
    }

    private void reply(long token, ReplyStatus status, int reason) {
        ExpandableArrayBuffer frame = new ExpandableArrayBuffer();
        new RepliesEncoder()
                .wrap(frame, 0)
                .leaderId(2)
                .replyCount(1)
                .next()
                .correlationId(token)
                .index(1)
                .term(1)
                .status(status)
                .reason((short) reason)
                .putPayload(new byte[0], 0, 0);
        outcomes.onReplies(new RepliesDecoder().wrap(frame, 0, RepliesDecoder.BLOCK_LENGTH, 1));
    }

    /** The link is lost now and then, and callers lose patience. */
    private void passTime(Random random) {
        if (random.nextInt(20) == 0) {
            epoch++;
            requests.loseSentBefore(epoch);
            assertThat(requests.hasSent()).isFalse();
            link.underWay.clear();
        }
        desk.sweep(nowNs, true);
    }

    /** Takes some frames, and notes which requests are under way under which token. */
    private static final class Link implements FrameSink {
        private final Map<Long, Long> underWay = new HashMap<>();
        private final List<Long> left = new ArrayList<>();
        private int frames;

        @Override
        public boolean hasRoom() {
            return true;
        }

        @Override
        public int maxFrameLength() {
            return 64 * 1024;
        }

        @Override
        public boolean send(DirectBuffer frame, int offset, int length) {
            if (frames == 0) {
                return false;
            }
            RequestsDecoder decoder = new RequestsDecoder();
            decoder.wrap(frame, offset + Envelope.LENGTH, RequestsDecoder.BLOCK_LENGTH, 1);
            for (RequestDecoder request : decoder.request()) {
                long call = frame.getLong(decoder.limit() + RequestDecoder.payloadHeaderLength());
                assertThat(underWay.put(request.correlationId(), call))
                        .as("two sendings under one token")
                        .isNull();
                left.add(call);
                request.skipPayload();
            }
            return true;
        }
    }

    /** Everybody is told once. */
    private static final class Callers implements OutcomeHandler {
        private final Set<Long> waiting = new HashSet<>();
        private final Set<Long> told = new HashSet<>();

        @Override
        public void onApplied(long call, long index, DirectBuffer result, int offset, int length) {
            tell(call);
        }

        @Override
        public void onNotAppended(long call, Reason reason) {
            tell(call);
        }

        @Override
        public void onUnknown(long call, Reason reason) {
            tell(call);
        }

        private void tell(long call) {
            waiting.remove(call);
            assertThat(told.add(call)).as("call %d was not told before", call).isTrue();
        }
    }
}
