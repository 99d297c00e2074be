package io.balsa.internal.request;

import io.balsa.codec.ClientHelloDecoder;
import io.balsa.internal.client.OwnMessages;
import io.balsa.internal.client.SessionMessage;
import io.balsa.internal.client.session.OwnSession;
import io.balsa.internal.eventloop.LoopPart;
import io.balsa.internal.statemachine.Outbox;
import io.balsa.internal.statemachine.Service;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.LongObjConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Stores the messages of the state machine, and brings them to those whose session they are for: this process, or a client that is linked to this
 * node and said so. Each takes them at its own pace. Loop thread.
 */
public final class SessionMessages implements Outbox, LoopPart {
    /** In place of both maps until a client listens, because most groups of a host have none. It stays empty. */
    private static final Long2ObjectHashMap<RemoteSubscriber> NONE = new Long2ObjectHashMap<>();

    public final MessageBudget budget;

    private Long2ObjectHashMap<RemoteSubscriber> bySession = NONE;
    private Long2ObjectHashMap<RemoteSubscriber> byLink = NONE;
    private final List<RemoteSubscriber> unsent = new ArrayList<>();
    private final LongObjConsumer<RemoteSubscriber> listIfOpen = (_, client) -> listIfOpen(client);
    private final OwnMessages ownMessages = new OwnMessages();
    private final LoopContext context;
    private final Service service;
    private final OwnSession own;
    private final LongSupplier appliedIndex;
    private final BooleanSupplier isInDisputeWithLeader;
    private boolean haveSessionsChanged;

    /** Whether the clients that get broadcasts have been listed since the last flush. */
    private boolean areReceiversListed;

    /** Whether this process may have messages to take, or its session may have ended. */
    private boolean isOwnDue;

    /** Null until there is a message or a listener. */
    private @Nullable MessageStore store;

    /** Null until a client listens. */
    private @Nullable MessageFrames frames;

    /** Null unless this process listens to a session. */
    private @Nullable Subscriber self;

    public SessionMessages(
            LoopContext context,
            Service service,
            OwnSession own,
            MessageBudget budget,
            LongSupplier appliedIndex,
            BooleanSupplier isInDisputeWithLeader) {
        this.isInDisputeWithLeader = isInDisputeWithLeader;
        this.context = context;
        this.service = service;
        this.own = own;
        this.budget = budget;
        this.appliedIndex = appliedIndex;
        service.sendTo(this);
    }

    /** Those to this process. */
    public OwnMessages own() {
        return ownMessages;
    }

    private MessageStore store() {
        store = store == null
                ? new MessageStore(budget, context.raft().envelope().groupId(), new Counts(service))
                : store;
        return store;
    }

    private record Counts(Service service) implements MessageStore.Counts {
        @Override
        public long newest(long session) {
            return service.messagesEverTo(session);
        }

        @Override
        public long openRun(long session) {
            return service.openRunOf(session);
        }
    }

    private MessageFrames frames() {
        frames = frames == null ? new MessageFrames(context) : frames;
        return frames;
    }

    @Override
    public void send(long session, SessionMessage message, boolean isToCaller) {
        // First, so that the budget knows who waits for the message.
        skip(message.session(), message.number());
        if (isSilenced()) {
            return;
        }
        store().add(session, message, OwnHistory.termOf(context.raft(), message.index()));
        if (isToCaller) {
            chargeCaller(message);
        }
    }

    private void chargeCaller(SessionMessage message) {
        if (self != null && self.session == message.session()) {
            self.charge(message);
        } else if (bySession.get(message.session()) instanceof RemoteSubscriber caller) {
            caller.charge(message);
        }
    }

    @Override
    public void broadcast(SessionMessage message, boolean isGap) {
        // First, so that the budget knows who waits for the message.
        if (self != null) {
            onOwnMessage(self);
        }
        if (!areReceiversListed && !byLink.isEmpty()) {
            areReceiversListed = true;
            byLink.forEachLong(listIfOpen);
        }
        if (isGap || isSilenced()) {
            store().skipBroadcast();
        } else {
            store().addBroadcast(message, OwnHistory.termOf(context.raft(), message.index()));
            chargeCaller(message);
        }
    }

    @Override
    public void onRunClosed(long session, long lastNumber, long count) {
        store().addRun(session, lastNumber, count);
    }

    /** Listeners find the gap when they look for that number. */
    @Override
    public void skip(long session, long number) {
        if (self != null && self.session == session) {
            onOwnMessage(self);
        }
        for (RemoteSubscriber client = bySession.get(session); client != null; client = client.other) {
            list(client);
        }
    }

    private void onOwnMessage(Subscriber listener) {
        listener.publicId = service.receiverIdOf(listener.session);
        isOwnDue = true;
    }

    /** A session that opens later in this turn may have a client here already. */
    private void listIfOpen(RemoteSubscriber client) {
        if (!hasEnded(client.session)) {
            list(client);
            // The next broadcast looks again for a session that has not opened yet.
            areReceiversListed &= client.session <= appliedIndex.getAsLong();
        }
    }

    /** Rules 49 and 53. Clients get their messages from the leader, and this process learns of a gap. */
    private boolean isSilenced() {
        return service.isHalted() || isInDisputeWithLeader.getAsBoolean();
    }

    private @Nullable Principal principalOf(RemoteSubscriber client) {
        return context.authorizer().principalOf(client.clientLink);
    }

    private boolean mayHaveSession(RemoteSubscriber client) {
        Principal principal = principalOf(client);
        return principal == null || context.authorizer().mayHaveSession(principal);
    }

    /** Rule 40. Decided in each turn that sends, because a hello may name a session before this node knows its owner. */
    private boolean mayListen(RemoteSubscriber client) {
        Principal principal = principalOf(client);
        boolean may =
                principal == null || (mayHaveSession(client) && service.isOpenTo(client.session, principal.identity()));
        client.publicId = may ? service.receiverIdOf(client.session) : 0;
        return may;
    }

    @Override
    public void onSessionsChanged() {
        haveSessionsChanged = true;
    }

    /** The survivor's uncommitted entries may have sent other messages under numbers that a client has heard, so the gap must come first. */
    @Override
    public void onRecovered() {
        dropMessages();
        onSessionsChanged();
    }

    private void dropMessages() {
        if (store != null) {
            store.clear();
        }
    }

    /** A client says hello. */
    public void onHello(long link, ClientHelloDecoder hello) {
        long session = hello.session();
        RemoteSubscriber client = byLink.get(link);
        if (client != null && client.session != session) {
            reportLateEviction(client);
            remove(link);
            client = null;
        }
        if (session > 0) {
            RemoteSubscriber present = client == null ? add(link, session) : client;
            present.onHello(hello);
            list(present);
        }
    }

    /** A refused command has shown the client the end of its session, while the reason waited behind messages. */
    private void reportLateEviction(RemoteSubscriber client) {
        if (!isSilenced() && !service.isUnverified() && mayListen(client) && service.wasEvicted(client.session)) {
            frames().report(client, service.messagesEverTo(client.session), SessionMessage.EVICTED, 0);
        }
    }

    private RemoteSubscriber add(long link, long session) {
        RemoteSubscriber client = new RemoteSubscriber(session, link, store());
        budget.add(client);
        if (byLink.isEmpty()) {
            byLink = new Long2ObjectHashMap<>();
            bySession = new Long2ObjectHashMap<>();
        }
        byLink.put(link, client);
        // A client's new link replaces its earlier one. It cannot take the place of another principal's.
        unlist(session, earlier -> Objects.equals(principalOf(earlier), principalOf(client)));
        client.other = bySession.put(session, client);
        return client;
    }

    /** Removes those subscribers of a session for which the test holds. */
    private void unlist(long session, Predicate<RemoteSubscriber> isGone) {
        RemoteSubscriber client = bySession.remove(session);
        while (client != null) {
            RemoteSubscriber next = client.other;
            if (isGone.test(client)) {
                byLink.remove(client.clientLink);
                unsent.remove(client);
                budget.remove(client);
            } else {
                client.other = bySession.put(session, client);
            }
            client = next;
        }
    }

    /** A client's link is no more. */
    public void remove(long link) {
        RemoteSubscriber client = byLink.get(link);
        if (client != null) {
            unlist(client.session, client::equals);
        }
    }

    /**
     * Before the replies of this turn leave. A client with ordered delivery holds them until it knows that it has all earlier messages. Those of
     * another client wait here while it {@linkplain Subscriber#holdsCalls is behind}.
     */
    public void accompany(Answers answers) {
        for (int i = 0; frames != null && i < answers.unsent.size(); i++) {
            ReplyChannel to = answers.unsent.get(i).channel;
            RemoteSubscriber client = to.memberId == 0 ? byLink.get(to.clientLink) : null;
            to.isHeld = client != null
                    && !client.isOrdered
                    && client.holdsCalls(context.clock().nowNs());
            if (client != null && client.isOrdered) {
                client.isReportDue = true;
                list(client);
            }
            if (client != null && hasEnded(client.session)) {
                sendLastMessages(client);
            }
        }
    }

    /** A refused command makes the client leave its session. The notice of the end still follows the replies, which may have results. */
    private void sendLastMessages(RemoteSubscriber client) {
        if (mayListen(client) && !isSilenced() && !client.isPaused() && !service.isUnverified()) {
            client.isReportDue = false;
            frames().send(client, service.messagesEverTo(client.session), 0);
        }
    }

    /** Whether the calls of this process wait for its listener, as {@link Subscriber#holdsCalls}. */
    public boolean holdsOwnCalls(long nowNs) {
        return self != null && ownMessages.ordered() == null && self.holdsCalls(nowNs);
    }

    /** One that has not applied the beginning of a session knows nothing of it. */
    private boolean hasEnded(long session) {
        return service.messagesTo(session) == ENDED && session <= appliedIndex.getAsLong();
    }

    private void list(RemoteSubscriber client) {
        if (!client.isListed || client.publicId == 0) {
            mayListen(client);
        }
        if (!client.isListed) {
            client.isListed = true;
            unsent.add(client);
        }
    }

    /** Sends what listeners have room for. @return 0 if that was nothing */
    public int flush() {
        areReceiversListed = false;
        if (isSilenced()) {
            // Its messages and their numbers may be wrong. Clients learn what they missed after the repair.
            dropMessages();
            haveSessionsChanged = true;
        } else if (haveSessionsChanged) {
            haveSessionsChanged = false;
            byLink.forEachLong((_, client) -> list(client));
            isOwnDue = true;
        }
        int work = isOwnDue || ownMessages.ordered() != null ? flushOwn() : 0;
        return unsent.isEmpty() ? work : work + flushClients();
    }

    private int flushClients() {
        long before = frames().framesSent;
        for (int i = unsent.size() - 1; i >= 0; i--) {
            RemoteSubscriber client = unsent.get(i);
            if (flush(client)) {
                client.isListed = false;
                // The last one takes its place: in which order clients are sent to does not matter.
                RemoteSubscriber last = unsent.removeLast();
                if (last != client) {
                    unsent.set(i, last);
                }
            }
        }
        return (int) (frames().framesSent - before);
    }

    /** @return whether nothing is left to send before its next message or hello */
    private boolean flush(RemoteSubscriber client) {
        boolean mayListen = mayListen(client);
        if (isSilenced() || client.isPaused() || !mayHaveSession(client)) {
            return true;
        }
        if (service.isUnverified()) {
            return false;
        }
        boolean hasEnded = !mayListen || hasEnded(client.session);
        long newest = mayListen ? service.messagesEverTo(client.session) : 0;
        boolean isComplete = client.isOrdered && !hasEnded && !service.isDiscarded();
        client.isReportDue &= !hasEnded;
        if (!frames().send(client, newest, isComplete ? appliedIndex.getAsLong() : 0)) {
            return false;
        }
        boolean isEviction = mayListen && service.wasEvicted(client.session);
        return !hasEnded || frames().report(client, client.sent, isEviction ? SessionMessage.EVICTED : ENDED, 0);
    }

    private int flushOwn() {
        isOwnDue = false;
        if (service.isFenced()) {
            return 0;
        }
        long before = ownMessages.heard();
        reportEviction(ownMessages.former());
        if (self != null && self.session == ownMessages.session() && !deliverTo(self)) {
            isOwnDue = true;
        } else if (!isSilenced() || ownMessages.ordered() != null) {
            reportEviction(ownMessages.session());
            if (own.isOpen() && hasEnded(own.id())) {
                own.onEnded(own.id());
            }
            ownMessages.onComplete(own.id(), appliedIndex.getAsLong());
        }
        return ownMessages.heard() == before ? 0 : 1;
    }

    /** @return false if the listener's queue is full */
    private boolean deliverTo(Subscriber listener) {
        listener.publicId = service.receiverIdOf(listener.session);
        long newest = service.messagesEverTo(listener.session);
        while (listener.sent < newest) {
            SessionMessage next = listener.after(listener.sent, newest);
            long missed = next == null ? newest : next.number() - 1;
            if (next == null || missed > listener.sent) {
                ownMessages.onNewest(listener.session, missed);
                listener.onGapSent(missed);
            } else if (ownMessages.onMessage(next)) {
                listener.onSent(missed + 1, Subscriber.costOf(next));
            } else {
                return false;
            }
            listener.heard = listener.sent;
        }
        return true;
    }

    private void reportEviction(long session) {
        if (session != 0 && !isSilenced() && service.wasEvicted(session)) {
            ownMessages.onEvicted(session);
        }
    }

    /** Once a turn, before calls are taken. */
    public void followSession() {
        ownMessages.follow(self != null && awaitsEndOf(self) ? self.session : own.id());
        if (ownMessages.session() != (self == null ? 0 : self.session)) {
            subscribe(ownMessages.session());
            isOwnDue = true;
        }
    }

    /** The leader's refusal can reveal the end of a session before this replica has applied its last messages, and the start of the next. */
    private boolean awaitsEndOf(Subscriber listener) {
        return (own.id() == 0 || own.id() > appliedIndex.getAsLong())
                && listener.session == ownMessages.session()
                && !hasEnded(listener.session)
                && !isSilenced()
                && !service.isFenced();
    }

    /** @param session of this process; 0 for none */
    private void subscribe(long session) {
        if (self != null) {
            budget.remove(self);
        }
        self = session == 0 ? null : new Subscriber(session, store());
        if (self != null) {
            budget.add(self);
        }
    }

    /** Between turns: gives up memory that is not in use. */
    @Override
    public void releaseBuffers() {
        if (frames != null) {
            frames.releaseBuffers();
        }
    }

    /** The loop has ended: returns its part of the budget. */
    public void close() {
        subscribe(0);
        if (!byLink.isEmpty()) {
            List.copyOf(byLink.keySet()).forEach(this::remove);
        }
        dropMessages();
    }

    /** Whether this process or one of its clients listens to a session. */
    public boolean hasListeners() {
        return ownMessages.session() != 0 || !byLink.isEmpty();
    }

    /** Whether every message has left, or waits for a client's hello. */
    @Override
    public boolean isIdle() {
        return unsent.isEmpty() && !isOwnDue && !ownMessages.isGapOwed();
    }
}
