package io.balsa.internal.client.link;

import io.balsa.spi.Arrivals;
import io.balsa.spi.ClientTransport;
import io.balsa.spi.MultiLinkTransport;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Provides the transport of each link, and drives what those transports share. Loop thread, except {@link #wake}. */
public abstract class LinkSource implements Arrivals {
    private static final ClientTransport.FrameHandler NO_FRAMES = (_, _, _) -> {};

    /** The one that the application's supplier returned first. */
    final ClientTransport first;
    /** The transports that the client flushes and closes. The loop waits in the first. */
    volatile List<ClientTransport> owned;

    private LinkSource(ClientTransport first) {
        this.first = first;
        owned = List.of(first);
    }

    /** For a client that gets only one transport. */
    public static LinkSource of(ClientTransport transport) {
        return transport instanceof MultiLinkTransport driver ? new SharedDriver(driver, null) : new OneLink(transport);
    }

    /** For a client that needs several links. The supplier is called now, and again for each link unless they can share a driver. */
    public static LinkSource of(Supplier<? extends ClientTransport> supplier) {
        ClientTransport first = supplier.get();
        return first instanceof MultiLinkTransport driver
                ? new SharedDriver(driver, supplier)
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

    final ClientTransport own(ClientTransport added) {
        owned = Stream.concat(owned.stream(), Stream.of(added)).toList();
        return added;
    }

    final int flush() {
        List<ClientTransport> all = owned;
        int work = 0;
        for (int i = 0; i < all.size(); i++) {
            work += all.get(i).flush();
        }
        return work;
    }

    @Override
    public final boolean await(long ns) {
        List<ClientTransport> all = owned;
        return all.size() == 1
                ? all.getFirst().await(ns)
                : !all.isEmpty() && all.getFirst().awaitAny(all, ns);
    }

    @Override
    public final void wake() {
        List<ClientTransport> all = owned;
        if (!all.isEmpty()) {
            all.getFirst().wake();
        }
    }

    private static final class SharedDriver extends LinkSource {
        private final List<ClientTransport> links = new ArrayList<>();
        private final @Nullable Supplier<? extends ClientTransport> supplier;
        /** Of new links. */
        private MultiLinkTransport driver;

        SharedDriver(MultiLinkTransport driver, @Nullable Supplier<? extends ClientTransport> supplier) {
            super(driver);
            this.driver = driver;
            this.supplier = supplier;
        }

        /** A client of many hosts may outgrow the shared memory. A new driver then keeps its buffers on a disk. */
        @Override
        ClientTransport open() {
            int opening =
                    (int) links.stream().filter(link -> !link.isConnected()).count();
            if (supplier != null
                    && owned.size() <= links.size()
                    && !driver.hasRoomForLinks(opening + 1)
                    && own(supplier.get()) instanceof MultiLinkTransport next) {
                driver = next;
            }
            links.add(driver.openLink());
            return links.getLast();
        }

        @Override
        void close(ClientTransport link) {
            links.remove(link);
            link.close();
        }

        @Override
        int poll() {
            List<ClientTransport> all = owned;
            int work = 0;
            for (int i = 0; i < all.size(); i++) {
                work += all.get(i).poll(NO_FRAMES, 1);
            }
            return work;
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
        private boolean isFirstTaken;

        TransportPerLink(ClientTransport first, Supplier<? extends ClientTransport> supplier) {
            super(first);
            this.supplier = supplier;
        }

        @Override
        ClientTransport open() {
            ClientTransport link = isFirstTaken ? own(supplier.get()) : first;
            isFirstTaken = true;
            return link;
        }

        @Override
        void close(ClientTransport link) {
            owned = owned.stream().filter(other -> other != link).toList();
            link.close();
        }

        @Override
        int poll() {
            return 0;
        }
    }
}
