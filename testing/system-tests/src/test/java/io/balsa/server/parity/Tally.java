package io.balsa.server.parity;

import io.balsa.api.Command;
import io.balsa.api.Effects;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Counts commands and timers, and answers with the count. Each command interrupts the loop, which neither sockets nor files may notice. */
final class Tally implements StateMachine {
    static final byte[] ADD = {'a'};

    /** Also sends the count to every session that has sent this command. */
    static final byte[] NOTIFY = {'n'};

    /** Also counts once more, after a delay in which a group falls asleep. */
    static final byte[] ADD_AGAIN_LATER = {'t'};

    /** Also sets a timer that is due after any test. */
    static final byte[] ADD_AGAIN_TOMORROW = {'d'};

    /** Throws, as a command or as a query. */
    static final byte[] POISON = {'p'};

    static final byte[] COUNT = {};

    /** A query for the id of the member that answers it. */
    static final byte[] MEMBER = {'m'};
    /** Pads its result to {@link #LONG_RESULT_LENGTH}, as a command or as a query. */
    static final byte[] LONG_RESULT = {'l'};

    static final int LONG_RESULT_LENGTH = 2_200_000;

    private static final int DELAY_MS = 150;

    final Map<Long, SessionEnd> endedSessions = new ConcurrentHashMap<>();
    volatile long count;

    private final int member;
    private Set<Long> subscribers = new TreeSet<>();
    private @Nullable Effects effects;
    int highestVersion;

    Tally(int member) {
        this.member = member;
    }

    static Tally forReplay() {
        return new Tally(0);
    }

    @Override
    public void attach(Effects attached) {
        effects = attached;
    }

    @Override
    public void apply(Command command, ResultWriter result) {
        byte operation = operation(command.buffer(), command.offset(), command.length());
        result.putLong(add());
        pad(operation, result);
        if (operation == NOTIFY[0]) {
            subscribers.add(command.session());
            UnsafeBuffer message = new UnsafeBuffer(new byte[Long.BYTES]);
            message.putLong(0, count);
            subscribers.removeIf(session -> !Objects.requireNonNull(effects).send(session, message, 0, Long.BYTES));
        } else if (operation == ADD_AGAIN_LATER[0]) {
            Objects.requireNonNull(effects).schedule(command.index(), command.clusterTimeMs() + DELAY_MS);
        } else if (operation == ADD_AGAIN_TOMORROW[0]) {
            Objects.requireNonNull(effects)
                    .schedule(command.index(), command.clusterTimeMs() + TimeUnit.DAYS.toMillis(1));
        }
        Thread.currentThread().interrupt();
    }

    private static byte operation(DirectBuffer buffer, int offset, int length) {
        byte operation = length == 0 ? 0 : buffer.getByte(offset);
        if (operation == POISON[0]) {
            throw new IllegalArgumentException("poison");
        }
        return operation;
    }

    private static void pad(byte operation, ResultWriter result) {
        for (int at = Long.BYTES; operation == LONG_RESULT[0] && at < LONG_RESULT_LENGTH; at += Long.BYTES) {
            result.putLong(at);
        }
    }

    private long add() {
        long next = count + 1;
        count = next;
        return next;
    }

    @Override
    public void onTimer(long timer, long index, long clusterTimeMs) {
        add();
    }

    @Override
    public void onSessionEnded(long session, SessionEnd reason, long index, long clusterTimeMs) {
        endedSessions.put(session, reason);
    }

    @Override
    public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
        result.putLong(operation(query, offset, length) == MEMBER[0] ? member : count);
        pad(operation(query, offset, length), result);
    }

    @Override
    public StateSnapshot snapshot() {
        ByteBuffer state =
                ByteBuffer.allocate((1 + subscribers.size()) * Long.BYTES).putLong(count);
        subscribers.forEach(state::putLong);
        return out -> out.write(state.array());
    }

    @Override
    public Runnable restore(InputStream snapshot) throws IOException {
        ByteBuffer state = ByteBuffer.wrap(snapshot.readAllBytes());
        return () -> {
            count = state.getLong();
            subscribers = new TreeSet<>();
            while (state.hasRemaining()) {
                subscribers.add(state.getLong());
            }
        };
    }

    @Override
    public int highestVersion() {
        return highestVersion;
    }
}
