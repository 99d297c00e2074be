package io.balsa.api;

/** Thrown when the result of an outcome that is not {@link Outcome.Applied} is read. {@link #outcome()} returns that outcome. */
public final class OutcomeException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final transient Outcome outcome;

    /** For a layer over the byte API that reads results itself. */
    public OutcomeException(Outcome outcome) {
        super(outcome.toString());
        this.outcome = outcome;
    }

    /** The outcome: {@link Outcome.NotAppended} or {@link Outcome.Unknown}. */
    public Outcome outcome() {
        return outcome;
    }
}
