package io.balsa.typed;

import io.balsa.internal.platform.FailureLog;
import io.balsa.typed.internal.binary.BinaryCodec;
import io.balsa.typed.internal.binary.EarlierEvent;
import io.balsa.typed.internal.schema.Limits;
import io.balsa.typed.internal.schema.OwnSchema;
import io.balsa.typed.internal.schema.Schema;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the events of one state machine as the schema in force has them. So replicas of two releases publish the same bytes, and so does a
 * later release that replays the log. Loop thread.
 */
final class EventEncoder<E> {
    private static final FailureLog LOG = new FailureLog("io.balsa.typed");
    private static final AtomicLong UNENCODABLE = new AtomicLong();
    private static final AtomicLong EARLY = new AtomicLong();
    private static final DirectBuffer EMPTY = new UnsafeBuffer(new byte[0]);

    private final EventType<E> type;
    private final CommandGate<?> gate;
    private final BinaryCodec<E>.@Nullable Encoder reused;

    EventEncoder(EventType<E> type, CommandGate<?> gate) {
        this.type = type;
        this.gate = gate;
        this.reused = type.binary == null ? null : type.binary.newEncoder();
    }

    boolean isOf(EventType<?> other) {
        return other.codec.type == type.codec.type;
    }

    /**
     * An event that a built-in codec cannot encode, or not decode again, becomes empty. No reader can decode that, so none misses it unawares.
     *
     * @return valid until the next call; null if the release in force does not have this kind of event
     */
    @Nullable
    DirectBuffer encode(Object value) {
        E event = type.codec.type.cast(value);
        if (gate.ownSchema() == null) {
            return new UnsafeBuffer(type.codec.encode(event));
        }
        try {
            DirectBuffer bytes = encodeAsInForce(event);
            if (bytes == null) {
                LOG.warn(
                        "an event is not published, because its type is newer than the schema in force at that"
                                + " index (see docs/develop/releasing.md#changing-types)",
                        EARLY.incrementAndGet());
            } else if (gate.emptiesUndecodableEvents()) {
                type.requireDecodable(bytes);
            }
            return bytes;
        } catch (IllegalArgumentException e) {
            LOG.failed("an event cannot be encoded, and fails its readers", UNENCODABLE.incrementAndGet(), e);
            return EMPTY;
        }
    }

    private @Nullable DirectBuffer encodeAsInForce(E event) {
        OwnSchema.Stored stored = gate.inForce();
        if (stored == null) {
            return gate.isRaisingVersion() ? encode(event, type.codec.writesBinary) : null;
        }
        Schema schema = stored.schema();
        // The members have the release whose version is raised, and its schema follows in the next entry.
        if (!stored.hasFewerEvents() || gate.isRaisingVersion()) {
            return encode(event, schema.writesBinary());
        }
        byte[] earlier = EarlierEvent.of(schema, encode(event, true));
        if (earlier == null) {
            return null;
        }
        // The new components come back with their defaults, which no format writes.
        E reduced =
                Objects.requireNonNull(type.binary).decode(new UnsafeBuffer(earlier), 0, earlier.length, Limits.STORED);
        return encode(reduced, schema.writesBinary());
    }

    private DirectBuffer encode(E event, boolean asBinary) {
        return asBinary
                ? Objects.requireNonNull(reused).encode(event)
                : new UnsafeBuffer(type.codec.other().encode(event));
    }
}
