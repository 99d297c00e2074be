package io.balsa.internal.statemachine;

import io.balsa.api.Command;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.agrona.DirectBuffer;

/** Answers each command with its own bytes, and lists the commands. */
final class Echo implements StateMachine {
    final List<String> applied = new ArrayList<>();
    /** Runs within each command, before its bytes are written. */
    BiConsumer<Command, ResultWriter> hook = (command, result) -> {};

    @Override
    public void apply(Command command, ResultWriter result) {
        hook.accept(command, result);
        applied.add(command.buffer().getStringWithoutLengthUtf8(command.offset(), command.length()));
        result.putBytes(command.buffer(), command.offset(), command.length());
    }

    @Override
    public void query(DirectBuffer query, int offset, int length, ResultWriter result) {}

    @Override
    public StateSnapshot snapshot() {
        return out -> {};
    }

    @Override
    public Runnable restore(InputStream state) throws IOException {
        state.readAllBytes();
        return applied::clear;
    }
}
