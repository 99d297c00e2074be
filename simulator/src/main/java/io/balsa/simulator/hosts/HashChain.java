package io.balsa.simulator.hosts;

import io.balsa.api.Command;
import io.balsa.api.Effects;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import io.balsa.simulator.machine.Chance;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** The state machine of every simulated group: the number of commands and timers so far, and a hash of them. It reports each to the history. */
final class HashChain implements StateMachine {
    private static final int DELAY_OFFSET = Long.BYTES;
    private static final int HEADER_LENGTH = 2 * Long.BYTES;

    private final GroupHistory history;
    private final int host;
    private @Nullable Effects effects;
    private boolean isPoisoned;
    private int length;
    private long hash;

    private static final class Poison extends RuntimeException {
        private static final long serialVersionUID = 1;

        Poison() {
            super("injected failure of a state machine", null, false, false);
        }
    }

    HashChain(GroupHistory history, int host) {
        this.history = history;
        this.host = host;
    }

    /** @param timerMs after which a timer adds {@code -id} too; 0 for none */
    static UnsafeBuffer command(long id, long timerMs, int padding) {
        UnsafeBuffer command = new UnsafeBuffer(new byte[HEADER_LENGTH + padding]);
        command.putLong(0, id);
        command.putLong(DELAY_OFFSET, timerMs);
        return command;
    }

    static boolean isInjected(@Nullable Throwable failure) {
        return failure != null && (failure instanceof Poison || isInjected(failure.getCause()));
    }

    int length() {
        return length;
    }

    boolean isPoisoned() {
        return isPoisoned;
    }

    /** The next command or timer throws. */
    void poison() {
        isPoisoned = true;
    }

    @Override
    public void attach(Effects given) {
        effects = given;
    }

    @Override
    public void apply(Command command, ResultWriter result) {
        long id = command.buffer().getLong(command.offset());
        long timerMs = command.buffer().getLong(command.offset() + DELAY_OFFSET);
        add(command.index(), id);
        if (timerMs > 0) {
            Objects.requireNonNull(effects).schedule(id, command.clusterTimeMs() + timerMs);
            history.onTimerSet(id);
        }
        result.putLong(length);
    }

    @Override
    public void onTimer(long timer, long index, long clusterTimeMs) {
        add(index, -timer);
    }

    private void add(long index, long id) {
        if (isPoisoned) {
            throw new Poison();
        }
        hash = Chance.mix(hash + id);
        history.onApplied(host, length++, new GroupHistory.Step(index, id, hash));
    }

    @Override
    public void query(DirectBuffer query, int offset, int queryLength, ResultWriter result) {
        result.putLong(length);
    }

    @Override
    public StateSnapshot snapshot() {
        int lengthNow = length;
        long hashNow = hash;
        return stream -> {
            DataOutputStream out = new DataOutputStream(stream);
            out.writeInt(lengthNow);
            out.writeLong(hashNow);
            out.flush();
        };
    }

    @Override
    public Runnable restore(InputStream stream) throws IOException {
        DataInputStream in = new DataInputStream(stream);
        int lengthRead = in.readInt();
        long hashRead = in.readLong();
        return () -> {
            length = lengthRead;
            hash = hashRead;
            history.onRestored(host, length, hash);
        };
    }
}
