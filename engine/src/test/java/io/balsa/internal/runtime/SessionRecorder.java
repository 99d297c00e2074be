package io.balsa.internal.runtime;

import io.balsa.api.Command;
import io.balsa.api.Effects;
import io.balsa.api.Identity;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateInspector;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** An {@link Adder} that records session events, and greets each new session with a message. */
final class SessionRecorder implements StateMachine {
    static final long GREETING = 4711;
    static final String OPENED = "OPENED";
    private static final int MANAGING_LENGTH = 2 * Long.BYTES + 1;

    final List<Event> events = new ArrayList<>();
    boolean evictsEverySession;

    @Nullable
    StateInspector inspector;

    private final Adder adder;
    private @Nullable Effects effects;

    record Event(long session, String what, long index) {}

    SessionRecorder(Adder adder) {
        this.adder = adder;
    }

    /** The command that adds a number, sends it to all sessions, and then ends one of them; 0 for none. */
    static byte[] broadcastAndEnd(long number, long session) {
        return ByteBuffer.allocate(MANAGING_LENGTH)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(number)
                .putLong(session)
                .array();
    }

    List<Long> listed() {
        Effects attached = Objects.requireNonNull(effects);
        return LongStream.iterate(attached.nextSession(0), session -> session != 0, attached::nextSession)
                .boxed()
                .toList();
    }

    List<String> of(long session) {
        return events.stream()
                .filter(event -> event.session() == session)
                .map(Event::what)
                .toList();
    }

    @Override
    public @Nullable StateInspector stateInspector() {
        return inspector;
    }

    @Override
    public void attach(Effects given) {
        effects = given;
        adder.attach(given);
    }

    @Override
    public void onSessionOpened(long session, @Nullable Identity owner, long index, long clusterTimeMs) {
        events.add(new Event(session, OPENED, index));
        Objects.requireNonNull(effects).send(session, new UnsafeBuffer(Adder.add(GREETING)), 0, Long.BYTES);
        if (evictsEverySession) {
            effects.endSession(session);
        }
    }

    @Override
    public void onSessionEnded(long session, SessionEnd reason, long index, long clusterTimeMs) {
        events.add(new Event(session, reason.name(), index));
    }

    @Override
    public void apply(Command command, ResultWriter result) {
        adder.apply(command, result);
        if (command.length() == MANAGING_LENGTH) {
            Effects attached = Objects.requireNonNull(effects);
            attached.sendToAllSessions(command.buffer(), command.offset(), Long.BYTES);
            attached.endSession(command.buffer().getLong(command.offset() + Long.BYTES, ByteOrder.LITTLE_ENDIAN));
        }
    }

    @Override
    public void onTimer(long timer, long index, long clusterTimeMs) {
        adder.onTimer(timer, index, clusterTimeMs);
    }

    @Override
    public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
        adder.query(query, offset, length, result);
    }

    @Override
    public StateSnapshot snapshot() {
        return Objects.requireNonNull(adder.snapshot());
    }

    @Override
    public Runnable restore(InputStream state) throws IOException {
        return adder.restore(state);
    }
}
