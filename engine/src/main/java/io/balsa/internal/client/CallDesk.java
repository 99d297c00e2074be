package io.balsa.internal.client;

import io.balsa.api.Reason;
import io.balsa.config.LimitsConfig;
import io.balsa.jvm.Interrupts;
import io.balsa.loop.ClosingSteps;
import io.balsa.loop.Wakeup;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.MessageHandler;
import org.agrona.concurrent.NanoClock;

/**
 * The calls of one process, from the caller's bytes to the caller's outcome: callers place them in three forms, the loop of a
 * node or a client takes them, knows each by a token, and resolves each exactly once.
 */
public final class CallDesk {
    private static final int INITIAL_HELD_BYTES = 1 << 12;

    private final RecordQueue held;
    private final long mostHeldBytes;
    private final CallSlots slots;
    private final Completions completions;
    private final OpenCalls calls;
    private final Ingress ingress;
    private final CallForms forms;
    private final Interrupts interrupts = new Interrupts();
    // One object for all turns, so that taking allocates nothing.
    private final MessageHandler taking = this::onPlaced;
    private long nowNs;
    private Taker taker = (token, kind, payload, offset, length) -> {};

    /** Receives what callers have placed. The payload is valid only during the call. */
    @FunctionalInterface
    public interface Taker {
        void onCall(long token, int kind, DirectBuffer payload, int offset, int length);
    }

    /** @param chance any number; the tokens of two desks differ when theirs do */
    public CallDesk(LimitsConfig limits, NanoClock clock, int chance, CallEvents events) {
        slots = new CallSlots(limits.maxPendingCalls(), chance);
        completions = new Completions(slots);
        mostHeldBytes = (long) limits.submitRingBytes() + limits.backlogs().maxHeldBytes();
        held = new RecordQueue(INITIAL_HELD_BYTES, mostHeldBytes);
        calls = new OpenCalls(slots, completions, held, events, interrupts);
        ingress = new Ingress(limits, slots, completions, events, clock);
        forms = new CallForms(ingress, slots, clock, calls.doubts());
    }

    /** Of the thread that turns the loop, and runs the callers' handlers. */
    public Interrupts interrupts() {
        return interrupts;
    }

    /** What callers call. Any thread. */
    public CallForms forms() {
        return forms;
    }

    /** How a loop that sleeps is woken, and who tells outcomes. Before the first call. */
    public void connect(Wakeup wakeup, Completions.Consumer consumer) {
        ingress.onWaiting(wakeup);
        ingress.shortcut(new PastTheRing(wakeup));
        completions.consumer(consumer);
    }

    /** Refuses every later call. Any thread. */
    public void close() {
        ingress.close();
    }

    /** Whether every later call is refused. Any thread. */
    public boolean isClosed() {
        return ingress.isClosed();
    }

    /** The calls that are resolved and whose callers are to be told. */
    public Completions completions() {
        return completions;
    }

    /** Takes calls; those that expired meanwhile are told so. Loop thread, as everything below. @return how many */
    public int take(long nowNs, Taker taker) {
        this.nowNs = nowNs;
        this.taker = taker;
        return ingress.drain(taking);
    }

    private void onPlaced(int kind, DirectBuffer buffer, int index, int length) {
        int header = Ingress.HEADER_LENGTH;
        long token = calls.open(buffer.getInt(index), nowNs);
        if (token != OpenCalls.EXPIRED) {
            taker.onCall(token, kind, buffer, index + header, length - header);
        }
    }

    /** Where requests are held until their calls are resolved, at most the bytes of the ring and {@code maxHeldBytes} more. */
    public RecordQueue held() {
        return held;
    }

    /**
     * A record in {@link #held()} is this call's, and is released when the call is resolved. A command that has a number was sent before, and may
     * have had an effect.
     *
     * @return that number, or 0
     */
    public long hold(long token, long position) {
        Call call = calls.find(token);
        if (call == null) {
            return 0;
        }
        call.heldAt = position;
        call.isInDoubt |= call.number != 0;
        return call.number;
    }

    /** Whether an earlier sending of the command of an open call may have had an effect. */
    public boolean isInDoubt(long token) {
        Call call = calls.find(token);
        return call != null && call.isInDoubt;
    }

    /** What was sent of an open call may have had an effect. */
    public void doubt(long token) {
        Call call = calls.find(token);
        if (call != null) {
            call.isInDoubt = true;
        }
    }

    /** The numbers of this process's commands. */
    public OpenNumbers numbers() {
        return calls.numbers();
    }

    /** The command of an open call gets a number in the place of the one that it had; 0 for none. */
    public void number(long token, long number) {
        Call call = calls.find(token);
        if (call != null) {
            if (call.number != 0) {
                calls.numbers().close(call.number);
            }
            call.number = number;
        }
    }

    /** Commands of which nobody here knows what became of them. */
    public Doubts doubts() {
        return calls.doubts();
    }

    /** Where the call's request is held, or -1 when the call is resolved. */
    public long heldAt(long token) {
        Call call = calls.find(token);
        return call == null ? -1 : call.heldAt;
    }

    /** A new token for an open call: answers that name the present one find nobody from now on. */
    public long renew(long token) {
        Call call = calls.find(token);
        return call == null ? token : calls.renew(call);
    }

    /** Whether the call still waits for its outcome. */
    public boolean isOpen(long token) {
        return calls.find(token) != null;
    }

    /** How many calls wait for their outcome. */
    public int openCount() {
        return calls.openCount();
    }

    /** Refuses calls of that kind until told otherwise, because what lies behind the ring is filling up. */
    public void congested(int kind, boolean isCongested) {
        ingress.congested(kind, isCongested);
    }

    /** The call's record in {@link #held()} is of no use any more. */
    public void letGo(long token) {
        Call call = calls.find(token);
        if (call != null && call.heldAt >= 0) {
            held.release(call.heldAt);
            call.heldAt = -1;
        }
    }

    /** When the caller of an open call asked, by the monotonic clock; {@code otherwise} when the call is resolved. */
    public long calledAtNs(long token, long otherwise) {
        Call call = calls.find(token);
        return call == null ? otherwise : call.calledAtNs;
    }

    /** Until when the caller waits, or {@code otherwise} when the call is resolved. */
    public long deadlineNs(long token, long otherwise) {
        Call call = calls.find(token);
        return call == null ? otherwise : call.deadlineNs;
    }

    /** From now on the call may have been applied, or certainly was not and will not be by anything done so far. */
    public void mayApply(long token, boolean mayApply) {
        Call call = calls.find(token);
        if (call != null) {
            call.mayApply = mayApply;
        }
    }

    /** Resolves a call; nothing happens when it is resolved already, here and below. */
    public void applied(long token, long index, long term, DirectBuffer result, int offset, int length) {
        Call call = calls.find(token);
        if (call != null) {
            calls.applied(call, index, term, result, offset, length);
        }
    }

    /** Resolves a call whose last sending certainly had no effect. Where an earlier one may have had an effect, nobody knows. */
    public void notAppended(long token, Reason reason) {
        Call call = calls.find(token);
        if (call == null) {
            return;
        }
        if (call.isInDoubt) {
            calls.unknown(call, Reason.LEADER_LOST);
        } else {
            calls.notAppended(call, reason);
        }
    }

    /** Resolves a call of which nobody knows whether it was applied. */
    public void unknown(long token, Reason reason) {
        Call call = calls.find(token);
        if (call != null) {
            calls.unknown(call, reason);
        }
    }

    /** Resolves all calls that certainly were not applied: this node does nothing more for them. */
    public void giveUpUntouched() {
        calls.giveUpAll(false);
    }

    /** Resolves calls whose deadline has passed. @param hasLeader whether anybody could be asked */
    public int sweep(long nowNs, boolean hasLeader) {
        return calls.sweep(nowNs, hasLeader);
    }

    /** What calls are told, from now on, that expire while nobody can be asked. */
    public void withoutLeader(Reason reason) {
        calls.withoutLeader(reason);
    }

    /** Ends a turn. */
    public void flush(long nowNs) {
        completions.flush(nowNs);
    }

    /** The loop turned for the last time: every call is told what is known of it, and so is every call to come. */
    public void end(ClosingSteps ending, long nowNs) {
        ending.step("tell the callers", () -> calls.giveUpAll(true));
        ending.step("ask nobody any more", calls.doubts()::end);
        ending.step("refuse the callers in the ring", ingress::end);
        ending.step("wake the callers", () -> completions.flush(nowNs));
    }

    /** Bytes of calls that wait to be taken. Any thread. */
    public int waitingBytes() {
        return ingress.waitingBytes();
    }

    /** Whether calls wait to be taken. Any thread. */
    public boolean hasWaiting() {
        return ingress.isWaiting();
    }

    /** Whether nobody waits for anything any more. */
    public boolean isQuiet() {
        return calls.openCount() == 0 && !ingress.isWaiting();
    }

    /** While at most a quarter of what may be held is: beyond that the ring fills, and refuses, and what is in it still fits. */
    private final class PastTheRing implements Ingress.Shortcut {
        private final Wakeup loop;

        PastTheRing(Wakeup loop) {
            this.loop = loop;
        }

        @Override
        public boolean isOpenTo(Call call) {
            return loop.isBetweenTurns() && held.size() <= mostHeldBytes / 4 && call.deadlineNs - nowNs > 0;
        }

        @Override
        public void take(Call call, int kind, DirectBuffer payload, int offset, int length) {
            long token = calls.open(call.id, nowNs);
            boolean isTaken = false;
            try {
                if (token != OpenCalls.EXPIRED) {
                    taker.onCall(token, kind, payload, offset, length);
                }
                isTaken = true;
            } finally {
                if (!isTaken) {
                    // The caller has the exception, and nothing else to wait for.
                    calls.withdraw(token);
                }
            }
        }
    }
}
