package io.balsa.testing;

import io.balsa.internal.security.CertificateName;
import io.balsa.spi.ClientTransport;
import java.util.ArrayDeque;
import java.util.Deque;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** A client's end of a {@link MemoryNetwork}. Links at {@code poll}, as soon as the node is open. */
public final class MemoryClientTransport implements ClientTransport {
    private final MemoryNetwork network;
    private final Deque<Arrival> frames = new ArrayDeque<>();
    private @Nullable String address;
    private @Nullable MemoryTransport node;
    private @Nullable CertificateName certificate;
    private long link;
    private boolean closed;
    private boolean monitorsLink;
    private long framesSent;
    private int capacity = Integer.MAX_VALUE;
    private long delayNs;
    private long handshakeNs;
    private long dialedAtNs;
    private boolean reportsHandshake = true;
    private boolean isStuck;
    private boolean isSpare;
    private boolean isPortClosed;
    private NanoClock clock = () -> 0;

    private record Arrival(long atNs, UnsafeBuffer frame) {}

    MemoryClientTransport(MemoryNetwork network) {
        this.network = network;
    }

    @Override
    public void connect(String address) {
        unlink();
        this.address = address;
        dialedAtNs = clock.nanoTime();
        isStuck = false;
    }

    /** A node answers each attempt to connect at once, but needs so long to complete it. */
    public MemoryClientTransport withHandshake(long ns, NanoClock by) {
        handshakeNs = ns;
        clock = by;
        return this;
    }

    /** With false, the client sees no answer until the link is up, as if the node were distant. */
    public MemoryClientTransport reportingHandshake(boolean reports) {
        reportsHandshake = reports;
        return this;
    }

    @Override
    public boolean isHandshaking() {
        return reportsHandshake && handshakeNs > 0 && node == null && address != null && network.node(address) != null;
    }

    /** From now on, the node's machine seems to refuse datagrams, whether or not the node runs. */
    public void reportClosedPort() {
        isPortClosed = true;
    }

    @Override
    public boolean isPortClosed(long silentNs) {
        return isPortClosed;
    }

    @Override
    public void setSpare(boolean spare) {
        isSpare = spare;
    }

    public boolean isSpare() {
        return isSpare;
    }

    public boolean isClosed() {
        return closed;
    }

    /** The present link stays up, but delivers nothing more to the client. */
    public void getStuck() {
        isStuck = true;
    }

    /** Delivers what was held back since {@link #getStuck}. */
    public void resume() {
        isStuck = false;
    }

    @Override
    public boolean isConnected() {
        return node != null;
    }

    /** Lets an idle client rest, as over a real network. */
    public MemoryClientTransport monitored() {
        monitorsLink = true;
        return this;
    }

    @Override
    public boolean monitorsLink() {
        return monitorsLink;
    }

    /** The client gets each frame so long after the node has sent it. */
    public MemoryClientTransport delayed(long ns, NanoClock by) {
        delayNs = ns;
        clock = by;
        return this;
    }

    public long framesSent() {
        return framesSent;
    }

    /** Ends the present link. Later ones are authenticated with that certificate, or are plain text if it is null. */
    public void present(@Nullable CertificateName name) {
        unlink();
        address = null;
        certificate = name;
    }

    /** The present link goes on with that certificate. */
    public void upgrade(CertificateName name) {
        certificate = name;
    }

    /** Most frames that wait for the client; more are refused, as by back-pressure. */
    public void limitTo(int frames) {
        capacity = frames;
    }

    boolean takesFrame() {
        return frames.size() < capacity;
    }

    public boolean isLinkedTo(int nodeId) {
        return node != null && node.nodeId() == nodeId;
    }

    public boolean isQuiet() {
        return isStuck
                || frames.isEmpty()
                || clock.nanoTime() - frames.element().atNs() < 0;
    }

    @Override
    public int poll(FrameHandler handler, int limit) {
        if (node == null
                && address != null
                && !closed
                && (handshakeNs == 0 || clock.nanoTime() - dialedAtNs >= handshakeNs)) {
            node = network.node(address);
            if (node != null) {
                link = network.linked(this);
            }
        }
        int count = 0;
        while (count < limit && !isQuiet()) {
            UnsafeBuffer frame = frames.remove().frame();
            handler.onFrame(frame, 0, frame.capacity());
            count++;
        }
        return count;
    }

    @Override
    public boolean send(DirectBuffer frame, int offset, int length) {
        if (node == null) {
            return false;
        }
        framesSent++;
        node.receiveFromClient(link, certificate, MemoryNetwork.copy(frame, offset, length));
        return true;
    }

    @Override
    public int flush() {
        return 0;
    }

    @Override
    public int maxFrameLength() {
        return MemoryNetwork.MAX_FRAME_LENGTH;
    }

    @Override
    public void close() {
        closed = true;
        unlink();
    }

    void receive(byte[] frame) {
        frames.add(new Arrival(clock.nanoTime() + delayNs, new UnsafeBuffer(frame)));
    }

    void nodeClosed(int nodeId) {
        if (isLinkedTo(nodeId)) {
            network.unlinked(link);
            node = null;
            frames.clear();
        }
    }

    private void unlink() {
        MemoryTransport present = node;
        if (present != null) {
            present.clientGone(link);
            network.unlinked(link);
            node = null;
        }
        frames.clear();
    }
}
