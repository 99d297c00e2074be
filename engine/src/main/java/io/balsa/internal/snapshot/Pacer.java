package io.balsa.internal.snapshot;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Limits the thread that writes and verifies one snapshot to a share of a processor, for as long as the loop applies commands. It rests
 * after short slices, so a loop that shares its processor never waits for long.
 */
final class Pacer {
    private static final long SLICE_NS = 1_000_000;

    /** A longer slice was mostly a pause of the process, or a wait for the disk that the store did not report. */
    private static final long MAX_SLICE_NS = 10 * SLICE_NS;

    /** Bytes between two looks at the clock. */
    private static final int STEP_BYTES = 4096;

    private final int percent;
    private final LongSupplier clock;
    private final LongConsumer sleep;
    private volatile boolean hasApplied;
    private long sliceBeganNs;
    private long bytes;

    Pacer(int percent, LongSupplier clock, LongConsumer sleep) {
        this.percent = percent;
        this.clock = clock;
        this.sleep = sleep;
        this.sliceBeganNs = clock.getAsLong();
    }

    /** Loop thread. */
    void onApplied() {
        if (!hasApplied) {
            hasApplied = true;
        }
    }

    /** So many bytes were encoded or decoded. May sleep. */
    void onBytes(int count) {
        bytes += count;
        if (bytes < STEP_BYTES) {
            return;
        }
        bytes = 0;
        long workedNs = clock.getAsLong() - sliceBeganNs;
        if (workedNs >= SLICE_NS) {
            if (hasApplied) {
                hasApplied = false;
                sleep.accept(Math.min(workedNs, MAX_SLICE_NS) * (100 - percent) / percent);
            }
            sliceBeganNs = clock.getAsLong();
        }
    }

    InputStream pacing(InputStream stream) {
        return new FilterInputStream(stream) {
            @Override
            public int read(byte[] buffer, int offset, int length) throws IOException {
                int count = in.read(buffer, offset, length);
                onBytes(Math.max(0, count));
                return count;
            }
        };
    }
}
