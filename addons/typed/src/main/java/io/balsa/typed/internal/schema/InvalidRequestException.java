package io.balsa.typed.internal.schema;

/** A failure to decode a command or query, with the innermost record or component in which it occurred. */
public final class InvalidRequestException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    private InvalidRequestException(String place, RuntimeException cause) {
        super(place + ": " + (cause.getMessage() == null ? cause : cause.getMessage()), cause);
    }

    /** Adds the place to a failure that has none yet. */
    public static InvalidRequestException at(String place, RuntimeException failure) {
        return failure instanceof InvalidRequestException located
                ? located
                : new InvalidRequestException(place, failure);
    }
}
