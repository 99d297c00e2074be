package io.balsa.internal.client;

import io.balsa.api.OutcomeHandler;
import io.balsa.api.Reason;
import io.balsa.jvm.BoundedBuffer;
import io.balsa.jvm.Interrupts;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Callers' outcome handlers as the loop calls them: each can read its own result and nothing beyond, an interrupt that it leaves
 * behind is put aside, and what it throws, an error too, is counted: it is one caller's, and the others wait for theirs. Only
 * when there is no memory left the loop ends. Loop thread.
 */
final class Callbacks {
    private final UnsafeBuffer payload = BoundedBuffer.make();
    private final CallEvents events;
    private final Completions completions;
    private final Interrupts interrupts;

    Callbacks(CallEvents events, Completions completions, Interrupts interrupts) {
        this.events = events;
        this.completions = completions;
        this.interrupts = interrupts;
    }

    void applied(OutcomeHandler handler, long correlationId, long index, DirectBuffer result, int offset, int length) {
        payload.wrap(result, offset, length);
        try {
            handler.onApplied(correlationId, index, payload, 0, length);
        } catch (Throwable e) {
            failed(e);
        } finally {
            interrupts.putAside();
        }
    }

    void notAppended(OutcomeHandler handler, long correlationId, Reason reason) {
        try {
            handler.onNotAppended(correlationId, reason);
        } catch (Throwable e) {
            failed(e);
        } finally {
            interrupts.putAside();
        }
    }

    void unknown(OutcomeHandler handler, long correlationId, Reason reason) {
        try {
            handler.onUnknown(correlationId, reason);
        } catch (Throwable e) {
            failed(e);
        } finally {
            interrupts.putAside();
        }
    }

    private void failed(Throwable e) {
        if (e instanceof OutOfMemoryError error) {
            completions.ranOutOfMemory(error);
        }
        events.onHandlerFailed(e);
    }
}
