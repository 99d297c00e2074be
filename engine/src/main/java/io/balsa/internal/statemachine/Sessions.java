package io.balsa.internal.statemachine;

import io.balsa.api.Identity;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeMap;
import org.agrona.collections.Long2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/** The open sessions, by the index of the entry that opened each. A part of the replicated state. Loop thread. */
final class Sessions {
    /** Behind the sessions, in the place of an id: for each session that was sent messages, its id and how many. */
    private static final long MESSAGES = 0;

    /** At the very end, in the place of an id: a batch entry was applied. Earlier releases refuse such a snapshot, as they would the log. */
    private static final long BATCHES = -1;

    /**
     * Behind the messages, in the place of an id: the {@link Callers}, and the owners of sessions. Earlier releases take it for a session that does
     * not exist, and refuse the snapshot.
     */
    private static final long CALLERS = -2;

    private static final int MESSAGES_LENGTH = 2 * Long.BYTES;

    /** A busy client makes its slots again after each time. */
    private static final long TRIM_INTERVAL_MS = 60_000;

    private static final int MAX_TRIMMED_ON_RELEASE = 64;

    private final Long2ObjectHashMap<Session> byId = new Long2ObjectHashMap<>();
    /**
     * Every open session, by the time at which it would have ended when it was queued. A command only moves that time on, so it does not touch
     * the queue: a session that reaches the head and is still alive is queued again.
     */
    private final PriorityQueue<Session> byEnd =
            new PriorityQueue<>(1, Comparator.comparingLong(session -> session.queuedEndMs));

    private final BlockPool pool = new BlockPool();
    final Callers callers = new Callers();

    private @Nullable Session recent;
    private boolean hasBatches;
    /** No session ends before, and none has slots to give back. */
    private long nextLookMs = Long.MAX_VALUE;

    private long trimmedAtMs;
    private long visits;

    /** Whether a batch entry was ever applied (Rule 37). */
    boolean hasBatches() {
        return hasBatches;
    }

    void onBatch() {
        hasBatches = true;
    }

    int size() {
        return byId.size();
    }

    @Nullable
    Session find(long id) {
        if (!Session.is(recent, id)) {
            recent = byId.get(id);
        }
        return recent;
    }

    Session open(long id, long timeoutMs, long nowMs) {
        Session session = new Session(id, timeoutMs, nowMs, pool);
        add(session);
        nextLookMs = Math.min(nextLookMs, nowMs + TRIM_INTERVAL_MS);
        return session;
    }

    private void add(Session session) {
        byId.put(session.id, session);
        enqueue(session);
        nextLookMs = Math.min(nextLookMs, session.endsAtMs());
    }

    private void enqueue(Session session) {
        session.queuedEndMs = session.endsAtMs();
        byEnd.add(session);
    }

    /** Ends the sessions whose time is over. @return whether there were any */
    boolean reach(long nowMs) {
        if (nowMs < nextLookMs) {
            return false;
        }
        recent = null;
        int before = byId.size();
        while (nextEndMs() <= nowMs && !byEnd.isEmpty()) {
            Session first = byEnd.remove();
            visits++;
            if (first.endsAtMs() <= nowMs) {
                byId.remove(first.id);
            } else {
                enqueue(first);
            }
        }
        if (nowMs - trimmedAtMs >= TRIM_INTERVAL_MS) {
            trimmedAtMs = nowMs;
            visits += byId.size();
            byEnd.forEach(session -> session.results.trim());
        }
        nextLookMs = Math.min(nextEndMs(), trimmedAtMs + TRIM_INTERVAL_MS);
        return byId.size() < before;
    }

    /** Gives up the blocks that are kept for future results, and spare slots. Of very many sessions only {@link #reach} trims, now and then. */
    void releaseBuffers() {
        pool.clear();
        if (byEnd.size() <= MAX_TRIMMED_ON_RELEASE) {
            byEnd.forEach(session -> session.results.trim());
        }
    }

    /** No session ends before this time. */
    private long nextEndMs() {
        Session first = byEnd.peek();
        return first == null ? Long.MAX_VALUE : first.queuedEndMs;
    }

    /** How often {@link #reach} has looked at a session: the measure of its work. */
    long visits() {
        return visits;
    }

    /** All of them as bytes, in the order of their ids; none for none. */
    byte[] toBytes() {
        List<Session> open = byId.values().stream()
                .sorted(Comparator.comparingLong(session -> session.id))
                .toList();
        List<Session> sent =
                open.stream().filter(session -> session.messages() > 0).toList();
        long length = open.stream().mapToLong(Session::maxLength).sum();
        long messagesLength = Long.BYTES + (long) sent.size() * MESSAGES_LENGTH;
        byte[] identities = callers.isEmpty() ? new byte[0] : callersToBytes(open);
        ByteBuffer bytes = buffer(new byte[Math.toIntExact(length + messagesLength + identities.length + Long.BYTES)]);
        open.forEach(session -> session.write(bytes));
        if (!sent.isEmpty() || identities.length > 0) {
            bytes.putLong(MESSAGES);
            sent.forEach(session -> bytes.putLong(session.id).putLong(session.messages()));
        }
        bytes.put(identities);
        if (hasBatches) {
            bytes.putLong(BATCHES);
        }
        return Arrays.copyOf(bytes.array(), bytes.position());
    }

    private byte[] callersToBytes(List<Session> open) {
        Map<Long, Identity> owners = new TreeMap<>();
        for (Session session : open) {
            if (session.owner != null) {
                owners.put(session.id, session.owner);
            }
        }
        long ownersLength = owners.values().stream()
                .mapToLong(owner -> Long.BYTES + Callers.maxLength(owner))
                .sum();
        ByteBuffer bytes =
                buffer(new byte[Math.toIntExact(Long.BYTES + callers.maxLength() + Integer.BYTES + ownersLength)]);
        callers.write(bytes.putLong(CALLERS));
        bytes.putInt(owners.size());
        owners.forEach((id, owner) -> Callers.write(owner, bytes.putLong(id)));
        return Arrays.copyOf(bytes.array(), bytes.position());
    }

    /** @return null when these bytes are no sessions */
    static @Nullable Sessions of(byte[] content) {
        Sessions sessions = new Sessions();
        ByteBuffer bytes = buffer(content);
        try {
            boolean areMessages = false;
            while (bytes.hasRemaining()) {
                long id = bytes.getLong();
                if (id == BATCHES && !bytes.hasRemaining()) {
                    sessions.hasBatches = true;
                } else if (areMessages && id == CALLERS) {
                    sessions.readCallers(bytes);
                } else if (areMessages) {
                    sessions.require(id).messages(bytes.getLong());
                } else if (id == MESSAGES) {
                    areMessages = true;
                } else {
                    sessions.add(Session.read(id, bytes, sessions.pool));
                }
            }
        } catch (BufferUnderflowException | IllegalArgumentException damaged) {
            return null;
        }
        return sessions;
    }

    private void readCallers(ByteBuffer from) {
        callers.read(from);
        for (int left = from.getInt(); left > 0; left--) {
            Session session = require(from.getLong());
            session.owner = Callers.readOne(from);
        }
    }

    private Session require(long id) {
        Session session = find(id);
        if (session == null) {
            throw new IllegalArgumentException("there is no session " + id);
        }
        return session;
    }

    private static ByteBuffer buffer(byte[] content) {
        return ByteBuffer.wrap(content).order(ByteOrder.LITTLE_ENDIAN);
    }
}
