package io.balsa.api;

import java.util.List;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** Implements {@link MessageListener#all}. A message allocates nothing, because ordered delivery calls it on the event loop. */
final class JoinedListeners implements MessageListener {
    private final MessageListener[] listeners;

    JoinedListeners(MessageListener[] listeners) {
        this.listeners = List.of(listeners).toArray(MessageListener[]::new); // a copy, without nulls
    }

    @Override
    public void onMessage(long index, DirectBuffer message, int offset, int length) {
        forEach(listener -> listener.onMessage(index, message, offset, length));
    }

    @Override
    public void onMessage(long number, long index, DirectBuffer message, int offset, int length) {
        RuntimeException failure = null;
        for (MessageListener listener : listeners) {
            try {
                listener.onMessage(number, index, message, offset, length);
            } catch (RuntimeException e) {
                failure = join(failure, e);
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    @Override
    public void onMissed() {
        forEach(MessageListener::onMissed);
    }

    @Override
    public void onEvicted() {
        forEach(MessageListener::onEvicted);
    }

    private void forEach(Consumer<MessageListener> call) {
        RuntimeException failure = null;
        for (MessageListener listener : listeners) {
            try {
                call.accept(listener);
            } catch (RuntimeException e) {
                failure = join(failure, e);
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    private static RuntimeException join(@Nullable RuntimeException first, RuntimeException next) {
        if (first == null || first.equals(next)) {
            return next;
        }
        first.addSuppressed(next);
        return first;
    }
}
