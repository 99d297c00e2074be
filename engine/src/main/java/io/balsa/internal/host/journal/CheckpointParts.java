package io.balsa.internal.host.journal;

import org.agrona.ExpandableArrayBuffer;
import org.jspecify.annotations.Nullable;

/** Joins the parts of a checkpoint, which are adjacent. A purge may have removed the first ones, and a crash the last ones. */
final class CheckpointParts {
    private final ExpandableArrayBuffer parts = new ExpandableArrayBuffer();
    private int length;
    private long block;

    /** Returns the state if this part completes it. */
    @Nullable
    GroupState add(Records record) {
        if (record.value() == 0) {
            length = 0;
            block = record.block();
        } else if (record.value() != length) {
            return null;
        }
        parts.putBytes(length, record.buffer(), record.bodyOffset(), record.bodyLength());
        length += record.bodyLength();
        if (length != record.extra()) {
            return null;
        }
        GroupState state = GroupState.decode(parts.byteArray(), length);
        state.onCheckpoint(block, length);
        return state;
    }

    /** Blocks are lost, so the next part may belong to another checkpoint. */
    void discard() {
        length = 0;
    }
}
