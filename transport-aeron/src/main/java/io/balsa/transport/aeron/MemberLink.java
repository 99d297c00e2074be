package io.balsa.transport.aeron;

import io.balsa.spi.Backoff;
import java.net.InetSocketAddress;
import org.agrona.concurrent.SystemNanoClock;
import org.jspecify.annotations.Nullable;

/** Keeps the link to one member connected: follows its host name, and replaces a link that finds no receiver. Loop thread only. */
final class MemberLink {
    /** The name of a connected member is looked up this many times less often. It may have moved, and another process may answer there. */
    private static final int LOOKUP_FACTOR_WHILE_CONNECTED = 30;
    /** Longest time between renewals, unless the liveness timeout needs more. An outage can last this much longer than its cause. */
    private static final long MAX_RENEW_INTERVAL_NS = 8_000_000_000L;

    final int nodeId;
    final Uplink uplink;
    final Outbound outbound;

    private final HostAddress address;
    private final AeronConfig.LinkConfig config;
    private final Rejections rejections;
    private final PortProbe probe;
    private @Nullable InetSocketAddress target;
    private long reportedAtNs;
    private final Backoff renewal;

    /** @throws io.balsa.spi.TransportException when the member's address is not {@code host:port} */
    MemberLink(Uplink.Members ends, String peerAddress, LinkSecurity security) {
        config = security.config.links();
        nodeId = ends.peerId();
        address = new HostAddress(peerAddress, security.log);
        uplink = new Uplink(security, ends);
        outbound = uplink.outbound;
        rejections = security.media.rejections;
        probe = new PortProbe(security.config, security.channels.sources);
        renewal = new Backoff(2 * config.livenessNs(), MAX_RENEW_INTERVAL_NS);
        resetRenewal(security.media.nowNs());
    }

    boolean hasAddress(String text) {
        return text.equals(address.toString());
    }

    /** Null until the host name has been resolved. */
    @Nullable
    InetSocketAddress target() {
        return target;
    }

    /** @return whether the target has changed */
    boolean maintain(long nowNs) {
        probe.maintain(SystemNanoClock.INSTANCE);
        boolean connected = outbound.isConnected();
        address.refresh(nowNs, config.resolveEveryNs() * (connected ? LOOKUP_FACTOR_WHILE_CONNECTED : 1));
        reportAttempt(connected, nowNs);
        InetSocketAddress present = target;
        boolean hasMoved = (present == null || !(connected && address.means(present))) && retarget(nowNs);
        if (connected) {
            resetRenewal(nowNs);
        } else if (renewal.isDue(nowNs) && !uplink.isConnecting(nowNs)) {
            renew(nowNs);
        }
        if (!uplink.maintain(nowNs)) {
            restart();
        }
        return hasMoved;
    }

    /** The member listens at only one of its name's addresses, most likely the first. While it is silent, the others are tried now and then. */
    private void reportAttempt(boolean connected, long nowNs) {
        if (target != null && nowNs - reportedAtNs >= config.livenessNs()) {
            reportedAtNs = nowNs;
            address.onAttempt(connected || uplink.isConnecting(nowNs));
        }
    }

    void restart() {
        if (target != null) {
            uplink.open(target, 0);
        }
    }

    boolean isPortClosed(long silentNs) {
        return probe.isClosed(target, System.nanoTime(), silentNs);
    }

    void closeProbe() {
        rejections.unwatchPort(probe);
        probe.close();
    }

    private boolean retarget(long nowNs) {
        InetSocketAddress found = address.resolved();
        if (found == null || found.equals(target)) {
            return false;
        }
        closeProbe();
        rejections.watchPort(found, probe);
        if (target != null && address.means(target)) {
            // The buffers of the last attempt are freed first, which takes part of a liveness timeout.
            uplink.openWithNewSocket(found);
            reportedAtNs = nowNs + config.livenessNs() / 4;
        } else {
            address.presumeRight();
            uplink.open(found, 0);
            reportedAtNs = nowNs;
        }
        target = found;
        return true;
    }

    private void resetRenewal(long nowNs) {
        renewal.reset();
        renewal.failed(nowNs);
    }

    /**
     * A driver that once had no room for the buffers of a publication never answers that publication again. A socket whose source address the
     * kernel chose also does not follow a change of the routes. And a NAT keeps refusing a flow that began before its rule was added, even
     * when the member runs, so a closed port is no reason to keep the sockets.
     */
    private void renew(long nowNs) {
        renewal.failed(nowNs);
        if (target != null) {
            probe.close();
            uplink.openWithNewSocket(target);
        }
    }
}
