package io.balsa.transport.aeron;

import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.DatagramChannel;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A slow, lossy path on the loopback interface to one UDP port. Datagrams to that port pass a bounded queue at a limited rate. Both directions are
 * delayed. It has no thread: the test calls {@link #turn}.
 */
final class Relay implements AutoCloseable {
    private static final int SOCKET_BUFFER = 4 << 20;
    /** Of UDP and IPv4. */
    private static final int HEADERS = 28;

    private final InetSocketAddress target;
    private final Path path;
    private final DatagramChannel front;
    private final Map<SocketAddress, DatagramChannel> backs = new HashMap<>();
    private final ArrayDeque<Datagram> forward = new ArrayDeque<>();
    private final ArrayDeque<Datagram> backward = new ArrayDeque<>();
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(1 << 16).order(ByteOrder.LITTLE_ENDIAN);
    /** Stands still while the process is paused, as the driver's does. Otherwise a pause would shorten the round trip that the driver sees. */
    private final TurnClock clock = new TurnClock();

    private LongPredicate loses = number -> false;
    private long freeAtNs = clock.nanoTime();
    private long dataDatagrams;
    private long offeredBytes;
    private long droppedDatagrams;
    private long naks;
    private int longestDatagram;
    private int smallestWindow = Integer.MAX_VALUE;

    /** @param delayNs in each direction */
    record Path(long bytesPerSecond, long delayNs, int queueBytes) {
        /** 10 Mbit/s, a round trip of 20 ms, a queue of 64 KB. */
        static final Path CONGESTED = new Path(1_250_000, 10_000_000, 64_000);
        /** A round trip of 20 ms, and nothing else. */
        static final Path DISTANT = new Path(Long.MAX_VALUE, 10_000_000, Integer.MAX_VALUE);
    }

    private record Datagram(long dueNs, ByteBuffer bytes, DatagramChannel from, SocketAddress to) {}

    Relay(int targetPort, Path path) {
        this.target = new InetSocketAddress(InetAddress.getLoopbackAddress(), targetPort);
        this.path = path;
        this.front = open();
    }

    private static DatagramChannel open() {
        try {
            DatagramChannel channel = DatagramChannel.open();
            channel.setOption(StandardSocketOptions.SO_RCVBUF, SOCKET_BUFFER).configureBlocking(false);
            return channel.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String address() {
        return "127.0.0.1:" + front.socket().getLocalPort();
    }

    /** Also drops the datagrams with data whose numbers, counted from 0, pass the test. */
    void lose(LongPredicate numbers) {
        loses = numbers;
    }

    void turn() {
        try {
            long nowNs = clock.advance();
            for (SocketAddress from = receive(front); from != null; from = receive(front)) {
                onForward(backs.computeIfAbsent(from, _ -> open()), nowNs);
            }
            for (Map.Entry<SocketAddress, DatagramChannel> back : backs.entrySet()) {
                while (receive(back.getValue()) != null) {
                    onBackward(back.getKey(), nowNs);
                }
            }
            sendDue(forward, nowNs);
            sendDue(backward, nowNs);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private @Nullable SocketAddress receive(DatagramChannel channel) throws IOException {
        SocketAddress from = channel.receive(buffer.clear());
        buffer.flip();
        return from;
    }

    private void onForward(DatagramChannel back, long nowNs) {
        int length = buffer.remaining();
        boolean isData = type() == HeaderFlyweight.HDR_TYPE_DATA && length > DataHeaderFlyweight.HEADER_LENGTH;
        offeredBytes += isData ? length : 0;
        longestDatagram = Math.max(longestDatagram, length);
        double queued = Math.max(0, freeAtNs - nowNs) / 1e9 * path.bytesPerSecond();
        if ((isData && loses.test(dataDatagrams++)) || queued + length > path.queueBytes()) {
            droppedDatagrams++;
            return;
        }
        freeAtNs = Math.max(freeAtNs, nowNs) + (length + HEADERS) * 1_000_000_000L / path.bytesPerSecond();
        forward.add(new Datagram(freeAtNs + path.delayNs(), copy(), back, target));
    }

    private void onBackward(SocketAddress to, long nowNs) {
        int windowOffset = 24;
        if (type() == HeaderFlyweight.HDR_TYPE_NAK) {
            naks++;
        } else if (type() == HeaderFlyweight.HDR_TYPE_SM && buffer.getInt(windowOffset) > 0) {
            smallestWindow = Math.min(smallestWindow, buffer.getInt(windowOffset));
        }
        backward.add(new Datagram(nowNs + path.delayNs(), copy(), front, to));
    }

    private int type() {
        return buffer.getShort(HeaderFlyweight.TYPE_FIELD_OFFSET);
    }

    private ByteBuffer copy() {
        return ByteBuffer.allocate(buffer.remaining()).put(buffer).flip();
    }

    private static void sendDue(ArrayDeque<Datagram> queue, long nowNs) throws IOException {
        while (!queue.isEmpty() && queue.getFirst().dueNs() - nowNs <= 0) {
            Datagram next = queue.removeFirst();
            next.from().send(next.bytes(), next.to());
        }
    }

    /** Bytes of data that senders sent, whether they were dropped or not. */
    long offeredBytes() {
        return offeredBytes;
    }

    long droppedDatagrams() {
        return droppedDatagrams;
    }

    boolean holdsNaks() {
        return backward.stream()
                .anyMatch(held -> held.bytes().get(HeaderFlyweight.TYPE_FIELD_OFFSET) == HeaderFlyweight.HDR_TYPE_NAK);
    }

    long naks() {
        return naks;
    }

    int longestDatagram() {
        return longestDatagram;
    }

    /** The smallest window that the receiver advertised. */
    int smallestWindow() {
        return smallestWindow;
    }

    @Override
    public void close() throws IOException {
        front.close();
        for (DatagramChannel back : backs.values()) {
            back.close();
        }
    }
}
