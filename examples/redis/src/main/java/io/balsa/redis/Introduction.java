package io.balsa.redis;

import io.balsa.api.Member;
import io.balsa.api.Reason;
import io.balsa.redis.store.Operation;
import io.balsa.redis.store.RequestEncoder;
import io.balsa.redis.store.Roster;
import io.balsa.redis.store.Roster.Introduced;
import io.balsa.spi.Loggers;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Tells the cluster, once and through the log, where this node speaks to clients and which operations it knows: see
 * {@link Roster}. Asks the store first, so that a restart adds nothing to the log. Runs on a virtual thread of its own until that
 * is done.
 */
final class Introduction implements Runnable {
    private static final System.Logger LOG = Loggers.getLogger("io.balsa.server");
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(50);
    /** A change of leader explains a few refusals in a row, but not so many. */
    private static final int REFUSALS_BEFORE_WARNING = 20;

    private final Node node;
    private final InetSocketAddress address;
    private volatile boolean closed;
    private int refusals;

    Introduction(Node node, InetSocketAddress address) {
        this.node = node;
        this.address = address;
    }

    @Override
    public void run() {
        int id = node.replicated().status().nodeId();
        String host = address.getAddress().isAnyLocalAddress() ? "" : address.getHostString();
        Introduced self = new Introduced(id, Operation.VERSION, host, address.getPort());

        while (!closed) {
            // A linearizable answer means that the store has applied all that was said before this node's start.
            Reason reason = node.access().lease().renew();
            boolean isKnown = reason == null && self.equals(node.roster().get().node(id));
            if (isKnown || reason == Reason.CLOSED || reason == null && isSaid(self)) {
                node.redirection().rehearse();
                return;
            }
            LockSupport.parkNanos(PAUSE_NS);
        }
    }

    /** Any thread. */
    void close() {
        closed = true;
    }

    private boolean isSaid(Introduced self) {
        List<Member> members = node.replicated().status().membership().all();
        RequestEncoder request = new RequestEncoder()
                .begin(Operation.INTRODUCE)
                .putVarint(self.id())
                .putVarint(self.version())
                .putVarint(self.port())
                .putBlob(self.host().getBytes(StandardCharsets.UTF_8))
                .putVarint(members.size());
        members.forEach(member -> request.putVarint(member.id()));
        Reason refusal = Question.submit(node.replicated(), request).reason();
        if (refusal != null && ++refusals == REFUSALS_BEFORE_WARNING) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "this node cannot announce its client address and supported commands to the cluster (" + refusal
                            + "), and keeps trying; until then newer commands may be answered with TRYAGAIN");
        }
        return refusal == null;
    }
}
