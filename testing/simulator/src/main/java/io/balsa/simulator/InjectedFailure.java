package io.balsa.simulator;

/**
 * Thrown by a state machine as a fault of the simulation, which expects its rollback.
 *
 * @hidden Internal, not part of the API.
 */
public final class InjectedFailure extends RuntimeException {
    private static final long serialVersionUID = 1;

    public InjectedFailure() {
        super("injected", null, false, false);
    }
}
