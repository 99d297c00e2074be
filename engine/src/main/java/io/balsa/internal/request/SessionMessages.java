package io.balsa.internal.request;

import io.balsa.codec.BooleanType;
import io.balsa.codec.ClientHelloDecoder;
import io.balsa.internal.client.OwnMessages;
import io.balsa.internal.client.OwnSession;
import io.balsa.internal.client.SessionMessage;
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
import org.jspecify.annotations.Nullable;

/**
 * Brings messages of the state machine to those whose session they are for: this process, or a client that is linked to this node and said so.
 * Messages to anybody else are dropped here, as every other node has them too. Loop thread.
 */
public final class SessionMessages implements Outbox, LoopPart {
    /** In place of both maps until a client listens, because most groups of a host have none. It stays empty. */
    private static final Long2ObjectHashMap<MessageBatch> NONE = new Long2ObjectHashMap<>();

    private Long2ObjectHashMap<MessageBatch> bySession = NONE;
    private Long2ObjectHashMap<MessageBatch> byLink = NONE;
    private final List<MessageBatch> unsent = new ArrayList<>();
    private final OwnMessages ownMessages = new OwnMessages();
    private final LoopContext context;
    private final Service service;
    private final OwnSession own;
    private final LongSupplier appliedIndex;
    private final BooleanSupplier isInDisputeWithLeader;
    private boolean haveSessionsChanged;
    private boolean mayHoldBuffers;
    private boolean hasOrderedClients;

    /** Null until a message is kept. */
    private @Nullable MessageHistory history;

    public SessionMessages(
            LoopContext context,
            Service service,
            OwnSession own,
            LongSupplier appliedIndex,
            BooleanSupplier isInDisputeWithLeader) {
        this.isInDisputeWithLeader = isInDisputeWithLeader;
        this.context = context;
        this.service = service;
        this.own = own;
        this.appliedIndex = appliedIndex;
        service.sendTo(this);
    }

    /** Those to this process. */
    public OwnMessages own() {
        return ownMessages;
    }

    @Override
    public void send(SessionMessage message) {
        if (service.isHalted()) {
            return;
        }
        if (isInDisputeWithLeader.getAsBoolean()) {
            skip(message.session(), message.number());
            return;
        }
        ownMessages.onMessage(message);
        for (MessageBatch batch = bySession.get(message.session()); batch != null; batch = batch.other) {
            catchUp(batch);
            if (mayListen(batch) && batch.add(message, termOf(message))) {
                list(batch);
            }
        }
    }

    @Override
    public void skip(long session, long number) {
        if (service.isHalted()) {
            return;
        }
        ownMessages.onNewest(session, number);
        if (isSilenced()) {
            return;
        }
        for (MessageBatch batch = bySession.get(session); batch != null; batch = batch.other) {
            catchUp(batch);
            if (mayListen(batch) && number > batch.heard()) {
                batch.tell(number);
                list(batch);
            }
        }
    }

    @Override
    public void keep(long session, SessionMessage message) {
        if (isSilenced()) {
            return;
        }
        history = history == null ? new MessageHistory(service.messageQueueBytes()) : history;
        history.add(session, message, termOf(message));
    }

    /** Rules 49 and 53. Clients get their messages from the leader, and this process learns of a gap. */
    private boolean isSilenced() {
        return service.isHalted() || isInDisputeWithLeader.getAsBoolean();
    }

    private long termOf(SessionMessage message) {
        return OwnHistory.termOf(context.raft(), message.index());
    }

    /** Once for each link, when this node knows the session: later hellos lag behind what is on its way. */
    private void catchUp(MessageBatch batch) {
        long session = batch.isCaughtUp || !mayListen(batch) ? 0 : service.receiverIdOf(batch.session);
        if (session == 0) {
            return;
        }
        batch.isCaughtUp = true;
        if (history != null && service.messagesEverTo(batch.session) > batch.heard()) {
            history.replay(session, batch.session, batch::add);
        }
    }

    private @Nullable Principal principalOf(MessageBatch batch) {
        return context.authorizer().principalOf(batch.clientLink);
    }

    /** Rule 40. Decided for each message, because a hello may name a session before this node knows its owner. */
    private boolean mayListen(MessageBatch batch) {
        Principal client = principalOf(batch);
        return client == null
                || (context.authorizer().mayHaveSession(client) && service.isOpenTo(batch.session, client.identity()));
    }

    @Override
    public void onSessionsChanged() {
        haveSessionsChanged = true;
    }

    /** The survivor's uncommitted entries may have sent other messages under numbers that a client has heard, so the gap must come first. */
    @Override
    public void onRecovered() {
        history = null;
        onSessionsChanged();
    }

    /** A client says hello. */
    public void onHello(long link, ClientHelloDecoder hello) {
        long session = hello.session();
        MessageBatch batch = byLink.get(link);
        if (batch != null && batch.session != session) {
            remove(link);
            batch = null;
        }
        if (session > 0) {
            MessageBatch present = batch == null ? add(link, session) : batch;
            present.heard(hello.heard());
            present.isOrdered = hello.orderedRaw() == BooleanType.TRUE.value();
            hasOrderedClients |= present.isOrdered;
            compare(present);
        }
    }

    private MessageBatch add(long link, long session) {
        MessageBatch batch = new MessageBatch(session, link, context, service.messageQueueBytes());
        batch.holdWhile(service::isUnverified);
        if (byLink.isEmpty()) {
            byLink = new Long2ObjectHashMap<>();
            bySession = new Long2ObjectHashMap<>();
        }
        byLink.put(link, batch);
        // A client's new link replaces its earlier one. It cannot take the place of another principal's.
        unlist(session, earlier -> Objects.equals(principalOf(earlier), principalOf(batch)));
        batch.other = bySession.put(session, batch);
        return batch;
    }

    private void unlist(long session, Predicate<MessageBatch> isGone) {
        MessageBatch batch = bySession.remove(session);
        while (batch != null) {
            MessageBatch next = batch.other;
            batch.other = isGone.test(batch) ? null : bySession.put(session, batch);
            batch = next;
        }
    }

    /** A client's link is no more. */
    public void remove(long link) {
        MessageBatch batch = byLink.remove(link);
        if (batch != null) {
            unsent.remove(batch);
            batch.close();
            unlist(batch.session, batch::equals);
        }
    }

    /** What the client does not know, and this node does. One that has not applied the beginning of a session knows nothing of it. */
    private void compare(MessageBatch batch) {
        Principal client = principalOf(batch);
        if (isSilenced() || (client != null && !context.authorizer().mayHaveSession(client))) {
            return;
        }
        catchUp(batch);
        long sent = mayListen(batch) ? messagesTo(batch.session) : ENDED;
        if (sent == ENDED || sent > batch.heard()) {
            boolean isEviction = mayListen(batch) && service.wasEvicted(batch.session);
            if (isEviction) {
                batch.tellLast(service.messagesEverTo(batch.session));
            }
            batch.tell(isEviction ? SessionMessage.EVICTED : sent);
            list(batch);
        }
        if (batch.isOrdered && sent != ENDED && !service.isDiscarded()) {
            batch.completeUpTo(sent, appliedIndex.getAsLong());
            list(batch);
        }
    }

    /** Before the replies of this turn leave. A client with ordered delivery holds them until it knows that it has all earlier messages. */
    public void accompany(Answers answers) {
        for (int i = 0; hasOrderedClients && i < answers.unsent.size(); i++) {
            ReplyChannel to = answers.unsent.get(i).channel;
            MessageBatch batch = to.memberId == 0 ? byLink.get(to.clientLink) : null;
            if (batch != null && batch.isOrdered) {
                compare(batch);
            }
        }
    }

    private long messagesTo(long session) {
        long sent = service.messagesTo(session);
        return sent == ENDED && session > appliedIndex.getAsLong() ? 0 : sent;
    }

    private void list(MessageBatch batch) {
        mayHoldBuffers = true;
        if (!batch.isListed()) {
            batch.listed(true);
            unsent.add(batch);
        }
    }

    /** Sends what this turn brought. */
    public void flush() {
        if (isSilenced()) {
            // Its messages and their numbers may be wrong. Clients learn what they missed after the repair.
            history = null;
            haveSessionsChanged = true;
        } else if (haveSessionsChanged) {
            haveSessionsChanged = false;
            byLink.forEachLong((_, batch) -> compare(batch));
            compareOwn();
        }
        if (ownMessages.ordered() != null && ownMessages.session() == own.id() && !service.isFenced()) {
            compareOwn();
            ownMessages.onComplete(own.id(), appliedIndex.getAsLong());
        }
        for (int i = unsent.size() - 1; i >= 0; i--) {
            MessageBatch batch = unsent.get(i);
            if (batch.flush()) {
                batch.listed(false);
                // The last one takes its place: in which order clients are sent to does not matter.
                MessageBatch last = unsent.removeLast();
                if (last != batch) {
                    unsent.set(i, last);
                }
            }
        }
    }

    /** Between turns: gives up memory that is not in use. */
    @Override
    public void releaseBuffers() {
        if (mayHoldBuffers) {
            mayHoldBuffers = !unsent.isEmpty();
            byLink.forEachLong((_, batch) -> batch.releaseBuffers());
        }
    }

    /** Whether this process or one of its clients listens to a session. */
    public boolean hasListeners() {
        return ownMessages.session() != 0 || !byLink.isEmpty();
    }

    /** Whether every message has left. */
    @Override
    public boolean isIdle() {
        return unsent.isEmpty();
    }

    private void compareOwn() {
        reportEviction(ownMessages.former());
        reportEviction(ownMessages.session());
        long sent = own.isOpen() ? messagesTo(own.id()) : 0;
        if (sent == ENDED) {
            own.onEnded(own.id());
        } else {
            ownMessages.onNewest(own.id(), sent);
        }
    }

    private void reportEviction(long session) {
        if (session != 0 && service.wasEvicted(session)) {
            ownMessages.onNewest(session, service.messagesEverTo(session));
            ownMessages.onEvicted(session);
        }
    }

    /** Once a turn, before calls are taken. */
    public void followSession() {
        long before = ownMessages.session();
        ownMessages.follow(own.id());
        if (history != null && ownMessages.session() != before && own.isOpen() && !service.isHalted()) {
            // What was sent when the session opened, before this process knew its id.
            history.replay(own.id(), own.id(), (message, _) -> ownMessages.onMessage(message));
            compareOwn();
        }
    }
}
