package io.balsa.testing;

import io.balsa.spi.ClientTransport;
import io.balsa.spi.MultiLinkTransport;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** A client's transport with several links into a {@link MemoryNetwork}, as Aeron's has. */
public final class MemoryClientDriver extends SilentClientTransport implements MultiLinkTransport {
    /** Including the closed ones. */
    public final List<MemoryClientTransport> opened = new ArrayList<>();

    public int capacity = Integer.MAX_VALUE;
    private final Supplier<MemoryClientTransport> opener;

    public MemoryClientDriver(Supplier<MemoryClientTransport> opener) {
        this.opener = opener;
    }

    @Override
    public ClientTransport openLink() {
        opened.add(opener.get());
        return opened.getLast();
    }

    @Override
    public boolean hasRoomForLinks(int count) {
        return links().size() + count <= capacity;
    }

    public List<MemoryClientTransport> links() {
        return opened.stream().filter(link -> !link.isClosed()).toList();
    }

    public boolean isLinkedTo(int node) {
        return opened.stream().anyMatch(link -> link.isLinkedTo(node));
    }

    public MemoryClientTransport linkTo(int node) {
        return opened.stream().filter(link -> link.isLinkedTo(node)).findAny().orElseThrow();
    }

    @Override
    public int maxFrameLength() {
        return MemoryNetwork.MAX_FRAME_LENGTH;
    }

    @Override
    public void close() {
        opened.forEach(MemoryClientTransport::close);
    }
}
