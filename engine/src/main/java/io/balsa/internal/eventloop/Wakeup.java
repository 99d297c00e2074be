package io.balsa.internal.eventloop;

/** Wakes the loop when it sleeps, and costs a caller next to nothing when it does not. Any thread. */
@FunctionalInterface
public interface Wakeup {
    void wake();

    /** Before anything that waits for the loop. @throws IllegalStateException where that would never end */
    default void checkMayWait() {}
}
