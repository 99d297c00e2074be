package io.balsa.transport.aeron;

import java.net.InetSocketAddress;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Limits how many links the clients of one process open to a node at a time. Each client has its own threads. If hundreds began at once, each
 * would get too little of the processors to finish its handshake in time, and a node on the same machine would miss its heartbeats.
 *
 * <p>A link without a permit has no socket and sends nothing. Any thread; never blocks.
 */
final class ConnectPermits {
    static final ConnectPermits OF_PROCESS = new ConnectPermits();

    /** A new certificate renews all links at once. They have their own permits, so that new links neither wait for them nor starve them. */
    static final ConnectPermits FOR_RENEWALS = new ConnectPermits();

    /** After a needed link had to wait, spare links and repeated attempts yield for so long. */
    static final long YIELD_NS = 200_000_000;

    private final Queue<Permit> permits = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isGranting = new AtomicBoolean();

    /** The right to open one link. */
    final class Permit {
        private final InetSocketAddress node;
        private final boolean isSpare;
        private final long expiresAtNs;
        private volatile boolean isAnswered;
        private volatile long wantedUntilNs;

        private Permit(InetSocketAddress node, boolean isSpare, long leaseNs, long nowNs) {
            this.node = node;
            this.isSpare = isSpare;
            expiresAtNs = nowNs + leaseNs;
            wantedUntilNs = nowNs;
        }

        void onAnswered() {
            isAnswered = true;
        }

        /** Until when its link should ask for no new one, so that a link that keeps failing does not starve those that wait. */
        long wantedUntilNs() {
            return wantedUntilNs;
        }

        void release() {
            permits.remove(this);
        }
    }

    /**
     * Returns null if the link must ask again later. A link that is needed never waits for spare ones.
     *
     * @param leaseNs the permit expires after this time, so that a client that is stuck, or no longer polled, delays the others only briefly
     */
    @Nullable
    Permit tryAcquire(InetSocketAddress node, boolean isSpare, int limit, long leaseNs, long nowNs) {
        // The first check keeps the many that must wait away from the flag.
        if (!hasRoom(node, isSpare, limit, nowNs) || !isGranting.compareAndSet(false, true)) {
            return null;
        }
        try {
            if (!hasRoom(node, isSpare, limit, nowNs)) {
                return null;
            }
            Permit permit = new Permit(node, isSpare, leaseNs, nowNs);
            permits.add(permit);
            return permit;
        } finally {
            isGranting.set(false);
        }
    }

    private boolean hasRoom(InetSocketAddress node, boolean isSpare, int limit, long nowNs) {
        int ahead = 0;
        for (Permit other : permits) {
            if (nowNs - other.expiresAtNs >= 0) {
                other.release();
            } else if (isSpare && other.isAnswered && nowNs - other.wantedUntilNs < 0) {
                return false;
            } else if (other.node.equals(node) && (isSpare || !other.isSpare) && ++ahead >= limit) {
                if (!isSpare) {
                    other.wantedUntilNs = nowNs + YIELD_NS;
                }
                return false;
            }
        }
        return true;
    }

    /** Whether the node answers a link that has a permit. If not, the links that wait must take it for silent too. */
    boolean isAnswering(InetSocketAddress node) {
        for (Permit permit : permits) {
            if (permit.isAnswered && permit.node.equals(node)) {
                return true;
            }
        }
        return false;
    }
}
