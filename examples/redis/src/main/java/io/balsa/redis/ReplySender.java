package io.balsa.redis;

import io.balsa.redis.resp.ReplyWriter;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Sends a connection's answers in order: all that are ready go out in one write. Runs on a virtual thread of its own. */
final class ReplySender {
    private static final int FLUSH_LENGTH = 64 * 1024;
    private static final int WRITE_LENGTH = 256 * 1024;

    private final ClientSocket socket;
    private final ReplyQueue queue;
    private final Node node;
    private final ReplyWriter out = new ReplyWriter();
    private final ReplyEncoder encoder;
    /** What the answers took that are encoded and not sent. */
    private long encoded;
    /** When the write that is going on began; 0 when none is. */
    private volatile long writingSinceNs;

    ReplySender(ClientSocket socket, ReplyQueue queue, Node node) {
        this.node = node;
        this.socket = socket;
        this.queue = queue;
        this.encoder = new ReplyEncoder(out, node.redirection());
    }

    /** Until the last answer was sent, or the queue was abandoned or has overflown. */
    void run() throws IOException {
        boolean last = false;
        while (!last) {
            Reply reply = queue.poll();
            if (reply == null) {
                flush();
                out.trim(node.keptBufferBytes());
                reply = queue.take();
            }
            // Once the queue has overflown, this answer may be one that was dropped: then the client must hear nothing.
            if (reply == null || queue.isOverflown()) {
                return;
            }
            encoder.encode(reply);
            reply.forget();
            encoded += reply.size();
            last = reply.last;
            if (out.length() >= FLUSH_LENGTH) {
                flush();
            }
        }
        flush();
        if (!queue.isOverflown()) {
            writingSinceNs = System.nanoTime() | 1;
            socket.finishOutput();
        }
    }

    /** How long the write that is going on has been waiting for the client; 0 when none is. Any thread. */
    long stuckForNs(long nowNs) {
        long since = writingSinceNs;
        return since == 0 ? 0 : nowNs - since;
    }

    private void flush() throws IOException {
        if (out.length() == 0) {
            return;
        }
        // The client may leave it here for long, and the protocol takes several times the bytes of the store for short
        // elements.
        out.trim(out.length() + 2L * FLUSH_LENGTH);
        long more = out.length() - encoded - ReplyQueue.FREE_BYTES;
        if (more > 0) {
            encoded += more;
            if (!queue.mayHoldEncoded(more)) {
                return;
            }
        }
        ByteBuffer buffer = out.toBuffer();
        int end = buffer.limit();
        while (buffer.position() < end) {
            // The JDK copies what it writes into direct memory, and keeps that.
            buffer.limit(Math.min(end, buffer.position() + WRITE_LENGTH));
            writingSinceNs = System.nanoTime() | 1;
            socket.write(buffer);
        }
        writingSinceNs = 0;
        out.clear();
        queue.released(encoded);
        encoded = 0;
    }
}
