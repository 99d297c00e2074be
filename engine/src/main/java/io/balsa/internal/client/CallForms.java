package io.balsa.internal.client;

import io.balsa.api.Outcome;
import io.balsa.api.OutcomeHandler;
import java.util.concurrent.CompletableFuture;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;

/** The three forms of a call, to a node and to a client; see {@code RaftNode}. Any thread. */
public final class CallForms {
    /** A call for a command that takes effect once, however often it is sent. */
    public static final int SUBMIT = Ingress.SUBMIT;
    /** A call for a linearizable query. */
    public static final int QUERY = Ingress.QUERY;
    /** A call about the cluster itself. */
    public static final int CLUSTER = Ingress.CLUSTER;
    /** A call for a command that is sent once, and that nothing is remembered of. */
    public static final int PLAIN = Ingress.PLAIN;
    /** A call for a query that an older state may answer: 8 bytes of an index and 8 of an age are before it. */
    public static final int READ = Ingress.READ;
    /** A call about the session of this process. */
    public static final int SESSION = Ingress.SESSION;

    /** So many calls of the engine itself find room at a time, whatever others call. */
    public static final int MOST_OWN = CallSlots.RESERVED;

    private final Ingress ingress;
    private final BlockingCalls blocking;
    private final Doubts doubts;

    CallForms(Ingress ingress, CallSlots slots, NanoClock clock, Doubts doubts) {
        this.ingress = ingress;
        this.doubts = doubts;
        this.blocking = new BlockingCalls(ingress, slots, clock, doubts);
    }

    /** The outcome as a future, with the patience of a call that does not name its own. */
    public CompletableFuture<Outcome> call(int kind, DirectBuffer payload, int offset, int length) {
        return call(kind, payload, offset, length, ingress.usualTimeoutNs());
    }

    /** The outcome as a future, completed off the loop. */
    public CompletableFuture<Outcome> call(int kind, DirectBuffer payload, int offset, int length, long timeoutNs) {
        return ingress.call(kind, payload, offset, length, timeoutNs);
    }

    /** The outcome by a handler, with the patience of a call that does not name its own. */
    public boolean call(
            int kind, DirectBuffer payload, int offset, int length, long correlationId, OutcomeHandler handler) {
        return call(kind, payload, offset, length, ingress.usualTimeoutNs(), correlationId, handler);
    }

    /** The outcome by a handler, called on the loop. @return false when there is no room: it will not be called */
    public boolean call(
            int kind,
            DirectBuffer payload,
            int offset,
            int length,
            long timeoutNs,
            long correlationId,
            OutcomeHandler handler) {
        return ingress.call(kind, payload, offset, length, timeoutNs, correlationId, handler);
    }

    /** The outcome by the waiting thread. */
    public Outcome callAndWait(int kind, DirectBuffer payload, int offset, int length, long timeoutNs) {
        return blocking.call(kind, payload, offset, length, timeoutNs);
    }

    /** What became of a command whose outcome was unknown. */
    public CompletableFuture<Outcome> whatBecameOf(Outcome.Unknown outcome, long timeoutNs) {
        CompletableFuture<Outcome> asked = doubts.ask(outcome, timeoutNs);
        if (asked.isDone()) {
            return asked;
        }
        // The JDK ends its timeouts on one thread for all, which what is chained to them must not hold up.
        CompletableFuture<Outcome> answer = ingress.newFuture();
        asked.thenAcceptAsync(answer::complete, Thread::startVirtualThread);
        return answer;
    }
}
