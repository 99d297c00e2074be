package io.balsa.simulator;

import io.balsa.api.StateInspector;
import io.balsa.api.StateMachine;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** Gives a node the hash of a {@link Replica}'s typed state together with its format. */
record FormattedHash(long hashFormat, LongSupplier hash, List<StateMachine> instances) implements StateInspector {
    private record Finished(boolean isDone, long finish) implements PendingHash {}

    @Override
    public PendingHash beginHash(BooleanSupplier isOutOfTime) {
        return new Finished(true, hash.getAsLong());
    }

    @Override
    public void allowPages(boolean isAllowed) {
        for (StateMachine instance : instances) {
            if (instance.stateInspector() instanceof StateInspector inspector) {
                inspector.allowPages(isAllowed);
            }
        }
    }

    /** The replica has enabled them already. */
    @Override
    public void enableTestChecks() {}
}
