package io.balsa.api;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Space for one command in the next outgoing batch, reserved by {@link StateMachineCalls#tryClaim}. Write the command into
 * {@link #buffer()}, then call {@link #commit()} or {@link #abort()} promptly: an open claim holds up later calls of the same node or
 * client, at most until its timeout.
 *
 * <p>Reuse one instance, on one thread at a time. {@link #close()} aborts a claim that is still open.
 */
public final class CommandClaim implements AutoCloseable {
    private final UnsafeBuffer buffer = new UnsafeBuffer(0, 0);
    private @Nullable Owner owner;
    private int offset;

    /**
     * Holds the claimed bytes. For implementations of {@link ReplicatedStateMachine}.
     *
     * @hidden Internal, not part of the API.
     */
    @FunctionalInterface
    public interface Owner {
        /** The claim of the bytes at that offset was committed or aborted. Called once. */
        void onClaimEnded(int offset, boolean isCommitted);
    }

    /**
     * Opens the claim. For implementations of {@link ReplicatedStateMachine}.
     *
     * @throws IllegalStateException when it is open already
     * @hidden Internal, not part of the API.
     */
    public void open(DirectBuffer bytes, int offset, int length, Owner owner) {
        requireClosed();
        buffer.wrap(bytes, offset, length);
        this.offset = offset;
        this.owner = owner;
    }

    /**
     * @throws IllegalStateException when the claim is open
     * @hidden Internal, not part of the API.
     */
    public void requireClosed() {
        if (owner != null) {
            throw new IllegalStateException("this claim is still open: commit or abort it before you claim again");
        }
    }

    /** Exactly the claimed bytes, from offset 0. They are not zeroed: write all of them. Empty while the claim is not open. */
    public MutableDirectBuffer buffer() {
        return buffer;
    }

    /** Submits the command. Its handler is called once, as for {@code submit}. */
    public void commit() {
        end(true);
    }

    /** Releases the space. The handler is not called, unless the timeout has passed or the node or client was closed. */
    public void abort() {
        end(false);
    }

    @Override
    public void close() {
        if (owner != null) {
            abort();
        }
    }

    private void end(boolean isCommitted) {
        Owner ended = owner;
        if (ended == null) {
            throw new IllegalStateException(
                    "this claim is not open: tryClaim must have returned true, and only one commit or abort follows"
                            + " it");
        }
        owner = null;
        buffer.wrap(0, 0);
        ended.onClaimEnded(offset, isCommitted);
    }
}
