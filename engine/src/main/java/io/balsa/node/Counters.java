package io.balsa.node;

import io.balsa.api.Reason;
import io.balsa.internal.client.CallEvents;
import io.balsa.internal.platform.FailureLog;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * The live counters of one node. Any thread may read them at any time. Only the event loop writes them, so that counting costs an addition
 * and a plain store; the exception is refusals, which callers' threads also count.
 */
public class Counters {
    private static final VarHandle CELL = MethodHandles.arrayElementVarHandle(long[].class);

    private final long[] values = new long[Counter.values().length];
    private final long[] drops = new long[DropReason.values().length];
    private final FailureLog failureLog = new FailureLog(Counters.class.getName());
    /** Made at the first refusal: most groups of a host never have one. */
    private volatile @Nullable AtomicReferenceArray<@Nullable LongAdder> refusals;

    private volatile String diskShortage = "";
    private volatile String holdingCursor = "";
    private volatile long offloadedQueries;

    /** @hidden Internal, not part of the API. */
    public Counters() {}

    /** The current value. Any thread. */
    public long get(Counter counter) {
        return (long) CELL.getOpaque(values, counter.ordinal());
    }

    /**
     * Frames dropped for a reason. Any thread.
     *
     * @hidden Internal, not part of the API.
     */
    public long get(DropReason reason) {
        return (long) CELL.getOpaque(drops, reason.ordinal());
    }

    /** The number of calls and requests that ended as not applied or unknown for this reason. Any thread. */
    public long get(Reason reason) {
        var all = refusals;
        LongAdder count = all == null ? null : all.get(reason.ordinal());
        return count == null ? 0 : count.sum();
    }

    /**
     * What the full disk lacks; empty while it has room. Any thread.
     *
     * @hidden Internal, not part of the API.
     */
    public String diskShortage() {
        return diskShortage;
    }

    /**
     * The cursor that holds {@link Counter#CURSOR_HELD_ENTRIES}; empty for none. Any thread.
     *
     * @hidden Internal, not part of the API.
     */
    public String holdingCursor() {
        return holdingCursor;
    }

    /**
     * Those of {@link Counter#QUERIES_FORWARDED} for which commands left this node no time. Any thread.
     *
     * @hidden Internal, not part of the API.
     */
    public long offloadedQueries() {
        return offloadedQueries;
    }

    /** Loop thread. */
    void setOffloadedQueries(long count) {
        offloadedQueries = count;
    }

    /** Loop thread, every turn, so it avoids the volatile stores. */
    void setDiskCauses(String shortage, String cursor) {
        if (!shortage.equals(diskShortage) || !cursor.equals(holdingCursor)) {
            diskShortage = shortage;
            holdingCursor = cursor;
        }
    }

    /** Loop thread. */
    void add(Counter counter, long amount) {
        set(counter, values[counter.ordinal()] + amount);
    }

    /** Loop thread. */
    void set(Counter counter, long value) {
        CELL.setOpaque(values, counter.ordinal(), value);
    }

    /** Loop thread. */
    void raise(Counter counter, long value) {
        if (value > values[counter.ordinal()]) {
            set(counter, value);
        }
    }

    /** Loop thread. */
    void dropped(DropReason reason) {
        int cell = reason.ordinal();
        CELL.setOpaque(drops, cell, drops[cell] + 1);
    }

    /** The counters of calls of this process. */
    CallEvents ofCalls() {
        return new CallEvents() {
            @Override
            public void onRefused(Reason reason) {
                refused(reason);
            }

            @Override
            public void onHandlerFailed(Throwable thrown) {
                failed(Counter.HANDLER_FAILURES, "an outcome handler threw", thrown);
            }
        };
    }

    /** The state machine threw in a query, of which the asker hears no more than that it failed. */
    void queryFailed(Throwable thrown) {
        failed(Counter.QUERY_FAILURES, "the state machine threw while it answered a query", thrown);
    }

    private void failed(Counter counter, String what, Throwable thrown) {
        add(counter, 1);
        failureLog.failed(what, get(counter), thrown);
    }

    /** Any thread. */
    void refused(Reason reason) {
        var all = refusals;
        all = all == null ? makeRefusals() : all;
        if (all.get(reason.ordinal()) == null) {
            all.compareAndSet(reason.ordinal(), null, new LongAdder());
        }
        Objects.requireNonNull(all.get(reason.ordinal())).increment();
    }

    private synchronized AtomicReferenceArray<@Nullable LongAdder> makeRefusals() {
        var all = refusals;
        if (all == null) {
            all = new AtomicReferenceArray<>(Reason.values().length);
            refusals = all;
        }
        return all;
    }
}
