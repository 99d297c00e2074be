package io.balsa.internal.eventloop;

import io.balsa.api.NodeStatus;
import io.balsa.internal.platform.Interrupts;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.agrona.concurrent.NanoClock;

/** Where any thread asks for the status, and the loop answers at the end of its turn. Nothing is made unless asked for. */
public final class StatusBoard {
    private static final long PAUSE_NS = 50_000;
    private static final long PATIENCE_NS = 1_000_000_000;

    private record Answer(long number, NodeStatus status) {}

    private final Supplier<NodeStatus> source;
    private final NanoClock clock;
    private final AtomicLong asked = new AtomicLong();
    private volatile Answer answer;
    private volatile boolean ended;

    /** @param source makes the status of the moment; called here, and by the loop afterwards */
    public StatusBoard(Supplier<NodeStatus> source, NanoClock clock) {
        this.source = source;
        this.clock = clock;
        this.answer = new Answer(0, source.get());
    }

    /** Answers if anybody asked since the last answer. Loop thread. */
    public void answer() {
        if (asked.get() != answer.number) {
            publish();
        }
    }

    /** Answers whether or not anybody asked. Loop thread. */
    public void publish() {
        // In this order: who asks while the status is made is told of a later one.
        long number = asked.get();
        answer = new Answer(number, source.get());
    }

    /** The loop turns no more: nobody waits for an answer from now on. Loop thread. */
    public void end() {
        try {
            publish();
        } finally {
            ended = true;
        }
    }

    /**
     * The status at some time between this call and its return. The last one known when the loop has ended, or after a
     * second, marked as stalled, when it does not turn. Any thread.
     */
    public NodeStatus ask(Wakeup wakeup) {
        // A thread that is interrupted does not park, and would keep the loop from its processor.
        return Interrupts.without(() -> awaitAnswer(wakeup));
    }

    private NodeStatus awaitAnswer(Wakeup wakeup) {
        long wanted = asked.incrementAndGet();
        wakeup.wake();
        long deadlineNs = clock.nanoTime() + PATIENCE_NS;
        while (answer.number < wanted && !ended && clock.nanoTime() - deadlineNs < 0) {
            LockSupport.parkNanos(this, PAUSE_NS);
        }
        Answer last = answer;
        return last.number < wanted && !ended ? last.status.asStalled() : last.status;
    }
}
