package io.balsa.simulator.script;

import io.balsa.api.Command;
import io.balsa.api.Effects;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import io.balsa.simulator.Registers;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** The registers of a scenario, and timers that it sets and cancels. */
final class TimedRegisters implements StateMachine {
    /** The first byte of a command about a timer; {@link Registers} pass over it. The timer and its delay follow. */
    private static final byte TIMER = 15;

    private static final int LENGTH = 1 + 2 * Long.BYTES;
    private static final long CANCEL = -1;

    private final Registers registers;
    private @Nullable Effects effects;

    /** {@code filling}: so many bytes more are in each snapshot. */
    TimedRegisters(int filling) {
        registers = new Registers(filling);
    }

    /** The command that sets a timer, or moves it. */
    static byte[] set(long timer, Duration delay) {
        return command(timer, delay.toMillis());
    }

    static byte[] cancel(long timer) {
        return command(timer, CANCEL);
    }

    private static byte[] command(long timer, long delayMs) {
        return ByteBuffer.allocate(LENGTH)
                .put(TIMER)
                .putLong(timer)
                .putLong(delayMs)
                .array();
    }

    @Override
    public void attach(Effects given) {
        effects = given;
    }

    @Override
    public void onTimer(long timer, long index, long clusterTimeMs) {
        // A scenario only observes when its timers fire.
    }

    @Override
    public void apply(Command command, ResultWriter result) {
        DirectBuffer bytes = command.buffer();
        if (command.length() != LENGTH || bytes.getByte(command.offset()) != TIMER) {
            registers.apply(command, result);
            return;
        }
        long timer = bytes.getLong(command.offset() + 1, ByteOrder.BIG_ENDIAN);
        long delayMs = bytes.getLong(command.offset() + 1 + Long.BYTES, ByteOrder.BIG_ENDIAN);
        if (delayMs == CANCEL) {
            Objects.requireNonNull(effects).cancel(timer);
        } else {
            Objects.requireNonNull(effects).schedule(timer, command.clusterTimeMs() + delayMs);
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
        return registers.stateHash();
    }

    @Override
    public StateSnapshot snapshot() {
        return registers.snapshot();
    }

    @Override
    public Runnable restore(InputStream state) throws IOException {
        return registers.restore(state);
    }
}
