package io.balsa.internal.peer;

import io.balsa.core.Raft;
import io.balsa.spi.Transport;
import org.agrona.collections.Int2ObjectHashMap;

/** The ways to members, each made once. Loop thread. */
public final class Links {
    private final Int2ObjectHashMap<NodeLink> members = new Int2ObjectHashMap<>();
    private final Raft raft;
    private final Transport transport;

    public Links(Raft raft, Transport transport) {
        this.raft = raft;
        this.transport = transport;
    }

    /** The way to a member. */
    public NodeLink to(int memberId) {
        NodeLink link = members.get(memberId);
        if (link == null) {
            link = NodeLink.toMember(raft, transport, memberId);
            members.put(memberId, link);
        }
        return link;
    }

    /** The way to a client; a new one each time. */
    public NodeLink toClient(long clientLink) {
        return NodeLink.toClient(raft, transport, clientLink);
    }
}
