package io.balsa.internal.client.remote;

import io.balsa.api.Reason;
import io.balsa.codec.FeedPageDecoder;
import io.balsa.codec.GoodbyeDecoder;
import io.balsa.codec.MessagesDecoder;
import io.balsa.codec.MessagesDecoder.MessageDecoder;
import io.balsa.codec.RepliesDecoder;
import io.balsa.codec.SurvivingEntryDecoder;
import io.balsa.codec.WelcomeDecoder;
import io.balsa.internal.client.OrderedDelivery;
import io.balsa.internal.client.OwnMessages;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.client.SessionMessage;
import io.balsa.internal.client.StoppedReplicas;
import io.balsa.internal.client.lane.Sender;
import io.balsa.internal.client.session.OwnSession;
import io.balsa.internal.membership.Lineage;
import io.balsa.internal.wire.Envelope;
import io.balsa.internal.wire.ReceivedFrame;
import io.balsa.internal.wire.ReceivedFrame.Speaker;
import io.balsa.spi.ClientTransport;
import io.balsa.spi.Plausible;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Validates and dispatches the frames that a remote client receives. A frame that does not fit this cluster, this connection or its own
 * lengths is counted and dropped before it changes anything. Loop thread.
 */
final class IncomingFrames implements ClientTransport.FrameHandler {
    private static final DirectBuffer NO_FRAME = new UnsafeBuffer(new byte[2 * Envelope.LENGTH]);

    private final ReceivedFrame received = new ReceivedFrame();
    private final RepliesDecoder replies = new RepliesDecoder();
    private final WelcomeDecoder welcome = new WelcomeDecoder();
    private final WelcomeLineage lineages = new WelcomeLineage();
    private final MessagesDecoder messages = new MessagesDecoder();
    private final StoppedReplicas stopped = new StoppedReplicas();
    private final SessionMessage message = new SessionMessage();
    private final Envelope envelope;
    private final NodeConnection connection;
    private final NodeAddresses addresses;
    private final Sender sender;
    private final OwnMessages ownMessages;
    private final OwnSession session;
    private final PendingCalls pendingCalls;
    private final RemoteFetches fetches;
    private final OtherClusterNotice otherCluster;
    private long nowNs;
    private long dropped;
    private boolean isGroupDeleted;
    private boolean wasServed;

    IncomingFrames(
            Envelope envelope,
            NodeConnection connection,
            NodeAddresses addresses,
            Sender sender,
            OwnMessages ownMessages,
            OwnSession session,
            PendingCalls pendingCalls,
            RemoteFetches fetches) {
        this.envelope = envelope;
        this.connection = connection;
        this.addresses = addresses;
        this.sender = sender;
        this.ownMessages = ownMessages;
        this.session = session;
        this.pendingCalls = pendingCalls;
        this.fetches = fetches;
        this.otherCluster = new OtherClusterNotice(envelope);
    }

    /** The time of the turn whose frames come next. */
    IncomingFrames at(long nowNs) {
        this.nowNs = nowNs;
        return this;
    }

    /** The decoders would keep the buffers of their last frames reachable. */
    void releaseBuffers() {
        received.wrap(NO_FRAME, 0, Envelope.LENGTH);
        welcome.wrap(NO_FRAME, 0, 0, WelcomeDecoder.SCHEMA_VERSION).member();
        replies.wrap(NO_FRAME, 0, 0, RepliesDecoder.SCHEMA_VERSION).reply();
    }

    /** Frames that did not fit. */
    long dropped() {
        return dropped;
    }

    @Override
    public void onFrame(DirectBuffer frame, int offset, int length) {
        if (!received.wrap(frame, offset, length)) {
            dropped++;
        } else if (received.isTooOld()) {
            dropped++;
            if (connection.isFrom(received.sender())) {
                pendingCalls.withoutLeader(Reason.NODE_TOO_OLD);
                connection.refuseVersion(received.sender(), received.version(), nowNs);
            }
        } else if (!isForUs()) {
            dropped++;
            if (otherCluster.isFound(received, frame, length) && connection.isFrom(received.sender())) {
                pendingCalls.withoutLeader(Reason.OTHER_CLUSTER);
                connection.onGoodbye(nowNs);
            }
        } else if (!received.isWhole(Speaker.NODE) || !take(frame, length)) {
            dropped++;
        }
    }

    @Override
    public void onProgress() {
        connection.onTraffic();
    }

    private boolean isForUs() {
        return received.isOfSchema()
                && received.isOfGroup(envelope)
                && received.receiver() == 0
                && received.sender() > 0
                && connection.isFrom(received.sender());
    }

    private boolean take(DirectBuffer frame, int length) {
        int body = received.bodyOffset();
        boolean needsWelcome =
                received.template() != WelcomeDecoder.TEMPLATE_ID && received.template() != GoodbyeDecoder.TEMPLATE_ID;
        if (needsWelcome && !connection.admits(received.senderIncarnation(), nowNs)) {
            return true;
        }
        switch (received.template()) {
            case RepliesDecoder.TEMPLATE_ID -> {
                replies.wrap(frame, body, received.blockLength(), received.version());
                connection.onReplies(replies.leaderId());
                wasServed = true;
                connection.history.onFrame(
                        received.blockLength() < RepliesDecoder.BLOCK_LENGTH ? 0 : replies.lastTerm());
                sender.onReplies(replies, connection);
            }
            case WelcomeDecoder.TEMPLATE_ID -> {
                welcome.wrap(frame, body, received.blockLength(), received.version());
                int members = body + received.blockLength();
                return onWelcome(frame, members, length - Envelope.LENGTH - received.blockLength());
            }
            case MessagesDecoder.TEMPLATE_ID -> {
                connection.onTraffic();
                return !connection.greeting.wantsMessages() || onMessages(frame);
            }
            case SurvivingEntryDecoder.TEMPLATE_ID -> {
                return onSurvivingEntry(frame);
            }
            case FeedPageDecoder.TEMPLATE_ID -> {
                connection.onTraffic();
                wasServed = true;
                if (connection.history.acceptsFeeds()) {
                    fetches.onPage(received, frame, nowNs);
                }
            }
            case GoodbyeDecoder.TEMPLATE_ID -> onGoodbye(frame);
            default -> throw new IllegalStateException("no node says " + received.template());
        }
        return true;
    }

    private boolean onSurvivingEntry(DirectBuffer frame) {
        var entry = new SurvivingEntryDecoder()
                .wrap(frame, received.bodyOffset(), received.blockLength(), received.version());
        boolean isSound =
                connection.isEcho(entry.nonce()) && Plausible.isCount(entry.index()) && Plausible.isCount(entry.term());
        if (isSound) {
            connection.onSurvivingEntry(entry.index(), entry.term());
        }
        return isSound;
    }

    private void onGoodbye(DirectBuffer frame) {
        connection.onGoodbye(nowNs);
        GoodbyeDecoder goodbye = new GoodbyeDecoder();
        goodbye.wrap(frame, received.bodyOffset(), received.blockLength(), received.version());
        isGroupDeleted |= goodbye.reason() == Reason.GROUP_DELETED.code();
        if (goodbye.reason() == Reason.GROUP_STOPPED.code()) {
            stopped.add(received.sender(), goodbye.voters());
            pendingCalls.withoutLeader(stopped.reason());
        }
    }

    /** Whether a node has ever replied to a call or sent a page of a feed. */
    boolean wasServed() {
        return wasServed;
    }

    boolean isGroupDeleted() {
        return isGroupDeleted;
    }

    private boolean onWelcome(DirectBuffer frame, int members, int membersLength) {
        Lineage lineage = lineages.read(welcome);
        if (lineage == null
                || welcome.nodeId() != received.sender()
                || !connection.isEcho(welcome.nonce())
                || welcome.leaderId() < 0
                || welcome.electionTimeoutNs() <= 0) {
            return false;
        }
        if (connection.refusesDrill(received.sender(), received.history(), nowNs)) {
            return true;
        }
        connection.maxCommandLength(welcome.maxCommandLength());
        addresses.learn(welcome, frame, members, membersLength);
        connection.version(received.version(), welcome.maxBatchLength());
        connection.onIncarnation(received.senderIncarnation());
        connection.onWelcome(welcome, received.history(), lineage, nowNs);
        if (connection.isAtLeader()) {
            addresses.forgetFormer();
            stopped.clear();
        }
        stopped.remove(received.sender());
        pendingCalls.withoutLeader(stopped.reason());
        return true;
    }

    /** At once, so that the messages of one turn need not all fit into the queue. */
    private void deliverInOrder(long of) {
        if (ownMessages.ordered() instanceof OrderedDelivery ordered) {
            if (Plausible.isCount(messages.appliedIndex())) {
                ownMessages.onComplete(of, messages.appliedIndex());
            }
            ordered.deliver(nowNs);
        }
    }

    /** Messages of the state machine. @return false when a number is impossible; the rest of the frame is then ignored */
    private boolean onMessages(DirectBuffer frame) {
        messages.wrap(frame, received.bodyOffset(), received.blockLength(), received.version());
        boolean isShort = received.blockLength() <= MessagesDecoder.lastTermEncodingOffset();
        connection.history.onFrame(isShort ? 0 : messages.lastTerm());
        long of = messages.session();
        long newest = messages.newest();
        // A frame without the later fields has one message.
        boolean isFull = received.blockLength() >= MessagesDecoder.BLOCK_LENGTH;
        if (!ownMessages.takesFrame(of, isFull ? messages.previous() : newest - 1, isFull ? messages.round() : -1)) {
            return true;
        }
        for (MessageDecoder next : messages.message()) {
            if (!Plausible.isCount(next.number())) {
                return false;
            }
            message.to(of, next.number()).at(next.index());
            int payload = messages.limit() + MessageDecoder.payloadHeaderLength();
            if (!ownMessages.onMessage(message.payload(frame, payload, next.payloadLength()))) {
                ownMessages.pause();
                return true;
            }
            connection.history.onMessage(next.index());
            next.skipPayload();
        }
        return onNewest(of, newest);
    }

    private boolean onNewest(long of, long newest) {
        if (newest == SessionMessage.EVICTED) {
            ownMessages.onEvicted(of);
        }
        boolean hasEnded = newest == SessionMessage.ENDED || newest == SessionMessage.EVICTED;
        if (hasEnded) {
            session.onEnded(of);
        } else if (Plausible.isCount(newest)) {
            ownMessages.onNewest(of, newest);
            deliverInOrder(of);
        }
        return Plausible.isCount(newest) || hasEnded;
    }
}
