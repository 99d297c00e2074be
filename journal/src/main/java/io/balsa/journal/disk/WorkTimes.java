package io.balsa.journal.disk;

import io.balsa.spi.DiskWork;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongSupplier;

/** For how long each kind of work has had at least one piece in progress. Any thread; reading takes no lock. */
final class WorkTimes {
    private static final int KINDS = DiskWork.values().length;
    private static final long IN_PROGRESS = 1;

    private final LongSupplier clockNs;
    private final long originNs;
    private final int[] pieces = new int[KINDS];

    /** Above the lowest bit, the total. While that bit is set, the total minus the time at which the work began. */
    private final AtomicLongArray states = new AtomicLongArray(KINDS);

    /** A reader may look at the clock just after {@link #end} did. Its next result must not be lower. */
    private final AtomicLongArray reported = new AtomicLongArray(KINDS);

    WorkTimes(LongSupplier clockNs) {
        this.clockNs = clockNs;
        this.originNs = clockNs.getAsLong();
    }

    synchronized void begin(DiskWork kind) {
        int at = kind.ordinal();
        if (pieces[at]++ == 0) {
            states.set(at, (((states.get(at) >> 1) - nowNs()) << 1) | IN_PROGRESS);
        }
    }

    synchronized void end(DiskWork kind) {
        int at = kind.ordinal();
        if (--pieces[at] == 0) {
            states.set(at, ((states.get(at) >> 1) + nowNs()) << 1);
        }
    }

    long totalNs(DiskWork kind) {
        int at = kind.ordinal();
        long state;
        long total;
        do {
            state = states.get(at);
            total = (state >> 1) + ((state & IN_PROGRESS) == 0 ? 0 : nowNs());
        } while (states.get(at) != state);
        long before = reported.get(at);
        return total <= before ? before : reported.accumulateAndGet(at, total, Math::max);
    }

    private long nowNs() {
        return clockNs.getAsLong() - originNs;
    }
}
