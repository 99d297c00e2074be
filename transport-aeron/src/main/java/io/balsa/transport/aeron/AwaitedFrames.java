package io.balsa.transport.aeron;

import io.balsa.codec.AppendEntriesDecoder;
import io.balsa.codec.AppendReplyDecoder;
import io.balsa.codec.CampaignNowDecoder;
import io.balsa.codec.ClusterReplyDecoder;
import io.balsa.codec.ClusterRequestDecoder;
import io.balsa.codec.FeedPageDecoder;
import io.balsa.codec.MessageHeaderDecoder;
import io.balsa.codec.MessagesDecoder;
import io.balsa.codec.ReadIndexReplyDecoder;
import io.balsa.codec.ReadIndexRequestDecoder;
import io.balsa.codec.RepliesDecoder;
import io.balsa.codec.RequestsDecoder;
import io.balsa.codec.SnapshotChunkDecoder;
import io.balsa.codec.SnapshotRequestDecoder;
import io.balsa.codec.VoteReplyDecoder;
import io.balsa.codec.VoteRequestDecoder;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;

/**
 * Picks the frames of one stream for which a call, an election or a snapshot transfer waits. Only they get a {@link TailProbe}, so the heartbeats
 * and reports of an idle cluster cause no further datagrams. A wrong choice costs a probe or a slower repair, and never a frame.
 */
final class AwaitedFrames {
    private static final int BODY = MessageHeaderDecoder.ENCODED_LENGTH;

    // Where the fields that are read here end. A frame may leave out later ones.
    private static final int APPEND_END = BODY + AppendEntriesDecoder.entryCountEncodingOffset() + Integer.BYTES;
    private static final int REPLY_END = BODY + AppendReplyDecoder.matchIndexEncodingOffset() + Long.BYTES;

    // Sums of fields that only rise. A Raft heartbeat and its reply repeat them.
    private long appended;
    private long acknowledged;

    boolean isAwaited(DirectBuffer frame, int offset, int length) {
        if (length < BODY) {
            return false;
        }
        int template =
                frame.getShort(offset + MessageHeaderDecoder.templateIdEncodingOffset(), ByteOrder.LITTLE_ENDIAN);
        return switch (template) {
            case AppendEntriesDecoder.TEMPLATE_ID -> length >= APPEND_END && isNewAppend(frame, offset + BODY);
            case AppendReplyDecoder.TEMPLATE_ID -> length >= REPLY_END && isNewReply(frame, offset + BODY);
            // Both begin with the correlation id. It is 0 when idle members ask each other for a sign of life.
            case ReadIndexRequestDecoder.TEMPLATE_ID, ReadIndexReplyDecoder.TEMPLATE_ID ->
                length >= BODY + Long.BYTES && frame.getLong(offset + BODY) != 0;
            case RequestsDecoder.TEMPLATE_ID,
                    RepliesDecoder.TEMPLATE_ID,
                    MessagesDecoder.TEMPLATE_ID,
                    FeedPageDecoder.TEMPLATE_ID,
                    ClusterRequestDecoder.TEMPLATE_ID,
                    ClusterReplyDecoder.TEMPLATE_ID,
                    VoteRequestDecoder.TEMPLATE_ID,
                    VoteReplyDecoder.TEMPLATE_ID,
                    CampaignNowDecoder.TEMPLATE_ID,
                    SnapshotRequestDecoder.TEMPLATE_ID,
                    SnapshotChunkDecoder.TEMPLATE_ID -> true;
            default -> false;
        };
    }

    private boolean isNewAppend(DirectBuffer frame, int body) {
        long before = appended;
        appended = frame.getLong(body + AppendEntriesDecoder.leaderCommitEncodingOffset(), ByteOrder.LITTLE_ENDIAN)
                + frame.getLong(body + AppendEntriesDecoder.readRoundEncodingOffset(), ByteOrder.LITTLE_ENDIAN);
        return appended != before || frame.getInt(body + AppendEntriesDecoder.entryCountEncodingOffset()) != 0;
    }

    private boolean isNewReply(DirectBuffer frame, int body) {
        long before = acknowledged;
        // The groups of a host share a stream, and may be at the same index.
        long group = frame.getInt(body - BODY + MessageHeaderDecoder.groupIdEncodingOffset(), ByteOrder.LITTLE_ENDIAN);
        acknowledged = (group << Integer.SIZE)
                + frame.getLong(body + AppendReplyDecoder.matchIndexEncodingOffset(), ByteOrder.LITTLE_ENDIAN)
                + frame.getLong(body + AppendReplyDecoder.readRoundEncodingOffset(), ByteOrder.LITTLE_ENDIAN);
        return acknowledged != before;
    }
}
