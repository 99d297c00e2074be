package io.balsa.transport.aeron;

import static io.balsa.transport.aeron.AeronConfig.UdpConfig.MTU_MAX;
import static io.balsa.transport.aeron.AeronConfig.UdpConfig.MTU_MIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import org.agrona.BufferUtil;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The kernel splits a run in software unless it is shorter than the device's {@code gso_max_size}, with all its headers. */
class RunSenderTest {
    private static final int GSO_MAX_SIZE = 65_536;

    /** Ethernet with a VLAN tag, IPv6 and UDP. */
    private static final int HEADERS = 18 + 40 + 8;

    /** Geneve with the longest options. */
    private static final int TUNNEL_HEADERS = HEADERS + 8 + 252;

    private static final int ALIGNMENT = 32;
    private static final int DEFAULT_MTU = 1344;

    private final RunSender sender = new RunSender();
    private final ByteBuffer memory = ByteBuffer.allocateDirect(GSO_MAX_SIZE);

    @Test
    void noRunExceedsTheLimitOfADeviceBehindTwoTunnels() {
        for (int mtu = MTU_MIN; mtu <= MTU_MAX; mtu += ALIGNMENT) {
            addLongestRun(mtu);
            if (sender.datagrams(0) > 1) {
                assertThat(sender.bytes(0) + HEADERS + 2 * TUNNEL_HEADERS)
                        .as("with datagrams of %d bytes", mtu)
                        .isLessThan(GSO_MAX_SIZE);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "::1"})
    void theLongestRunArrivesAsOnePacket(String host) throws IOException {
        InetAddress address = InetAddress.ofLiteral(host);
        assumeTrue(OffloadProbe.obstacle() == null, "this system has no segmentation offload");
        assumeTrue(NetworkInterface.getByInetAddress(address) != null, "no such loopback address");
        try (DatagramChannel from = DatagramChannel.open();
                DatagramChannel to = DatagramChannel.open().bind(new InetSocketAddress(address, 0))) {
            assertThat(UdpCalls.acceptRuns(Descriptors.of(to))).isTrue();
            from.connect(to.getLocalAddress());
            addLongestRun(DEFAULT_MTU);

            assertThat(sender.send(Descriptors.of(from), null)).isOne();

            ByteBuffer packet = ByteBuffer.allocate(GSO_MAX_SIZE);
            to.receive(packet);
            assertThat(packet.position()).isEqualTo(sender.bytes(0)).isGreaterThanOrEqualTo(48 * DEFAULT_MTU);
        }
    }

    /** As many full datagrams as a run takes, and the longest last one that it takes behind them. */
    private void addLongestRun(int mtu) {
        add(mtu, GSO_MAX_SIZE / mtu + 1);
        int full = sender.datagrams(0);
        for (int last = mtu - ALIGNMENT; last > 0; last -= ALIGNMENT) {
            add(mtu, full);
            if (sender.add(last) && sender.runs() == 1) {
                return;
            }
        }
        add(mtu, full);
    }

    private void add(int mtu, int datagrams) {
        sender.begin(BufferUtil.address(memory));
        for (int i = 0; i < datagrams; i++) {
            assertThat(sender.add(mtu)).isTrue();
        }
    }
}
