package io.balsa.transport.aeron;

import org.jspecify.annotations.Nullable;

/**
 * Timers that are set and cancelled in constant time, without allocation. They fire together at the end of their tick, so that one wake-up
 * serves many. Not thread safe.
 */
final class TimerWheel {
    static final long TICK_NS = 1 << 24;

    private static final int SLOTS = 64;

    private final @Nullable Timer[] slots = new Timer[SLOTS];
    private long nextTickNs;

    abstract static class Timer {
        private @Nullable Timer previous;
        private @Nullable Timer next;
        private long firesAtNs;
        private boolean isSet;

        /** Must not set or cancel a timer. */
        abstract void onDue();

        /** That time, or when this timer fires if that is earlier. */
        final long earlierOf(long atNs) {
            return isSet && firesAtNs - atNs < 0 ? firesAtNs : atNs;
        }
    }

    TimerWheel(long nowNs) {
        nextTickNs = endOfTick(nowNs);
    }

    /** Replaces the timer's earlier time. @return when it fires, which is after {@code dueNs} */
    long set(Timer timer, long dueNs) {
        long atNs = dueNs - nextTickNs < 0 ? nextTickNs : endOfTick(dueNs);
        if (!timer.isSet || timer.firesAtNs != atNs) {
            cancel(timer);
            Timer first = slots[slotOf(atNs)];
            if (first != null) {
                first.previous = timer;
            }
            slots[slotOf(atNs)] = timer;
            timer.next = first;
            timer.firesAtNs = atNs;
            timer.isSet = true;
        }
        return atNs;
    }

    void cancel(Timer timer) {
        if (!timer.isSet) {
            return;
        }
        if (timer.previous == null) {
            slots[slotOf(timer.firesAtNs)] = timer.next;
        } else {
            timer.previous.next = timer.next;
        }
        if (timer.next != null) {
            timer.next.previous = timer.previous;
        }
        timer.previous = null;
        timer.next = null;
        timer.isSet = false;
    }

    void fire(long nowNs) {
        for (; nowNs - nextTickNs >= 0; nextTickNs += TICK_NS) {
            Timer timer = slots[slotOf(nextTickNs)];
            while (timer != null) {
                Timer next = timer.next;
                if (timer.firesAtNs == nextTickNs) {
                    cancel(timer);
                    timer.onDue();
                }
                timer = next;
            }
        }
    }

    private static long endOfTick(long ns) {
        return (ns | (TICK_NS - 1)) + 1;
    }

    private static int slotOf(long tickNs) {
        return (int) (tickNs / TICK_NS) & (SLOTS - 1);
    }
}
