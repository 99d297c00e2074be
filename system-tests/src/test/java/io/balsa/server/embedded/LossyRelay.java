package io.balsa.server.embedded;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Relays UDP from a port of {@link #HOST} to the same port of 127.0.0.1 and back, and drops one datagram in a hundred.
 */
final class LossyRelay implements AutoCloseable {
    /** A second loopback address, which Linux has without configuration. */
    static final String HOST = "127.0.0.2";

    private static final int SOCKET_BUFFER = 4 << 20;

    private final Selector selector = Selector.open();
    private final Map<SocketAddress, DatagramChannel> backs = new HashMap<>();
    private final ByteBuffer datagram = ByteBuffer.allocateDirect(1 << 16);
    private final SplittableRandom random = new SplittableRandom(1);
    private final AtomicLong dropped = new AtomicLong();
    private final InetSocketAddress target;
    private final DatagramChannel front;
    private final CompletableFuture<Void> running;
    private volatile boolean isClosed;

    LossyRelay(int port) throws IOException {
        target = new InetSocketAddress("127.0.0.1", port);
        front = open(new InetSocketAddress(HOST, port), null);
        running = CompletableFuture.runAsync(this::run, Thread.ofPlatform().daemon()::start);
    }

    long dropped() {
        return dropped.get();
    }

    /** @param sender gets the datagrams that arrive at this socket; null for the target */
    private DatagramChannel open(SocketAddress address, @Nullable SocketAddress sender) throws IOException {
        DatagramChannel channel = DatagramChannel.open().setOption(StandardSocketOptions.SO_RCVBUF, SOCKET_BUFFER);
        channel.bind(address).configureBlocking(false).register(selector, SelectionKey.OP_READ, sender);
        return channel;
    }

    private void run() {
        try (selector) {
            while (!isClosed) {
                selector.select();
                for (SelectionKey key : selector.selectedKeys()) {
                    pass(key);
                }
                selector.selectedKeys().clear();
            }
            for (SelectionKey key : selector.keys()) {
                key.channel().close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void pass(SelectionKey key) throws IOException {
        SocketAddress from = ((DatagramChannel) key.channel()).receive(datagram.clear());
        if (from == null) {
            return;
        }
        if (random.nextInt(100) == 0) {
            dropped.incrementAndGet();
        } else if (key.attachment() instanceof SocketAddress sender) {
            front.send(datagram.flip(), sender);
        } else {
            backOf(from).send(datagram.flip(), target);
        }
    }

    private DatagramChannel backOf(SocketAddress sender) throws IOException {
        DatagramChannel back = backs.get(sender);
        if (back == null) {
            back = open(new InetSocketAddress(target.getAddress(), 0), sender);
            backs.put(sender, back);
        }
        return back;
    }

    @Override
    public void close() {
        isClosed = true;
        selector.wakeup();
        running.join();
    }
}
