package io.balsa.api;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/** The whole state of a {@link StateMachine} at one moment. Later commands do not change it. */
@FunctionalInterface
public interface StateSnapshot extends AutoCloseable {
    /**
     * Writes the state in the format that {@link StateMachine#restore} reads. Called once, on a thread that may block, while the state
     * machine continues to apply commands. An exception fails this snapshot but not the node, which takes another one later.
     *
     * @param out buffered; do not close it
     */
    void writeTo(OutputStream out) throws IOException;

    /**
     * Whether {@link #writeTo} reads mutable state. If so, the event loop writes the snapshot itself and handles nothing else meanwhile.
     * Use this only for a state that is written within a few milliseconds.
     */
    default boolean isWrittenByLoop() {
        return false;
    }

    /**
     * A way to write a snapshot of mutable state without blocking the event loop; null for none. A node prefers it to {@link #writeTo}. It
     * closes the snapshot unwritten if it cannot pause yet, and takes another one later.
     *
     * @hidden Internal, not part of the API.
     */
    default @Nullable Pausing pausing() {
        return null;
    }

    /**
     * Reads the live state on a thread that may block. Meanwhile the node applies, queries, hashes and replaces no state.
     *
     * @hidden Internal, not part of the API.
     */
    interface Pausing {
        /** @param resume ends the pause before this method returns, once it no longer reads the live state */
        void writeTo(OutputStream out, Runnable resume) throws IOException;
    }

    /**
     * What checks this snapshot after it is written, and before it replaces an older one or any of the log; null for no check.
     *
     * @hidden Internal, not part of the API.
     */
    default @Nullable Verifier verifier() {
        return null;
    }

    /**
     * Checks a written snapshot, on a thread that may block.
     *
     * @hidden Internal, not part of the API.
     */
    interface Verifier {
        /** Throws if these bytes would not restore the state. The snapshot is then discarded. */
        void verify(InputStream written) throws IOException;
    }

    /** Releases the resources of this snapshot. Called once after writing, whether or not that succeeded. */
    @Override
    default void close() {}
}
