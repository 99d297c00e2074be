package io.balsa.internal.eventloop;

import io.balsa.internal.platform.Interrupts;
import io.balsa.spi.Loggers;
import org.jspecify.annotations.Nullable;

/** The steps that end a loop: each is taken, whatever became of those before it, so that nothing stays open or untold. */
public final class ClosingSteps {
    private static final System.Logger LOG = Loggers.getLogger(ClosingSteps.class.getName());

    private final Interrupts interrupts = new Interrupts();
    private @Nullable Error error;

    /** Takes one step; what it throws is logged. @param what it does, as in "could not ..." */
    public void step(String what, Runnable action) {
        interrupts.putAside();
        try {
            action.run();
        } catch (Throwable e) {
            if (error == null && e instanceof Error first) {
                error = first;
            }
            log(what, e);
        }
    }

    /** Without memory not even that works, and the steps that follow matter more. */
    private static void log(String what, Throwable e) {
        try {
            LOG.log(System.Logger.Level.WARNING, "could not " + what + " during shutdown: " + e, e);
        } catch (OutOfMemoryError untold) {
            e.addSuppressed(untold);
        }
    }

    /** After the last step. @throws Error the first that a step threw: it says more of the process than of the step */
    public void done() {
        interrupts.giveBack();
        if (error != null) {
            throw error;
        }
    }

    /** What made a loop end says more than what went wrong while it did. */
    static Throwable firstOf(@Nullable Throwable first, Throwable later) {
        // The JVM may throw the same error twice when it has no memory for another.
        if (first != null && first != later) {
            first.addSuppressed(later);
        }
        return first == null ? later : first;
    }
}
