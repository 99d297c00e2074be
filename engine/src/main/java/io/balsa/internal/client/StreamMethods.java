package io.balsa.internal.client;

import io.balsa.api.CommandStream;
import io.balsa.api.ReplicatedStateMachine;

/** Implements {@link CommandStream}. Thread safe. */
final class StreamMethods extends CallMethods implements CommandStream {
    private final CallStream stream;

    StreamMethods(CallForms forms, CallStream stream) {
        super(forms.in(stream));
        this.stream = stream;
    }

    @Override
    public boolean isBroken() {
        return stream.isBroken();
    }

    @Override
    public void fail() {
        stream.breakAfter(stream.segment());
    }

    @Override
    public void resume() {
        stream.resume();
    }

    @Override
    public boolean breakOnRejection() {
        stream.breakOnRejection();
        return true;
    }

    @Override
    public ReplicatedStateMachine withoutSession() {
        throw new UnsupportedOperationException(
                "a stream needs its session: call withoutSession() on the node or client");
    }
}
