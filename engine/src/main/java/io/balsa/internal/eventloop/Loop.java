package io.balsa.internal.eventloop;

import io.balsa.spi.Arrivals;

/** What a {@link LoopRunner}, a {@link LoopThread} or a {@link PolledLoop} turns. All methods are called by its thread, unless they say otherwise. */
public interface Loop {
    /**
     * One turn. An interrupted thread, or one that user code interrupts meanwhile, is interrupted afterwards, and nothing below
     * sees it.
     *
     * @return how much there was to do; 0 when nothing
     * @throws RuntimeException what ends the loop
     */
    int turn();

    /** Whether nobody waits for anything any more. */
    boolean isQuiet();

    /** Whether somebody may wait for the next turn; a balanced loop that says no sleeps at once. */
    default boolean isLively() {
        return true;
    }

    /** For how long after its last turn only an arrival or a wake-up can give it work; 0 if it does not know. */
    default long idleNs() {
        return 0;
    }

    /** How soon after its last turn it needs another, although nothing arrives; {@link Long#MAX_VALUE} unless milliseconds matter. */
    default long dueInNs() {
        return Long.MAX_VALUE;
    }

    /** Refuses later calls. A leader does so only after it has handed over. Any thread. */
    void refuseCalls();

    /** The loop was told to stop: it turns until it {@link #isQuiet}, for a limited time. */
    void onStopping();

    /** Code on the loop was blocked for so long. On its shard, before the turn goes on. */
    void onBlocked(long ns);

    /** Of a shard: whether the calling thread runs a turn that the shard waits for. Any thread. */
    default boolean isCurrent() {
        return false;
    }

    /** Where to wait for what others send. Any thread. */
    Arrivals arrivals();

    /**
     * The end: every open call is told what is known of it, and everything below is closed. Nothing is turned afterwards.
     *
     * @param inGoodOrder false after a failure: then nothing more is said to others
     */
    void finish(boolean inGoodOrder);
}
