package io.balsa.transport.aeron;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.NanoClock;

/** The hosts whose path drops long datagrams, and the streams that are stuck for that reason; see {@link RepeatedLoss}. Any thread. */
final class NarrowPaths {
    /** With its headers it fits the 1,280 bytes that every path of IPv6 must carry, also inside a tunnel. */
    static final int MTU = AeronConfig.UdpConfig.MTU_MIN;

    /** Links that open later try the configured length again. */
    static final long REMEMBER_NS = TimeUnit.MINUTES.toNanos(10);

    private final Map<InetAddress, Long> foundAtNs = new ConcurrentHashMap<>();
    private final Set<Long> stuck = ConcurrentHashMap.newKeySet();
    private final ErrorLog log;
    private final NanoClock clock;

    NarrowPaths(ErrorLog log, NanoClock clock) {
        this.log = log;
        this.clock = clock;
    }

    /** The publication with that registration id cannot deliver a datagram of that length. */
    void onStuck(long publicationId, InetSocketAddress peer, int length) {
        String what = "the path to " + Channels.endpoint(peer) + " drops datagrams of " + length
                + " bytes, but not short ones";
        if (length <= MTU) {
            log.warn(what + ". Raise its MTU to at least 1280, because balsa.transport.udp.mtu cannot be below " + MTU);
            return;
        }
        long nowNs = clock.nanoTime();
        foundAtNs.values().removeIf(atNs -> nowNs - atNs >= REMEMBER_NS);
        foundAtNs.put(peer.getAddress(), nowNs);
        stuck.add(publicationId);
        String key = peer.getAddress().isLoopbackAddress() ? "loopback-mtu" : "mtu";
        log.warn(what + ", so the link restarts with " + MTU + " bytes. Lower balsa.transport.udp." + key
                + ", or raise the path's MTU");
    }

    boolean isNarrow(InetAddress host) {
        Long atNs = foundAtNs.get(host);
        return atNs != null && clock.nanoTime() - atNs < REMEMBER_NS;
    }

    /** Whether that publication must be replaced, because Aeron cannot split the frames that it holds. True once. */
    boolean takeStuck(long publicationId) {
        return !stuck.isEmpty() && stuck.remove(publicationId);
    }
}
