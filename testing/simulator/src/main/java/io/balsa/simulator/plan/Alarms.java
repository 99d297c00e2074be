package io.balsa.simulator.plan;

import io.balsa.api.Command;
import io.balsa.api.CommandStream;
import io.balsa.api.Effects;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import io.balsa.api.TimeReset;
import io.balsa.internal.wire.Guards;
import io.balsa.simulator.Registers;
import io.balsa.simulator.check.RepeatingTimers;
import io.balsa.simulator.machine.Chance;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Registers whose commands set timers, and take some back. It stops its node when a timer fires early, twice, or not before the next command that
 * is late enough: one after its deadline, or at it unless others of that deadline have fired (Rule 30). The state hash tells in which order they fired, so that replicas must agree on that too.
 */
final class Alarms implements StateMachine {
    private static final int SHARE = 3;
    private static final long LONGEST_MS = 4_000;
    private static final long UNKNOWN = -1;

    private final Registers registers;
    private final TreeMap<Long, Long> dueMs = new TreeMap<>();
    private @Nullable Effects effects;
    private long fired;
    /** Of the last command or reset; 0 after a restore. */
    private long lastMs;
    /** The time of the last timer that fired at its very deadline; {@link #UNKNOWN} after a restore. */
    private long punctualMs;

    /** {@code filling}: so many bytes more are in each snapshot. */
    Alarms(int filling) {
        registers = new Registers(filling);
    }

    @Override
    public void attach(Effects given) {
        effects = given;
    }

    @Override
    public void apply(Command command, ResultWriter result) {
        long nowMs = command.clusterTimeMs();
        if (nowMs < lastMs) {
            throw new IllegalStateException("the time falls without a reset at index " + command.index());
        }
        lastMs = nowMs;
        punctualMs = punctualMs == UNKNOWN ? nowMs : punctualMs;
        long firedUpToMs = nowMs == punctualMs ? nowMs - 1 : nowMs;
        for (Map.Entry<Long, Long> timer : dueMs.entrySet()) {
            require(timer.getValue() > firedUpToMs, "has not fired", timer.getKey(), command.index());
        }
        if (Guards.isRejection(command.buffer(), command.offset(), command.length())) {
            result.putByte(CommandStream.REJECTED);
            return;
        }
        registers.apply(command, result);
        long drawn = Chance.mix(command.index());
        if (RepeatingTimers.of(command) instanceof RepeatingTimers timers) {
            repeat(timers, nowMs);
        } else if (Math.floorMod(drawn, SHARE) == 0) {
            set(command.index(), nowMs, 1 + Math.floorMod(Chance.mix(drawn), LONGEST_MS));
        } else if (Math.floorMod(drawn, SHARE) == 1 && dueMs.ceilingKey(0L) instanceof Long timer) {
            dueMs.remove(timer);
            require(
                    Objects.requireNonNull(effects).cancel(timer),
                    "is not there to be taken back",
                    timer,
                    command.index());
        }
    }

    private void repeat(RepeatingTimers timers, long nowMs) {
        dueMs.headMap(0L).keySet().forEach(Objects.requireNonNull(effects)::cancel);
        dueMs.headMap(0L).clear();
        for (long number = 0; number < timers.count(); number++) {
            set(timers.idOf(number), nowMs, timers.firstDelayMs(number));
        }
    }

    private void set(long timer, long nowMs, long delayMs) {
        dueMs.put(timer, nowMs + delayMs);
        Objects.requireNonNull(effects).schedule(timer, nowMs + delayMs);
    }

    @Override
    public void onTimer(long timer, long index, long clusterTimeMs) {
        Long due = dueMs.remove(timer);
        require(due != null && due <= clusterTimeMs, "fires early, or twice,", timer, index);
        punctualMs = Objects.requireNonNull(due) == clusterTimeMs ? clusterTimeMs : 0;
        fired = Chance.mix(fired * 31 + Chance.mix(timer * 31 + clusterTimeMs));
        if (RepeatingTimers.isOne(timer)) {
            set(timer, clusterTimeMs, RepeatingTimers.periodMsOf(timer));
        }
    }

    @Override
    public void onTimeReset(TimeReset reset) {
        long backMs = reset.keepDeadlines() ? 0 : reset.fromMs() - reset.toMs();
        dueMs.replaceAll((timer, atMs) -> atMs == reset.fromMs() ? reset.toMs() : atMs - backMs);
        punctualMs = punctualMs == reset.fromMs() ? reset.toMs() : punctualMs;
        lastMs = reset.toMs();
        fired = Chance.mix(fired * 31 + Chance.mix(reset.fromMs() * 31 + reset.toMs()));
    }

    private static void require(boolean isTrue, String what, long timer, long index) {
        if (!isTrue) {
            throw new IllegalStateException("timer " + timer + " " + what + " at index " + index);
        }
    }

    @Override
    public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
        registers.query(query, offset, length, result);
    }

    @Override
    public boolean freesSpace(DirectBuffer command, int offset, int length) {
        return registers.freesSpace(command, offset, length);
    }

    @Override
    public long stateHash() {
        return registers.stateHash() + fired;
    }

    @Override
    public StateSnapshot snapshot() {
        StateSnapshot state = registers.snapshot();
        Map<Long, Long> waiting = new TreeMap<>(dueMs);
        long firedThen = fired;
        return out -> {
            DataOutputStream data = new DataOutputStream(out);
            data.writeLong(firedThen);
            data.writeInt(waiting.size());
            for (Map.Entry<Long, Long> timer : waiting.entrySet()) {
                data.writeLong(timer.getKey());
                data.writeLong(timer.getValue());
            }
            state.writeTo(out);
        };
    }

    @Override
    public Runnable restore(InputStream state) throws IOException {
        DataInputStream data = new DataInputStream(state);
        long firedThen = data.readLong();
        int count = data.readInt();
        Map<Long, Long> waiting = new TreeMap<>();
        for (int i = 0; i < count; i++) {
            waiting.put(data.readLong(), data.readLong());
        }
        Runnable ofRegisters = registers.restore(state);
        return () -> {
            ofRegisters.run();
            fired = firedThen;
            lastMs = 0;
            punctualMs = UNKNOWN;
            dueMs.clear();
            dueMs.putAll(waiting);
        };
    }
}
