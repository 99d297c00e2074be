package io.balsa.benchmarks.peer.balsa;

import io.balsa.benchmarks.peer.Replies;
import io.balsa.benchmarks.peer.Session;
import io.balsa.typed.TypedClient;
import io.balsa.typed.TypedHandler;
import io.balsa.typed.TypedOutcome;
import java.nio.ByteOrder;
import java.util.function.Function;
import org.agrona.DirectBuffer;

/** Submits each command as a record, with a callback or a future for its outcome. */
record TypedSession<C>(
        TypedClient<C, ?, Long> client,
        Function<DirectBuffer, C> toRecord,
        boolean usesFutures,
        Runnable end,
        Replies replies)
        implements Session, TypedHandler<Long> {
    @Override
    public boolean offer(DirectBuffer command, int length) {
        long token = command.getLong(0, ByteOrder.LITTLE_ENDIAN);
        if (!usesFutures) {
            return client.submit(toRecord.apply(command), token, this);
        }
        var _ = client.submit(toRecord.apply(command)).whenComplete((outcome, failure) -> {
            if (failure == null) {
                onOutcome(token, outcome);
            } else {
                replies.onFailure("command " + token + " failed: " + failure);
            }
        });
        return true;
    }

    @Override
    public void onOutcome(long token, TypedOutcome<Long> outcome) {
        if (!(outcome instanceof TypedOutcome.Applied<Long> applied)) {
            replies.onFailure("command " + token + " failed: " + outcome);
        } else if (applied.result() == token) {
            replies.onReply(token);
        } else {
            replies.onWrongAnswer("command " + token + " was answered with " + applied.result());
        }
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
