package io.balsa.internal.peer;

import io.balsa.api.RaftListener;

/** Tells the listener when the state machine falls far behind what is committed, and when it has caught up. Loop thread. */
public final class CatchUp {
    private final RaftListener listener;
    private boolean wasBehind;

    public CatchUp(RaftListener listener) {
        this.listener = listener;
    }

    /** Once a turn. {@code committedIndex}: as the leader tells it. */
    public void look(boolean isBehind, long appliedIndex, long committedIndex) {
        if (isBehind && !wasBehind) {
            listener.onCatchingUp(appliedIndex, committedIndex);
        } else if (wasBehind && !isBehind) {
            listener.onCaughtUp(appliedIndex);
        }
        wasBehind = isBehind;
    }
}
