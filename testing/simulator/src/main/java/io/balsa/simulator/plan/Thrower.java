package io.balsa.simulator.plan;

import io.balsa.api.Command;
import io.balsa.api.Effects;
import io.balsa.api.Identity;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import io.balsa.api.TimeReset;
import io.balsa.api.UndoableState;
import io.balsa.internal.wire.Guards;
import io.balsa.simulator.Hearer;
import io.balsa.simulator.InjectedFailure;
import io.balsa.simulator.machine.Chance;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Makes inputs throw after they have had every kind of effect: the commands that would be rejected, timers of its own, and some session events.
 * The state machine inside never sees them, so only the engine has anything to undo. Its other timers do nothing, and are the ones at which a
 * diverged replica throws alone.
 */
final class Thrower implements StateMachine, UndoableState {
    /** Above the indexes by which {@link Alarms} names its timers. */
    private static final long OWN_TIMERS = 1L << 40;

    private static final int FAILING_SHARE = 4;
    private static final int TIMED_SHARE = 3;
    private static final int MOST_EFFECTS = 12;
    private static final int RECENT_TIMERS = 40;
    private static final int LONGEST_MS = 300;
    private static final int SWEEP_SHARE = 20;
    private static final int SWEEP_EVENTS = 600;
    private static final UnsafeBuffer BYTES = new UnsafeBuffer(new byte[100]);

    private final StateMachine machine;
    private @Nullable Effects effects;

    /** False while the cluster's version has no rollbacks. */
    private boolean isInTransaction;

    Thrower(StateMachine machine) {
        this.machine = machine;
    }

    private InjectedFailure failAfterEffects(long index, long subject, long nowMs) {
        Effects attached = Objects.requireNonNull(effects);
        Chance chance = new Chance(Chance.mix(index) + subject);
        for (int left = chance.below(MOST_EFFECTS); left > 0; left--) {
            long timer = Math.max(1, index - chance.below(RECENT_TIMERS));
            long session = attached.nextSession(chance.below(2) * chance.between(0, index));
            switch (chance.below(6)) {
                case 0 -> attached.schedule(timer, nowMs + chance.below(LONGEST_MS));
                case 1 -> attached.cancel(timer);
                case 2 -> attached.send(session, BYTES, 0, Hearer.LENGTH);
                case 3 -> attached.sendToAllSessions(BYTES, 0, Hearer.LENGTH);
                case 4 -> attached.endSession(session);
                default -> publish(attached, chance);
            }
        }
        return new InjectedFailure();
    }

    private static void publish(Effects attached, Chance chance) {
        for (int left = 1 + chance.below(chance.below(SWEEP_SHARE) == 0 ? SWEEP_EVENTS : 3); left > 0; left--) {
            attached.publish(Publisher.TOPICS.getFirst(), BYTES, 0, chance.below(BYTES.capacity()));
        }
    }

    private boolean fails(long occasion) {
        return isInTransaction && Math.floorMod(Chance.mix(occasion), FAILING_SHARE) == 0;
    }

    @Override
    public void attach(Effects given) {
        effects = given;
        machine.attach(given);
    }

    @Override
    public void apply(Command command, ResultWriter result) {
        long index = command.index();
        if (isInTransaction && Guards.isRejection(command.buffer(), command.offset(), command.length())) {
            result.putLong(index);
            throw failAfterEffects(index, 0, command.clusterTimeMs());
        }
        machine.apply(command, result);
        if (isInTransaction && Math.floorMod(Chance.mix(~index), TIMED_SHARE) == 0) {
            long delayMs = Math.floorMod(Chance.mix(-index), LONGEST_MS);
            Objects.requireNonNull(effects).schedule(OWN_TIMERS + index, command.clusterTimeMs() + delayMs);
        }
    }

    @Override
    public void onTimer(long timer, long index, long clusterTimeMs) {
        if (timer < OWN_TIMERS) {
            machine.onTimer(timer, index, clusterTimeMs);
        } else if (fails(timer)) {
            throw failAfterEffects(index, timer, clusterTimeMs);
        }
    }

    @Override
    public void onSessionOpened(long session, @Nullable Identity owner, long index, long clusterTimeMs) {
        if (fails(session)) {
            throw failAfterEffects(index, -session, clusterTimeMs);
        }
        machine.onSessionOpened(session, owner, index, clusterTimeMs);
    }

    @Override
    public void onSessionEnded(long session, SessionEnd reason, long index, long clusterTimeMs) {
        if (fails(-session)) {
            throw failAfterEffects(index, -session, clusterTimeMs);
        }
        machine.onSessionEnded(session, reason, index, clusterTimeMs);
    }

    @Override
    public void onTimeReset(TimeReset reset) {
        machine.onTimeReset(reset);
    }

    @Override
    public UndoableState undoableState() {
        return this;
    }

    @Override
    public Object begin() {
        isInTransaction = true;
        return this;
    }

    /** Any other exception is a failed check of the state machine inside. */
    @Override
    public boolean rollBack(Object before, Exception cause) {
        return cause instanceof InjectedFailure;
    }

    @Override
    public void end() {
        isInTransaction = false;
    }

    @Override
    public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
        machine.query(query, offset, length, result);
    }

    @Override
    public boolean freesSpace(DirectBuffer command, int offset, int length) {
        return machine.freesSpace(command, offset, length);
    }

    @Override
    public long stateHash() {
        return machine.stateHash();
    }

    @Override
    public @Nullable StateSnapshot snapshot() {
        return machine.snapshot();
    }

    @Override
    public Runnable restore(InputStream state) throws IOException {
        return machine.restore(state);
    }

    @Override
    public boolean canRestoreBeside(long snapshotBytes) {
        return machine.canRestoreBeside(snapshotBytes);
    }
}
