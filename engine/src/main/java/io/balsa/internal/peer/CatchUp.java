package io.balsa.internal.peer;

import io.balsa.api.RaftListener;

/**
 * Tells when the state machine falls far behind what is committed, and when it has caught up: a replay after a start, or what a
 * node missed while it was away. Far is more than a second's worth, however many entries that is. Loop thread.
 */
public final class CatchUp {
    private static final long PATIENCE_NS = 1_000_000_000;

    private final RaftListener listener;
    private long targetIndex;
    private long targetAtNs;
    private boolean isBehind;

    public CatchUp(RaftListener listener) {
        this.listener = listener;
    }

    public boolean isBehind() {
        return isBehind;
    }

    /** Once a turn. {@code committedIndex}: as the leader tells it. */
    public void look(long appliedIndex, long committedIndex, long nowNs) {
        boolean isLate = nowNs - targetAtNs >= PATIENCE_NS;
        if (appliedIndex >= targetIndex) {
            if (isBehind && !isLate) {
                isBehind = false;
                listener.onCaughtUp(appliedIndex);
            }
            targetIndex = committedIndex;
            targetAtNs = nowNs;
        } else if (isLate && !isBehind) {
            isBehind = true;
            listener.onCatchingUp(appliedIndex, committedIndex);
        }
    }
}
