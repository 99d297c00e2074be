package io.balsa.transport.aeron;

import io.balsa.config.BalsaConfig;
import io.balsa.config.Rules;
import io.balsa.config.SecurityConfig;

/**
 * {@code balsa.transport}: the settings of the Aeron transport. This module's {@code reference.conf} explains the defaults.
 *
 * @param driver the media driver, which owns the sockets
 * @param udp datagram sizes and socket buffers
 * @param links the links to members and clients
 * @param handshakes limits for links that have not authenticated yet
 * @param security {@code balsa.security}, for clients. Its type is internal: set it with {@link #of}
 */
public record AeronConfig(
        DriverConfig driver, UdpConfig udp, LinkConfig links, HandshakeConfig handshakes, SecurityConfig security) {
    /** Room for everything around a command, a result or a batch of entries in a frame, in bytes. */
    static final int FRAME_OVERHEAD = 64 * 1024;

    private static final String PATH = "balsa.transport";
    /** Aeron sends no more than this part of a term in one piece. */
    private static final int PIECES_PER_TERM = 8;

    /** @hidden Internal, not part of the API. */
    public AeronConfig {
        int shorterTerm = Math.min(links.termLength(), links.clientTermLength());
        int longest = udp.longestMtu();
        new Rules(PATH)
                .require(
                        longest <= shorterTerm / PIECES_PER_TERM,
                        longest
                                + " is more than an eighth of the shorter of links.term-length and"
                                + " links.client-term-length, "
                                + shorterTerm + " bytes; use datagrams of at most " + shorterTerm / PIECES_PER_TERM
                                + ", or longer terms",
                        longest == udp.mtu() ? "udp.mtu" : "udp.loopback-mtu")
                .enforce();
    }

    /** @hidden Internal, not part of the API. */
    @Override
    public SecurityConfig security() {
        return security;
    }

    /**
     * The bytes that a node's links usually need in the media driver's directory.
     *
     * @param members of the cluster
     * @param maxClients remote clients that are allowed
     */
    public long spaceOfNode(int members, int maxClients) {
        return DriverSpace.ofNode(members, maxClients, links).expectedBytes();
    }

    /** The defaults of {@code reference.conf}, for a client that has no file. */
    public static AeronConfig defaults() {
        return of("");
    }

    /**
     * The defaults of {@code reference.conf}, overridden by a HOCON string such as {@code balsa.transport.driver.mode = dedicated}.
     * The text may also set the keys of {@code balsa.security}.
     *
     * @throws io.balsa.config.ConfigException with every error of the text
     */
    public static AeronConfig of(String hocon) {
        String anyNode =
                "balsa { node.id = 1, cluster { name = any, members = [{ id = 1, address = \"localhost:1\" }] } }";
        BalsaConfig config = BalsaConfig.parse(anyNode, "defaults").with(hocon);
        config.warnOfNoEffect(
                "on a client, which reads only balsa.transport and balsa.security; use RaftClient.Builder",
                key -> !key.matches("balsa\\.(transport|security|node|cluster)\\..*"));
        return config.section(AeronConfig.class);
    }

    /** Which media driver. */
    public enum DriverMode {
        /** In this process, driven by the loop itself: no thread of its own, no hand-off. */
        EMBEDDED,
        /** In this process, on three threads of its own. */
        DEDICATED,
        /** A driver that the user runs: {@code aeronmd}, or Aeron's {@code MediaDriver} in a process of its own. */
        EXTERNAL
    }

    /** How the threads of a dedicated driver wait for work. */
    public enum DriverIdle {
        /** Spin, yield, then sleep up to a millisecond. */
        BACKOFF,
        /** Yield: burns the processors it finds free. */
        YIELD,
        /** Spin: each thread burns one processor. */
        SPIN
    }

    /**
     * {@code balsa.transport.driver}.
     *
     * @param mode which driver
     * @param directory the directory of an external driver; otherwise the parent of the driver's own directory; empty for the default
     * @param idle of a dedicated driver's threads
     * @param sparse whether buffers take memory only when first written
     * @param conductEveryNs the minimum interval between an embedded driver's housekeeping runs (flow control, losses, new links)
     * @param receivesPerPoll how often at most an embedded driver reads its sockets in one iteration of the event loop
     * @param openTimeoutNs how long opening waits for the driver
     * @param closeTimeoutNs how long closing waits for the last frames to be sent
     * @param bytesPerPoll after how many bytes an embedded driver stops reading its sockets in one iteration of the event loop
     */
    public record DriverConfig(
            DriverMode mode,
            String directory,
            DriverIdle idle,
            boolean sparse,
            long conductEveryNs,
            int receivesPerPoll,
            long openTimeoutNs,
            long closeTimeoutNs,
            int bytesPerPoll) {
        public DriverConfig {
            new Rules(PATH)
                    .require(
                            mode != DriverMode.EXTERNAL || !directory.isEmpty(),
                            "is empty; write the directory of the running driver, or another driver.mode",
                            "driver.directory",
                            "driver.mode")
                    .enforce();
        }
    }

    /**
     * {@code balsa.transport.udp}.
     *
     * @param bindAddress interface to listen on; empty for the host of this member's own address
     * @param mtu longest datagram payload in bytes; a multiple of 32
     * @param loopbackMtu the same to addresses of the loopback interface
     * @param receiveWindow maximum bytes that one sender may have in flight to this node
     * @param receiveBuffer wanted SO_RCVBUF in bytes; less when the operating system allows less
     * @param sendBuffer wanted SO_SNDBUF in bytes; less when the operating system allows less
     * @param congestionControl whether senders to this process are slowed down when their datagrams are lost
     * @param offload whether the embedded driver sends and receives many datagrams in one system call, on Linux
     */
    public record UdpConfig(
            String bindAddress,
            int mtu,
            int loopbackMtu,
            int receiveWindow,
            int receiveBuffer,
            int sendBuffer,
            boolean congestionControl,
            boolean offload) {
        static final int MTU_MIN = 1024;
        static final int MTU_MAX = 65_504;

        /** Aeron's buffers are made of pieces of 32 bytes. */
        private static final int ALIGNMENT = 32;

        public UdpConfig {
            boolean hasPort = bindAddress.indexOf(':') >= 0 && bindAddress.indexOf(':') == bindAddress.lastIndexOf(':');
            new Rules(PATH)
                    .require(
                            !hasPort,
                            "\"" + bindAddress
                                    + "\" has a port; write the host alone, the port is that of the member's address",
                            "udp.bind-address")
                    .require(isAligned(mtu), unaligned(mtu), "udp.mtu")
                    .require(isAligned(loopbackMtu), unaligned(loopbackMtu), "udp.loopback-mtu")
                    .require(receiveWindow >= mtu, tooSmall(receiveWindow, mtu), "udp.receive-window", "udp.mtu")
                    .require(
                            receiveWindow >= loopbackMtu,
                            tooSmall(receiveWindow, loopbackMtu),
                            "udp.receive-window",
                            "udp.loopback-mtu")
                    .enforce();
        }

        private static boolean isAligned(int mtu) {
            return mtu % ALIGNMENT == 0;
        }

        /** The longest usable datagram that is no longer than that. */
        static int aligned(int mtu) {
            return mtu / ALIGNMENT * ALIGNMENT;
        }

        private static String unaligned(int mtu) {
            return mtu + " is not a multiple of 32; use " + aligned(mtu);
        }

        private static String tooSmall(int receiveWindow, int mtu) {
            return receiveWindow + " bytes do not hold one datagram; use at least " + mtu;
        }

        /** Longest datagram payload of all, in bytes. */
        int longestMtu() {
            return Math.max(mtu, loopbackMtu);
        }
    }

    /**
     * {@code balsa.transport.links}.
     *
     * @param termLength a third of the buffer of a link between members; a power of two
     * @param clientTermLength the same for each direction of a client's link
     * @param maxFrameLength longest frame in bytes
     * @param fragmentsPerPoll maximum fragments read from one link before the next link is polled
     * @param livenessTimeoutNs a link is down when the other end has been silent for this long
     * @param retryMinNs the first delay before a failed link reconnects; doubles with every failure
     * @param retryMaxNs the longest such delay
     * @param resolveEveryNs how often the host name of an unreachable member is looked up again
     * @param resolveTimeoutNs how long a starting node waits until its own host name resolves to an address of this machine
     * @param detectsClosedPorts whether a silent peer is probed, and taken for dead once its machine reports that its port is closed
     * @param maxOpening client links that a node opens at a time, or that the clients of a process open to one node
     * @param openingLeaseNs how long a link that a client is opening counts against {@code maxOpening}
     * @param spareHeadroom a client's spare link is admitted only while there is room for this many more client links
     */
    public record LinkConfig(
            int termLength,
            int clientTermLength,
            int maxFrameLength,
            int fragmentsPerPoll,
            long livenessTimeoutNs,
            long retryMinNs,
            long retryMaxNs,
            long resolveEveryNs,
            long resolveTimeoutNs,
            boolean detectsClosedPorts,
            int maxOpening,
            long openingLeaseNs,
            int spareHeadroom) {
        static final int TERM_MIN = 64 * 1024;
        static final int TERM_MAX = 1024 * 1024 * 1024;
        /**
         * A receiver with nothing to do says every 200 ms how far it is, its sender looks for that every 100 ms, and the driver every
         * 50 ms at what that means for the link. The rest is for pauses of either end.
         */
        static final long SHORTEST_LIVENESS_NS = 500_000_000;

        public LinkConfig {
            new Rules(PATH)
                    .require(
                            retryMinNs <= retryMaxNs,
                            "is longer than links.retry-max",
                            "links.retry-min",
                            "links.retry-max")
                    .enforce();
        }

        /** The configured timeout, or the shortest at which a living link is not taken for dead. */
        long livenessNs() {
            return Math.max(livenessTimeoutNs, SHORTEST_LIVENESS_NS);
        }
    }

    /**
     * {@code balsa.transport.handshakes}.
     *
     * @param max unauthenticated links at a time, counted separately for members and for clients
     * @param maxPerHost the same for one IP address
     * @param maxBytes what a peer may send before it is authenticated
     * @param timeoutNs how long a handshake may take
     */
    public record HandshakeConfig(int max, int maxPerHost, int maxBytes, long timeoutNs) {}
}
