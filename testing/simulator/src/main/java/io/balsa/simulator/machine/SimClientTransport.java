package io.balsa.simulator.machine;

import io.balsa.internal.security.CertificateName;
import io.balsa.spi.ClientTransport;
import java.util.ArrayDeque;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A remote client's end of a {@link SimNetwork}. A link comes up once the node is there and can be reached both ways, and is
 * lost at once when the node dies; when it is merely cut, nobody notices. In a run with {@link SimPorts hints}, only a hint or a timeout
 * reveals the death, as on a real network.
 */
public final class SimClientTransport implements ClientTransport {
    private static final long NO_LINK = 0;
    private static final int NOBODY = 0;

    private final SimNetwork network;
    private final int id;
    private final Runnable wake;
    private final HeardHistories heard;
    private final ArrayDeque<Message> inbox = new ArrayDeque<>();
    private int node = NOBODY;
    private long clientLink = NO_LINK;
    private @Nullable CertificateName certificate;
    /** Of the present link; null for plain text. */
    private @Nullable CertificateName linkedAs;

    private long lostAtNs = Long.MAX_VALUE;
    private boolean hasPart;
    private boolean isClosed;

    /**
     * @param id   negative: how links name this end
     * @param wake called when something arrived
     */
    public SimClientTransport(SimNetwork network, int id, Runnable wake, HeardHistories heard) {
        this.heard = heard;
        this.network = network;
        this.id = id;
        this.wake = wake;
    }

    /** Address of a node, as configurations have it. */
    public static String addressOf(int nodeId) {
        return "node" + nodeId + ":1";
    }

    /** The node at that address; 0 for none. */
    public static int nodeAt(String address) {
        if (address.isEmpty() || address.startsWith(SimTransport.NOWHERE)) {
            return NOBODY;
        }
        String prefix = address.startsWith("node") ? "node" : "host-";
        return Integer.parseInt(address.substring(prefix.length(), address.lastIndexOf(':')));
    }

    boolean isClosed() {
        return isClosed;
    }

    int id() {
        return id;
    }

    /** That it is linked or connecting to; 0 for none. */
    public int node() {
        return node;
    }

    /** Ends the present link. Later ones use this certificate with nodes that offer TLS. */
    public void present(CertificateName name) {
        certificate = name;
        unlink();
    }

    /** The certificate of the present link; null for plain text. */
    public @Nullable CertificateName linkedAs() {
        return linkedAs;
    }

    @Override
    public void connect(String address) {
        unlink();
        node = nodeAt(address);
    }

    @Override
    public boolean isConnected() {
        return clientLink != NO_LINK;
    }

    @Override
    public boolean isPortClosed(long silentNs) {
        return node != NOBODY && network.isPortClosed(id, node);
    }

    @Override
    public int poll(FrameHandler handler, int limit) {
        if (network.nowNs() >= lostAtNs) {
            lose();
        }
        if (clientLink == NO_LINK && node != NOBODY && !isClosed) {
            clientLink = network.linkClient(this);
            linkedAs = network.tls().isOfferedBy(node) ? certificate : null;
        }
        int count = 0;
        while (count < limit && !inbox.isEmpty()) {
            Message message = inbox.remove();
            network.taken(message);
            heard.onTaken(message.history, message.frame(), message.length(), network.nowNs());
            handler.onFrame(message.frame(), 0, message.length());
            count++;
        }
        if (hasPart) {
            hasPart = false;
            handler.onProgress();
        }
        return count;
    }

    @Override
    public boolean send(DirectBuffer frame, int offset, int length) {
        Link link = network.link(id, node);
        Message message = clientLink == NO_LINK ? null : network.begin(link);
        if (message == null) {
            return false;
        }
        message.clientLink(clientLink);
        message.put(frame, offset, length);
        network.leave(message, link);
        return true;
    }

    /** Whether frames have arrived that no poll has taken. */
    public boolean hasWaiting() {
        return !inbox.isEmpty();
    }

    void receive(Message message) {
        inbox.add(message);
        wake.run();
    }

    void receivePart() {
        hasPart = true;
        wake.run();
    }

    /** The node has died, and the link seems to be up until then. */
    void loseAt(long atNs) {
        lostAtNs = atNs;
    }

    /** The link is no more. */
    void lose() {
        lostAtNs = Long.MAX_VALUE;
        hasPart = false;
        clientLink = NO_LINK;
        node = NOBODY;
        for (@Nullable Message message = inbox.poll(); message != null; message = inbox.poll()) {
            message.lose();
            network.retire(message);
        }
        wake.run();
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
        isClosed = true;
        unlink();
    }

    private void unlink() {
        if (clientLink != NO_LINK) {
            network.unlinkClient(clientLink, true);
        }
        lose();
    }
}
