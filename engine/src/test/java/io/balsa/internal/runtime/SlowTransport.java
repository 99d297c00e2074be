package io.balsa.internal.runtime;

import io.balsa.codec.SnapshotChunkDecoder;
import io.balsa.internal.wire.ReceivedFrame;
import io.balsa.spi.Transport;
import io.balsa.spi.TransportHandler;
import io.balsa.testing.ForwardingTransport;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.agrona.DirectBuffer;

/** A transport whose incoming links are {@link SlowLink}s. */
public final class SlowTransport extends ForwardingTransport implements TransportHandler {
    static final int UNLIMITED = 1 << 28;

    public int bytesPerTurn = UNLIMITED;
    /** Of snapshot chunks that were sent to this node. */
    long chunkBytes;

    /** Every link that a client ever sent over. */
    final Set<Long> clientLinks = new TreeSet<>();

    private final Map<Integer, SlowLink> members = new TreeMap<>();
    private final Map<Long, SlowLink> clients = new TreeMap<>();
    private final ReceivedFrame received = new ReceivedFrame();

    public SlowTransport(Transport inner) {
        super(inner);
    }

    @Override
    public int poll(TransportHandler handler, int limit) {
        int work = inner.poll(this, limit);
        members.values().forEach(link -> link.turn(bytesPerTurn, handler::onPeerFrame, handler::onPeerProgress));
        clients.forEach((id, link) -> link.turn(
                bytesPerTurn,
                (frame, offset, length) -> handler.onClientFrame(id, frame, offset, length),
                (_, _, _) -> handler.onClientProgress(id)));
        return work;
    }

    @Override
    public void onPeerFrame(DirectBuffer frame, int offset, int length) {
        received.wrap(frame, offset, length);
        chunkBytes += received.template() == SnapshotChunkDecoder.TEMPLATE_ID ? length : 0;
        members.computeIfAbsent(received.sender(), _ -> new SlowLink()).add(frame, offset, length);
    }

    @Override
    public void onClientFrame(long clientLink, DirectBuffer frame, int offset, int length) {
        clientLinks.add(clientLink);
        clients.computeIfAbsent(clientLink, _ -> new SlowLink()).add(frame, offset, length);
    }

    @Override
    public void onClientGone(long clientLink) {
        clients.remove(clientLink);
    }
}
