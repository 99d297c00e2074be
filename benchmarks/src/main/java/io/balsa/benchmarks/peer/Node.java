package io.balsa.benchmarks.peer;

/** One node of a cluster whose others run elsewhere. Any thread; {@link #close} once. */
public interface Node extends AutoCloseable {
    /** Whether it takes part: somebody leads that it knows. */
    boolean isReady();

    /** When it began to lead, by {@link System#nanoTime}; 0 while it does not. */
    long leaderSinceNs();

    /** Whether it ended its work by itself, as its makers mean it to, so that who runs it has to start it again. */
    default boolean hasEnded() {
        return false;
    }

    /** Tries to hand the lead to the node of that number, and waits until the attempt has succeeded or failed. */
    default void transferLeadership(int successor) {
        throw new UnsupportedOperationException("this peer cannot transfer its leadership");
    }

    /** Has it write its state, where it has snapshots. */
    default void takeSnapshot() {}

    /** See {@link Cluster#onWriteBack}. */
    default void onWriteBack() {}

    /** What it applied. */
    Tape tape();

    @Override
    void close();
}
