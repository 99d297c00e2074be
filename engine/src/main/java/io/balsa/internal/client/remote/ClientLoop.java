package io.balsa.internal.client.remote;

import io.balsa.api.Reason;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.MessageTaker;
import io.balsa.internal.client.OwnMessages;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.client.Request;
import io.balsa.internal.client.SessionCalls;
import io.balsa.internal.client.lane.Sender;
import io.balsa.internal.client.link.CurrentLink;
import io.balsa.internal.client.link.Link;
import io.balsa.internal.client.link.NodeLinks;
import io.balsa.internal.client.session.ClientSession;
import io.balsa.internal.client.session.OwnSession;
import io.balsa.internal.eventloop.ClosingSteps;
import io.balsa.internal.eventloop.Loop;
import io.balsa.internal.wire.Envelope;
import io.balsa.internal.wire.FrameSink;
import io.balsa.spi.Arrivals;
import io.balsa.spi.ClientTransport;
import io.balsa.spi.NodeIdentity;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * One turn of a client: hear the node, look after the connection, take what callers placed, send it together. Batching is what
 * arrived since the last turn, never a timer. One thread turns it.
 */
public final class ClientLoop implements Loop, NodeLinks.OtherNodes {
    private static final long LIVELY_NS = 20_000_000;
    /** For so long after a call the client goes on watching its node, because another call is likely. */
    private static final long WATCH_NS = 1_000_000_000;
    /** The longest sleep with calls in flight, by which a check for their loss may be late. */
    private static final long WAITING_NS = 20_000_000;
    /** The longest sleep while the listener's queue is full. */
    private static final long PAUSED_NS = 2_000_000;

    private final CurrentLink transport;
    /** Null for the client of a group, whose links belong to its shard. */
    private final @Nullable NodeLinks ownLinks;

    private final PendingCalls pendingCalls;
    private final NanoClock clock;
    private final ClientSettings.Times times;
    private final ClientSession ownSession;
    private final OwnSession own;
    private final OwnMessages messages = new OwnMessages();
    private final Sender sender;
    private final FrameSink sink = new ToNode();
    private final NodeAddresses addresses;
    private final LeaderSearch search;
    private final Greeting greeting;
    private final NodeConnection connection;
    private final FollowerWatch watch;
    private final RemoteFetches fetches;
    private final IncomingFrames incoming;
    private final Consumer<Request> taker;
    private final @Nullable FollowerReads followerReads;
    private final int maxPayloadLength;
    private final int framesPerTurn;
    /** Its messages serve only to order its outcomes. */
    private final boolean isOrderedWithoutListener;
    /** Rises with each check for losses. A connection that is lost loses what was sent in any epoch. */
    private long epoch = 1;

    /** The kinds of calls that a member takes which does not lead; none until the client has such a call. */
    private int followerKinds;

    private boolean wasCalled;
    private long calledAtNs;
    private long turnedAtNs;
    /** Of the last call or fetch, other than those about the session. */
    private long usedAtNs;

    /**
     * @param session random and positive: who this client is, on the connection
     * @throws IllegalArgumentException when the transport's frames are too short for the longest command
     */
    public ClientLoop(
            ClientSettings settings,
            ClientTransport transport,
            PendingCalls pendingCalls,
            NanoClock clock,
            long session) {
        this.pendingCalls = pendingCalls;
        this.clock = clock;
        this.times = settings.times();
        this.maxPayloadLength = settings.limits().maxCommandLength();
        this.framesPerTurn = settings.limits().framesPerTurn();
        Envelope envelope = new Envelope(new NodeIdentity(settings.clusterName(), settings.groupId(), 0), 0);
        addresses = new NodeAddresses(settings.addresses());
        ownSession = new ClientSession(pendingCalls, session, settings.kept());
        own = ownSession.own;
        sender = new Sender(pendingCalls, own, envelope, session, settings.limits());
        SharedLinks shared = transport instanceof SharedLinks links ? links : SharedLinks.NONE;
        greeting = new Greeting(envelope, session, messages, new SeenLog(settings.losses()));
        usedAtNs = clock.nanoTime();
        this.transport = transport instanceof CurrentLink ofShard ? ofShard : ownLinks(transport, settings, session);
        ownLinks = this.transport instanceof NodeLinks links ? links : null;
        search = new LeaderSearch(addresses, shared, this::isReady);
        followerReads = settings.readsFromFollowers() ? new FollowerReads(pendingCalls, ownSession) : null;
        connection =
                new NodeConnection(this.transport, times.keepAliveNs(), search, greeting, sender, own, followerReads);
        watch = new FollowerWatch(envelope, greeting, connection.history, addresses, this.transport);
        fetches = new RemoteFetches(pendingCalls.forms().feeds(), envelope, shared.feedBudget(settings.limits()));
        incoming = new IncomingFrames(envelope, connection, addresses, sender, messages, own, pendingCalls, fetches);
        taker = this::take;
        followerKinds = followerReads == null ? 0 : CallForms.QUERY | CallForms.READ;
        isOrderedWithoutListener = settings.isOrdered() && settings.messages() == null;
        if (settings.isOrdered()) {
            deliverInOrder(settings.messages());
        }
        checkFrames();
        connection.start(usedAtNs);
    }

    private void deliverInOrder(ClientSettings.@Nullable Messages wanted) {
        pendingCalls.deliverInOrder(
                messages,
                wanted == null ? null : wanted.listener(),
                wanted == null ? 0 : wanted.queueBytes(),
                () -> ownSession.isClosing()
                        ? own.isOpen() && messages.session() == own.id()
                        : own.mayBeOpen() || messages.session() != 0);
    }

    private NodeLinks ownLinks(ClientTransport opened, ClientSettings settings, long clientId) {
        return new NodeLinks(opened, settings.times().ofLinks(usedAtNs), settings.keepsSpares(), clientId, this);
    }

    /** Who hears the messages of the state machine to the session of this process. Before the first turn. */
    public void deliverTo(MessageTaker listener) {
        messages.deliverTo(listener);
    }

    /** Once calls are refused, this loop is quiet only after it has closed its session. Before the first turn. */
    public void closeSessionAtEnd() {
        ownSession.closeAtEnd();
    }

    private void take(Request request) {
        usedAtNs = request.kind() == CallForms.SESSION ? usedAtNs : turnedAtNs;
        followerKinds |= request.kind() & CallForms.READ;
        if (followerReads != null && !request.isRead()) {
            followerReads.onLeaderCall(turnedAtNs);
        }
        sender.add(request);
    }

    @Override
    public int turn() {
        pendingCalls.interrupts().putAside();
        try {
            return turnParts();
        } finally {
            pendingCalls.interrupts().giveBack();
        }
    }

    private int turnParts() {
        long nowNs = clock.nanoTime();
        pendingCalls.onTurn(nowNs);
        int work = receive(nowNs);
        if (isGroupDeleted()) {
            return work + refuseAll(nowNs);
        }
        // Before any command of a new session leaves, the node hears that its messages are wanted.
        if (!ownSession.isClosing()) {
            messages.follow(own.id(), ownSession.heardBefore());
        }
        messages.resumeIfRoom();
        work += connection.drive(nowNs);
        // After a pause the leader must answer again before it is sent the request to close the session.
        if (!ownSession.isCloseDue() || !connection.isAtLeader() || connection.takesRequests()) {
            ownSession.poll(nowNs, connection.version() != 0);
        }
        work += takeCalls(nowNs);
        usedAtNs = fetches.isIdle() ? usedAtNs : nowNs;
        work += connection.keepAlive(mayRest(nowNs), nowNs);
        work += send(nowNs);
        int feedNodeId = connection.history.acceptsFeeds() ? search.nodeId() : 0;
        work += fetches.send(sink, feedNodeId, connection.roundTripNs(), nowNs);
        work += transport.flush();
        Reason refusal = connection.isAtLeader() ? null : transport.refusal();
        if (refusal != null) {
            pendingCalls.withoutLeader(refusal);
        }
        boolean hasLeader = connection.isAtLeader() || connection.staysWithFollower();
        pendingCalls.forms().feeds().onTurn(hasLeader, nowNs);
        work += pendingCalls.sweep(nowNs, hasLeader);
        sender.flush(nowNs);
        return work;
    }

    private int receive(long nowNs) {
        connection.beginTurn(nowNs);
        if (ownLinks != null) {
            ownLinks.beginTurn(nowNs, answerTimeoutNs());
            if (!isSearching()) {
                ownLinks.onSettled(addresses.voters(), incoming.wasServed(), addresses.of(search.nodeId()));
            }
        }
        int work = transport.poll(incoming.at(nowNs), framesPerTurn);
        if (transport.use() instanceof Link.Use use) {
            // A longer timeout must leave time to keep the session alive at a new leader.
            use.update(answerTimeoutNs(), own.isOpen() ? ownSession.keepAliveIntervalNs() : Long.MAX_VALUE);
        }
        if (watch.isReplaced(connection.isAtLeader(), search.nodeId(), search.term(), nowNs)) {
            transport.onReplaced();
            sender.onSilence(Long.MAX_VALUE);
            connection.onGoodbye(nowNs);
        }
        return work;
    }

    private boolean isReady(String address) {
        return transport.readyLink(address) != null;
    }

    @Override
    public boolean onFrameOfOtherNode(Link from, DirectBuffer frame, int offset, int length) {
        return watch.onFrame(from, frame, offset, length);
    }

    @Override
    public void sayGoodbye(ClientTransport link) {
        greeting.sayGoodbye(link);
    }

    private int takeCalls(long nowNs) {
        turnedAtNs = nowNs;
        int calls = pendingCalls.take(nowNs, taker);
        if (calls > 0) {
            wasCalled = true;
            calledAtNs = nowNs;
        }
        return calls;
    }

    /** A resting client notices a dead leader an answer timeout later, for which a short session timeout has no room. */
    private boolean mayRest(long nowNs) {
        return nowNs - usedAtNs >= WATCH_NS
                && pendingCalls.isQuiet()
                && !pendingCalls.isClosed()
                && !own.hasWork()
                && (messages.session() == 0 || isOrderedWithoutListener)
                && ownSession.keepAliveIntervalNs() > 2 * answerTimeoutNs();
    }

    @Override
    public long idleNs() {
        if (!connection.isOpen() && ownLinks != null) {
            return Math.max(0, Math.min(callsIdleNs(turnedAtNs), connection.connectingIdleNs()));
        }
        if (!fetches.isIdle() || (own.hasWork() && pendingCalls.isQuiet())) {
            return 0;
        }
        long callsNs = Math.min(callsIdleNs(turnedAtNs), pendingCalls.isQuiet() ? Long.MAX_VALUE : WAITING_NS);
        long sessionNs = own.hasWork() ? WAITING_NS / 2 : ownSession.untilKeepAliveNs();
        long linksNs = Math.min(connection.idleNs(), ownLinks == null ? Long.MAX_VALUE : ownLinks.idleNs());
        long listenerNs = messages.isPaused() ? PAUSED_NS : Long.MAX_VALUE;
        return Math.max(0, Math.min(Math.min(callsNs, listenerNs), Math.min(linksNs, sessionNs)));
    }

    /** Until the next deadline or the end of a pause; 0 or less if a call waits for anything but its answer or its completer. */
    public long callsIdleNs(long nowNs) {
        return Math.min(pendingCalls.idleNs(nowNs), sender.throttledNs());
    }

    private int refuseAll(long nowNs) {
        fetches.close();
        pendingCalls.forms().feeds().source().onDeleted();
        pendingCalls.forms().session().fail("the group has been deleted");
        int calls = pendingCalls.refuseAll(Reason.GROUP_DELETED, nowNs);
        sender.flush(nowNs);
        return calls;
    }

    /** Whether a host has reported that. Every call then ends at once. */
    public boolean isGroupDeleted() {
        return incoming.isGroupDeleted();
    }

    /** Whether it needs turns even while it {@linkplain #isIdle is idle}, to keep its session alive or to receive messages. */
    public boolean needsConnection() {
        return !isGroupDeleted() && (ownSession.isKeptAlive() || messages.session() != 0);
    }

    /** Whether it keeps pages for a feed's reader. A turn drops them once they have been unused for {@code PagesAhead.KEEP_NS}. */
    public boolean holdsFeedPages() {
        return fetches.holdsPages();
    }

    /** Whether it has no node yet that serves its calls. */
    public boolean isSearching() {
        return !connection.isAtLeader() && !connection.staysWithFollower();
    }

    /** How long a node may be silent before it is abandoned. */
    public long answerTimeoutNs() {
        return times.answerTimeoutNs(search.electionNs());
    }

    /** Sends a hello on any link, only to make the other end answer. */
    public void probe(ClientTransport link) {
        greeting.sayHello(link);
    }

    /** Another address at which to look for the leader, if the known members do not lead to it. */
    public void addAddress(String address) {
        addresses.add(address);
    }

    private int send(long nowNs) {
        pendingCalls.limitCalls(connection.maxCommandLength());
        if (connection.takesRequests()) {
            sender.limitKinds(CallForms.ALL, connection.takesReads() ? CallForms.READ : 0);
            sender.limitBatches(connection.maxBatchLength());
            probeForLosses(nowNs);
        } else if (followerKinds != 0 && connection.takesReads()) {
            sender.limitKinds(followerKinds, followerKinds);
        } else {
            return 0;
        }
        return sender.sendTo(sink, search.nodeId(), epoch, nowNs);
    }

    private void probeForLosses(long nowNs) {
        if (sender.isProbeDue(nowNs, search.electionNs())) {
            sender.probe(sink, search.nodeId(), ++epoch, nowNs);
        }
    }

    /**
     * Gives up memory that is not in use, and returns what was borrowed from the pool of the {@link PendingCalls}. Between any two turns;
     * callers may go on meanwhile.
     */
    public void releaseBuffers() {
        sender.releaseBuffers();
        fetches.releaseBuffers();
        incoming.releaseBuffers();
    }

    @Override
    public boolean isQuiet() {
        return pendingCalls.isQuiet() && (isGroupDeleted() || !ownSession.isCloseDue());
    }

    @Override
    public boolean isLively() {
        return calledWithin(LIVELY_NS) || !pendingCalls.isQuiet() || connection.isSearching();
    }

    /** Whether only a call or a frame can give this loop work. Without turns it sends no keep-alives, which nodes do not require. */
    public boolean isIdle() {
        return pendingCalls.isQuiet()
                && pendingCalls.completions().isEmpty()
                && (isGroupDeleted() || (!own.hasWork() && fetches.isIdle() && !calledWithin(LIVELY_NS)));
    }

    /** The open session; null for none. */
    public SessionCalls.@Nullable Name session() {
        return own.isOpen() ? own.name() : null;
    }

    /** The voters to which spare links are of use: none until a call has been served. It is the same list until they change. */
    public List<String> spareAddresses() {
        return incoming.wasServed() ? addresses.voters() : List.of();
    }

    /** Of the node that it uses or tries; empty before its first turn. */
    public String nodeAddress() {
        return search.aimedAt();
    }

    /** The members that nodes have reported. */
    public List<Integer> memberIds() {
        return addresses.ids();
    }

    /** Of a member; null when no node has reported it. */
    public @Nullable String addressOf(int member) {
        return addresses.of(member);
    }

    public boolean isMemberAddress(String address) {
        return addresses.isReported(address);
    }

    private boolean calledWithin(long ns) {
        return wasCalled && turnedAtNs - calledAtNs < ns;
    }

    @Override
    public Arrivals arrivals() {
        return transport;
    }

    @Override
    public void refuseCalls() {
        pendingCalls.close();
    }

    @Override
    public void finish(boolean inGoodOrder) {
        ClosingSteps ending = new ClosingSteps();
        if (inGoodOrder) {
            ending.step("say goodbye", connection::close);
        }
        pendingCalls.end(ending, clock.nanoTime());
        ending.step("close the transport", transport::close);
        ending.step("drop the pages of feeds", fetches::close);
        ending.step("release the buffers", this::releaseBuffers);
        pendingCalls.interrupts().giveBack();
        ending.done();
    }

    /** Frames that did not fit this cluster, this connection, or their own lengths. Loop thread. */
    public long framesDropped() {
        return incoming.dropped();
    }

    /** Replies that answered nothing under way. Loop thread. */
    public long repliesIgnored() {
        return sender.ignoredReplies();
    }

    private void checkFrames() {
        int possible = transport.maxFrameLength();
        if (possible < Sender.frameLength(maxPayloadLength)) {
            throw new IllegalArgumentException(
                    "the transport takes frames of at most " + possible + " bytes, too short for a command of "
                            + maxPayloadLength + "; lower the client's longest command");
        }
    }

    /** The node at the other end of the connection. */
    private final class ToNode implements FrameSink {
        @Override
        public boolean send(DirectBuffer frame, int offset, int length) {
            return transport.send(frame, offset, length);
        }

        @Override
        public int maxFrameLength() {
            return transport.maxFrameLength();
        }

        @Override
        public boolean hasRoom() {
            return transport.hasRoom();
        }
    }

    @Override
    public void onStopping() {}

    @Override
    public void onBlocked(long ns) {}
}
