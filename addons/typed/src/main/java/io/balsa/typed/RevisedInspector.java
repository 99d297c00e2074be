package io.balsa.typed;

import io.balsa.api.StateInspector;
import io.balsa.api.StateMachine;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Gives each revision of a {@link StateType} its own format of hashes, so that converted and unconverted replicas do not compare their states.
 * The layout alone is not enough: a conversion may keep it, and an application's own {@code stateHash()} has none.
 */
final class RevisedInspector implements StateInspector {
    private static final long ODD = 0x9E3779B97F4A7C15L;

    private final StateInspector plain;
    private final long plainFormat;
    private final int revision;
    private final StateMachine machine;

    private record Finished(long finish) implements PendingHash {
        @Override
        public boolean isDone() {
            return true;
        }
    }

    RevisedInspector(StateInspector plain, int revision, StateMachine machine) {
        this.plain = plain;
        this.plainFormat = plain.hashFormat();
        this.revision = revision;
        this.machine = machine;
    }

    @Override
    public long hashFormat() {
        return (plainFormat + revision * ODD) | 1;
    }

    @Override
    public PendingHash beginHash(BooleanSupplier isOutOfTime) {
        if (plainFormat != 0) {
            return plain.beginHash(isOutOfTime);
        }
        return new Finished(ownHashOf(machine::stateHash));
    }

    @Override
    public long ownHashOf(LongSupplier stateHash) {
        return plain.ownHashOf(stateHash);
    }

    @Override
    public void enablePauses() {
        plain.enablePauses();
    }

    @Override
    public void allowPages(boolean isAllowed) {
        plain.allowPages(isAllowed);
    }

    @Override
    public void enableTestChecks() {
        plain.enableTestChecks();
    }
}
