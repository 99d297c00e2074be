package io.balsa.internal.client;

import io.balsa.codec.RequestKind;
import io.balsa.codec.RequestsEncoder;
import io.balsa.codec.RequestsEncoder.RequestEncoder;
import io.balsa.frame.Envelope;
import io.balsa.frame.FrameSink;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Packs the requests that wait into frames of the usual length: everything that arrived since the last turn travels together.
 * What a frame held that found no room waits on. Loop thread.
 */
public final class RequestSender {
    private static final int FRAME_HEADER_LENGTH =
            Envelope.LENGTH + RequestsEncoder.BLOCK_LENGTH + RequestEncoder.HEADER_SIZE;
    private static final int REQUEST_HEADER_LENGTH =
            RequestEncoder.sbeBlockLength() + RequestEncoder.payloadHeaderLength();
    private static final long NS_PER_MS = TimeUnit.MILLISECONDS.toNanos(1);

    private final OpenRequests requests;
    private final Envelope envelope;
    private final OwnSession session;
    private final long process;
    private final LongSupplier sequences;
    private final UnsafeBuffer frame = new UnsafeBuffer(0, 0);
    private final RequestsEncoder encoder = new RequestsEncoder();
    private final long[] packed;
    private long packedEnd;

    /**
     * @param sequences   the next number of this process each time: a leader takes a command without a session whose number does not rise
     *                    for a duplicate, so each sending has a number of its own
     * @param maxRequests most that one frame carries
     */
    public RequestSender(
            OpenRequests requests, Envelope envelope, Sender sender, LongSupplier sequences, int maxRequests) {
        this.requests = requests;
        this.envelope = envelope;
        this.session = sender.session();
        this.process = sender.process();
        this.sequences = sequences;
        this.packed = new long[Math.min(maxRequests, RequestEncoder.countMaxValue())];
    }

    /**
     * Who sends.
     *
     * @param process drawn by chance: who sends a command that has no session
     */
    public record Sender(OwnSession session, long process) {}

    /** Length of a frame that holds one request with a payload of that length. */
    public static int frameLength(int payloadLength) {
        return FRAME_HEADER_LENGTH + REQUEST_HEADER_LENGTH + payloadLength;
    }

    /**
     * Sends what waits to this node, as far as the sink takes it.
     *
     * @param epoch see {@link OpenRequests#sent}
     * @return how many requests left
     */
    public int send(FrameSink sink, int nodeId, long epoch, long nowNs) {
        int total = 0;
        int sent;
        do {
            sent = requests.hasUnsent() && sink.hasRoom() ? sendOne(sink, nodeId, epoch, nowNs) : 0;
            total += sent;
        } while (sent > 0);
        return total;
    }

    /** Sends a {@link LossProbe}, if the sink has room for it. */
    public void sendProbe(FrameSink sink, int nodeId, long correlationId) {
        makeRoom(frameLength(0));
        envelope.write(frame, nodeId, RequestsEncoder.TEMPLATE_ID, RequestsEncoder.BLOCK_LENGTH);
        encoder.wrap(frame, Envelope.LENGTH)
                .requestCount(1)
                .next()
                .correlationId(correlationId)
                .session(process)
                .sequence(0)
                .timeoutMs(0)
                .kind(RequestKind.PROBE)
                .putPayload(frame, 0, 0);
        sink.send(frame, 0, encoder.limit());
    }

    private int sendOne(FrameSink sink, int nodeId, long epoch, long nowNs) {
        int count = pack(Math.min(Envelope.USUAL_FRAME_LENGTH, sink.maxFrameLength()), nowNs);
        if (count > 0 && !sink.send(frame, 0, encode(nodeId, count, nowNs))) {
            return 0;
        }
        for (int i = 0; i < count; i++) {
            requests.sent(packed[i], epoch);
        }
        requests.nothingUnsentBefore(packedEnd);
        return count;
    }

    private int pack(int usualLength, long nowNs) {
        int count = 0;
        int length = FRAME_HEADER_LENGTH;
        long position = requests.nextUnsent(0, nowNs);
        while (position != OpenRequests.NONE && count < packed.length) {
            length += REQUEST_HEADER_LENGTH + requests.payloadLength(position);
            if (count > 0 && length > usualLength) {
                break;
            }
            makeRoom(length);
            packed[count++] = position;
            position = requests.nextUnsent(requests.after(position), nowNs);
        }
        packedEnd = position == OpenRequests.NONE ? requests.end() : position;
        return count;
    }

    /** Most senders never send a frame that is longer than usual. */
    private void makeRoom(int length) {
        if (length > frame.capacity()) {
            frame.wrap(new byte[Math.max(length, Envelope.USUAL_FRAME_LENGTH)]);
        }
    }

    private int encode(int nodeId, int count, long nowNs) {
        envelope.write(frame, nodeId, RequestsEncoder.TEMPLATE_ID, RequestsEncoder.BLOCK_LENGTH);
        encoder.wrap(frame, Envelope.LENGTH);
        RequestEncoder request = encoder.requestCount(count);
        for (int i = 0; i < count; i++) {
            long position = packed[i];
            long number = requests.number(position);
            request.next()
                    .correlationId(requests.token(position))
                    .session(number == 0 ? process : session.id())
                    .sequence(sequence(position, number))
                    .timeoutMs(remainingMs(position, nowNs))
                    .kind(kindOf(requests.kind(position), number != 0))
                    .putPayload(requests.buffer(), requests.payloadOffset(position), requests.payloadLength(position));
        }
        return encoder.limit();
    }

    private long sequence(long position, long number) {
        if (number != 0) {
            return session.sequence(number);
        }
        return requests.kind(position) == CallForms.QUERY ? 0 : sequences.getAsLong();
    }

    private static RequestKind kindOf(int call, boolean isOnce) {
        return switch (call) {
            case CallForms.SUBMIT, CallForms.PLAIN -> isOnce ? RequestKind.ONCE : RequestKind.SUBMIT;
            case CallForms.QUERY -> RequestKind.QUERY;
            case CallForms.SESSION -> RequestKind.SESSION;
            default -> RequestKind.CLUSTER;
        };
    }

    private int remainingMs(long position, long nowNs) {
        long remainingNs = requests.deadlineNs(position) - nowNs;
        return Math.clamp((remainingNs + NS_PER_MS - 1) / NS_PER_MS, 1, Integer.MAX_VALUE);
    }
}
