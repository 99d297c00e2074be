package io.balsa.benchmarks.peer.balsa;

import io.balsa.benchmarks.peer.Replies;
import io.balsa.benchmarks.peer.Session;
import io.balsa.typed.TypedClient;
import io.balsa.typed.TypedOutcome;
import java.nio.ByteOrder;
import java.util.function.Function;
import org.agrona.DirectBuffer;

/** Submits each command as a record, with a future for its outcome. */
record TypedSession<C>(
        TypedClient<C, ?, Long> client, Function<DirectBuffer, C> toRecord, Runnable end, Replies replies)
        implements Session {
    @Override
    public boolean offer(DirectBuffer command, int length) {
        long token = command.getLong(0, ByteOrder.LITTLE_ENDIAN);
        var _ = client.submit(toRecord.apply(command)).whenComplete((outcome, failure) -> {
            if (!(outcome instanceof TypedOutcome.Applied<Long> applied)) {
                replies.onFailure("command " + token + " failed: " + (failure == null ? outcome : failure));
            } else if (applied.result() == token) {
                replies.onReply(token);
            } else {
                replies.onWrongAnswer("command " + token + " was answered with " + applied.result());
            }
        });
        return true;
    }

    @Override
    public void poll() {}

    @Override
    public boolean bringsAnswers() {
        return true;
    }

    @Override
    public void close() {
        end.run();
    }
}
