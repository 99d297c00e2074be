package io.balsa.simulator.machine;

import io.balsa.spi.ClientTransport;
import io.balsa.spi.MultiLinkTransport;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;

/** The transport of a remote client that keeps spare links. Each link is a {@link SimClientTransport}, and it has none of its own. */
public final class SimClientDriver implements MultiLinkTransport {
    private final List<SimClientTransport> links = new ArrayList<>();
    private final SimNetwork network;
    private final int id;
    private final Runnable wake;
    private final HeardHistories heard;

    /** As for a {@link SimClientTransport}. */
    public SimClientDriver(SimNetwork network, int id, Runnable wake, HeardHistories heard) {
        this.heard = heard;
        this.network = network;
        this.id = id;
        this.wake = wake;
    }

    @Override
    public ClientTransport openLink() {
        links.removeIf(SimClientTransport::isClosed);
        links.add(new SimClientTransport(network, id, wake, heard));
        return links.getLast();
    }

    /** Whether frames have arrived that no poll has taken. */
    public boolean hasWaiting() {
        return links.stream().anyMatch(SimClientTransport::hasWaiting);
    }

    @Override
    public void connect(String address) {
        throw new IllegalStateException("only the links of this driver connect");
    }

    @Override
    public boolean isConnected() {
        return false;
    }

    @Override
    public int poll(FrameHandler handler, int limit) {
        return 0;
    }

    @Override
    public boolean send(DirectBuffer frame, int offset, int length) {
        return false;
    }

    @Override
    public int flush() {
        return 0;
    }

    @Override
    public int maxFrameLength() {
        return SimNetwork.MAX_FRAME_LENGTH;
    }

    @Override
    public void close() {
        links.forEach(SimClientTransport::close);
    }
}
