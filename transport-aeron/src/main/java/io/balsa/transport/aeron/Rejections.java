package io.balsa.transport.aeron;

import java.net.InetSocketAddress;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.agrona.collections.Hashing;
import org.jspecify.annotations.Nullable;

/**
 * Carries the error frames that receivers send from the driver to the {@link Outbound} that they concern, and the refusals of their kernels to
 * the {@link PortProbe}. Any thread.
 */
final class Rejections {
    private final ConcurrentHashMap<Long, AtomicReference<@Nullable Rejection>> mailboxes = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<InetSocketAddress, PortProbe> probes = new ConcurrentHashMap<>();

    void watchPort(InetSocketAddress peer, PortProbe probe) {
        probes.put(peer, probe);
    }

    void unwatchPort(PortProbe probe) {
        probes.values().remove(probe);
    }

    void onPortClosed(InetSocketAddress peer) {
        PortProbe probe = probes.get(peer);
        if (probe != null) {
            probe.onRefused(System.nanoTime());
        }
    }

    void watch(int sessionId, int streamId, AtomicReference<@Nullable Rejection> mailbox) {
        mailboxes.put(Hashing.compoundKey(sessionId, streamId), mailbox);
    }

    void unwatch(int sessionId, int streamId, AtomicReference<@Nullable Rejection> mailbox) {
        mailboxes.remove(Hashing.compoundKey(sessionId, streamId), mailbox);
    }

    void onErrorFrame(int sessionId, int streamId, String message) {
        AtomicReference<@Nullable Rejection> mailbox = mailboxes.get(Hashing.compoundKey(sessionId, streamId));
        if (mailbox != null) {
            mailbox.set(Rejection.parse(message));
        }
    }
}
