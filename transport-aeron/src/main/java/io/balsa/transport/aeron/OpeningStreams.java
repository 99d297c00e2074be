package io.balsa.transport.aeron;

import io.balsa.transport.aeron.StreamGate.Setup;
import java.util.LinkedHashMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * Counts the work that a node has begun for new clients: streams whose buffers are being created, and tasks of the TLS worker. The time that a
 * client takes does not count, so a slow one delays no other. Any thread.
 */
final class OpeningStreams {
    /** The driver does not report a stream that it fails to open. */
    static final long TIMEOUT_NS = 500_000_000;

    /** {@code balsa.transport.links.max-opening} */
    final int max;

    /** The queue of the worker for the handshakes of clients. */
    final BlockingQueue<Runnable> tlsTasks = new LinkedBlockingQueue<>();

    private final LinkedHashMap<Long, Long> admittedAtNs = new LinkedHashMap<>();

    OpeningStreams(int max) {
        this.max = max;
    }

    synchronized void add(Setup setup, long nowNs) {
        admittedAtNs.putLast(setup.key(), nowNs);
    }

    synchronized void remove(Setup setup) {
        admittedAtNs.remove(setup.key());
    }

    synchronized int count(long nowNs) {
        while (!admittedAtNs.isEmpty() && nowNs - admittedAtNs.firstEntry().getValue() > TIMEOUT_NS) {
            admittedAtNs.pollFirstEntry();
        }
        return admittedAtNs.size();
    }
}
