package io.balsa.simulator;

/** A node stopped because of a bug in the engine, which no injected fault excuses. The message has the seed. */
public final class BrokenNodeException extends RuntimeException {
    private static final long serialVersionUID = 1;

    BrokenNodeException(String message, Throwable cause) {
        super(message, cause);
    }
}
