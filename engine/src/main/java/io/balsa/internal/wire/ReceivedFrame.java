package io.balsa.internal.wire;

import io.balsa.codec.AppendEntriesDecoder;
import io.balsa.codec.MessageHeaderDecoder;
import io.balsa.internal.membership.HistoryId;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A frame that came in, as far as its envelope and its lengths tell: looked at before anything of it is decoded. Frames may be
 * damaged, foreign or of another version. A flyweight; loop thread.
 */
public final class ReceivedFrame {
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private DirectBuffer buffer = new UnsafeBuffer(0, 0);
    private int offset;
    private int length;

    /** Whose words a frame is, and so which templates it can have. */
    public enum Speaker {
        /** A member, to another one. */
        MEMBER,
        /** A client, to a node. */
        CLIENT,
        /** A node, to a client. */
        NODE
    }

    /** Looks at the next frame. @return false when it is shorter than an envelope: then nothing here may be asked */
    public boolean wrap(DirectBuffer frame, int from, int bytes) {
        if (bytes < Envelope.LENGTH) {
            return false;
        }
        header.wrap(frame, from);
        buffer = frame;
        offset = from;
        length = bytes;
        return true;
    }

    /** Whether it has this schema, in any version that there is. */
    public boolean isOfSchema() {
        return header.schemaId() == MessageHeaderDecoder.SCHEMA_ID && header.version() >= 1;
    }

    /** Whether it comes from the cluster and group of this envelope. */
    public boolean isOfGroup(Envelope own) {
        return header.clusterId() == own.clusterId() && header.groupId() == own.groupId();
    }

    /** Whether that speaker says such things at all. */
    public boolean isSpokenBy(Speaker speaker) {
        return knownBlockLength(speaker) != FrameShape.NOT_SPOKEN;
    }

    /** Whether all that this version reads of it lies within what was received. */
    public boolean isWhole(Speaker speaker) {
        int block = header.blockLength();
        return hasWholeBlock(speaker)
                && FrameShape.fits(header.templateId(), buffer, bodyOffset() + block, offset + length);
    }

    /** As {@link #isWhole}, without what follows the fixed block. */
    public boolean hasWholeBlock(Speaker speaker) {
        int block = header.blockLength();
        int known = knownBlockLength(speaker);
        return known != FrameShape.NOT_SPOKEN && block >= known && block <= length - Envelope.LENGTH;
    }

    private int knownBlockLength(Speaker speaker) {
        int template = header.templateId();
        return switch (speaker) {
            case MEMBER -> FrameShape.ofMember(template, header.version());
            case CLIENT -> FrameShape.ofClient(template);
            case NODE -> FrameShape.toClient(template, header.version());
        };
    }

    public int template() {
        return header.templateId();
    }

    /** 0 for a client. */
    public int sender() {
        return header.sender();
    }

    /** 0 for a client, and for whatever node is there. */
    public int receiver() {
        return header.receiver();
    }

    public long clusterId() {
        return header.clusterId();
    }

    /** In which life of its data directory the sender speaks. */
    public long senderIncarnation() {
        return header.senderIncarnation();
    }

    /** Names the sender's data directory and process; 0 when it tells none. */
    public int senderOrigin() {
        return header.reserved();
    }

    /** Which life of the receiver's data directory is meant; 0 for any. */
    public long receiverIncarnation() {
        return header.receiverIncarnation();
    }

    /** The {@link HistoryId} of the sender; {@link HistoryId#UNKNOWN} when the frame has none, or is too short for it. */
    public long history() {
        int at = FrameShape.historyOffset(header.templateId());
        boolean isThere = at != FrameShape.NO_HISTORY
                && header.version() >= AppendEntriesDecoder.historySinceVersion()
                && at + Long.BYTES <= Math.min(header.blockLength(), length - Envelope.LENGTH);
        return isThere ? buffer.getLong(bodyOffset() + at, MessageHeaderDecoder.BYTE_ORDER) : HistoryId.UNKNOWN;
    }

    /** Where the fixed block begins. */
    public int bodyOffset() {
        return offset + Envelope.LENGTH;
    }

    /** Length of the fixed block, in bytes. */
    public int blockLength() {
        return header.blockLength();
    }

    /** Schema version of the sender. */
    public int version() {
        return header.version();
    }
}
