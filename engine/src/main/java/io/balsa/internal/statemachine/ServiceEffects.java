package io.balsa.internal.statemachine;

import io.balsa.api.Command;
import io.balsa.api.Effects;
import io.balsa.api.StateMachineSchema;
import io.balsa.config.SessionConfig;
import io.balsa.internal.client.SessionMessage;
import io.balsa.internal.platform.FailureLog;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.collections.LongArrayList;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The calls that a state machine makes to the engine: timers, messages, events, sessions and its schema. In a transaction, messages wait for the
 * commit, and the other effects can be undone. Loop thread.
 */
final class ServiceEffects implements Effects, HeldOutputs.Receiver {
    private static final FailureLog LOG = new FailureLog("io.balsa.node");

    Outbox outbox = Outbox.NOWHERE;
    Supplier<String> upgradeObstacle = () -> "";

    boolean isRaisingVersion;
    boolean isUnderTest;

    private final Service service;
    private final SessionConfig config;
    private final SessionMessage message = new SessionMessage();
    /** Null until the first event. */
    private @Nullable UnsafeBuffer published;

    /** Null until a transaction sends a message or ends a session. */
    private @Nullable HeldOutputs held;

    private boolean isApplying;
    private boolean isInTransaction;

    /** Whether the transaction has had an effect. Most have none, and need no marks. */
    private boolean isMarked;

    /** The session whose command is being applied; 0 for none. */
    private long caller;

    private long longMessages;
    private long earlyCalls;
    private long lostTimers;

    ServiceEffects(Service service, SessionConfig config) {
        this.service = service;
        this.config = config;
    }

    /** The state machine is called for that index, and may have effects until {@link #end}. */
    void begin(long index) {
        begin(index, 0);
    }

    /** For a command of that session. */
    void begin(long index, long session) {
        message.at(index);
        caller = session;
        isApplying = true;
    }

    /** After {@link #begin}. {@link #commit} or {@link #rollBack} follows. */
    void beginTransaction() {
        isInTransaction = true;
    }

    /** False too if the engine itself has failed in an effect, which leaves its state unknown. */
    boolean isInTransaction() {
        return isInTransaction;
    }

    /** Does nothing outside a transaction. */
    void commit() {
        isInTransaction = false;
        if (isMarked) {
            if (held != null) {
                // The messages before an eviction still reach that session.
                readmitAll(held.evicted);
                held.releaseTo(this);
            }
            unmark();
        }
    }

    /** Undoes the effects of the transaction, which stays open. */
    void rollBack() {
        if (isMarked) {
            service.timers().rollBack();
            service.feed().events().rollBack();
            if (service.digest != null) {
                service.digest.rollBack();
            }
            if (held != null) {
                readmitAll(held.evicted);
            }
            unmark();
        }
    }

    private void readmitAll(LongArrayList sessions) {
        for (int i = 0; i < sessions.size(); i++) {
            service.sessionTable().readmit(sessions.getLong(i));
        }
    }

    private void mark() {
        isMarked = true;
        service.feed().events().mark(message.index());
        if (service.digest != null) {
            service.digest.mark();
        }
    }

    private void unmark() {
        isMarked = false;
        service.timers().forgetSaved();
        if (held != null) {
            held.clear();
        }
    }

    private HeldOutputs held() {
        held = held == null ? new HeldOutputs(config.messages().budgetBytes()) : held;
        return held;
    }

    void releaseBuffers() {
        held = isApplying ? held : null;
    }

    void end() {
        isApplying = false;
        isInTransaction = false;
    }

    long applyingIndex() {
        return isApplying ? message.index() : 0;
    }

    @Override
    public boolean declareSchema(StateMachineSchema schema) {
        return service.schemas().declare(schema);
    }

    @Override
    public void checkCommandsWith(Consumer<Command> check) {
        service.schemas().commandCheck = check;
    }

    @Override
    public int versionInForce() {
        return service.version().inForce();
    }

    @Override
    public String upgradeObstacle() {
        return upgradeObstacle.get();
    }

    @Override
    public boolean emptiesUndecodableEvents() {
        return service.clusterVersion() >= RuleVersions.EMPTIED_EVENTS;
    }

    @Override
    public boolean isRaisingVersion() {
        return isRaisingVersion;
    }

    @Override
    public @Nullable String schemaInForce() {
        return service.schemas().inForce();
    }

    @Override
    public void schedule(long timer, long atMs) {
        beforeChangeOf(timer);
        service.timers().schedule(timer, Math.max(atMs, service.nowMs() + 1));
        if (!LostTimers.isHandledBy(service.stateMachine())) {
            String problem = LostTimers.describe(service.stateMachine(), timer);
            if (isUnderTest) {
                throw new AssertionError(problem);
            }
            LOG.warn(problem, ++lostTimers);
        }
    }

    @Override
    public long deadlineMs(long timer) {
        return service.timers().deadlineMs(timer);
    }

    @Override
    public boolean cancel(long timer) {
        beforeChangeOf(timer);
        return service.timers().cancel(timer);
    }

    private void beforeChangeOf(long timer) {
        beforeEffect();
        if (isInTransaction) {
            service.timers().save(timer);
        }
    }

    @Override
    public boolean send(long session, DirectBuffer buffer, int offset, int length) {
        beforeEffect();
        Objects.checkFromIndexSize(offset, length, buffer.capacity());
        Session to = service.findPublicSession(session);
        if (to == null || to.isEvicted) {
            return false;
        }
        if (service.digest != null) {
            service.digest.addMessage(session, buffer, offset, length);
        }
        post(session, buffer, offset, length);
        return true;
    }

    private void post(long session, DirectBuffer buffer, int offset, int length) {
        int sent = isTooLong(length, session) ? HeldOutputs.GAP : length;
        if (isInTransaction) {
            held().addMessage(session, buffer, offset, sent);
        } else {
            deliver(session, buffer, offset, sent);
        }
    }

    @Override
    public void deliver(long session, DirectBuffer buffer, int offset, int length) {
        boolean isGap = length == HeldOutputs.GAP;
        message.payload(buffer, offset, isGap ? 0 : length);
        if (session == HeldOutputs.ALL) {
            Session from = caller == 0 ? null : service.findPublicSession(caller);
            outbox.broadcast(message.to(from == null || from.isEvicted ? 0 : from.id, 0), isGap);
            service.sessionTable().broadcasts.count++;
            return;
        }
        Session to = Objects.requireNonNull(service.findPublicSession(session));
        to.messages(to.messages() + 1);
        if (isGap) {
            outbox.skip(to.id, to.messages());
        } else {
            outbox.send(session, message.to(to.id, to.messages()), session == caller);
        }
    }

    @Override
    public void evict(long session) {
        service.sessionTable().evict(Objects.requireNonNull(service.findPublicSession(session)));
    }

    /** The limit may differ between replicas, so such a message counts like any other. @param session 0 for all */
    private boolean isTooLong(int length, long session) {
        boolean isTooLong = length > config.messages().maxLength();
        if (isTooLong) {
            LOG.warn(
                    "a message of " + length + " bytes to " + (session == 0 ? "all sessions" : "session " + session)
                            + " at index " + message.index() + " is longer than balsa.sessions.max-message-length = "
                            + config.messages().maxLength() + ", so this node reports a gap in its place",
                    ++longMessages);
        }
        return isTooLong;
    }

    @Override
    public int sendToAllSessions(DirectBuffer buffer, int offset, int length) {
        beforeEffect();
        Objects.checkFromIndexSize(offset, length, buffer.capacity());
        Sessions sessions = service.sessionTable();
        int receivers = mayManage() ? sessions.receivers() : 0;
        if (receivers == 0) {
            return 0;
        }
        if (service.digest != null && service.clusterVersion() >= RuleVersions.SINGLE_BROADCASTS) {
            service.digest.addBroadcast(receivers, buffer, offset, length);
        } else if (service.digest != null) {
            // As 0.9.0 did, whose logs are replayed with the same digest.
            for (long session = nextSession(0); session != 0; session = nextSession(session)) {
                service.digest.addMessage(session, buffer, offset, length);
            }
        }
        post(HeldOutputs.ALL, buffer, offset, length);
        return receivers;
    }

    @Override
    public void publish(String topic, DirectBuffer event, int offset, int length) {
        beforeEffect();
        Objects.requireNonNull(topic, "topic");
        Objects.checkFromIndexSize(offset, length, event.capacity());
        if (service.digest != null) {
            service.digest.addEvent(topic, event, offset, length);
        }
        published = published == null ? new UnsafeBuffer() : published;
        published.wrap(event, offset, length);
        boolean wasInTransaction = isInTransaction;
        // An exception of the store is this replica's own, and must stop it.
        isInTransaction = false;
        service.feed().events().onPublished(topic, published, applyingIndex(), service.nowMs());
        isInTransaction = wasInTransaction;
    }

    @Override
    public long nextSession(long after) {
        return mayManage() ? service.sessionTable().nextPublicId(after) : 0;
    }

    @Override
    public boolean endSession(long session) {
        beforeEffect();
        Session open = mayManage() ? service.findPublicSession(session) : null;
        if (open == null || open.isEvicted) {
            return false;
        }
        service.sessionTable().evict(open);
        if (isInTransaction) {
            held().addEviction(session);
        }
        if (service.digest != null) {
            service.digest.addEviction(session);
        }
        return true;
    }

    @Override
    public boolean canManageSessions() {
        return service.sessionsHave(RuleVersions.MANAGED_SESSIONS);
    }

    /** An exception would stop every replica, so a call that comes too early only finds no session. */
    private boolean mayManage() {
        if (!canManageSessions() && service.sessions() > 0) {
            LOG.warn(
                    "the state machine cannot list, end or send to all sessions after index " + service.reachedIndex()
                            + ", because a member may run a release before Balsa 0.5.0;"
                            + " check Effects.canManageSessions() (see docs/develop/sessions.md)",
                    ++earlyCalls);
        }
        return canManageSessions();
    }

    /** Before each effect. At any other time the replicas would not do the same. */
    private void beforeEffect() {
        if (!isApplying) {
            throw new IllegalStateException(
                    "timers are set, messages sent, events published and sessions ended only from apply, onTimer,"
                            + " onTimeReset, onVersionRaised, onSessionOpened or onSessionEnded");
        }
        if (isInTransaction && !isMarked) {
            mark();
        }
    }
}
