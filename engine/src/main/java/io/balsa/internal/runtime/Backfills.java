package io.balsa.internal.runtime;

import io.balsa.codec.BackfillReplyDecoder;
import io.balsa.codec.BackfillRequestDecoder;
import io.balsa.internal.core.Raft;
import io.balsa.internal.membership.HistoryId;
import io.balsa.internal.membership.MembershipCodec;
import io.balsa.internal.request.LoopContext;
import io.balsa.internal.snapshot.Backfill;
import io.balsa.internal.wire.ReceivedFrame;
import io.balsa.spi.SnapshotHead;
import java.util.function.BooleanSupplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Runs this node's {@link Backfill}, and answers those of other members. Loop thread. */
final class Backfills {
    private final LoopContext context;
    private final Applier applier;
    private final LogRetention retention;
    /** Null unless the log is being filled up to the restored snapshot. */
    private @Nullable Backfill backfill;

    private BooleanSupplier isCopyingEvents = () -> false;

    Backfills(LoopContext context, Applier applier, LogRetention retention) {
        this.context = context;
        this.applier = applier;
        this.retention = retention;
    }

    /** A member that does not vote yet copies the log only after the events, so that it replaces no other before it has both. */
    void awaitEvents(BooleanSupplier isCopying) {
        isCopyingEvents = isCopying;
    }

    private boolean mustWait() {
        SnapshotHead target = context.raft().backfillTarget();
        int self = context.raft().envelope().nodeId();
        return target != null
                && isCopyingEvents.getAsBoolean()
                && MembershipCodec.decode(new UnsafeBuffer(target.configuration()), 0).voters().stream()
                        .noneMatch(voter -> voter.id() == self);
    }

    void poll(long nowNs) {
        Raft raft = context.raft();
        SnapshotHead target = raft.backfillTarget();
        if (backfill == null && target != null) {
            backfill = new Backfill(raft, context.links(), context.raftConfig(), target);
        }
        if (backfill != null && !backfill.poll(nowNs)) {
            backfill = null;
        }
    }

    /** A {@code BackfillRequest} or a {@code BackfillReply} (Rule 56). Both are rare, and so may allocate. */
    void onFrame(ReceivedFrame received, DirectBuffer frame) {
        Raft raft = context.raft();
        int body = received.bodyOffset();
        int block = received.blockLength();
        int version = received.version();
        if (received.template() == BackfillRequestDecoder.TEMPLATE_ID && context.isLeader()) {
            long index = new BackfillRequestDecoder()
                    .wrap(frame, body, block, version)
                    .snapshotIndex();
            // A new leader may not have applied the entry that opened a cursor yet.
            long heldFrom = applier.appliedIndex() < index ? raft.firstIndex() : retention.heldFrom();
            Backfill.reply(raft, context.links().to(received.sender()), index, heldFrom);
        } else if (received.template() == BackfillReplyDecoder.TEMPLATE_ID
                && backfill != null
                && !mustWait()
                && !HistoryId.differ(raft.envelope().history().id(), received.history())) {
            backfill.onReply(received.sender(), new BackfillReplyDecoder().wrap(frame, body, block, version));
        }
    }

    boolean isIdle() {
        return backfill == null;
    }
}
