package io.balsa.simulator.plan;

import io.balsa.api.Command;
import io.balsa.api.Effects;
import io.balsa.api.Identity;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import io.balsa.api.TimeReset;
import io.balsa.simulator.Hearer;
import io.balsa.simulator.machine.Chance;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Registers with {@link Alarms} that send messages: each command to its own session, some commands and each timer to another one. What was sent is
 * counted here too, so that a hearer can tell whether it missed any.
 */
final class Letters implements StateMachine {
    private static final int SHARE = 4;
    private static final int BURST_SHARE = 32;
    private static final int PERCENT = 100;

    private final Alarms alarms;
    private final boolean reportsSessions;
    private final boolean areLong;
    private final int evictedPercent;
    private final int burst;
    private final TreeMap<Long, Long> sent = new TreeMap<>();
    private final UnsafeBuffer message = new UnsafeBuffer(new byte[LongOutput.MAX_LENGTH]);
    private @Nullable Effects effects;

    /**
     * {@code filling}: so many bytes more are in each snapshot. {@code reportsSessions}: session events send messages too. {@code areLong}: as
     * {@link LongOutput} says. {@code evictedPercent}: as {@link Parameter#EVICTED_PERCENT}. {@code burst}: as {@link Parameter#MESSAGE_BURST}.
     */
    Letters(int filling, boolean reportsSessions, boolean areLong, int evictedPercent, int burst) {
        this.burst = burst;
        this.evictedPercent = evictedPercent;
        this.areLong = areLong;
        this.reportsSessions = reportsSessions;
        alarms = new Alarms(filling);
    }

    @Override
    public void attach(Effects given) {
        effects = given;
        alarms.attach(given);
    }

    @Override
    public void apply(Command command, ResultWriter result) {
        alarms.apply(command, result);
        send(command.session());
        if (Math.floorMod(Chance.mix(command.index()), SHARE) == 0) {
            sendToAnother(command.session());
        }
        long drawn = Chance.mix(31 * command.index()) >>> 1;
        for (long left = drawn % BURST_SHARE == 0 ? drawn / BURST_SHARE % (burst + 1) : 0; left > 0; left--) {
            send(command.session());
        }
        manageSessions(command.index());
    }

    @Override
    public void onTimer(long timer, long index, long clusterTimeMs) {
        alarms.onTimer(timer, index, clusterTimeMs);
        sendToAnother(timer);
        manageSessions(index + timer);
    }

    @Override
    public void onTimeReset(TimeReset reset) {
        alarms.onTimeReset(reset);
    }

    @Override
    public void onSessionOpened(long session, @Nullable Identity owner, long index, long clusterTimeMs) {
        if (reportsSessions) {
            send(session);
        }
        manageSessions(index);
    }

    @Override
    public void onSessionEnded(long session, SessionEnd reason, long index, long clusterTimeMs) {
        if (reportsSessions) {
            sent.remove(session);
            sendToAnother(session);
        }
        manageSessions(index + session);
    }

    /** Now and then, broadcasts and perhaps evicts one of the recipients. */
    private void manageSessions(long occasion) {
        int drawn = Math.floorMod(Chance.mix(~occasion), PERCENT);
        if (drawn >= SHARE * evictedPercent) {
            return;
        }
        Effects attached = Objects.requireNonNull(effects);
        List<Long> open = new ArrayList<>();
        for (long session = attached.nextSession(0); session != 0; session = attached.nextSession(session)) {
            open.add(session);
        }
        broadcast(open);
        if (drawn < evictedPercent && !open.isEmpty()) {
            attached.endSession(open.get(Math.floorMod(Chance.mix(occasion), open.size())));
        }
    }

    private void broadcast(List<Long> open) {
        UnsafeBuffer pairs = new UnsafeBuffer(new byte[(1 + open.size()) * Hearer.LENGTH]);
        Hearer.write(pairs, Hearer.BROADCAST, open.size());
        int at = 0;
        for (long session : open) {
            at += Hearer.LENGTH;
            Hearer.write(new UnsafeBuffer(pairs, at, Hearer.LENGTH), session, sent.merge(session, 1L, Long::sum));
        }
        Objects.requireNonNull(effects).sendToAllSessions(pairs, 0, pairs.capacity());
    }

    private void sendToAnother(long than) {
        Long session = sent.higherKey(than);
        if (session == null && !sent.isEmpty()) {
            session = sent.firstKey();
        }
        if (session != null) {
            send(session);
        }
    }

    private void send(long session) {
        long number = sent.getOrDefault(session, 0L) + 1;
        Hearer.write(message, session, number);
        int length = areLong ? LongOutput.lengthOf(session + number, Hearer.LENGTH) : Hearer.LENGTH;
        if (Objects.requireNonNull(effects).send(session, message, 0, length)) {
            sent.put(session, number);
        } else {
            sent.remove(session);
        }
    }

    @Override
    public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
        alarms.query(query, offset, length, result);
    }

    @Override
    public boolean freesSpace(DirectBuffer command, int offset, int length) {
        return alarms.freesSpace(command, offset, length);
    }

    @Override
    public long stateHash() {
        long hash = alarms.stateHash();
        for (Map.Entry<Long, Long> session : sent.entrySet()) {
            hash += Chance.mix(session.getKey() * 31 + session.getValue());
        }
        return hash;
    }

    @Override
    public StateSnapshot snapshot() {
        StateSnapshot state = alarms.snapshot();
        Map<Long, Long> sentThen = new TreeMap<>(sent);
        return out -> {
            DataOutputStream data = new DataOutputStream(out);
            data.writeInt(sentThen.size());
            for (Map.Entry<Long, Long> session : sentThen.entrySet()) {
                data.writeLong(session.getKey());
                data.writeLong(session.getValue());
            }
            state.writeTo(out);
        };
    }

    @Override
    public Runnable restore(InputStream state) throws IOException {
        DataInputStream data = new DataInputStream(state);
        int count = data.readInt();
        Map<Long, Long> sentThen = new TreeMap<>();
        for (int i = 0; i < count; i++) {
            sentThen.put(data.readLong(), data.readLong());
        }
        Runnable ofAlarms = alarms.restore(state);
        return () -> {
            ofAlarms.run();
            sent.clear();
            sent.putAll(sentThen);
        };
    }
}
