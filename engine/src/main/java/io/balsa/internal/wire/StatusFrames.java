package io.balsa.internal.wire;

import io.balsa.codec.MessageHeaderDecoder;
import io.balsa.codec.ResolveDisputeEncoder;
import io.balsa.codec.StatusReplyDecoder;
import io.balsa.codec.StatusReplyEncoder;
import io.balsa.codec.StatusRequestDecoder;
import io.balsa.codec.StatusRequestEncoder;
import io.balsa.codec.TakeSnapshotEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and validates {@code StatusRequest} and {@code StatusReply}. A request is for whichever node is at the address, so that an operator
 * need not know the cluster's name. A reply carries named values, so that a release can add some without a new schema version.
 */
public final class StatusFrames {
    public static final int REQUEST_LENGTH = Envelope.LENGTH + StatusRequestEncoder.BLOCK_LENGTH;

    /** The name of the value that is {@link #NODE} or {@link #HOST}. */
    public static final String KIND = "kind";

    public static final String NODE = "node";
    public static final String HOST = "host";

    /** The name of the only value in a reply to a client that may not ask. */
    public static final String REFUSED = "status_refused";

    /** In a reply to {@code TakeSnapshot}: the index of the snapshot, once it is durable. Empty while it is written. */
    public static final String SNAPSHOT_TAKEN = "snapshot_taken";

    /** In such a reply: why there will be no snapshot. */
    public static final String SNAPSHOT_FAILURE = "snapshot_failure";

    public static final int TAKE_SNAPSHOT_LENGTH = Envelope.LENGTH + TakeSnapshotEncoder.BLOCK_LENGTH;

    public static final int RESOLVE_DISPUTE_LENGTH = Envelope.LENGTH + ResolveDisputeEncoder.BLOCK_LENGTH;

    /** In a status: the member whose state an operator has chosen, while this one does not have it yet. */
    public static final String AWAITS_STATE_OF = "awaits_state_of";

    /** The ids of the members that get no snapshot from this one until it has a witness, as text. Absent if there are none. */
    public static final String AWAITING_WITNESS = "awaiting_witness";

    /** The ids of the founders that an empty node waits for, as text. Absent if it does not wait. */
    public static final String AWAITS_FOUNDERS = "awaits_founders";

    /** The node's history, as {@code Timeline} encodes it. */
    public static final String HISTORY = "history";

    /** Another history of the cluster that the node has heard of lately, from which node, and how many milliseconds ago. */
    public static final String OTHER_HISTORY = "other_history";

    public static final String OTHER_HISTORY_NODE = "other_history_node";
    public static final String OTHER_HISTORY_AGE = "other_history_age_ms";

    /** The {@link #KIND} of a host's reply about one of its replicas. */
    public static final String REPLICA = "replica";

    private StatusFrames() {}

    /** Whether a client's frame is a valid request. Called for every frame, and allocates only for those of this template. */
    public static boolean isRequest(DirectBuffer frame, int offset, int length) {
        int templateAt = offset + MessageHeaderDecoder.templateIdEncodingOffset();
        if (length < REQUEST_LENGTH
                || frame.getShort(templateAt, MessageHeaderDecoder.BYTE_ORDER) != StatusRequestDecoder.TEMPLATE_ID) {
            return false;
        }
        ReceivedFrame header = new ReceivedFrame();
        return header.wrap(frame, offset, length)
                && header.isOfSchema()
                && header.sender() == 0
                && header.blockLength() >= StatusRequestDecoder.BLOCK_LENGTH;
    }

    /** The group that a frame which passed {@link #isRequest} asks about; 0 for none. */
    public static int groupOf(DirectBuffer request, int offset) {
        return request.getInt(
                offset + Envelope.LENGTH + StatusRequestDecoder.groupIdEncodingOffset(),
                StatusRequestDecoder.BYTE_ORDER);
    }

    /** The nonce of a frame that passed {@link #isRequest}. */
    public static long nonceOf(DirectBuffer request, int offset) {
        return request.getLong(
                offset + Envelope.LENGTH + StatusRequestDecoder.nonceEncodingOffset(), StatusRequestDecoder.BYTE_ORDER);
    }

    /** Writes {@link #REQUEST_LENGTH} bytes at the beginning of the frame. */
    public static void writeRequest(MutableDirectBuffer frame, Envelope envelope, long nonce) {
        writeRequest(frame, envelope, nonce, 0);
    }

    /** As {@link #writeRequest(MutableDirectBuffer, Envelope, long)}, about a host's replica of one group. */
    public static void writeRequest(MutableDirectBuffer frame, Envelope envelope, long nonce, int groupId) {
        envelope.write(frame, 0, StatusRequestEncoder.TEMPLATE_ID, StatusRequestEncoder.BLOCK_LENGTH);
        new StatusRequestEncoder().wrap(frame, Envelope.LENGTH).nonce(nonce).groupId(groupId);
    }

    /** Writes {@link #TAKE_SNAPSHOT_LENGTH} bytes at the beginning of the frame. The envelope must name the cluster and the group. */
    public static void writeTakeSnapshot(MutableDirectBuffer frame, Envelope envelope, long nonce, long requestId) {
        envelope.write(frame, 0, TakeSnapshotEncoder.TEMPLATE_ID, TakeSnapshotEncoder.BLOCK_LENGTH);
        new TakeSnapshotEncoder().wrap(frame, Envelope.LENGTH).nonce(nonce).requestId(requestId);
    }

    /** As {@link #writeTakeSnapshot}, with {@link #RESOLVE_DISPUTE_LENGTH} bytes. */
    public static void writeResolveDispute(MutableDirectBuffer frame, Envelope envelope, long nonce, long token) {
        envelope.write(frame, 0, ResolveDisputeEncoder.TEMPLATE_ID, ResolveDisputeEncoder.BLOCK_LENGTH);
        new ResolveDisputeEncoder().wrap(frame, Envelope.LENGTH).nonce(nonce).token(token);
    }

    /** @return the length of the frame */
    public static int writeReply(MutableDirectBuffer frame, Envelope envelope, long nonce, Map<String, ?> values) {
        StringBuilder lines = new StringBuilder();
        for (Map.Entry<String, ?> value : values.entrySet()) {
            String text = String.valueOf(value.getValue()).replace('\r', ' ').replace('\n', ' ');
            lines.append(value.getKey()).append(':').append(text).append("\r\n");
        }
        byte[] bytes = lines.toString().getBytes(StandardCharsets.UTF_8);
        envelope.write(frame, 0, StatusReplyEncoder.TEMPLATE_ID, StatusReplyEncoder.BLOCK_LENGTH);
        return new StatusReplyEncoder()
                .wrap(frame, Envelope.LENGTH)
                .nonce(nonce)
                .putValues(bytes, 0, bytes.length)
                .limit();
    }

    /** The {@code name:value} lines of a reply; null if the frame is no valid reply to that request. */
    public static @Nullable String readReply(DirectBuffer frame, int offset, int length, long nonce) {
        ReceivedFrame header = new ReceivedFrame();
        if (!header.wrap(frame, offset, length)
                || !header.isOfSchema()
                || header.template() != StatusReplyDecoder.TEMPLATE_ID
                || header.blockLength() < StatusReplyDecoder.BLOCK_LENGTH) {
            return null;
        }
        int room = length - Envelope.LENGTH - header.blockLength() - StatusReplyDecoder.valuesHeaderLength();
        StatusReplyDecoder reply =
                new StatusReplyDecoder().wrap(frame, header.bodyOffset(), header.blockLength(), header.version());
        if (room < 0 || reply.nonce() != nonce || reply.valuesLength() < 0 || reply.valuesLength() > room) {
            return null;
        }
        byte[] bytes = new byte[reply.valuesLength()];
        reply.getValues(bytes, 0, bytes.length);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    /** The values in {@code name:value} lines. */
    public static Map<String, String> parse(String info) {
        Map<String, String> fields = new HashMap<>();
        for (String line : info.split("\r\n")) {
            int colon = line.indexOf(':');
            if (colon > 0 && !line.startsWith("#")) {
                fields.put(line.substring(0, colon), line.substring(colon + 1));
            }
        }
        return Map.copyOf(fields);
    }
}
