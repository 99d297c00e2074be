package io.balsa.simulator;

import io.balsa.api.StateInspector;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** Gives a node the hash of a {@link Replica}'s typed state together with its format. */
record FormattedHash(long hashFormat, LongSupplier hash) implements StateInspector {
    private record Finished(boolean isDone, long finish) implements PendingHash {}

    @Override
    public PendingHash beginHash(BooleanSupplier isOutOfTime) {
        return new Finished(true, hash.getAsLong());
    }

    /** The replica has enabled them already. */
    @Override
    public void enableTestChecks() {}
}
