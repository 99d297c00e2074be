package io.balsa.simulator.plan;

import io.balsa.api.Command;
import io.balsa.api.Effects;
import io.balsa.api.Identity;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import io.balsa.api.TimeReset;
import io.balsa.simulator.machine.Chance;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Makes a state machine publish events from its commands, timers, session events and time resets. They depend only on the input. Now and then
 * one input has many events or a long one, so that pages and files end inside an index.
 */
public final class Publisher implements StateMachine {
    /** Some are the beginning of another, and two have the same hash code. */
    public static final List<String> TOPICS = List.of("Aa", "BB", "Aa/ü", "", "t".repeat(300));

    private static final int FEW = 3;
    private static final int SEVERAL = 20;
    private static final int MANY = 300;
    private static final int SHORT_BYTES = 40;
    private static final int LONG_BYTES = 80_000;
    private static final int RARELY = 100;

    /** The bytes of each event are some part of this. */
    private static final UnsafeBuffer NOISE = noise();

    private final StateMachine machine;
    private final int topics;
    private final int sweep;
    private @Nullable Effects effects;

    /** @param sweep unless 0, the events outweigh their commands, and the rare input with many has up to so many */
    Publisher(StateMachine machine, int topics, int sweep) {
        this.sweep = sweep;
        this.machine = machine;
        this.topics = topics;
    }

    private static UnsafeBuffer noise() {
        UnsafeBuffer noise = new UnsafeBuffer(new byte[2 * LONG_BYTES]);
        for (int at = 0; at < noise.capacity(); at += Long.BYTES) {
            noise.putLong(at, Chance.mix(at));
        }
        return noise;
    }

    private void publish(long index, long subject) {
        Chance chance = new Chance(Chance.mix(index) + subject);
        int count = chance.below(chance.below(RARELY) == 0 ? Math.max(MANY, sweep) : sweep == 0 ? FEW : SEVERAL);
        for (int left = count; left > 0; left--) {
            int length = chance.below(chance.below(RARELY * count) == 0 ? LONG_BYTES : SHORT_BYTES);
            Objects.requireNonNull(effects)
                    .publish(TOPICS.get(chance.below(topics)), NOISE, chance.below(LONG_BYTES), length);
        }
    }

    @Override
    public void attach(Effects given) {
        effects = given;
        machine.attach(given);
    }

    @Override
    public void apply(Command command, ResultWriter result) {
        machine.apply(command, result);
        publish(command.index(), 0);
    }

    @Override
    public void onTimer(long timer, long index, long clusterTimeMs) {
        machine.onTimer(timer, index, clusterTimeMs);
        publish(index, timer);
    }

    @Override
    public void onTimeReset(TimeReset reset) {
        machine.onTimeReset(reset);
        publish(reset.index(), reset.toMs());
    }

    @Override
    public void onSessionOpened(long session, @Nullable Identity owner, long index, long clusterTimeMs) {
        machine.onSessionOpened(session, owner, index, clusterTimeMs);
        publish(index, -session);
    }

    @Override
    public void onSessionEnded(long session, SessionEnd reason, long index, long clusterTimeMs) {
        machine.onSessionEnded(session, reason, index, clusterTimeMs);
        publish(index, -session);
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
}
