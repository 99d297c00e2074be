package io.balsa.typed;

import io.balsa.api.CommandFeed;
import io.balsa.typed.internal.binary.BinaryCodec;
import io.balsa.typed.internal.binary.Purpose;
import io.balsa.typed.internal.model.Container;
import io.balsa.typed.internal.model.DeclaredTypes;
import io.balsa.typed.internal.schema.Limits;
import java.util.List;
import java.util.Objects;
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

    /** The kinds of collections in the events. */
    private final List<Container> containers;

    private final boolean skipsUnknown;

    EventType(DualCodec<E> codec) {
        this(codec, false);
    }

    private EventType(DualCodec<E> codec, boolean skipsUnknown) {
        this.codec = codec;
        this.skipsUnknown = skipsUnknown;
        this.containers = !codec.isBuiltIn()
                ? List.of()
                : DeclaredTypes.of(codec.type, false).stream()
                        .map(type -> Container.of(type.raw()))
                        .filter(Objects::nonNull)
                        .distinct()
                        .toList();
        if (codec.hasBinary()) {
            this.binary = codec.binary();
        } else {
            this.binary = codec.isBuiltIn() ? new BinaryCodec<>(codec.type, Purpose.REPLY) : null;
        }
    }

    /** A copy whose {@link #decode} skips the components that only a later release knows. For a reader that does not need whole events. */
    public EventType<E> ignoringUnknownComponents() {
        return new EventType<>(codec, true);
    }

    /**
     * Decodes an event of the feed. It supplies the defaults of the components that an earlier release lacked. If a handler lets the exception
     * pass, the feed stays before that event.
     *
     * @throws IllegalArgumentException if the event has a kind or a component that only a later release knows, or the state machine could not
     *     encode it
     * @throws IllegalStateException if the handler that got the event has returned
     */
    public E decode(CommandFeed.Event event) {
        DirectBuffer bytes = event.buffer();
        try {
            return decode(bytes, event.offset(), event.length());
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
        if (codec.isBinary(bytes, offset, length)) {
            return skipsUnknown
                    ? codec.binary().decode(bytes, offset, length, Limits.STORED)
                    : codec.binary().decodeWhole(bytes, offset, length);
        }
        return !skipsUnknown && codec.other() instanceof ValidatingCodec<E> builtIn
                ? builtIn.decodeWhole(DualCodec.copy(bytes, offset, length))
                : codec.decodeWithoutSchema(bytes, offset, length);
    }

    /**
     * The codecs write some collections that they cannot read: those with a comparator, or with a null that their class or JSON cannot hold.
     * Only an event whose type allows such a collection is decoded to find out.
     *
     * @throws IllegalArgumentException if no reader could decode the event
     */
    void requireDecodable(DirectBuffer event) {
        boolean isBinary = codec.isBinary(event, 0, event.capacity());
        for (int i = 0; i < containers.size(); i++) {
            Container each = containers.get(i);
            if (each.kind().isSorted()
                    || each.isPersistent()
                    || each == Container.DEQUE
                    || (each.kind().isMap() && !isBinary)) {
                decode(event, 0, event.capacity());
                return;
            }
        }
    }
}
