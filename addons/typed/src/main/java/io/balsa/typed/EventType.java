package io.balsa.typed;

import io.balsa.api.CommandFeed;
import io.balsa.typed.internal.binary.BinaryCodec;
import io.balsa.typed.internal.binary.Purpose;
import io.balsa.typed.internal.schema.Limits;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The type of a service's events, with which a state machine {@linkplain TypedStateMachine#publish publishes} them and a reader decodes them. Get
 * it from {@link Protocol#events}, and keep it in a constant. Thread safe.
 *
 * <pre>{@code
 * feed.topics("trades").pollTopics(event -> store(TRADES.decode(event)), timeout);
 * }</pre>
 *
 * @param <E> the events of all topics; a sealed interface if there are several kinds, or may be later
 */
public final class EventType<E> {
    final DualCodec<E> codec;
    /** Also for formats other than JSON, whose events pass through it during a release. Null for an application's own codec. */
    final @Nullable BinaryCodec<E> binary;

    EventType(DualCodec<E> codec) {
        this.codec = codec;
        if (codec.hasBinary()) {
            this.binary = codec.binary();
        } else {
            this.binary = codec.isBuiltIn() ? new BinaryCodec<>(codec.type, Purpose.REPLY) : null;
        }
    }

    /**
     * Decodes an event of the feed. It skips components that only a later release knows, and supplies the defaults of those that an earlier
     * one lacked. If a handler lets the exception pass, the feed stays before that event.
     *
     * @throws IllegalArgumentException if the event is of a kind that only a later release knows, or the state machine could not encode it
     */
    public E decode(CommandFeed.Event event) {
        try {
            return decode(event.buffer(), event.offset(), event.length());
        } catch (RuntimeException e) {
            throw new IllegalArgumentException(
                    "the event at index " + event.index() + " cannot be decoded as a " + codec.type.getSimpleName()
                            + ": " + DualCodec.describe(e),
                    e);
        }
    }

    /** As {@link #decode(CommandFeed.Event)}, for the bytes of an event. */
    public E decode(byte[] event) {
        return decode(new UnsafeBuffer(event), 0, event.length);
    }

    private E decode(DirectBuffer bytes, int offset, int length) {
        if (length == 0 && codec.isBuiltIn()) {
            throw new IllegalArgumentException("the state machine could not encode it; the nodes have logged why");
        }
        return codec.isBinary(bytes, offset, length)
                ? codec.binary().decode(bytes, offset, length, Limits.STORED)
                : codec.decodeWithoutSchema(bytes, offset, length);
    }
}
