package io.balsa.internal.peer;

import io.balsa.core.Raft;
import io.balsa.internal.wire.FrameSink;
import io.balsa.spi.Transport;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/** The way from this node to one member or client. Loop thread. */
public final class NodeLink implements FrameSink {
    private final Raft raft;
    private final Transport transport;
    private final int memberId;
    private final long clientLink;

    private NodeLink(Raft raft, Transport transport, int memberId, long clientLink) {
        this.raft = raft;
        this.transport = transport;
        this.memberId = memberId;
        this.clientLink = clientLink;
    }

    static NodeLink toMember(Raft raft, Transport transport, int memberId) {
        return new NodeLink(raft, transport, memberId, 0);
    }

    static NodeLink toClient(Raft raft, Transport transport, long clientLink) {
        return new NodeLink(raft, transport, 0, clientLink);
    }

    /** Writes the envelope at the beginning of a frame that goes this way. */
    public void envelope(MutableDirectBuffer frame, int templateId, int blockLength) {
        raft.envelope().write(frame, memberId, templateId, blockLength);
    }

    @Override
    public boolean send(DirectBuffer frame, int offset, int length) {
        return memberId == 0
                ? transport.reply(clientLink, frame, offset, length)
                : transport.send(memberId, frame, offset, length);
    }

    @Override
    public int maxFrameLength() {
        return transport.maxFrameLength();
    }

    /** Leader as known here; 0 for none. */
    public int leaderId() {
        return raft.leaderId();
    }
}
