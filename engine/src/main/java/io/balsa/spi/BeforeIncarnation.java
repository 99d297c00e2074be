package io.balsa.spi;

import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A step of a node's start that runs once its journal is locked and recovered, but before that begins a new incarnation. Each incarnation takes
 * disk space until the log is compacted, and a start that fails may be repeated for days. The step is passed by scope, because the function that opens
 * a journal is the embedder's.
 *
 * @hidden Internal, not part of the API.
 */
public final class BeforeIncarnation {
    private static final ScopedValue<Runnable> STEP = ScopedValue.newInstance();
    private static final ScopedValue<Consumer<NodeIdentity>> CHECK = ScopedValue.newInstance();

    private BeforeIncarnation() {}

    /** Runs a start in which the check comes before the step. */
    public static <T, X extends Throwable> T withCheck(Consumer<NodeIdentity> check, ScopedValue.CallableOp<T, X> start)
            throws X {
        return ScopedValue.where(CHECK, check).call(start);
    }

    /** A journal that does not call {@link #run} opens without the step. */
    public static Journal open(NodeIdentity identity, Supplier<Journal> opener, Runnable step) {
        Runnable checked = () -> {
            CHECK.orElse(_ -> {}).accept(identity);
            step.run();
        };
        return ScopedValue.where(STEP, checked).call(opener::get);
    }

    /** Called by a journal that is being opened, which must pass on what the step throws. */
    public static void run() {
        if (STEP.isBound()) {
            STEP.get().run();
        }
    }
}
