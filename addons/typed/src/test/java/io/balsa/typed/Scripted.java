package io.balsa.typed;

import io.balsa.api.Command;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A state machine whose state type and behaviour a test supplies. Its results reveal nothing about the state. */
class Scripted<S> extends TypedStateMachine<Scripted.Request, String, String, S> {
    enum Format {
        JSON,
        BINARY;

        Protocol<Request, String, String> protocol() {
            return this == JSON ? JSON_PROTOCOL : BINARY_PROTOCOL;
        }
    }

    sealed interface Request {}

    record Step(long number) implements Request {}

    record Share(Set<String> names) implements Request {
        Share {
            names = Set.copyOf(names);
        }
    }

    private static final Protocol<Request, String, String> JSON_PROTOCOL =
            Protocol.of(Request.class, String.class, String.class);
    private static final Protocol<Request, String, String> BINARY_PROTOCOL =
            Protocol.binary(Request.class, String.class, String.class);

    private transient BiFunction<S, Long, S> onStep = (before, _) -> before;
    private transient Function<S, @Nullable S> copy = _ -> null;

    Scripted(Format format, Class<S> type, S initial) {
        super(format.protocol(), type, initial);
        state = initial; // in place of its copy, so that a test without a node can change the object that it passed
    }

    Scripted<S> onStep(BiFunction<S, Long, S> next) {
        onStep = next;
        return this;
    }

    Scripted<S> copying(Function<S, @Nullable S> copier) {
        copy = copier;
        return this;
    }

    @Override
    protected String apply(Request request, Command entry) {
        switch (request) {
            case Step(long number) -> state = onStep.apply(state, number);
            case Share(Set<String> names) -> names.forEach(name -> state = onStep.apply(state, (long) name.hashCode()));
        }
        return "ok";
    }

    @Override
    protected String query(String query) {
        return "ok";
    }

    @Override
    protected @Nullable S copyForSnapshot() {
        return copy.apply(state);
    }
}
