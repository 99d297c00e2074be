package io.balsa.transport.aeron;

import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import org.agrona.CloseHelper;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * Detects that the port of a silent peer is closed. The peer's kernel then answers a datagram with ICMP "port unreachable", which is reported
 * only to a connected socket. The probe has its own, so it works with every driver, with and without TLS. It opens that socket at the first
 * question, sends only while it is asked, and frees the socket when the questions have ceased. Loop thread only, except {@link #onRefused}.
 */
final class PortProbe implements AutoCloseable {
    private static final long MIN_INTERVAL_NS = 5_000_000;
    /** The interval grows with the silence, so that a peer that is only stalled gets few probes. */
    private static final int INTERVALS_PER_SILENCE = 8;
    /** Spares a spinning loop a system call in every turn. */
    private static final long READ_INTERVAL_NS = 500_000;
    /** The last frames of a process may be taken from their buffer a little after the refusal that followed them. */
    private static final long REORDERING_NS = 20_000_000;

    /** The socket is replaced after this time, because the route or a rule of a NAT may have changed. */
    private static final long SOCKET_LIFETIME_NS = 10_000_000_000L;

    private static final long NEVER = Long.MIN_VALUE;

    private final boolean isEnabled;
    private final SourceAddresses sources;
    private final ByteBuffer datagram = ByteBuffer.allocateDirect(DataHeaderFlyweight.HEADER_LENGTH);
    private final ByteBuffer answer = ByteBuffer.allocateDirect(1);
    private @Nullable InetSocketAddress target;
    private @Nullable DatagramChannel channel;
    private long sentAtNs = NEVER;
    private long readAtNs;
    private long openedAtNs;
    private volatile long refusedAtNs = NEVER;

    /** For a client. */
    PortProbe(AeronConfig config) {
        this(config, SourceAddresses.NONE);
    }

    PortProbe(AeronConfig config, SourceAddresses sources) {
        this.sources = sources;
        isEnabled = config.links().detectsClosedPorts();
        // A heartbeat of stream 0, which has no subscriber. Aeron ignores it, and does not count it as invalid.
        new DataHeaderFlyweight(datagram)
                .version(HeaderFlyweight.CURRENT_VERSION)
                .flags(DataHeaderFlyweight.BEGIN_AND_END_FLAGS)
                .headerType(HeaderFlyweight.HDR_TYPE_DATA);
    }

    /**
     * Sends a probe if one is due. Call it in every turn while a frame is overdue.
     *
     * @param peer     null while its name is not resolved
     * @param nowNs    of {@link System#nanoTime}
     * @param silentNs since the peer was last heard; a refusal from before that time does not count
     * @return true once for each refusal
     */
    boolean isClosed(@Nullable InetSocketAddress peer, long nowNs, long silentNs) {
        if (!isEnabled || peer == null) {
            return false;
        }
        if (target != null && !peer.equals(target)) {
            close();
        }
        target = peer;
        long refusedNs = refusedAtNs;
        if (refusedNs != NEVER && nowNs - refusedNs <= silentNs + REORDERING_NS) {
            refusedAtNs = NEVER;
            return true;
        }
        try {
            return probe(peer, nowNs, silentNs);
        } catch (PortUnreachableException e) {
            return true;
        } catch (IOException | UnsupportedOperationException | IllegalArgumentException e) {
            // A missing route, descriptor or address family says nothing about the peer. The link reports those.
            closeSocket();
            return false;
        }
    }

    /** Frees a socket that is no longer used, and that the next probe would replace anyway. @param clock as for {@link #isClosed} */
    void maintain(NanoClock clock) {
        if (hasSocket() && clock.nanoTime() - sentAtNs > SOCKET_LIFETIME_NS) {
            closeSocket();
        }
    }

    /**
     * A datagram of the link itself was refused. Off loopback, Linux sends one machine only six refusals at once and then one a second, so a
     * busy link leaves none for the probe. Any thread.
     */
    void onRefused(long nowNs) {
        refusedAtNs = nowNs;
    }

    private boolean probe(InetSocketAddress peer, long nowNs, long silentNs) throws IOException {
        boolean isFirst = sentAtNs == NEVER || nowNs - sentAtNs > silentNs;
        if (isFirst || nowNs - sentAtNs >= Math.max(MIN_INTERVAL_NS, silentNs / INTERVALS_PER_SILENCE)) {
            sentAtNs = nowNs;
            // Before the first probe of a silence, the socket may still hold the refusal of an earlier one.
            if (takeRefusal() && !isFirst) {
                return true;
            }
            if (nowNs - openedAtNs > SOCKET_LIFETIME_NS) {
                closeSocket();
            }
            (channel == null ? open(peer, nowNs) : channel).write(datagram.clear());
        } else if (nowNs - readAtNs < READ_INTERVAL_NS) {
            return false;
        }
        readAtNs = nowNs;
        return takeRefusal();
    }

    private boolean takeRefusal() throws IOException {
        try {
            if (channel != null) {
                channel.read(answer.clear());
            }
            return false;
        } catch (PortUnreachableException e) {
            return true;
        }
    }

    private DatagramChannel open(InetSocketAddress peer, long nowNs) throws IOException {
        DatagramChannel opened = DatagramChannel.open();
        channel = opened;
        opened.configureBlocking(false);
        openedAtNs = nowNs;
        InetAddress source = sources.toward(peer);
        if (source != null) {
            opened.bind(new InetSocketAddress(source, 0));
        }
        opened.connect(peer);
        if (opened.socket().getLocalPort() == peer.getPort()) {
            throw new IOException("the probe got the port that a peer on this machine needs for its restart");
        }
        return opened;
    }

    boolean hasSocket() {
        return channel != null;
    }

    private void closeSocket() {
        CloseHelper.quietClose(channel);
        channel = null;
    }

    /** Frees the socket, and forgets the peer. The probe can be used again. */
    @Override
    public void close() {
        closeSocket();
        target = null;
        sentAtNs = NEVER;
        refusedAtNs = NEVER;
    }
}
