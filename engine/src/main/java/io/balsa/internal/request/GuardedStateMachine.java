package io.balsa.internal.request;

import io.balsa.api.Reason;
import io.balsa.internal.statemachine.ResultBuffer;
import io.balsa.internal.statemachine.Service;
import io.balsa.jvm.BoundedBuffer;
import io.balsa.jvm.Interrupts;
import io.balsa.jvm.ProcessErrors;
import io.balsa.node.Counter;
import io.balsa.node.LoopCounters;
import io.balsa.node.StateMachineException;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.TimeStamps;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The embedder's state machine as the loop calls it: it can read its command or query and nothing beyond, an interrupt that it
 * leaves behind is put aside, and what it throws ends the node or the query. Loop thread.
 */
public final class GuardedStateMachine {
    private final AppliedCommand command = new AppliedCommand();
    private final UnsafeBuffer payload = BoundedBuffer.make();
    private final Service service;
    private final LoopCounters counters;
    private final Interrupts interrupts;

    public GuardedStateMachine(Service service, LoopCounters counters, Interrupts interrupts) {
        this.service = service;
        this.counters = counters;
        this.interrupts = interrupts;
    }

    /**
     * The next entry is applied: timers fire that are due by its time, as far as the turn has time for them.
     *
     * @return whether all have fired; else the entry must wait, and this is called again in the next turn
     * @throws StateMachineException when one could not be: the node must not go on
     */
    public boolean reach(EntryFrame entry, TurnShare share) {
        long timeMs = TimeStamps.millis(entry.clusterTimeMs());
        if (service.nextTimerMs() > timeMs) {
            return true;
        }
        share.beginParts();
        try {
            boolean isFiring;
            do {
                isFiring = service.reachOne(entry.index(), timeMs);
            } while (isFiring && share.allowsAnother());
            return !isFiring;
        } catch (Exception | StackOverflowError | LinkageError e) {
            throw new StateMachineException(entry.index(), entry.term(), e);
        } finally {
            interrupts.putAside();
        }
    }

    /** As {@link Service#onRestored}. */
    public void onRestored(long stamp) {
        service.onRestored(stamp);
    }

    /** As {@link Service#isFiring}. */
    public boolean isFiring() {
        return service.isFiring();
    }

    /** As {@link Service#isDiscarded}. */
    public boolean isDiscarded() {
        return service.isDiscarded();
    }

    /** As {@link Service#isReadable}. */
    boolean isReadable() {
        return service.isReadable();
    }

    /**
     * Applies an entry.
     *
     * @return why the command in it was not applied; null when it was, or there is none
     * @throws StateMachineException when it could not be applied: the node must not go on
     */
    @Nullable
    public Reason apply(EntryFrame entry, ResultBuffer result) {
        try {
            return service.apply(entry, command.wrap(entry), result);
        } catch (Exception | StackOverflowError | LinkageError e) {
            throw new StateMachineException(entry.index(), entry.term(), e);
        } finally {
            interrupts.putAside();
        }
    }

    /** Index of the entry that applied the command: an earlier one where it came again. */
    public long appliedIndex() {
        return service.appliedIndex();
    }

    public long appliedTerm() {
        return service.appliedTerm();
    }

    /** A query changes nothing, so that one that fails is the asker's concern and not the node's. @return why it failed, or null */
    @Nullable
    Reason query(DirectBuffer query, int offset, int length, ResultBuffer result) {
        payload.wrap(query, offset, length);
        try {
            service.query(payload, 0, length, result);
            return null;
        } catch (ResultBuffer.ResultTooLongException e) {
            counters.add(Counter.QUERY_FAILURES, 1);
            return Reason.TOO_LARGE;
        } catch (Throwable e) {
            // Whoever asks goes on to the next node, which must not end of it too.
            ProcessErrors.rethrow(e);
            counters.queryFailed(e);
            return Reason.FAILED;
        } finally {
            interrupts.putAside();
        }
    }
}
