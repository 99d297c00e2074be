package io.balsa.internal.peer;

import io.balsa.internal.core.Raft;
import io.balsa.internal.wire.Envelope;
import io.balsa.internal.wire.FrameSink;
import io.balsa.spi.Transport;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;

/** The links to the other members, each created once. Loop thread. */
public final class Links {
    private final Int2ObjectHashMap<Link> members = new Int2ObjectHashMap<>();
    private final Envelope envelope;
    private final Transport transport;

    public Links(Raft raft, Transport transport) {
        this.envelope = raft.envelope();
        this.transport = transport;
    }

    public Link to(int memberId) {
        Link link = members.get(memberId);
        if (link == null) {
            link = new Link(memberId);
            members.put(memberId, link);
        }
        return link;
    }

    /** Sends frames to one member. */
    public final class Link implements FrameSink {
        private final int memberId;

        private Link(int memberId) {
            this.memberId = memberId;
        }

        /** Writes the envelope at the beginning of a frame for this member. */
        public void envelope(MutableDirectBuffer frame, int templateId, int blockLength) {
            envelope.write(frame, memberId, templateId, blockLength);
        }

        @Override
        public boolean send(DirectBuffer frame, int offset, int length) {
            return transport.send(memberId, frame, offset, length);
        }

        @Override
        public int maxFrameLength() {
            return transport.maxFrameLength();
        }

        public int maxReplicationFrameLength() {
            return transport.maxReplicationFrameLength();
        }
    }
}
