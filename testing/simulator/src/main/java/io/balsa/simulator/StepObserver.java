package io.balsa.simulator;

/** Observes a simulation after each step. An exception ends the step, and propagates from the call that advanced time. */
@FunctionalInterface
public interface StepObserver {
    /**
     * A step has ended. May look at everything and must change nothing.
     *
     * @param simulation the whole cluster, as it is now
     * @param step       what happened; valid only during the call
     */
    void afterStep(Simulation simulation, Step step);

    /**
     * A failure ends the run. The cluster is still as the failure left it.
     *
     * @param step the latest, for which {@link #afterStep} may not have been called
     * @hidden Internal, not part of the API.
     */
    default void onFailure(Simulation simulation, Step step) {}

    /** Whether it skips {@linkplain Step#isQuiet quiet} steps, which are the majority. Read once; must not change. */
    default boolean skipsQuietSteps() {
        return false;
    }
}
