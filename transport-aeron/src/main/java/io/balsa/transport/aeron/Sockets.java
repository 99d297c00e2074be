package io.balsa.transport.aeron;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** All sockets of an embedded driver, to wait for a datagram on any of them. Loop thread, but for {@link #wake}. */
final class Sockets implements AutoCloseable {
    private static final long NS_PER_MS = 1_000_000;
    private static final Consumer<SelectionKey> MARK = ready -> ((Readiness) ready.attachment()).mayHaveData = true;

    private final Selector selector;
    /** Of another driver on the same loop, which waits on these sockets too. */
    private @Nullable Sockets watcher;

    /** How many waits have ended. */
    private long waits;

    /**
     * Saves the system calls on a socket that is nearly always empty, such as that of a spare link. It is read when a wait has found it ready, and
     * once a millisecond while the loop does not wait.
     */
    final class Readiness {
        private boolean mayHaveData = true;
        private long checkedAtNs;
        private long checkedWaits;

        boolean isWorthReading(long nowNs) {
            if (checkedWaits != waits) {
                checkedWaits = waits;
                checkedAtNs = nowNs;
            }
            return mayHaveData || nowNs - checkedAtNs >= NS_PER_MS;
        }

        void onRead(boolean hadData, long nowNs) {
            mayHaveData = hadData;
            checkedAtNs = nowNs;
        }
    }

    Sockets() {
        try {
            selector = Selector.open();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits on that one too from now on; it is non-blocking. */
    Readiness add(DatagramChannel channel) {
        Readiness readiness = new Readiness();
        register(channel, readiness);
        return readiness;
    }

    private void register(DatagramChannel channel, Readiness readiness) {
        if (watcher != null && watcher.selector.isOpen()) {
            watcher.register(channel, readiness);
        }
        try {
            channel.register(selector, SelectionKey.OP_READ, readiness);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Also waits on the present and future sockets of another driver. */
    void watch(Sockets other) {
        watcher = null;
        if (other != this && other.watcher != this) {
            other.watcher = this;
            for (SelectionKey key : other.selector.keys()) {
                if (key.isValid()) {
                    register((DatagramChannel) key.channel(), (Readiness) key.attachment());
                }
            }
        }
    }

    /** Gives up sockets that were closed: until then their ports are taken. */
    void dropClosed() {
        if (watcher != null) {
            watcher.dropClosed();
        }
        if (selector.isOpen()) {
            try {
                selector.selectNow(MARK);
                // It may have taken a wake-up that was meant for the next wait.
                selector.wakeup();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Waits for a datagram, for {@link #wake}, or for {@code ns}, rounded up to whole milliseconds. */
    void await(long ns) {
        try {
            selector.select(MARK, Math.max(1, Math.ceilDiv(ns, NS_PER_MS)));
            waits++;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Ends the present wait, or the next. Any thread. */
    void wake() {
        selector.wakeup();
    }

    @Override
    public void close() {
        try {
            selector.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
