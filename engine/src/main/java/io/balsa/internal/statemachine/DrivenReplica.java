package io.balsa.internal.statemachine;

import io.balsa.api.CommandFeed;
import io.balsa.api.CommandId;
import io.balsa.api.Identity;
import io.balsa.api.Outcome;
import io.balsa.api.StateInspector;
import io.balsa.api.StateMachine;
import io.balsa.api.StateMachineCalls;
import io.balsa.api.StateMachineSchema;
import io.balsa.api.TypeInspector;
import io.balsa.codec.EntryType;
import io.balsa.codec.SessionChange;
import io.balsa.codec.SessionEntryEncoder;
import io.balsa.codec.SessionTermsEncoder;
import io.balsa.config.LimitsConfig;
import io.balsa.config.SessionConfig;
import io.balsa.internal.client.SessionMessage;
import io.balsa.internal.platform.BoundedBuffer;
import io.balsa.internal.wire.CallerCodec;
import io.balsa.internal.wire.FeedEvent;
import io.balsa.internal.wire.NewEvent;
import io.balsa.internal.wire.ResultBlock;
import io.balsa.spi.CommandNumber;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import io.balsa.spi.TimeStamps;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** The replica behind the test kit's {@code TestDriver}. It writes the entries that a leader would, and applies each at once. One thread. */
public final class DrivenReplica implements Outbox, FeedEvents.Sink {
    /** A session timeout beyond any cluster time, in place of keep-alives. */
    private static final long NEVER_MS = 1L << 50;

    private static final DirectBuffer NO_PAYLOAD = new UnsafeBuffer(new byte[0]);

    public final List<CommandFeed.Event> events = new ArrayList<>();
    public final List<Exception> rollbacks = new ArrayList<>();
    final LimitsConfig limits;

    /** The outcomes of the commands with reserved ids, of all sessions. */
    final Map<CommandId, Outcome> reserved = new HashMap<>();

    private final EntryFrame.Writer writer = new EntryFrame.Writer();
    private final Map<Long, Client> clients = new HashMap<>();
    /** The entries after {@link #snapshot}. */
    private final List<EntryFrame> log = new ArrayList<>();

    private final SessionConfig sessions;

    private Supplier<? extends StateMachine> release;
    private OfflineApplier applier;
    private @Nullable Snapshot snapshot;
    private @Nullable Client ownClient;
    private @Nullable Identity definedCaller;
    private @Nullable Throwable failure;
    private @Nullable Class<? extends Exception> expected;
    private boolean isReplaying;
    private int markedEvents;
    private Instant now = Instant.parse("2000-01-01T00:00:00Z");
    /** Of the last entry. It has the era of the cluster time. */
    private long stamp;

    private long term;

    /** A client with one session. */
    public static final class Client {
        public final long id;
        public final @Nullable Identity caller;
        public final List<byte[]> messages = new ArrayList<>();
        public int missed;
        private long commands;

        private Client(long id, @Nullable Identity caller) {
            this.id = id;
            this.caller = caller;
        }
    }

    public DrivenReplica(Supplier<? extends StateMachine> release, LimitsConfig limits, SessionConfig sessions) {
        this.release = release;
        this.limits = limits;
        this.sessions = sessions;
        applier = attach(release.get());
        beginTerm();
    }

    public Client ownClient() {
        ownClient = ownClient == null ? open(null) : ownClient;
        return ownClient;
    }

    public Client open(@Nullable Identity caller) {
        // The id is the index of the entry, and the state machine may send messages while that is applied.
        define(caller);
        Client client = new Client(applier.index() + 1, caller);
        clients.put(client.id, client);
        changeSession(client, SessionChange.BEGIN_LEADER_EXPIRY, 1, NEVER_MS);
        return client;
    }

    public void close(Client client) {
        requireOpen(client);
        changeSession(client, SessionChange.CLOSE, client.commands + 1, 0);
    }

    public void expire(Client client) {
        requireOpen(client);
        now = now.plusMillis(1);
        append(
                EntryType.EXPIRY,
                SessionDeadlines.ending(Objects.requireNonNull(applier.service.findSession(client.id))));
    }

    private void changeSession(Client client, SessionChange change, long command, long idleMs) {
        var payload = new UnsafeBuffer(new byte[SessionEntryEncoder.BLOCK_LENGTH + SessionTermsEncoder.BLOCK_LENGTH]);
        new SessionEntryEncoder()
                .wrap(payload, 0)
                .session(client.id)
                .command(command)
                .timeoutMs(NEVER_MS)
                .change(change);
        new SessionTermsEncoder()
                .wrap(payload, SessionEntryEncoder.BLOCK_LENGTH)
                .check(1)
                .idleMs(idleMs)
                .bound(sessions.maxOpen());
        append(EntryType.SESSION, payload, 0, 0, define(client.caller));
    }

    public Outcome submit(Client client, byte[] command) {
        requireOpen(client);
        DirectBuffer payload = limited(command);
        long number = ++client.commands;
        return applied(
                append(EntryType.ONCE, payload, client.id, CommandNumber.pack(number, number), define(client.caller)));
    }

    /** Every form of call, in the session of that client. */
    public StateMachineCalls calls(Client client) {
        return new DrivenCalls(this, client).methods();
    }

    Outcome submitWithoutSession(@Nullable Identity caller, byte[] command) {
        return applied(append(EntryType.COMMAND, limited(command), 0, 0, define(caller)));
    }

    private Outcome applied(ResultBlock result) {
        return new Outcome.Applied(result.index(), term, copy(result.buffer(), result.offset(), result.length()));
    }

    public Outcome query(@Nullable Identity caller, byte[] query) {
        requireRunning();
        UnsafeBuffer payload = BoundedBuffer.make();
        payload.wrap(limited(query), 0, query.length);
        ResultBuffer result = new ResultBuffer(limits.maxResultLength()).reset();
        // A typed state machine makes this check itself.
        boolean checksHash = applier.service.stateMachine().stateInspector() == null;
        long before = checksHash ? applier.stateHash() : 0;
        applier.service.query(caller, payload, 0, query.length, result);
        if (checksHash && applier.stateHash() != before) {
            throw new AssertionError("query() changed the state, but must only read. Move that to apply()");
        }
        return new Outcome.Applied(applier.index(), term, copy(result.bytes(), 0, result.length()));
    }

    public int versionInForce() {
        return applier.service.version().inForce();
    }

    public Instant now() {
        return now;
    }

    public void advance(Duration duration) {
        requireRunning();
        Instant latest = Instant.ofEpochMilli(TimeStamps.millis(Long.MAX_VALUE) - 1);
        if (duration.isNegative() || duration.compareTo(Duration.between(now, latest)) > 0) {
            throw new IllegalArgumentException(
                    "cannot advance by " + duration + ": the cluster time only moves forward, up to " + latest);
        }
        Instant end = now.plus(duration);
        while (applier.service.nextTimerMs() <= end.toEpochMilli()) {
            now = Instant.ofEpochMilli(applier.service.nextTimerMs());
            append(EntryType.NO_OP, NO_PAYLOAD);
        }
        now = end;
    }

    public void resetClusterTime(Instant to, boolean keepDeadlines) {
        requireRunning();
        if (!to.isBefore(now.truncatedTo(ChronoUnit.MILLIS)) || to.isBefore(Instant.ofEpochMilli(1))) {
            throw new IllegalArgumentException("cannot reset the cluster time to " + to
                    + ": choose a time after the start of 1970 and before " + now + ", or call advance");
        }
        long reset = TimeStamps.reset(stamp, to.toEpochMilli(), keepDeadlines);
        if (!TimeStamps.isPlausible(reset)) {
            throw new IllegalStateException("the cluster time was reset as often as a cluster allows");
        }
        // The reset starts from the time of the last entry, and advance appends none unless a timer is due.
        append(EntryType.NO_OP, NO_PAYLOAD);
        stamp = reset;
        now = to;
        append(EntryType.NO_OP, NO_PAYLOAD);
    }

    public void restart() {
        Snapshot taken = takeSnapshot();
        OfflineApplier restored = taken == null ? replay(release) : start(release, taken);
        if (restored.stateHash() != applier.stateHash()) {
            throw new AssertionError(
                    "the state hash differs after a restore: the snapshot leaves out a part of the state");
        }
        continueWith(restored, taken);
    }

    public void upgrade(Supplier<? extends StateMachine> next) {
        Snapshot taken = takeSnapshot();
        OfflineApplier restored = taken == null ? replay(next) : start(next, taken);
        OfflineApplier replayed = replay(next);
        requireDistinct(restored, replayed.service.stateMachine());
        requireNoAliases(restored);
        requireNoAliases(replayed);
        if (restored.stateHash() != replayed.stateHash()
                || restored.service.timers().hash() != replayed.service.timers().hash()) {
            throw new AssertionError(
                    "replicas would diverge: the release has another state or other timers after it replays the log"
                        + " than after it restores the snapshot. A changed rule must depend on versionInForce(), and a"
                        + " conversion must give the same state whether it runs before or after the earlier commands");
        }
        release = next;
        continueWith(restored, taken);
    }

    public void hold(boolean isHeld) {
        append(EntryType.UPGRADE, VersionInForce.hold(isHeld));
        putInForce();
    }

    private OfflineApplier replay(Supplier<? extends StateMachine> stateMachines) {
        OfflineApplier replayed = start(stateMachines, snapshot);
        isReplaying = true;
        try {
            log.forEach(entry -> replayed.apply(entry, Long.MAX_VALUE));
        } catch (RuntimeException e) {
            throw new AssertionError("the release cannot replay the log: " + e.getMessage(), e);
        } finally {
            isReplaying = false;
        }
        return replayed;
    }

    /** Null while a node would take none, because the upgrade of its state's type is held. */
    private @Nullable Snapshot takeSnapshot() {
        requireRunning();
        requireNoAliases(applier);
        if (applier.service.schemas().defersSnapshots()) {
            return null;
        }
        Snapshot taken = new Snapshot(applier.head(0));
        try {
            applier.writeSnapshot(taken, applier.service.stateMachine());
        } catch (IOException | RuntimeException e) {
            throw new AssertionError("the snapshot failed: " + e.getMessage(), e);
        }
        return taken;
    }

    /** No hash shows this until a later command changes the object. */
    private static void requireNoAliases(OfflineApplier replica) {
        if (replica.service.stateMachine().typeInspector() instanceof TypeInspector types
                && types.findAliasedPart() instanceof String alias) {
            throw new AssertionError(alias);
        }
    }

    private OfflineApplier start(Supplier<? extends StateMachine> stateMachines, @Nullable Snapshot from) {
        StateMachine stateMachine = stateMachines.get();
        requireDistinct(applier, stateMachine);
        OfflineApplier started = attach(stateMachine);
        try {
            if (from != null) {
                started.restore(from.head, new Content(from.readBack(), from));
            }
            started.service.schemas().startAfter(applier.service.schemas(), started.index());
        } catch (IOException | RuntimeException e) {
            throw new AssertionError("a node would not start: " + e.getMessage(), e);
        }
        return started;
    }

    private OfflineApplier attach(StateMachine stateMachine) {
        if (stateMachine.stateInspector() instanceof StateInspector inspector) {
            inspector.enableTestChecks();
        }
        Service service = Service.of(stateMachine, sessions);
        service.enableTestChecks();
        service.expectRollbacks(this::isExpected);
        service.explainUpgradesWith(() -> service.version().isHeld() ? "the upgrade is held" : "");
        return new OfflineApplier(service, limits.maxResultLength());
    }

    public void expectRollbacks(Class<? extends Exception> type) {
        if (applier.service.rollbacks().obstacle instanceof String obstacle) {
            throw new IllegalStateException("an exception would stop every replica, because " + obstacle
                    + ", which cannot be rolled back; keep it in a Table, or make it immutable");
        }
        expected = type;
    }

    private boolean isExpected(Exception cause) {
        return expected != null && expected.isInstance(cause) && (isReplaying || rollbacks.add(cause));
    }

    private void continueWith(OfflineApplier restored, @Nullable Snapshot taken) {
        applier = restored;
        if (taken != null) {
            snapshot = taken;
            log.clear();
        }
        beginTerm();
    }

    private void beginTerm() {
        applier.service.sendTo(this);
        applier.service.feed().events().recordTo(this);
        term++;
        append(EntryType.NO_OP, NO_PAYLOAD);
        putInForce();
    }

    /** As a leader whose members all run its release. */
    private void putInForce() {
        VersionInForce version = applier.service.version();
        if (!version.isHeld() && version.own() > version.inForce()) {
            append(EntryType.UPGRADE, VersionInForce.raiseTo(version.own()));
        }
        StateMachineSchema own = applier.service.schemas().own();
        String inForce = applier.service.schemas().inForce();
        if (own == null || own.text().equals(inForce)) {
            return;
        }
        String text =
                inForce != null && applier.service.schemas().isOwnHeldBack() ? whileHeld(own, inForce) : own.text();
        if (!text.equals(inForce)) {
            UnsafeBuffer payload = new UnsafeBuffer(new byte[1 + text.length()]);
            payload.putByte(0, (byte) (StoredSchemas.FIRST_PART | StoredSchemas.LAST_PART));
            payload.putStringWithoutLengthAscii(1, text);
            append(EntryType.SCHEMA, payload);
        }
    }

    private static String whileHeld(StateMachineSchema own, String inForce) {
        return switch (own.changeFrom(inForce)) {
            case NARROWS -> own.text();
            case EXTENDS -> own.withoutRemoved(inForce, own.text());
            case REPLACES ->
                throw new IllegalStateException(
                        "a breaking change takes no commands while the upgrade is held; release it");
        };
    }

    /** @return the caller's id in the next entries */
    private int define(@Nullable Identity caller) {
        if (caller != null && !caller.equals(definedCaller)) {
            append(EntryType.CALLER, new UnsafeBuffer(CallerCodec.encode(caller)), 0, 0, 1);
            definedCaller = caller;
        }
        return caller == null ? 0 : 1;
    }

    private void append(EntryType type, DirectBuffer payload) {
        append(type, payload, 0, 0, 0);
    }

    /** Like a leader, it follows an eviction with another entry. That has no result, but reuses the buffer of this one. */
    private ResultBlock append(EntryType type, DirectBuffer payload, long session, long sequence, int callerId) {
        ResultBlock result = appendOne(type, payload, session, sequence, callerId);
        if (!applier.service.hasEvictions()) {
            return result;
        }
        ResultBlock kept = new ResultBlock();
        kept.single(new UnsafeBuffer(copy(result.buffer(), result.offset(), result.length())), 0, result.length())
                .at(result.index(), term, false);
        appendOne(EntryType.NO_OP, NO_PAYLOAD, 0, 0, 0);
        return kept;
    }

    private ResultBlock appendOne(EntryType type, DirectBuffer payload, long session, long sequence, int callerId) {
        requireRunning();
        UnsafeBuffer bytes = new UnsafeBuffer(new byte[EntryFrame.frameLength(payload.capacity())]);
        stamp = TimeStamps.advance(stamp, now.toEpochMilli());
        writer.origin(session, sequence, stamp).caller(callerId);
        writer.write(bytes, 0, type, applier.index() + 1, term, payload);
        log.add(new EntryFrame().wrap(bytes, 0));
        try {
            return Objects.requireNonNull(applier.step(log.getLast(), Long.MAX_VALUE));
        } catch (RuntimeException | Error e) {
            failure = e;
            throw e;
        } finally {
            applier.interrupts.giveBack();
        }
    }

    private DirectBuffer limited(byte[] request) {
        if (request.length > limits.maxCommandLength()) {
            throw new IllegalArgumentException("a request of " + request.length
                    + " bytes is longer than balsa.limits.max-command-length = " + limits.maxCommandLength());
        }
        return new UnsafeBuffer(request);
    }

    private void requireRunning() {
        if (failure != null) {
            throw new IllegalStateException("the state machine has thrown, which stops a replica", failure);
        }
    }

    public boolean isOpen(Client client) {
        return applier.service.publicIdOf(client.id) != 0;
    }

    private void requireOpen(Client client) {
        if (!isOpen(client)) {
            throw new IllegalStateException("session " + client.id + " has ended; open another one");
        }
    }

    private static void requireDistinct(OfflineApplier used, StateMachine supplied) {
        if (used.service.stateMachine() == supplied) {
            throw new IllegalArgumentException("the supplier must return a new state machine each time");
        }
    }

    private static byte[] copy(DirectBuffer buffer, int offset, int length) {
        byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);
        return bytes;
    }

    @Override
    public void add(NewEvent event) {
        if (event.kind == FeedEvent.Kind.PUBLISHED) {
            String topic = new String(event.head, StandardCharsets.UTF_8);
            events.add(WholeEvent.copyOf(topic, event.index, event.timeMs, event.body, 0, event.body.capacity()));
        }
    }

    @Override
    public void mark() {
        markedEvents = events.size();
    }

    @Override
    public void rollBack(long index, int number) {
        events.subList(markedEvents, events.size()).clear();
    }

    @Override
    public void skip(long session, long number) {
        Objects.requireNonNull(clients.get(applier.service.publicIdOf(session))).missed++;
    }

    @Override
    public void send(long session, SessionMessage message, boolean isToCaller) {
        Objects.requireNonNull(clients.get(session))
                .messages
                .add(copy(message.buffer(), message.offset(), message.length()));
    }

    @Override
    public void broadcast(SessionMessage message, boolean isGap) {
        Sessions open = applier.service.sessionTable();
        for (long session = open.nextPublicId(0); session != 0; session = open.nextPublicId(session)) {
            if (isGap) {
                skip(session, 0);
            } else {
                send(session, message, false);
            }
        }
    }

    @Override
    public void onSessionsChanged() {}

    private static final class Snapshot implements SnapshotStore.Writing {
        final ByteArrayOutputStream state = new ByteArrayOutputStream();
        final SnapshotHead head;
        byte[] sessions = {};
        byte[] timers = {};

        Snapshot(SnapshotHead head) {
            this.head = head;
        }

        @Override
        public OutputStream state() {
            return state;
        }

        @Override
        public void keepSessions(byte[] bytes) {
            sessions = bytes;
        }

        @Override
        public void keepTimers(byte[] bytes) {
            timers = bytes;
        }

        @Override
        public InputStream readBack() {
            return new ByteArrayInputStream(state.toByteArray());
        }

        @Override
        public void finish() {}

        @Override
        public void close() {}
    }

    private record Content(InputStream state, Snapshot of) implements SnapshotStore.Content {
        @Override
        public byte[] sessions() {
            return of.sessions;
        }

        @Override
        public byte[] timers() {
            return of.timers;
        }

        @Override
        public void close() {}
    }
}
