package io.balsa.internal.statemachine;

import io.balsa.api.Identity;
import io.balsa.internal.stored.SessionMarks;
import io.balsa.spi.EntryFrame;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.agrona.collections.Long2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The sessions, by the index of the entry that opened or resumed each. One that was closed, was resumed or missed its keep-alives stays for
 * its timeout, to answer what became of its commands. A part of the replicated state. Loop thread.
 */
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

    /** Behind the callers, in the place of an id: a count, and then the ids and tokens of sessions. Earlier releases refuse it too. */
    private static final long TOKENS = -3;

    /** The versions that have changed the rules of sessions, by their level in {@link SessionMarks#rules}. */
    private static final List<Integer> VERSIONS = List.of(
            RuleVersions.SESSION_EVENTS,
            RuleVersions.ORDER,
            RuleVersions.STRICT_ORDER,
            RuleVersions.MANAGED_SESSIONS,
            RuleVersions.LEADER_EXPIRY);

    /** A busy client makes its slots again after each time. */
    private static final long TRIM_INTERVAL_MS = 60_000;

    private static final int MAX_TRIMMED_ON_RELEASE = 64;

    /** With the id as well, so that all replicas end sessions in the same order. */
    private static final Comparator<Session> BY_END =
            Comparator.<Session>comparingLong(session -> session.queuedAt).thenComparingLong(session -> session.id);

    /** Shared, and always empty. */
    private static final PriorityQueue<Session> NO_QUEUE = new PriorityQueue<>(1, BY_END);

    private final Long2ObjectHashMap<Session> byId = new Long2ObjectHashMap<>();
    /**
     * Until the leader expires sessions: each, by the time at which it would have ended when it was queued. A command only moves that time on,
     * so it does not touch the queue: a session that reaches the head and is still alive is queued again.
     */
    private PriorityQueue<Session> byEnd = NO_QUEUE;

    /** The open sessions that were resumed, by their public ids; null until there is one. */
    private @Nullable Long2ObjectHashMap<Session> resumed;

    /** Those that have a token, by that; null until one is looked up, and in an idle replica with few sessions. */
    private @Nullable Long2ObjectHashMap<Session> byToken;

    /** Those that are not open, by id; null until there is one. */
    private @Nullable TreeMap<Long, Session> ended;

    /** The sessions of a backup, from the restore until {@link #takeEvicted}. */
    private @Nullable Sessions backup;

    /** The public ids of the open sessions that are not evicted; null until the state machine asks. */
    private @Nullable SessionList listed;

    /** The open sessions that the next entry ends, by their public ids; null for none. */
    private @Nullable TreeMap<Long, Session> evicted;

    /** The wire version whose rules the sessions follow. An entry raises it, so that replicas agree whenever they apply the log. */
    private int version;

    /** Null unless this replica leads, and expires sessions. */
    @Nullable
    SessionDeadlines deadlines;

    /** What kept outcomes age by once the leader expires sessions: it advances by the time that leaders have counted. */
    long countedMs;

    // The entry that is being applied.
    private long entryIndex;
    private long entryTerm;

    /** Of the last entry, once events are on. */
    private long term;

    final BlockPool pool = new BlockPool();
    final Callers callers = new Callers();
    final Broadcasts broadcasts = new Broadcasts();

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

    int version() {
        return version;
    }

    /** Whether an entry has switched that {@linkplain RuleVersions rule} on. Each implies the earlier ones. */
    boolean has(int feature) {
        return version >= feature;
    }

    /** When the leader takes over the expiry, every session gets a whole timeout. */
    void raiseTo(int raised, long nowMs) {
        term = version == 0 ? entryTerm : term;
        if (!has(RuleVersions.LEADER_EXPIRY) && raised >= RuleVersions.LEADER_EXPIRY) {
            countedMs = nowMs;
            byEnd = NO_QUEUE;
            forEach(session -> touch(session, nowMs));
        }
        version = Math.max(version, raised);
    }

    /** An entry begins. */
    void onEntry(EntryFrame entry) {
        entryIndex = entry.index();
        entryTerm = entry.term();
    }

    /** The entry that is being applied is an activity of that session. */
    void touch(Session session, long nowMs) {
        session.touch(nowMs);
        session.activeIndex = entryIndex;
        session.activeTerm = entryTerm;
        session.silentMs = 0;
        if (deadlines != null) {
            session.silentSinceNs = deadlines.nowNs;
        }
    }

    /** The ended ones too, in any order. */
    void forEach(Consumer<Session> action) {
        byId.forEachLong((_, session) -> action.accept(session));
    }

    /** How many there are, with the ended ones. */
    int count() {
        return byId.size();
    }

    /** The lowest public id above that one, of a session that is open and not evicted; 0 for none. */
    long nextPublicId(long after) {
        if (listed == null) {
            listed = new SessionList(byId.values().stream()
                    .filter(session -> session.isOpen() && !session.isEvicted)
                    .mapToLong(session -> session.publicId)
                    .sorted()
                    .toArray());
        }
        return listed.next(after);
    }

    /** Rule 78: an open session is to end at the next entry. */
    void evict(Session session) {
        session.isEvicted = true;
        unlist(session);
        evicted = evicted == null ? new TreeMap<>() : evicted;
        evicted.put(session.publicId, session);
    }

    /** Reverses {@link #evict}. No broadcast may have been counted since. */
    void readmit(long publicId) {
        TreeMap<Long, Session> all = Objects.requireNonNull(evicted);
        Session session = Objects.requireNonNull(all.remove(publicId));
        evicted = all.isEmpty() ? null : all;
        session.isEvicted = false;
        session.listenTo(broadcasts);
        if (listed != null) {
            listed.add(publicId);
        }
    }

    boolean hasEvictions() {
        return evicted != null;
    }

    /** Ends the evicted session with the lowest public id, and returns it. Only if {@link #hasEvictions}. */
    Session endFirstEvicted(long nowMs) {
        TreeMap<Long, Session> all = Objects.requireNonNull(evicted);
        Session session = Objects.requireNonNull(all.pollFirstEntry()).getValue();
        evicted = all.isEmpty() ? null : all;
        session.isEvicted = false;
        session.wasEvicted = true;
        end(session, 0, nowMs);
        return session;
    }

    private void unlist(Session session) {
        session.listenTo(null);
        if (listed != null) {
            listed.remove(session.publicId);
        }
    }

    /** As {@link Session#hold}. */
    boolean hold(Session session, long number) {
        return session.hold(number, pool);
    }

    /** How many are open. */
    int size() {
        return byId.size() - (ended == null ? 0 : ended.size());
    }

    /** How many get a broadcast. */
    int receivers() {
        return size() - (evicted == null ? 0 : evicted.size());
    }

    /** By their ids. */
    List<Session> allOpen() {
        return inOrder().stream().filter(Session::isOpen).toList();
    }

    private List<Session> inOrder() {
        List<Session> all = new ArrayList<>(count());
        forEach(all::add);
        all.sort(Comparator.comparingLong(session -> session.id));
        return all;
    }

    /** The open session that the state machine knows by this id. */
    @Nullable
    Session findPublic(long publicId) {
        Session session = find(publicId);
        if (session != null && session.isOpen() && session.publicId == publicId) {
            return session;
        }
        return resumed == null ? null : resumed.get(publicId);
    }

    @Nullable
    Session find(long id) {
        if (!Session.is(recent, id)) {
            recent = byId.get(id);
        }
        return recent;
    }

    /** Also one that has ended. */
    @Nullable
    Session findOpenedBy(long token) {
        if (byToken == null) {
            byToken = new Long2ObjectHashMap<>();
            forEach(this::listToken);
        }
        return byToken.get(token);
    }

    private void listToken(Session session) {
        if (byToken != null && session.token != 0) {
            byToken.put(session.token, session);
        }
    }

    Session open(long id, long timeoutMs, long nowMs) {
        return open(create(id, timeoutMs, nowMs), nowMs);
    }

    /** A session that is not open yet. */
    Session create(long id, long timeoutMs, long nowMs) {
        return new Session(id, timeoutMs, nowMs, pool);
    }

    Session open(Session session, long nowMs) {
        touch(session, nowMs);
        add(session);
        if (deadlines != null) {
            deadlines.add(session);
        }
        nextLookMs = Math.min(nextLookMs, nowMs + TRIM_INTERVAL_MS);
        return session;
    }

    private void add(Session session) {
        byId.put(session.id, session);
        listToken(session);
        if (!session.isOpen()) {
            listEnded(session);
        } else if (session.publicId != session.id) {
            resumed = resumed == null ? new Long2ObjectHashMap<>() : resumed;
            resumed.put(session.publicId, session);
        }
        session.listenTo(session.isOpen() ? broadcasts : null);
        if (session.isEvicted) {
            evict(session);
        } else if (listed != null && session.isOpen()) {
            listed.add(session.publicId);
        }
        enqueue(session);
        nextLookMs = Math.min(nextLookMs, session.endsAtMs());
    }

    /** An open session takes no more commands. {@code successor}: the id of the session that resumes it, or 0. */
    void end(Session session, long successor, long nowMs) {
        session.holder = successor;
        touch(session, nowMs);
        unlist(session);
        listEnded(session);
        if (resumed != null) {
            resumed.remove(session.publicId);
        }
    }

    private void listEnded(Session session) {
        ended = ended == null ? new TreeMap<>() : ended;
        ended.put(session.id, session);
    }

    /** Forgets the oldest of the ended sessions, until there are fewer than {@code most} in all. */
    void makeRoom(long most) {
        while (byId.size() >= most && ended != null && !ended.isEmpty()) {
            Session oldest = Objects.requireNonNull(ended.firstEntry()).getValue();
            byEnd.remove(oldest);
            forget(oldest);
        }
    }

    /** As {@link BlockPool#retainedBytes}. */
    long retainedBytes() {
        return pool.retainedBytes();
    }

    /** The {@link KeptOutcomes} of a session have grown or shrunk. */
    void addKeptBytes(long change) {
        pool.addRetained(change);
    }

    private void discardResults(Session session) {
        session.results.discard();
        addKeptBytes(-session.keptBytes());
        if (session.held != null) {
            session.held.discard();
        }
    }

    /** Frees all results, before a snapshot replaces these sessions. */
    void clearResults() {
        pool.clear();
        forEach(session -> {
            session.results.clear();
            addKeptBytes(-session.keptBytes());
            session.kept = null;
            if (session.held != null) {
                session.held.clearResults();
            }
        });
    }

    private void forget(Session session) {
        if (session.isOpen()) {
            unlist(session);
        }
        discardResults(session);
        byId.remove(session.id);
        if (byToken != null) {
            byToken.remove(session.token);
        }
        recent = null;
        if (ended != null) {
            ended.remove(session.id);
        }
    }

    /** No client could keep its session alive while there was no leader, so a new term gives each a whole timeout. */
    void onTerm(long nowMs) {
        if (has(RuleVersions.SESSION_EVENTS) && entryTerm != term) {
            term = entryTerm;
            byEnd.stream().filter(Session::isKeptAlive).forEach(session -> session.touch(nowMs));
        }
    }

    /** The sessions that were open in the backup from which this state was restored; once. */
    List<Session> takeEvicted() {
        Sessions before = backup;
        backup = null;
        return before == null ? List.of() : before.allOpen();
    }

    /** Forgets every session, with its results. @return those that were open */
    List<Session> evictAll() {
        List<Session> open = allOpen();
        open.forEach(this::unlist);
        byId.values().forEach(this::discardResults);
        byId.clear();
        byEnd = NO_QUEUE;
        resumed = null;
        byToken = null;
        ended = null;
        listed = null;
        evicted = null;
        recent = null;
        return open;
    }

    boolean hasEvicted() {
        return backup != null;
    }

    private void enqueue(Session session) {
        if (!has(RuleVersions.LEADER_EXPIRY)) {
            session.queuedAt = session.endsAtMs();
            byEnd = byEnd.isEmpty() ? new PriorityQueue<>(1, BY_END) : byEnd;
            byEnd.add(session);
        }
    }

    /** Ends the sessions whose time is over. @return whether there were any */
    boolean reach(long nowMs) {
        return reach(nowMs, session -> {});
    }

    /** As {@link #reach(long)}, and reports each one after it has ended, in the order of their times. */
    boolean reach(long nowMs, Consumer<Session> onExpired) {
        if (nowMs < nextLookMs) {
            return false;
        }
        int before = size();
        while (nextEndMs(nowMs) <= nowMs && !byEnd.isEmpty()) {
            visits++;
            expire(byEnd.remove(), nowMs, onExpired);
        }
        if (nowMs - trimmedAtMs >= TRIM_INTERVAL_MS) {
            trimmedAtMs = nowMs;
            visits += byId.size();
            forEach(session -> session.results.trim());
        }
        nextLookMs = Math.min(nextEndMs(), trimmedAtMs + TRIM_INTERVAL_MS);
        return size() < before;
    }

    /** The time of a session is over. One that was kept alive is still remembered for its timeout. */
    void expire(Session session, long nowMs, Consumer<Session> onExpired) {
        boolean wasOpen = session.isOpen();
        if (session.isKeptAlive()) {
            end(session, 0, nowMs);
            enqueue(session);
        } else {
            forget(session);
        }
        if (wasOpen) {
            onExpired.accept(session);
        }
    }

    /** Gives up the blocks that are kept for future results, and spare slots. Of very many sessions only {@link #reach} trims, now and then. */
    void releaseBuffers() {
        pool.clear();
        if (byId.size() <= MAX_TRIMMED_ON_RELEASE) {
            byToken = null;
            forEach(session -> session.results.trim());
        }
    }

    /** No session ends before this time. */
    long nextEndMs() {
        Session first = byEnd.peek();
        return first == null ? Long.MAX_VALUE : first.queuedAt;
    }

    /** As {@link #nextEndMs()}, and exact if it is not after {@code nowMs}. Changes nothing that is replicated. */
    long nextEndMs(long nowMs) {
        for (Session first = byEnd.peek();
                first != null && first.queuedAt <= nowMs && first.queuedAt < first.endsAtMs();
                first = byEnd.peek()) {
            enqueue(byEnd.remove());
            visits++;
        }
        return nextEndMs();
    }

    /** How often {@link #reach} has looked at a session: the measure of its work. */
    long visits() {
        return visits;
    }

    /** All of them, in the order of their ids; nothing for none. */
    void write(SectionOutput bytes) {
        if (backup != null) {
            backup.write(bytes.put(SessionMarks.evicted()));
            return;
        }
        List<Session> open = inOrder();
        List<Session> sent =
                open.stream().filter(session -> session.messages() > 0).toList();
        byte[] identities = callers.isEmpty() ? new byte[0] : callersToBytes(open);
        byte[] tokens = tokensToBytes(open);
        if (has(RuleVersions.SESSION_EVENTS)) {
            bytes.put(SessionMarks.rules(VERSIONS.indexOf(version)));
            bytes.putLong(term);
        }
        if (has(RuleVersions.LEADER_EXPIRY)) {
            bytes.putLong(countedMs);
        }
        open.forEach(session -> write(session, bytes));
        if (!sent.isEmpty() || identities.length > 0 || tokens.length > 0) {
            bytes.putLong(MESSAGES);
            sent.forEach(session -> bytes.putLong(session.id).putLong(session.messages()));
        }
        bytes.put(identities).put(tokens);
        if (hasBatches) {
            bytes.putLong(BATCHES);
        }
    }

    private void write(Session session, SectionOutput bytes) {
        session.write(bytes);
        if (has(RuleVersions.SESSION_EVENTS)) {
            session.writeTerms(bytes);
        }
        if (has(RuleVersions.ORDER)) {
            session.writeOrder(bytes);
        }
        if (has(RuleVersions.STRICT_ORDER)) {
            HeldNumbers.write(session.held, bytes);
        }
        if (has(RuleVersions.LEADER_EXPIRY)) {
            session.writeActivity(bytes);
        }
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

    private static byte[] tokensToBytes(List<Session> all) {
        List<Session> named = all.stream().filter(session -> session.token != 0).toList();
        if (named.isEmpty()) {
            return new byte[0];
        }
        ByteBuffer bytes = buffer(new byte[Long.BYTES + Integer.BYTES + named.size() * 2 * Long.BYTES]);
        bytes.putLong(TOKENS).putInt(named.size());
        named.forEach(session -> bytes.putLong(session.id).putLong(session.token));
        return bytes.array();
    }

    /**
     * @param content a snapshot's sessions, after the sections that precede them
     * @return null when these bytes are no sessions
     */
    static @Nullable Sessions of(InputStream content, Consumer<Sessions> limitResults) throws IOException {
        Sessions sessions = new Sessions();
        if (SessionMarks.readEvicted(content)) {
            sessions.backup = of(content, limitResults);
            sessions.version = sessions.backup == null ? 0 : sessions.backup.version;
            return sessions.backup == null ? null : sessions;
        }
        SectionInput bytes = new SectionInput(content);
        bytes.onResult = () -> limitResults.accept(sessions);
        try {
            int level = SessionMarks.readRules(content);
            if (level >= 0) {
                sessions.version = VERSIONS.get(level);
                sessions.term = bytes.getLong();
            }
            sessions.countedMs = sessions.has(RuleVersions.LEADER_EXPIRY) ? bytes.getLong() : 0;
            boolean areMessages = false;
            while (bytes.hasRemaining()) {
                long id = bytes.getLong();
                if (id == BATCHES && !bytes.hasRemaining()) {
                    sessions.hasBatches = true;
                } else if (areMessages) {
                    sessions.readBehindSessions(id, bytes);
                } else if (id == MESSAGES) {
                    areMessages = true;
                } else {
                    sessions.readSession(id, bytes);
                }
            }
        } catch (BufferUnderflowException | IllegalArgumentException damaged) {
            return null;
        } catch (UncheckedIOException unreadable) {
            throw unreadable.getCause();
        }
        return sessions;
    }

    private void readSession(long id, SectionInput from) {
        Session session = Session.read(id, from, pool);
        // So that its results can be dropped while they are read.
        byId.put(id, session);
        session.results.read(from);
        if (has(RuleVersions.SESSION_EVENTS)) {
            session.readTerms(from, pool);
        }
        if (has(RuleVersions.ORDER)) {
            session.readOrder(from);
        }
        if (has(RuleVersions.STRICT_ORDER)) {
            HeldNumbers held = new HeldNumbers();
            session.held = held;
            held.read(from, pool);
            session.held = held.size() == 0 ? null : held;
        }
        if (has(RuleVersions.LEADER_EXPIRY)) {
            session.readActivity(from);
        }
        add(session);
    }

    private void readBehindSessions(long id, SectionInput from) {
        if (id == CALLERS) {
            readCallers(from);
        } else if (id == TOKENS) {
            for (int left = from.getInt(); left > 0; left--) {
                Session session = require(from.getLong());
                session.token = from.getLong();
            }
        } else {
            require(id).messages(from.getLong());
        }
    }

    private void readCallers(SectionInput from) {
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
