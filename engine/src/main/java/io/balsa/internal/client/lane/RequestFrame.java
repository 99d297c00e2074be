package io.balsa.internal.client.lane;

import io.balsa.codec.CommandOrder;
import io.balsa.codec.RequestKind;
import io.balsa.codec.RequestsEncoder;
import io.balsa.codec.RequestsEncoder.RequestEncoder;
import io.balsa.internal.client.Request;
import io.balsa.internal.platform.BufferPool;
import io.balsa.internal.wire.Envelope;
import io.balsa.internal.wire.FrameSink;
import java.util.Objects;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Encodes requests, as many in one frame as fit its usual length. Loop thread. */
final class RequestFrame {
    private static final int FRAME_OVERHEAD = Envelope.LENGTH + RequestEncoder.HEADER_SIZE;
    private static final int REQUEST_OVERHEAD = RequestEncoder.sbeBlockLength() + RequestEncoder.payloadHeaderLength();
    private static final long NS_PER_US = 1_000;
    private static final long NS_PER_MS = 1_000_000;

    private final Envelope envelope;
    private final BufferPool pool;
    private final UnsafeBuffer frame = BufferPool.emptyBuffer();
    private final RequestsEncoder encoder = new RequestsEncoder();
    private @Nullable RequestEncoder group;
    private int usualLength;

    RequestFrame(Envelope envelope, BufferPool pool) {
        this.pool = pool;
        this.envelope = envelope;
    }

    /** Length of a frame that holds one request with a payload of that length, and no round trip. */
    static int length(int payloadLength) {
        return FRAME_OVERHEAD + REQUEST_OVERHEAD + payloadLength;
    }

    /** @param roundTripNs negative to leave it out, because limits that fit exactly have no room for it beside the longest command */
    void begin(int nodeId, int maxLength, long roundTripNs) {
        pool.grow(frame, length(RequestsEncoder.BLOCK_LENGTH), 0);
        usualLength = Math.min(Envelope.USUAL_FRAME_LENGTH, maxLength);
        int blockLength = roundTripNs < 0 ? 0 : RequestsEncoder.BLOCK_LENGTH;
        envelope.write(frame, nodeId, RequestsEncoder.TEMPLATE_ID, blockLength);
        encoder.wrap(frame, Envelope.LENGTH).roundTripUs(Math.clamp(roundTripNs / NS_PER_US, 0, Integer.MAX_VALUE));
        encoder.limit(Envelope.LENGTH + blockLength);
        group = encoder.requestCount(RequestEncoder.countMaxValue());
    }

    /** Whether it may follow others. */
    boolean fits(Request request) {
        return request.length() <= usualLength - REQUEST_OVERHEAD - encoder.limit();
    }

    /** @param freshKinds the kinds of reads that leave with their freshness, for any member to answer; the others as queries to the leader */
    void add(Request request, long session, long sequence, int freshKinds, long nowNs) {
        int needed = encoder.limit() + REQUEST_OVERHEAD + request.length();
        pool.grow(frame, needed, encoder.limit());
        boolean isFresh = (request.kind() & freshKinds) != 0;
        group().next()
                .correlationId(request.token())
                .session(isFresh ? request.leastStaleIndex() : session)
                .sequence(isFresh ? request.ageNs() : sequence)
                .timeoutMs(Math.clamp(Math.ceilDiv(request.deadlineNs() - nowNs, NS_PER_MS), 1, Integer.MAX_VALUE))
                .kind(isFresh ? RequestKind.READ : request.wireKind())
                .order(request.order())
                .putPayload(request.buffer(), request.offset(), request.length());
    }

    /** @return false when the sink has no room */
    boolean send(FrameSink sink) {
        group().resetCountToIndex();
        return sink.send(frame, 0, encoder.limit());
    }

    /** Between frames: returns the buffer to the pool. */
    void releaseBuffers() {
        pool.release(frame);
    }

    private RequestEncoder group() {
        return Objects.requireNonNull(group);
    }

    void sendProbe(FrameSink sink, int nodeId, long correlationId, long process) {
        begin(nodeId, sink.maxFrameLength(), -1);
        group().next()
                .correlationId(correlationId)
                .session(process)
                .sequence(0)
                .timeoutMs(0)
                .kind(RequestKind.PROBE)
                .order(CommandOrder.NONE)
                .putPayload(frame, 0, 0);
        send(sink);
    }
}
