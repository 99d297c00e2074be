package io.balsa.internal.request;

import io.balsa.codec.ElsewhereEncoder;
import io.balsa.internal.wire.Envelope;
import org.agrona.ExpandableArrayBuffer;

/**
 * Tells clients that look for another cluster which one this is. Whoever sends from a false address can turn that against others, so no
 * answer is longer than its hello, and there are few. Loop thread.
 */
final class OtherClusterReplies {
    private static final long INTERVAL_NS = 5_000_000;

    private final ExpandableArrayBuffer frame = new ExpandableArrayBuffer(128);
    private final ElsewhereEncoder elsewhere = new ElsewhereEncoder();
    private final LoopContext context;
    private long nextAtNs;

    OtherClusterReplies(LoopContext context) {
        this.context = context;
        this.nextAtNs = context.clock().nowNs();
    }

    /** A hello of that length was dropped. Clients of earlier releases leave no room for an answer, and get none. */
    void onHello(long link, int helloLength) {
        long nowNs = context.clock().nowNs();
        if (nowNs - nextAtNs < 0) {
            return;
        }
        Envelope envelope = context.raft().envelope();
        envelope.write(frame, Requester.NONE, ElsewhereEncoder.TEMPLATE_ID, ElsewhereEncoder.BLOCK_LENGTH);
        int length = elsewhere
                .wrap(frame, Envelope.LENGTH)
                .cluster(envelope.clusterName())
                .limit();
        if (length <= helloLength && context.transport().reply(link, frame, 0, length)) {
            nextAtNs = nowNs + INTERVAL_NS;
        }
    }
}
