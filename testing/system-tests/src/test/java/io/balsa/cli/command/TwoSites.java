package io.balsa.cli.command;

import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.balsa.server.cluster.UdpRelay;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Puts 50 ms in each direction between the members of two sites on loopback. A member listens at 127.0.0.1, and is known by the same port of
 * {@link #HOST}, which a relay serves. Each site has its own term length, by which the relay recognizes the sender of a setup frame.
 */
final class TwoSites implements AutoCloseable {
    static final String HOST = "127.0.0.2";
    static final long DELAY_MS = 50;
    private static final int PEER_STREAM = 1;

    private final UdpRelay relay = new UdpRelay();
    private final ScheduledExecutorService delayed = Executors.newSingleThreadScheduledExecutor();

    /** While it is set, nothing passes between the sites. */
    volatile boolean isCut;

    enum Site {
        FIRST(1 << 20),
        STANDBY(1 << 19);
        private final int termLength;

        Site(int termLength) {
            this.termLength = termLength;
        }

        String settings() {
            return "balsa.transport { udp.bind-address = \"127.0.0.1\", links.term-length = " + termLength + " }\n";
        }
    }

    TwoSites() throws IOException {}

    /** Before {@link #start}. */
    void add(int port, Site site) throws IOException {
        relay.add(new InetSocketAddress(HOST, port), port, _ -> filterFor(site));
    }

    /** With TLS a sender begins with the streams of a handshake, which do not show its site. */
    private UdpRelay.Filter filterFor(Site site) {
        AtomicBoolean isFar = new AtomicBoolean();
        return (datagram, route) -> {
            if (!route.isReply() && isFromOtherSite(datagram, site)) {
                isFar.set(true);
            }
            if (isFar.get()) {
                delay(datagram, route);
            } else {
                route.send(datagram);
            }
        };
    }

    void start() {
        relay.start();
    }

    private static boolean isFromOtherSite(ByteBuffer datagram, Site site) {
        SetupFlyweight setup = new SetupFlyweight(datagram);
        return datagram.remaining() >= SetupFlyweight.HEADER_LENGTH
                && setup.headerType() == HeaderFlyweight.HDR_TYPE_SETUP
                && setup.streamId() == PEER_STREAM
                && setup.termLength() != site.termLength;
    }

    private void delay(ByteBuffer datagram, UdpRelay.Route route) {
        ByteBuffer copy =
                ByteBuffer.allocate(datagram.remaining()).put(datagram).flip();
        if (!isCut) {
            var unused = delayed.schedule(() -> route.from().send(copy, route.to()), DELAY_MS, TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public void close() {
        relay.close();
        delayed.shutdownNow();
    }
}
