package io.balsa.transport.aeron;

import io.balsa.codec.AppendEntriesDecoder;
import io.balsa.codec.MessageHeaderDecoder;
import io.balsa.codec.RepairReplyDecoder;
import io.balsa.codec.RepliesDecoder;
import io.balsa.codec.RequestsDecoder;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;

/**
 * The longest frame of a stream. Between members, entries, forwarded calls and their results may be as long as any configuration allows: the
 * sender's limits may be higher than the receiver's, and the log may hold entries from before both were lowered. A client likewise takes
 * any result that the node's limits allow, because it cannot tell which call a dropped frame has answered.
 *
 * @param configured {@code balsa.transport.links.max-frame-length}
 */
record FrameLimit(int configured, boolean isFromMember) {
    static final FrameLimit NO_FRAMES = new FrameLimit(0, false);

    /** So many bytes of a frame show its type. */
    static final int PREFIX_LENGTH = MessageHeaderDecoder.schemaIdEncodingOffset() + Short.BYTES;

    /** The upper end of the ranges of {@code max-command-length}, {@code max-result-length} and {@code max-append-bytes}. */
    private static final int MAX_PAYLOAD_LENGTH = 64 << 20;

    static int ofReplication(int configured) {
        return Math.max(configured, MAX_PAYLOAD_LENGTH + AeronConfig.FRAME_OVERHEAD);
    }

    /** The limit for the frame that begins with these bytes. */
    int of(DirectBuffer frame, int offset, int available) {
        if (!isFromMember
                || available < PREFIX_LENGTH
                || frame.getShort(offset + MessageHeaderDecoder.schemaIdEncodingOffset(), ByteOrder.LITTLE_ENDIAN)
                        != MessageHeaderDecoder.SCHEMA_ID) {
            return configured;
        }
        int template =
                frame.getShort(offset + MessageHeaderDecoder.templateIdEncodingOffset(), ByteOrder.LITTLE_ENDIAN);
        return switch (template) {
            case AppendEntriesDecoder.TEMPLATE_ID,
                    RepairReplyDecoder.TEMPLATE_ID,
                    RequestsDecoder.TEMPLATE_ID,
                    RepliesDecoder.TEMPLATE_ID -> ofReplication(configured);
            default -> configured;
        };
    }
}
