package io.balsa.internal.client.link;

import io.balsa.spi.Arrivals;
import io.balsa.spi.ClientTransport;
import io.balsa.spi.MultiLinkTransport;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Provides the transport of each link, and drives what those transports share. Loop thread, except {@link #wake}. */
public abstract class LinkSource implements Arrivals {
    private static final ClientTransport.FrameHandler NO_FRAMES = (_, _, _) -> {};

    /** The one that the application's supplier returned first. */
    final ClientTransport first;

    private LinkSource(ClientTransport first) {
        this.first = first;
    }

    /** For a client that gets only one transport. */
    public static LinkSource of(ClientTransport transport) {
        return transport instanceof MultiLinkTransport driver ? new SharedDriver(driver) : new OneLink(transport);
    }

    /** For a client that needs several links. The supplier is called now, and again for each link unless they can share a driver. */
    public static LinkSource of(Supplier<? extends ClientTransport> supplier) {
        ClientTransport first = supplier.get();
        return first instanceof MultiLinkTransport driver
                ? new SharedDriver(driver)
                : new TransportPerLink(first, supplier);
    }

    abstract ClientTransport open();

    abstract void close(ClientTransport link);

    /** Before the links are polled. */
    abstract int poll();

    /** Whether opening a link ends the one before. */
    boolean isExclusive() {
        return false;
    }

    /** Whether links are cheap enough to be kept as spares. */
    boolean supportsSpares() {
        return false;
    }

    boolean hasRoomForLinks(int count) {
        return true;
    }

    int flush() {
        return first.flush();
    }

    /** What the client must close at its end. */
    List<ClientTransport> owned() {
        return List.of(first);
    }

    @Override
    public boolean await(long ns) {
        return first.await(ns);
    }

    @Override
    public void wake() {
        first.wake();
    }

    private static final class SharedDriver extends LinkSource {
        private final MultiLinkTransport driver;

        SharedDriver(MultiLinkTransport driver) {
            super(driver);
            this.driver = driver;
        }

        @Override
        ClientTransport open() {
            return driver.openLink();
        }

        @Override
        void close(ClientTransport link) {
            link.close();
        }

        @Override
        int poll() {
            return driver.poll(NO_FRAMES, 1);
        }

        @Override
        boolean supportsSpares() {
            return true;
        }

        @Override
        boolean hasRoomForLinks(int count) {
            return driver.hasRoomForLinks(count);
        }
    }

    private static final class OneLink extends LinkSource {
        private boolean isTaken;

        OneLink(ClientTransport transport) {
            super(transport);
        }

        @Override
        ClientTransport open() {
            isTaken = true;
            return first;
        }

        /** The next {@code connect} ends it. */
        @Override
        void close(ClientTransport link) {
            isTaken = false;
        }

        @Override
        int poll() {
            return isTaken ? 0 : first.poll(NO_FRAMES, 1);
        }

        @Override
        boolean isExclusive() {
            return true;
        }
    }

    private static final class TransportPerLink extends LinkSource {
        private final Supplier<? extends ClientTransport> supplier;
        private @Nullable ClientTransport unused;
        /** The loop waits in the first. */
        private volatile List<ClientTransport> open = List.of();

        TransportPerLink(ClientTransport first, Supplier<? extends ClientTransport> supplier) {
            super(first);
            this.supplier = supplier;
            unused = first;
        }

        @Override
        ClientTransport open() {
            ClientTransport link = unused != null ? unused : supplier.get();
            unused = null;
            open = Stream.concat(open.stream(), Stream.of(link)).toList();
            return link;
        }

        @Override
        void close(ClientTransport link) {
            open = open.stream().filter(other -> other != link).toList();
            link.close();
        }

        @Override
        int poll() {
            return 0;
        }

        @Override
        int flush() {
            List<ClientTransport> all = open;
            int work = 0;
            for (int i = 0; i < all.size(); i++) {
                work += all.get(i).flush();
            }
            return work;
        }

        @Override
        List<ClientTransport> owned() {
            return unused == null ? open : List.of(unused);
        }

        @Override
        public boolean await(long ns) {
            List<ClientTransport> all = open;
            return !all.isEmpty() && all.getFirst().awaitAny(all, ns);
        }

        @Override
        public void wake() {
            List<ClientTransport> all = open;
            if (!all.isEmpty()) {
                all.getFirst().wake();
            }
        }
    }
}
