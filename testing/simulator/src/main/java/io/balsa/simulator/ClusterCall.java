package io.balsa.simulator;

import io.balsa.api.ClusterOutcome;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** An administrative request made on a simulated node. It is open until the simulation has advanced to its outcome. */
public final class ClusterCall {
    private @Nullable ClusterOutcome outcome;

    ClusterCall() {}

    void end(ClusterOutcome known) {
        outcome = known;
    }

    /** Whether it has no outcome yet. */
    public boolean isOpen() {
        return outcome == null;
    }

    /**
     * The outcome; {@link ClusterOutcome.Unknown} if the node died.
     *
     * @throws NullPointerException while it is open
     */
    public ClusterOutcome outcome() {
        return Objects.requireNonNull(outcome, "the call is open: let time pass, with Simulation.until or advance");
    }

    /** Whether it was done. */
    public boolean isDone() {
        return outcome != null && outcome.isDone();
    }
}
