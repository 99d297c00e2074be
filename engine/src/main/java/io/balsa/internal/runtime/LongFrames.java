package io.balsa.internal.runtime;

import io.balsa.codec.AppendEntriesDecoder;
import io.balsa.codec.RepliesDecoder;
import io.balsa.codec.RequestsDecoder;
import io.balsa.codec.SnapshotChunkDecoder;
import io.balsa.internal.core.Raft;
import io.balsa.internal.wire.ReceivedFrame;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A link delivers in order, so on a slow one heartbeats and their replies wait behind long frames. This decides which long frames, whole or still
 * arriving, count in their place (Rule 31): those that only a leader sends to its follower, or a follower to its leader. Loop thread.
 */
public final class LongFrames {
    /** A whole frame that is shorter holds nothing up. */
    public static final int MIN_LENGTH = 1024;
    /**
     * A chunk does not say whether its sender still leads. A leader's next heartbeat is at most a piece of a snapshot away, or two where one was
     * asked for twice, and the window beyond that. More chunks than that do not count, so a former leader cannot delay an election for a whole transfer.
     */
    static final int MAX_CHUNK_BYTES = 512 * 1024;

    private final AppendEntriesDecoder append = new AppendEntriesDecoder();
    private final RepliesDecoder replies = new RepliesDecoder();
    private final Raft raft;
    private final @Nullable NodeSnapshots snapshots;
    private long chunkBytes;

    LongFrames(Raft raft, @Nullable NodeSnapshots snapshots) {
        this.snapshots = snapshots;
        this.raft = raft;
    }

    /** A whole frame of a member was admitted. */
    void onWhole(ReceivedFrame received, DirectBuffer frame, int length) {
        int template = received.template();
        if (template == AppendEntriesDecoder.TEMPLATE_ID) {
            if (chunkBytes != 0 && received.sender() == raft.leaderId()) {
                chunkBytes = 0;
            }
        } else if (length >= MIN_LENGTH) {
            onPart(received, frame);
            chunkBytes += template == SnapshotChunkDecoder.TEMPLATE_ID ? length : 0;
        }
    }

    /** More of a frame has arrived. Its envelope was admitted, and its fixed fields are there. */
    void onPart(ReceivedFrame received, DirectBuffer frame) {
        if (received.template() == RequestsDecoder.TEMPLATE_ID) {
            raft.onFollowerTraffic(received.sender());
        } else if (isFromALeader(received, frame)) {
            raft.onLeaderTraffic(received.sender());
        }
    }

    private boolean isFromALeader(ReceivedFrame received, DirectBuffer frame) {
        int body = received.bodyOffset();
        int block = received.blockLength();
        return switch (received.template()) {
            case AppendEntriesDecoder.TEMPLATE_ID ->
                append.wrap(frame, body, block, received.version()).term() == raft.term();
            case RepliesDecoder.TEMPLATE_ID ->
                replies.wrap(frame, body, block, received.version()).leaderId() == received.sender();
            case SnapshotChunkDecoder.TEMPLATE_ID ->
                chunkBytes < MAX_CHUNK_BYTES + (snapshots == null ? 0 : snapshots.mostBytesAhead());
            default -> false;
        };
    }
}
