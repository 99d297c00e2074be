package io.balsa.internal.statemachine;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.balsa.codec.SessionSilenceDecoder;
import io.balsa.spi.EntryFrame;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * When the sessions end, for one leadership (Rule 77). Nothing here is replicated: replicas learn from {@code EXPIRY} entries for how long a
 * session has been silent, and end it once that reaches its timeout. Loop thread.
 */
public final class SessionDeadlines {
    // The records of an entry.
    private static final int ACTIVE_INDEX = SessionSilenceDecoder.activeIndexEncodingOffset();
    private static final int SILENT_MS = SessionSilenceDecoder.silentMsEncodingOffset();
    private static final int RECORD_LENGTH = SessionSilenceDecoder.BLOCK_LENGTH;

    /** The state machine hears of all these ends in one turn. */
    private static final int MAX_RECORDS = 1024;

    private static final Comparator<Session> BY_DUE =
            Comparator.<Session>comparingLong(session -> session.queuedAt).thenComparingLong(session -> session.id);

    /** Activity only delays a session, so it does not touch the queue: one that reaches the head too early is queued again. */
    private final PriorityQueue<Session> byDue = new PriorityQueue<>(1, BY_DUE);

    final long term;
    long nowNs;

    private final Sessions sessions;
    private final long beganNs;
    private final long minCheckpointNs;
    private long elapsedUntilNs;

    /** Each session gets its whole timeout, less the silence that earlier leaders have logged. */
    SessionDeadlines(Sessions sessions, long term, long nowNs, long minCheckpointNs) {
        this.sessions = sessions;
        this.term = term;
        this.nowNs = nowNs;
        this.beganNs = nowNs;
        this.elapsedUntilNs = nowNs;
        this.minCheckpointNs = minCheckpointNs;
        sessions.forEach(this::add);
    }

    void add(Session session) {
        if (byDue.size() > 2 * sessions.count()) {
            byDue.removeIf(queued -> sessions.find(queued.id) == null);
        }
        session.silentSinceNs = nowNs - MILLISECONDS.toNanos(session.silentMs);
        enqueue(session);
    }

    private void enqueue(Session session) {
        session.queuedAt = dueNs(session);
        byDue.add(session);
    }

    /**
     * When a session ends or, if it has been silent since an earlier term, needs a checkpoint. Those come at doubling intervals, so that the
     * next leader loses at most half of this term. The more elections it has been silent through, the earlier they begin.
     */
    private long dueNs(Session session) {
        long timeoutNs = MILLISECONDS.toNanos(session.allowedSilenceMs());
        long endNs = session.silentSinceNs + timeoutNs;
        if (session.activeTerm >= term) {
            return endNs;
        }
        long firstNs = Math.max(timeoutNs >> Math.min(term - session.activeTerm + 1, Long.SIZE - 1), minCheckpointNs);
        long loggedNs = session.silentSinceNs + MILLISECONDS.toNanos(session.silentMs) - beganNs;
        return Math.min(endNs, beganNs + Math.max(firstNs, 2 * loggedNs));
    }

    /** Starts the deadline of an open session anew, without an entry. A request to resume one names its public id. */
    public void renew(long id) {
        Session resumed = sessions.findPublic(id);
        Session session = resumed == null ? sessions.find(id) : resumed;
        if (session != null && session.isOpen()) {
            session.silentSinceNs = nowNs;
        }
    }

    /** How long until an entry is due; exact if not positive, and {@link Long#MAX_VALUE} without sessions. */
    public long untilDueNs() {
        for (Session first = byDue.peek(); first != null; first = byDue.peek()) {
            if (first.queuedAt > nowNs) {
                return first.queuedAt - nowNs;
            } else if (sessions.find(first.id) == null) {
                byDue.remove();
            } else if (dueNs(first) > nowNs) {
                enqueue(byDue.remove());
            } else {
                return 0;
            }
        }
        return Long.MAX_VALUE;
    }

    /** The payload of an entry for the sessions that are due. They stay due until it is applied. */
    public DirectBuffer due(int maxLength) {
        List<Session> due = new ArrayList<>();
        while (due.size() < Math.clamp(maxLength / RECORD_LENGTH, 1, MAX_RECORDS) && untilDueNs() <= 0) {
            due.add(byDue.remove());
        }
        byDue.addAll(due);
        UnsafeBuffer payload = new UnsafeBuffer(new byte[due.size() * RECORD_LENGTH]);
        for (int i = 0; i < due.size(); i++) {
            Session session = due.get(i);
            put(payload, i * RECORD_LENGTH, session, NANOSECONDS.toMillis(nowNs - session.silentSinceNs));
        }
        return payload;
    }

    /** The payload of an entry that ends one session. */
    static DirectBuffer ending(Session session) {
        UnsafeBuffer payload = new UnsafeBuffer(new byte[RECORD_LENGTH]);
        put(payload, 0, session, session.allowedSilenceMs());
        return payload;
    }

    private static void put(UnsafeBuffer payload, int at, Session session, long silentMs) {
        payload.putLong(at, session.id, LITTLE_ENDIAN);
        payload.putLong(at + ACTIVE_INDEX, session.activeIndex, LITTLE_ENDIAN);
        payload.putLong(at + SILENT_MS, silentMs, LITTLE_ENDIAN);
    }

    /** Applies an {@code EXPIRY} entry, on every replica. Activity that the leader had not applied yet voids a record. */
    static void apply(EntryFrame entry, Sessions sessions, Consumer<Session> onOver) {
        DirectBuffer records = entry.buffer();
        for (int at = entry.offset(); at + RECORD_LENGTH <= entry.offset() + entry.length(); at += RECORD_LENGTH) {
            Session session = sessions.find(records.getLong(at, LITTLE_ENDIAN));
            if (session != null && session.activeIndex == records.getLong(at + ACTIVE_INDEX, LITTLE_ENDIAN)) {
                session.silentMs = records.getLong(at + SILENT_MS, LITTLE_ENDIAN);
                if (session.silentMs >= session.allowedSilenceMs()) {
                    onOver.accept(session);
                }
            }
        }
    }

    /** The time since the last call, by which a {@code SESSION} entry ages the outcomes that sessions keep. */
    public long takeElapsedMs() {
        long elapsedMs = NANOSECONDS.toMillis(nowNs - elapsedUntilNs);
        elapsedUntilNs += MILLISECONDS.toNanos(elapsedMs);
        return elapsedMs;
    }
}
