package io.balsa.transport.aeron;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import org.agrona.BufferUtil;
import org.jspecify.annotations.Nullable;

/**
 * Tries {@code balsa.transport.udp.offload} between two sockets of this process, for {@code balsa doctor}.
 *
 * @hidden Internal, not part of the API.
 */
public final class OffloadProbe {
    private static final int DATAGRAMS = 8;
    private static final int LENGTH = AeronConfig.UdpConfig.MTU_MIN;
    private static final long TIMEOUT_MS = 1_000;

    /** A field, so that the memory outlives the system call. */
    private final ByteBuffer run = ByteBuffer.allocateDirect(DATAGRAMS * LENGTH);

    private int intact;

    private OffloadProbe() {}

    /** Why runs cannot be sent or received on this machine, or null if they can. */
    public static @Nullable String obstacle() {
        String obstacle = UdpCalls.obstacle();
        if (obstacle != null) {
            return obstacle;
        }
        try (DatagramChannel from = DatagramChannel.open();
                DatagramChannel to = DatagramChannel.open();
                Selector selector = Selector.open()) {
            to.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)).configureBlocking(false);
            to.register(selector, SelectionKey.OP_READ);
            from.connect(to.getLocalAddress());
            return new OffloadProbe().exchange(Descriptors.of(from), Descriptors.of(to), selector);
        } catch (IOException e) {
            return "a socket on the loopback interface failed: " + e.getMessage();
        }
    }

    private @Nullable String exchange(int from, int to, Selector selector) throws IOException {
        if (!UdpCalls.acceptRuns(to)) {
            return "the kernel sends runs, but has no UDP_GRO to receive them, which came with Linux 5.0";
        }
        RunSender sender = new RunSender();
        sender.begin(BufferUtil.address(run));
        for (int i = 0; i < DATAGRAMS; i++) {
            sender.add(LENGTH);
        }
        int result = sender.send(from, null);
        if (result < 0) {
            return "the kernel refuses a run of datagrams with error " + -result;
        }
        RunReceiver receiver = new RunReceiver();
        int arrived = 0;
        while (arrived < DATAGRAMS && selector.select(_ -> {}, TIMEOUT_MS) > 0) {
            arrived += Math.max(1, receiver.receive(to, (_, _, length, _) -> intact += length == LENGTH ? 1 : 0));
        }
        return intact == DATAGRAMS
                ? null
                : intact + " of " + DATAGRAMS + " datagrams of a run arrived over the loopback interface";
    }
}
