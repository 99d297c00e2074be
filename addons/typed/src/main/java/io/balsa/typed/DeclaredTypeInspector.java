package io.balsa.typed;

import io.balsa.api.StateMachineSchema;
import io.balsa.api.TypeInspector;
import io.balsa.typed.internal.state.Aliases;
import io.balsa.typed.internal.state.Part;
import java.util.function.Supplier;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Prints the calls of a {@link TypedStateMachine} as their types, and inspects its present state. */
record DeclaredTypeInspector(
        Protocol<?, ?, ?> protocol, @Nullable StateMachineSchema schema, DualCodec<?> stateCodec, Object state)
        implements TypeInspector {
    @Override
    public @Nullable String printCommand(byte[] command) {
        return print(() -> protocol.decodeCommand(new UnsafeBuffer(command), 0, command.length));
    }

    @Override
    public @Nullable String printQuery(byte[] query) {
        return print(() -> protocol.decodeQuery(new UnsafeBuffer(query), 0, query.length));
    }

    @Override
    public @Nullable String printResult(byte[] result) {
        return print(() -> {
            TypedOutcome<?> outcome = protocol.decodeResult(0, 0, result);
            return outcome instanceof TypedOutcome.Rejected<?> rejected
                    ? "a rejection (" + rejected.message() + ")"
                    : outcome.result();
        });
    }

    @Override
    public @Nullable String printMessage(byte[] message) {
        return print(() -> protocol.decodeMessage(message));
    }

    @Override
    public @Nullable String printEvent(byte[] event) {
        EventType<?> type = protocol.events;
        return type == null ? null : print(() -> type.decode(event));
    }

    private static @Nullable String print(Supplier<@Nullable Object> decoding) {
        try {
            return ValueText.of(decoding.get());
        } catch (RuntimeException ofOtherTypes) {
            return null;
        }
    }

    @Override
    public @Nullable String findConflictWith(String writer) {
        try {
            if (schema != null) {
                schema.checkSnapshot(writer, false);
            }
            return null;
        } catch (IllegalStateException conflict) {
            return conflict.getMessage();
        }
    }

    @Override
    public @Nullable String findAliasedPart() {
        return stateCodec.isBuiltIn() ? Aliases.find(Part.of(stateCodec.type), state) : null;
    }
}
