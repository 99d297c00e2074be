package io.balsa.transport.aeron;

import io.balsa.api.Member;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/** Keeps the publication to one member connected: follows its host name, and replaces a publication that finds no receiver. Loop thread only. */
final class MemberLink {
    /** The name of a connected member is looked up this many times less often. It may have moved, and another process may answer there. */
    private static final int LOOKUP_FACTOR_WHILE_CONNECTED = 30;
    /** Longest time between renewals. Creating a publication stalls the loop, and most members without a connection are simply down. */
    private static final long MAX_RENEW_INTERVAL_NS = 3600_000_000_000L;

    final int nodeId;
    final Outbound outbound;

    private final HostAddress address;
    private final Channels channels;
    private final AeronConfig.LinkConfig config;
    private @Nullable InetSocketAddress target;
    private long disconnectedSinceNs;
    private long renewIntervalNs;

    /** @throws io.balsa.spi.TransportException when the member's address is not {@code host:port} */
    MemberLink(Member member, Media media, Channels channels, AeronConfig.LinkConfig config, ErrorLog log) {
        this.channels = channels;
        this.config = config;
        nodeId = member.id();
        address = new HostAddress(member.address(), log);
        outbound = new Outbound(media, Channels.PEER_STREAM, config, log);
        resetRenewal(media.nowNs());
    }

    boolean hasAddressOf(Member member) {
        return member.address().equals(address.toString());
    }

    void maintain(long nowNs) {
        boolean connected = outbound.isConnected();
        address.refresh(nowNs, config.resolveEveryNs() * (connected ? LOOKUP_FACTOR_WHILE_CONNECTED : 1));
        InetSocketAddress present = target;
        if (present == null || !(connected && address.means(present))) {
            retarget();
        }
        if (connected) {
            resetRenewal(nowNs);
        } else if (nowNs - disconnectedSinceNs > renewIntervalNs) {
            renew(nowNs);
        }
        outbound.maintain(nowNs);
    }

    private void retarget() {
        InetSocketAddress found = address.resolved();
        if (found != null && !found.equals(target)) {
            target = found;
            outbound.target(channels.toPeer(found));
        }
    }

    private void resetRenewal(long nowNs) {
        disconnectedSinceNs = nowNs;
        renewIntervalNs = 2 * config.livenessNs();
    }

    /**
     * A driver that once had no room for the buffers of a publication never answers that publication again. A socket also does not follow a
     * change of its machine's address.
     */
    private void renew(long nowNs) {
        disconnectedSinceNs = nowNs;
        renewIntervalNs = Math.max(renewIntervalNs, Math.min(2 * renewIntervalNs, MAX_RENEW_INTERVAL_NS));
        outbound.renew(nowNs);
    }
}
