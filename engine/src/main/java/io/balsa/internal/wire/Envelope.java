package io.balsa.internal.wire;

import io.balsa.codec.MessageHeaderEncoder;
import io.balsa.internal.membership.History;
import io.balsa.internal.membership.KnownIncarnations;
import io.balsa.internal.membership.OwnIncarnation;
import io.balsa.spi.NodeIdentity;
import org.agrona.MutableDirectBuffer;

/**
 * Writes the template {@code messageHeader} that begins every frame this node sends, and knows in which life each peer was
 * last heard. Loop thread only.
 */
public final class Envelope {
    /** Bytes before the body of a frame. */
    public static final int LENGTH = MessageHeaderEncoder.ENCODED_LENGTH;

    /** The lowest wire version of a member, host or client that this release talks to: that of 0.10.0. */
    public static final int OLDEST_VERSION = 19;

    /**
     * Who has more to send than this many bytes makes another frame. It is what one long datagram carries: it spreads the
     * envelope over a hundred usual commands, is not put together from pieces at the other end, which can begin with it while
     * the next is on its way, and leaves in one piece where buffers are short.
     */
    public static final int USUAL_FRAME_LENGTH = 31 * 1024;

    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final String clusterName;
    private final long clusterId;
    private final int groupId;
    private final int nodeId;
    private final OwnIncarnation own;
    private final KnownIncarnations lives;
    private final History history;

    /** Of a client, or a node that remembers nothing. {@code incarnation}: the life of its data directory. */
    public Envelope(NodeIdentity identity, long incarnation) {
        this(identity, new OwnIncarnation(identity.nodeId(), incarnation), new KnownIncarnations());
    }

    public Envelope(NodeIdentity identity, OwnIncarnation own, KnownIncarnations lives) {
        this(identity, own, lives, new History());
    }

    public Envelope(NodeIdentity identity, OwnIncarnation own, KnownIncarnations lives, History history) {
        this.history = history;
        this.clusterName = identity.clusterName();
        this.clusterId = identity.clusterId();
        this.groupId = identity.groupId();
        this.nodeId = identity.nodeId();
        this.own = own;
        this.lives = lives;
    }

    public String clusterName() {
        return clusterName;
    }

    public long clusterId() {
        return clusterId;
    }

    public int groupId() {
        return groupId;
    }

    public int nodeId() {
        return nodeId;
    }

    public long incarnation() {
        return own.number();
    }

    /** Who this node is to the others. */
    public OwnIncarnation own() {
        return own;
    }

    /** Who the others are. */
    public KnownIncarnations lives() {
        return lives;
    }

    /** Where this node's log comes from. */
    public History history() {
        return history;
    }

    /** Highest life of a peer's data directory heard of; 0 for none. */
    public long incarnationOf(int peer) {
        return lives.of(peer);
    }

    /** Notes the life in which an admitted frame was sent. It never falls. */
    public void learn(int peer, long peerIncarnation) {
        lives.judge(peer, peerIncarnation, 0);
    }

    /** Writes the header of a frame to a member, or to a client (receiver 0), at the beginning of {@code frame}; and the field {@code history}, where the template has it. */
    public void write(MutableDirectBuffer frame, int receiver, int templateId, int blockLength) {
        header.wrap(frame, 0)
                .blockLength(blockLength)
                .templateId(templateId)
                .schemaId(MessageHeaderEncoder.SCHEMA_ID)
                .version(MessageHeaderEncoder.SCHEMA_VERSION)
                .clusterId(clusterId)
                .groupId(groupId)
                .sender(nodeId)
                .receiver(receiver)
                .reserved(own.origin())
                .senderIncarnation(own.number())
                .receiverIncarnation(receiver == 0 ? 0 : lives.addressOf(receiver));
        int historyAt = ReceivedFrame.historyOffset(templateId);
        if (historyAt != ReceivedFrame.NO_HISTORY && historyAt < blockLength) {
            frame.putLong(LENGTH + historyAt, history.id(), MessageHeaderEncoder.BYTE_ORDER);
        }
    }
}
