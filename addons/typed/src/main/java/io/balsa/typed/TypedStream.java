package io.balsa.typed;

import io.balsa.api.CommandStream;

/**
 * A {@link CommandStream} with the types of a {@link Protocol}. Create one with {@link TypedClient#newStream}. Thread safe.
 *
 * <p>Two more events break a typed stream:
 *
 * <ul>
 *   <li>A command cannot be encoded. Its call throws, earlier commands go on, and no later one is applied.
 *   <li>A command is {@linkplain TypedOutcome.Rejected rejected}. The stream breaks before that outcome is delivered. No later command is
 *       applied, even if it was already sent.
 * </ul>
 *
 * @param <C> commands
 * @param <Q> queries
 * @param <R> replies
 */
public final class TypedStream<C, Q, R> extends TypedClient<C, Q, R> {
    private final CommandStream stream;

    TypedStream(Protocol<C, Q, R> protocol, CommandStream stream) {
        super(protocol, stream);
        this.stream = stream;
    }

    /** See {@link CommandStream#isBroken}. */
    public boolean isBroken() {
        return stream.isBroken();
    }

    /** See {@link CommandStream#fail}. */
    public void fail() {
        stream.fail();
    }

    /** See {@link CommandStream#resume}. */
    public void resume() {
        stream.resume();
    }
}
