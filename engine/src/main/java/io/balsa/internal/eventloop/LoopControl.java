package io.balsa.internal.eventloop;

/** What other threads can do to a running loop. Any thread. */
public interface LoopControl extends Wakeup {
    /** Stops the loop: calls in flight may still end, within the close timeout. Does not wait. */
    void stop();

    /** Whether the present thread is the loop's own. */
    boolean isOnLoop();

    @Override
    default void checkMayWait() {
        if (isOnLoop()) {
            throw new IllegalStateException(
                    "a state machine or an outcome handler runs on the loop, and what it calls here would wait for the"
                            + " loop, forever: use a form of the call that does not wait, or another thread");
        }
    }
}
