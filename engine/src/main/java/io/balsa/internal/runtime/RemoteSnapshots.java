package io.balsa.internal.runtime;

import io.balsa.codec.TakeSnapshotDecoder;
import io.balsa.internal.request.LoopContext;
import io.balsa.internal.wire.ReceivedFrame;
import io.balsa.internal.wire.StatusFrames;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.jspecify.annotations.Nullable;

/** Answers {@code TakeSnapshot}, which a client repeats until the snapshot is durable or has failed. Requests are rare, so they allocate. Loop thread. */
final class RemoteSnapshots {
    /** Bounds the callers that wait, too. */
    private static final int MOST_REMEMBERED = 16;

    private final Map<Long, CompletableFuture<Long>> byRequestId = new HashMap<>();
    private final TakeSnapshotDecoder request = new TakeSnapshotDecoder();
    private final LoopContext context;
    private final @Nullable NodeSnapshots snapshots;

    RemoteSnapshots(LoopContext context, @Nullable NodeSnapshots snapshots) {
        this.context = context;
        this.snapshots = snapshots;
    }

    void onRequest(long link, ReceivedFrame received, DirectBuffer bytes) {
        request.wrap(bytes, received.bodyOffset(), received.blockLength(), received.version());
        ExpandableArrayBuffer frame = new ExpandableArrayBuffer();
        int length = StatusFrames.writeReply(frame, context.raft().envelope(), request.nonce(), answer(link));
        context.transport().reply(link, frame, 0, length);
    }

    private Map<String, ?> answer(long link) {
        String refusal = context.authorizer().refusalOfOperator(link);
        if (refusal != null) {
            return failure(refusal);
        }
        if (snapshots == null) {
            return failure("the journal keeps no snapshots");
        }
        CompletableFuture<Long> taken = byRequestId.get(request.requestId());
        if (taken == null) {
            if (!makeRoom()) {
                return Map.of(StatusFrames.SNAPSHOT_TAKEN, "");
            }
            taken = snapshots.requests.add();
            byRequestId.put(request.requestId(), taken);
        }
        if (taken.isCompletedExceptionally()) {
            Throwable cause = taken.exceptionNow();
            return failure(cause.getMessage() == null ? cause.toString() : cause.getMessage());
        }
        return Map.of(StatusFrames.SNAPSHOT_TAKEN, taken.isDone() ? taken.resultNow() : "");
    }

    /** A client whose finished request is forgotten gets another snapshot. */
    private boolean makeRoom() {
        if (byRequestId.size() >= MOST_REMEMBERED) {
            byRequestId.values().removeIf(CompletableFuture::isDone);
        }
        return byRequestId.size() < MOST_REMEMBERED;
    }

    private static Map<String, String> failure(String reason) {
        return Map.of(StatusFrames.SNAPSHOT_FAILURE, reason);
    }
}
