package io.balsa.internal.host.client;

import io.balsa.codec.LogEndsReplyDecoder;
import io.balsa.codec.LogEndsRequestEncoder;
import io.balsa.internal.client.link.Link;
import io.balsa.internal.host.HostReport;
import io.balsa.internal.host.HostValues;
import io.balsa.internal.host.LogEnds;
import io.balsa.internal.wire.Envelope;
import io.balsa.internal.wire.ReceivedFrame;
import io.balsa.internal.wire.StatusFrames;
import io.balsa.internal.wire.TooOldPeers;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A request to the node or host at one address, which needs no session and no leader. It is repeated until its future is complete, so the
 * caller must set a timeout. Replies that are damaged or have another nonce are dropped. One thread.
 */
public final class StatusCall<T> {
    private static final long MS = 1_000_000;

    final CompletableFuture<T> answer;

    private final long repeatNs;
    private final Reader<T> reader;
    private final DirectBuffer request;
    private boolean wasSent;
    private long sentAtNs;

    private interface Reader<T> {
        @Nullable
        T read(ReceivedFrame header, DirectBuffer frame, int offset, int length);
    }

    private StatusCall(CompletableFuture<T> answer, long repeatNs, Reader<T> reader, DirectBuffer request) {
        this.answer = answer;
        this.repeatNs = repeatNs;
        this.reader = reader;
        this.request = request;
    }

    /** Any request that a {@code StatusReply} answers, from whichever cluster. */
    public static StatusCall<Map<String, String>> values(
            DirectBuffer request, long nonce, CompletableFuture<Map<String, String>> answer) {
        return new StatusCall<>(
                answer, 20 * MS, (_, frame, at, length) -> readValues(frame, at, length, nonce), request);
    }

    static StatusCall<HostReport> report(Envelope envelope, long nonce, CompletableFuture<HostReport> answer) {
        var request = new UnsafeBuffer(new byte[StatusFrames.REQUEST_LENGTH]);
        StatusFrames.writeRequest(request, envelope, nonce);
        Reader<HostReport> reader = (header, frame, offset, length) -> {
            if (!header.isOfGroup(envelope)) {
                return null;
            }
            try {
                Map<String, String> values = readValues(frame, offset, length, nonce);
                return values == null ? null : HostValues.parse(values);
            } catch (IllegalArgumentException damaged) {
                return null;
            }
        };
        return new StatusCall<>(answer, 100 * MS, reader, request);
    }

    static StatusCall<LogEnds> logEnds(
            Envelope envelope, long nonce, int afterGroupId, long knownDigest, CompletableFuture<LogEnds> answer) {
        var request = new UnsafeBuffer(new byte[Envelope.LENGTH + LogEndsRequestEncoder.BLOCK_LENGTH]);
        envelope.write(request, 0, LogEndsRequestEncoder.TEMPLATE_ID, LogEndsRequestEncoder.BLOCK_LENGTH);
        var encoder = new LogEndsRequestEncoder().wrap(request, Envelope.LENGTH);
        encoder.nonce(nonce).afterGroupId(afterGroupId).knownDigest(knownDigest);
        Reader<LogEnds> reader = (header, frame, offset, length) -> {
            if (header.template() != LogEndsReplyDecoder.TEMPLATE_ID
                    || !header.isOfGroup(envelope)
                    || header.blockLength() < LogEndsReplyDecoder.BLOCK_LENGTH) {
                return null;
            }
            var reply =
                    new LogEndsReplyDecoder().wrap(frame, header.bodyOffset(), header.blockLength(), header.version());
            return reply.nonce() == nonce ? LogEnds.readFrom(header.sender(), reply, offset + length) : null;
        };
        return new StatusCall<>(answer, 200 * MS, reader, request);
    }

    /** @return whether the request was due, and has been sent */
    public boolean send(Link link, long nowNs) {
        if ((wasSent && nowNs - sentAtNs < repeatNs) || !link.transport().isConnected()) {
            return false;
        }
        if (!link.send(request, 0, request.capacity())) {
            return false;
        }
        wasSent = true;
        sentAtNs = nowNs;
        return true;
    }

    /** @return whether the frame is the answer. One of a release that is too old fails the future with an {@link IllegalStateException} */
    public boolean onFrame(ReceivedFrame header, DirectBuffer frame, int offset, int length, Executor completer) {
        if (header.isTooOld()) {
            String refusal = TooOldPeers.refusal("this client", "member " + header.sender(), header.version());
            completer.execute(() -> answer.completeExceptionally(new IllegalStateException(refusal)));
            return true;
        }
        T value = header.isOfSchema() ? reader.read(header, frame, offset, length) : null;
        if (value != null) {
            completer.execute(() -> answer.complete(value));
        }
        return value != null;
    }

    private static @Nullable Map<String, String> readValues(DirectBuffer frame, int offset, int length, long nonce) {
        String lines = StatusFrames.readReply(frame, offset, length, nonce);
        return lines == null ? null : StatusFrames.parse(lines);
    }
}
