package io.balsa.internal.client.remote;

import io.balsa.internal.client.PendingCalls;
import org.jspecify.annotations.Nullable;

/** What a {@code RaftClient} needs of a running client, which has a loop of its own or is one group of a client of hosts. */
public interface ClientHandle extends AutoCloseable {
    /** Where callers place calls. */
    PendingCalls pendingCalls();

    /**
     * One turn of the loop.
     *
     * @throws IllegalStateException when the loop has a thread of its own
     * @throws RuntimeException what ended the loop; every call is completed by then
     */
    int poll();

    /** As {@link #poll()}; where there is nothing to do, waits up to {@code ns}, and up to a millisecond more, until there is. */
    int poll(long ns);

    /** Blocks until the client has stopped. @return the failure that stopped it, or null if it was closed */
    @Nullable
    Throwable awaitStop() throws InterruptedException;

    boolean isStopped();

    /** Takes no more calls, gives those in flight the close timeout to end, and completes the rest with what is known. Idempotent. */
    @Override
    void close();
}
