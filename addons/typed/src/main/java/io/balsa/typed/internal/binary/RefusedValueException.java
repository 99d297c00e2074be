package io.balsa.typed.internal.binary;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The constructor of a record has refused a value of a stored state. */
final class RefusedValueException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;
    private static final int MAX_KEY_LENGTH = 200;

    private RefusedValueException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    /** Returns the failure itself unless it comes from that constructor. A handler around each call of it would slow down every read. */
    static RuntimeException ifOfConstructor(Class<?> type, RuntimeException failure) {
        boolean isOfConstructor = Arrays.stream(failure.getStackTrace())
                .anyMatch(frame -> frame.getClassName().equals(type.getName())
                        && frame.getMethodName().equals("<init>"));
        return isOfConstructor
                ? new RefusedValueException(
                        "the constructor of " + type.getSimpleName() + " refuses a value of the state (" + failure
                                + "). It must accept all that is stored: see docs/develop/releasing.md#changing-types",
                        failure)
                : failure;
    }

    /** Reads the value of a row or of a map's entry, and adds its key to a refusal. */
    static @Nullable Object readRow(@Nullable Object key, Coder values, Input in) {
        try {
            return values.readNullable(in);
        } catch (RefusedValueException e) {
            String text = String.valueOf(key);
            String shown = text.length() > MAX_KEY_LENGTH ? text.substring(0, MAX_KEY_LENGTH) + "..." : text;
            throw new RefusedValueException("in the row with the key " + shown + ", " + e.getMessage(), e.getCause());
        }
    }
}
