package io.balsa.transport.aeron;

import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.balsa.server.cluster.UdpRelay;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.function.LongPredicate;

/**
 * A slow, lossy path on the loopback interface to one UDP port. Datagrams to that port pass a bounded queue at a limited rate. Both directions are
 * delayed. It has no thread: the test calls {@link #turn}.
 */
final class SlowLink implements AutoCloseable {
    /** Of UDP and IPv4. */
    private static final int HEADERS = 28;

    private final UdpRelay relay = new UdpRelay();
    private final Path path;
    private final int port;
    private final ArrayDeque<Datagram> forward = new ArrayDeque<>();
    private final ArrayDeque<Datagram> backward = new ArrayDeque<>();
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

    private record Datagram(long dueNs, ByteBuffer bytes, UdpRelay.Route route) {}

    SlowLink(int targetPort, Path path) throws IOException {
        this.path = path;
        this.port = relay.add(targetPort, _ -> this::onDatagram);
    }

    String address() {
        return "127.0.0.1:" + port;
    }

    /** Also drops the datagrams with data whose numbers, counted from 0, pass the test. */
    void lose(LongPredicate numbers) {
        loses = numbers;
    }

    void turn() {
        try {
            long nowNs = clock.advance();
            relay.turn();
            sendDue(forward, nowNs);
            sendDue(backward, nowNs);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void onDatagram(ByteBuffer buffer, UdpRelay.Route route) {
        if (route.isReply()) {
            onBackward(buffer, route, clock.nanoTime());
        } else {
            onForward(buffer, route, clock.nanoTime());
        }
    }

    private void onForward(ByteBuffer buffer, UdpRelay.Route route, long nowNs) {
        int length = buffer.remaining();
        boolean isData = type(buffer) == HeaderFlyweight.HDR_TYPE_DATA && length > DataHeaderFlyweight.HEADER_LENGTH;
        offeredBytes += isData ? length : 0;
        longestDatagram = Math.max(longestDatagram, length);
        double queued = Math.max(0, freeAtNs - nowNs) / 1e9 * path.bytesPerSecond();
        if ((isData && loses.test(dataDatagrams++)) || queued + length > path.queueBytes()) {
            droppedDatagrams++;
            return;
        }
        freeAtNs = Math.max(freeAtNs, nowNs) + (length + HEADERS) * 1_000_000_000L / path.bytesPerSecond();
        forward.add(new Datagram(freeAtNs + path.delayNs(), copy(buffer), route));
    }

    private void onBackward(ByteBuffer buffer, UdpRelay.Route route, long nowNs) {
        int windowOffset = 24;
        if (type(buffer) == HeaderFlyweight.HDR_TYPE_NAK) {
            naks++;
        } else if (type(buffer) == HeaderFlyweight.HDR_TYPE_SM && buffer.getInt(windowOffset) > 0) {
            smallestWindow = Math.min(smallestWindow, buffer.getInt(windowOffset));
        }
        backward.add(new Datagram(nowNs + path.delayNs(), copy(buffer), route));
    }

    private static int type(ByteBuffer buffer) {
        return buffer.getShort(HeaderFlyweight.TYPE_FIELD_OFFSET);
    }

    private static ByteBuffer copy(ByteBuffer buffer) {
        return ByteBuffer.allocate(buffer.remaining()).put(buffer).flip();
    }

    private static void sendDue(ArrayDeque<Datagram> queue, long nowNs) throws IOException {
        while (!queue.isEmpty() && queue.getFirst().dueNs() - nowNs <= 0) {
            Datagram next = queue.removeFirst();
            next.route().send(next.bytes());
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
    public void close() {
        relay.close();
    }
}
