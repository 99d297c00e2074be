package io.balsa.simulator.machine;

import io.balsa.api.Identity;
import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.internal.security.CertificateName;
import io.balsa.spi.Transport;
import io.balsa.spi.TransportHandler;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.TreeMap;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** A node's end of a {@link SimNetwork}, in one life of its process. */
public final class SimTransport implements Transport {
    /** Nobody listens at an address that begins so. Any other address leads to the member that has it. */
    public static final String NOWHERE = "nowhere:";

    /** More that was not taken yet is lost, as by a socket's buffer. */
    private static final int MOST_WAITING = 4096;

    private final SimNetwork network;
    private final int nodeId;
    private final Runnable wake;
    private final ArrayDeque<Message> inbox = new ArrayDeque<>();
    private final Int2ObjectHashMap<Link> peers = new Int2ObjectHashMap<>();
    private final ArrayDeque<Long> goneClients = new ArrayDeque<>();
    /** By sender. */
    private final Map<Integer, Part> parts = new TreeMap<>();

    private boolean isClosed;

    /** The beginning of a frame that is still arriving. */
    private record Part(int from, long clientLink, UnsafeBuffer bytes) {}

    /** {@code wake}: called when something arrived. */
    public SimTransport(SimNetwork network, int nodeId, Runnable wake) {
        this.network = network;
        this.nodeId = nodeId;
        this.wake = wake;
        network.attach(nodeId, this);
    }

    void receive(Message message) {
        if (inbox.size() == MOST_WAITING) {
            message.lose();
            network.retire(message);
        } else {
            inbox.add(message);
            wake.run();
        }
    }

    void receivePart(Message message, int length) {
        byte[] bytes = new byte[length];
        message.frame().getBytes(0, bytes);
        parts.put(message.from(), new Part(message.from(), message.clientLink(), new UnsafeBuffer(bytes)));
        wake.run();
    }

    @Override
    public void connect(Membership membership) {
        peers.clear();
        for (Member member : membership.all()) {
            if (member.id() != nodeId && !member.address().startsWith(NOWHERE)) {
                peers.put(member.id(), network.link(nodeId, member.id()));
            }
        }
    }

    @Override
    public int poll(TransportHandler handler, int limit) {
        int count = 0;
        while (count < limit && !inbox.isEmpty()) {
            Message message = inbox.remove();
            network.taken(message);
            if (message.clientLink() == 0) {
                handler.onPeerFrame(message.frame(), 0, message.length());
            } else if (network.client(message.clientLink(), nodeId) != null) {
                handler.onClientFrame(message.clientLink(), message.frame(), 0, message.length());
            }
            count++;
        }
        if (!parts.isEmpty()) {
            reportParts(handler);
        }
        while (!goneClients.isEmpty()) {
            handler.onClientGone(goneClients.remove());
        }
        return count;
    }

    private void reportParts(TransportHandler handler) {
        for (Part part : parts.values()) {
            if (part.clientLink() == 0) {
                network.onPartTaken(part.from(), nodeId);
                handler.onPeerProgress(part.bytes(), 0, part.bytes().capacity());
            } else if (network.client(part.clientLink(), nodeId) != null) {
                handler.onClientProgress(part.clientLink());
            }
        }
        parts.clear();
    }

    void clientGone(long clientLink) {
        goneClients.add(clientLink);
        wake.run();
    }

    @Override
    public boolean send(int to, DirectBuffer frame, int offset, int length) {
        return send(to, frame, offset, length, frame, 0, 0);
    }

    @Override
    public boolean send(
            int to,
            DirectBuffer head,
            int headOffset,
            int headLength,
            DirectBuffer body,
            int bodyOffset,
            int bodyLength) {
        if (headLength + bodyLength > SimNetwork.MAX_FRAME_LENGTH) {
            throw new IllegalArgumentException(
                    "a frame of " + (headLength + bodyLength) + " bytes is longer than " + SimNetwork.MAX_FRAME_LENGTH);
        }
        Link link = isClosed ? null : peers.get(to);
        Message message = link == null ? null : network.begin(link);
        if (link == null || message == null) {
            return false;
        }
        message.put(head, headOffset, headLength);
        message.put(body, bodyOffset, bodyLength);
        network.leave(message, link);
        return true;
    }

    @Override
    public boolean reply(long clientLink, DirectBuffer frame, int offset, int length) {
        SimClientTransport client = isClosed ? null : network.client(clientLink, nodeId);
        Link link = client == null ? null : network.link(nodeId, client.id());
        Message message = link == null ? null : network.begin(link);
        if (link == null || message == null) {
            return false;
        }
        message.clientLink(clientLink);
        message.put(frame, offset, length);
        network.leave(message, link);
        return true;
    }

    @Override
    public boolean isPortClosed(int to, long silentNs) {
        return peers.containsKey(to) && network.isPortClosed(nodeId, to);
    }

    @Override
    public void disconnect(long clientLink) {
        if (network.client(clientLink, nodeId) != null) {
            network.unlinkClient(clientLink, false);
        }
    }

    @Override
    public @Nullable Identity identityOf(long clientLink) {
        CertificateName certificate = certificateOf(clientLink);
        return certificate == null ? null : certificate.identity();
    }

    @Override
    public int memberOf(long clientLink) {
        return certificateOf(clientLink) instanceof CertificateName.Member member ? member.id() : 0;
    }

    private @Nullable CertificateName certificateOf(long clientLink) {
        SimClientTransport client = network.client(clientLink, nodeId);
        return client == null ? null : client.linkedAs();
    }

    @Override
    public boolean offersTls() {
        return network.tls().isOfferedBy(nodeId);
    }

    @Override
    public boolean requiresTls() {
        return network.tls().isRequired();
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
        if (isClosed) {
            return;
        }
        isClosed = true;
        network.attach(nodeId, null);
        for (@Nullable Message message = inbox.poll(); message != null; message = inbox.poll()) {
            message.lose();
            network.retire(message);
        }
    }
}
