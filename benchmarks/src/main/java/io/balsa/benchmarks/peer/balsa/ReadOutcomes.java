package io.balsa.benchmarks.peer.balsa;

import io.balsa.api.OutcomeHandler;
import io.balsa.api.Reason;
import io.balsa.benchmarks.peer.Replies;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;

/** Passes on the outcomes of reads, whose result is the number of applied commands. */
record ReadOutcomes(Replies replies) implements OutcomeHandler {
    @Override
    public void onApplied(long correlationId, long index, DirectBuffer result, int offset, int length) {
        replies.onRead(correlationId, result.getLong(offset, ByteOrder.LITTLE_ENDIAN));
    }

    @Override
    public void onNotAppended(long correlationId, Reason reason) {
        replies.onRefused(correlationId, reason.name());
    }

    @Override
    public void onUnknown(long correlationId, Reason reason) {
        replies.onUnknown(correlationId, reason.name());
    }
}
