package io.balsa.soak;

import io.balsa.soak.SoakService.Reply;
import io.balsa.typed.TypedOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** The one time limit of the soak test. */
final class Waits {
    /** Far beyond any recovery on a busy machine, and below the timeout of {@code Program.readLine}. */
    static final Duration LIMIT = Duration.ofMinutes(2);

    private static final Duration POLL = Duration.ofMillis(200);

    private Waits() {}

    static void until(String what, BooleanSupplier condition) {
        long startNs = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (since(startNs).compareTo(LIMIT) > 0) {
                throw new AssertionError("waited " + LIMIT.toSeconds() + " s for " + what);
            }
            pause(POLL);
        }
    }

    /** Repeats an idempotent call through elections, which a busy machine can cause at any time. */
    static TypedOutcome.Applied<Reply> answer(Supplier<TypedOutcome<Reply>> call) {
        List<TypedOutcome<Reply>> outcomes = new ArrayList<>();
        until("an answer", () -> outcomes.add(call.get()) && !OutcomeChecker.isOutage(outcomes.getLast()));
        if (outcomes.getLast() instanceof TypedOutcome.Applied<Reply> applied) {
            return applied;
        }
        throw new AssertionError("a call ended as " + outcomes.getLast());
    }

    /** Paces the load and the faults. No check depends on it. */
    static void pause(Duration time) {
        long endNs = System.nanoTime() + time.toNanos();
        while (endNs - System.nanoTime() > 0) {
            LockSupport.parkNanos(endNs - System.nanoTime());
        }
    }

    static Duration since(long startNs) {
        return Duration.ofNanos(System.nanoTime() - startNs);
    }
}
