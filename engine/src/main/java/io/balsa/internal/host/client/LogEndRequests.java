package io.balsa.internal.host.client;

import io.balsa.codec.LogEndsReplyDecoder;
import io.balsa.codec.LogEndsRequestEncoder;
import io.balsa.internal.host.LogEnds;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.wire.Envelope;
import io.balsa.internal.wire.Features;
import io.balsa.internal.wire.ReceivedFrame;
import io.balsa.spi.NodeIdentity;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A client's requests for {@link LogEnds}. It repeats each until its future is complete. Loop thread. */
final class LogEndRequests {
    private static final long REPEAT_NS = 200_000_000;

    private final List<Request> pending = new ArrayList<>();
    private final Envelope envelope;
    private final Executor completers;
    private long lastNonce;

    private static final class Request {
        final UnsafeBuffer frame = new UnsafeBuffer(new byte[Envelope.LENGTH + LogEndsRequestEncoder.BLOCK_LENGTH]);
        final ClientLinks.Link link;
        final long nonce;
        final CompletableFuture<LogEnds> answer;
        long sendAtNs;

        Request(ClientLinks.Link link, long nonce, CompletableFuture<LogEnds> answer) {
            this.link = link;
            this.nonce = nonce;
            this.answer = answer;
        }
    }

    LogEndRequests(String cluster, Executor completers) {
        this.envelope = new Envelope(new NodeIdentity(cluster, Catalogue.GROUP_ID, 0), 0);
        this.completers = completers;
    }

    void add(ClientLinks.Link link, int afterGroupId, long knownDigest, CompletableFuture<LogEnds> answer, long nowNs) {
        Request request = new Request(link, ++lastNonce, answer);
        envelope.write(request.frame, 0, LogEndsRequestEncoder.TEMPLATE_ID, LogEndsRequestEncoder.BLOCK_LENGTH);
        new LogEndsRequestEncoder()
                .wrap(request.frame, Envelope.LENGTH)
                .nonce(request.nonce)
                .afterGroupId(afterGroupId)
                .knownDigest(knownDigest);
        request.sendAtNs = nowNs;
        link.users++;
        pending.add(request);
    }

    int poll(long nowNs) {
        int work = 0;
        for (int i = pending.size() - 1; i >= 0; i--) {
            Request request = pending.get(i);
            if (request.answer.isDone()) {
                pending.remove(i).link.users--;
            } else if (nowNs - request.sendAtNs >= 0
                    && request.link.transport.isConnected()
                    && request.link.transport.send(request.frame, 0, request.frame.capacity())) {
                request.sendAtNs = nowNs + REPEAT_NS;
                work++;
            }
        }
        return work;
    }

    /** A reply that is damaged or of another cluster is dropped. */
    void onReply(ClientLinks.Link link, ReceivedFrame header, DirectBuffer frame, int end) {
        if (!header.isOfSchema()
                || !header.isOfGroup(envelope)
                || header.version() < Features.LOG_ENDS
                || header.blockLength() < LogEndsReplyDecoder.BLOCK_LENGTH) {
            return;
        }
        var reply = new LogEndsReplyDecoder().wrap(frame, header.bodyOffset(), header.blockLength(), header.version());
        LogEnds ends = LogEnds.readFrom(header.sender(), reply, end);
        for (Request request : pending) {
            if (ends != null && request.link == link && request.nonce == reply.nonce()) {
                completers.execute(() -> request.answer.complete(ends));
            }
        }
    }
}
