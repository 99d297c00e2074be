package io.balsa.internal.client;

import io.balsa.api.OutcomeHandler;
import org.agrona.DirectBuffer;

/** A handler that also gets the term of a result. An implementation of the API that knows no terms calls the methods without one. */
public interface TermHandler extends OutcomeHandler {
    void onApplied(long correlationId, long index, long term, DirectBuffer result, int offset, int length);

    void onResultTooLong(long correlationId, long index, long term, long length);

    @Override
    default void onApplied(long correlationId, long index, DirectBuffer result, int offset, int length) {
        onApplied(correlationId, index, 0, result, offset, length);
    }

    @Override
    default void onResultTooLong(long correlationId, long index, long length) {
        onResultTooLong(correlationId, index, 0, length);
    }
}
