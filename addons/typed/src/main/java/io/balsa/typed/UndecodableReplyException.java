package io.balsa.typed;

import org.jspecify.annotations.Nullable;

/**
 * The command was applied, or the query answered, but this client cannot read the reply. <b>Do not submit the command again.</b> Usually
 * only a later release knows the reply's type. The cluster may also have failed to encode it, or it is not of the
 * {@linkplain io.balsa.api.Command.Returns declared type}.
 */
public final class UndecodableReplyException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    private final long index;

    UndecodableReplyException(long index, @Nullable String reason, @Nullable Throwable cause) {
        super("the call was applied at index " + index + ", but its result cannot be decoded: " + reason, cause);
        this.index = index;
    }

    /** As {@link TypedOutcome.Applied#index()}. */
    public long index() {
        return index;
    }
}
