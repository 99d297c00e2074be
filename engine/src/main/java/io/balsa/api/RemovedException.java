package io.balsa.api;

/**
 * Stops a node that was removed from its cluster, or whose history a recovery has replaced. Its data directory must not be used for another node.
 * After a recovery it may hold the only copy of lost commands, so do not delete it automatically.
 */
public final class RemovedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public RemovedException(String message) {
        // Where it was thrown says nothing: the message says everything.
        super(message, null, false, false);
    }
}
