package io.balsa.node;

/**
 * The state machine threw while it applied a command, or replayed the log with other results than before the node's restart. The node stops: a
 * replica never skips a command.
 */
public final class StateMachineException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final long index;

    public StateMachineException(long index, long term, Throwable cause) {
        super(
                "the state machine threw while it applied the command at index " + index + ", term " + term + ": "
                        + cause
                        + ". This node has stopped, because a replica that skips a command is no longer a replica."
                        + " Correct the state machine on every node, then start this one again: it applies the log"
                        + " from the beginning. To debug the command, or to restore the state before it, see"
                        + " docs/replay.md",
                cause);
        this.index = index;
    }

    /** @hidden Internal, not part of the API. */
    public StateMachineException(long index, String message) {
        super(message);
        this.index = index;
    }

    /** The log index at which it threw, or by which the replay differed. */
    public long index() {
        return index;
    }
}
