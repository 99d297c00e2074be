package io.balsa.api;

/** Stops a node that was removed from its cluster. Its data directory is obsolete, and must not be used for another node. */
public final class RemovedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public RemovedException(String message) {
        // Where it was thrown says nothing: the message says everything.
        super(message, null, false, false);
    }
}
