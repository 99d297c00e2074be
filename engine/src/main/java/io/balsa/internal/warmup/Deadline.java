package io.balsa.internal.warmup;

import io.balsa.internal.platform.Interrupts;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** When a warm-up ends: after its duration, or as soon as it is cancelled or fails. Thread safe. */
final class Deadline {
    private final long endNs;
    private final CountDownLatch cancelled = new CountDownLatch(1);
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

    Deadline(long durationNs) {
        endNs = System.nanoTime() + durationNs;
    }

    long remainingNs() {
        return cancelled.getCount() == 0 ? 0 : Math.max(0, endNs - System.nanoTime());
    }

    boolean hasPassed() {
        return remainingNs() == 0;
    }

    /** Waits for this long, or until the end. @return whether the warm-up continues */
    boolean sleep(long durationNs) {
        return !Interrupts.await(cancelled, Math.min(durationNs, remainingNs())) && !hasPassed();
    }

    void cancel() {
        cancelled.countDown();
    }

    /** The first cause counts. */
    void fail(Throwable cause) {
        failure.compareAndSet(null, cause);
        cancel();
    }

    @Nullable
    Throwable failure() {
        return failure.get();
    }
}
