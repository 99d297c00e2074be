package io.balsa.benchmarks.peer.aeron;

import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.client.EgressListener;
import io.aeron.logbuffer.Header;
import io.balsa.benchmarks.peer.Replies;
import io.balsa.benchmarks.peer.Session;
import java.nio.ByteOrder;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** One of many sessions of Aeron Cluster over the same Aeron client. It connects while it is polled. */
final class SharedAeronSession implements Session, EgressListener {
    private static final long KEEP_ALIVE_NS = 1_000_000_000;

    /** The clock is read at every so many polls. */
    private static final int POLLS_PER_CLOCK_READ = 16;

    private final AeronCluster.AsyncConnect connecting;
    private final Replies replies;
    private @Nullable AeronCluster client;
    private long keptAliveNs = System.nanoTime();
    private int polls;

    SharedAeronSession(AeronCluster.Context context, Replies replies) {
        this.replies = replies;
        this.connecting = AeronCluster.asyncConnect(context.egressListener(this));
    }

    boolean isConnected() {
        return client != null;
    }

    @Override
    public boolean offer(DirectBuffer command, int length) {
        return client != null && client.offer(command, 0, length) > 0;
    }

    @Override
    public void poll() {
        if (client == null) {
            client = connecting.poll();
        } else if (client.isClosed()) {
            replies.onFailure("the session ended");
        } else {
            client.pollEgress();
            keepAlive(client);
        }
    }

    private void keepAlive(AeronCluster connected) {
        if (++polls % POLLS_PER_CLOCK_READ == 0 && System.nanoTime() - keptAliveNs > KEEP_ALIVE_NS) {
            keptAliveNs = System.nanoTime();
            connected.sendKeepAlive();
        }
    }

    @Override
    public void onMessage(
            long clusterSessionId, long timestamp, DirectBuffer buffer, int offset, int length, Header header) {
        replies.onReply(buffer.getLong(offset, ByteOrder.LITTLE_ENDIAN));
    }

    @Override
    public boolean bringsAnswers() {
        return false;
    }

    @Override
    public void close() {
        CloseHelper.close(client == null ? connecting : client);
    }
}
