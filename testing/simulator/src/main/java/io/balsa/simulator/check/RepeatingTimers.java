package io.balsa.simulator.check;

import io.balsa.api.Command;
import io.balsa.simulator.Registers;
import org.jspecify.annotations.Nullable;

/**
 * A command that replaces the repeating timers of the state machine of a plan. A timer's id is negative, and holds its cost and period.
 *
 * @param count 0 cancels them
 * @param spreadMs their first deadlines are spread evenly over this time; with 0 they are all due at once
 * @hidden Internal, not part of the API.
 */
public record RepeatingTimers(long count, long costUs, long periodMs, long spreadMs) {
    public static final RepeatingTimers NONE = new RepeatingTimers(0, 0, 0, 0);

    private static final int MARK = 101;
    private static final int FIELD_BITS = 20;
    public static final long MOST = (1L << FIELD_BITS) - 1;

    /** It changes no register, because its comparison fails. */
    public byte[] command() {
        return Registers.compareAndSet((count << FIELD_BITS | spreadMs) << Byte.SIZE | MARK, idOf(0), 0);
    }

    /** Null for any other command. */
    public static @Nullable RepeatingTimers of(Command command) {
        long first = Registers.expectedBy(command);
        if (!isOne(first) || (byte) Registers.keyOf(command) != MARK) {
            return null;
        }
        long fields = Registers.keyOf(command) >>> Byte.SIZE;
        return new RepeatingTimers(fields >>> FIELD_BITS, costUsOf(first), periodMsOf(first), fields & MOST);
    }

    public long idOf(long number) {
        return Long.MIN_VALUE | (costUs << FIELD_BITS | periodMs) << FIELD_BITS | number;
    }

    public long firstDelayMs(long number) {
        return periodMs + number * spreadMs / count;
    }

    public static boolean isOne(long timer) {
        return timer < Long.MIN_VALUE / 2;
    }

    /** 0 for any other timer. */
    public static long costUsOf(long timer) {
        return isOne(timer) ? timer >>> 2 * FIELD_BITS & MOST : 0;
    }

    public static long periodMsOf(long timer) {
        return timer >>> FIELD_BITS & MOST;
    }
}
