package io.balsa.internal.client.remote;

import io.balsa.internal.client.PendingCalls;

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

    /** Takes no more calls, gives those in flight the close timeout to end, and completes the rest with what is known. Idempotent. */
    @Override
    void close();
}
