package io.balsa.internal.client.remote;

import io.balsa.api.Reason;
import io.balsa.codec.WelcomeDecoder;
import io.balsa.internal.client.Request;
import io.balsa.internal.client.lane.Sender;
import io.balsa.internal.client.link.CurrentLink;
import io.balsa.internal.client.link.Link;
import io.balsa.internal.client.session.OwnSession;
import io.balsa.internal.membership.Lineage;
import io.balsa.spi.Backoff;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the node that a client talks to, usually the leader: greets it, keeps the connection alive, and changes to another node when this one
 * is of no use, or its {@link Link} reports that it is down. A leader that still owes answers is not left. Loop thread.
 */
final class NodeConnection implements Sender.Listener {
    private enum State {
        /** None; the next is made after a pause. */
        DOWN,
        /** Under way. */
        CONNECTING,
        /** Up; the node has not answered yet. */
        GREETING,
        /** The node answered. */
        OPEN,
        /** Another node is of more use, but this one still owes answers. */
        MOVING,
        /** As {@link #MOVING}, because this node will close. */
        LEAVING
    }

    private static final long MS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long FIRST_PAUSE_NS = 10 * MS;
    private static final int MOST_DOUBLINGS = 5;
    /** Between two tries with a node that did not answer yet, does not lead, or refused. */
    private static final long RETRY_NS = 10 * MS;
    /** Tries with such a node before another is asked. */
    private static final int TRIES = 20;
    /** Nodes that are left for the next, or tries that fail, in a row, before a search has taken longer than an election may. */
    private static final int FAST_DETOURS = 5;
    /** Clients on shared links together ask about as often as so many would alone. */
    private static final int FAST_SEARCHES = 16;
    /** A monitored link loses neither a hello nor the announcement of a leader, so the client asks this many times less often. */
    private static final int MONITORED_SLOWDOWN = 5;
    /** How long a move waits for answers that a node owes which does not lead, and requests for the move. */
    private static final long MOVE_PATIENCE_NS = 250 * MS;
    /** No restored cluster is there in less time after the one before. */
    private static final long REPLACEMENT_NS = 1_000 * MS;

    /** Between the hellos of a resting connection. They find a replica that has hung behind a healthy link. */
    private static final long RESTING_HELLO_NS = 30_000 * MS;

    /** A client that waits for a node is late by at most this part of the time that it has waited. */
    private static final int LATENESS_DIVISOR = 8;

    private final CurrentLink transport;
    private final long keepAliveNs;
    private final LeaderSearch search;
    final Greeting greeting;
    private final Sender requests;
    /** Null if the client reads only from the leader. */
    private final @Nullable FollowerReads followerReads;

    final KnownHistory history;
    private final UnreachedNotice unreached = new UnreachedNotice();

    private State state = State.DOWN;
    private long sinceNs;
    private long drivenNs;
    private long helloNs;
    private long roundTripNs;
    private long pausedUntilNs;
    private long incarnation;
    private int version;
    private int maxBatchLength;
    private int maxCommandLength;
    private int failures;
    private int uselessTries;
    private int detours;
    /** Whether requests wait for a welcome, because what the last one said may no longer hold. */
    private boolean isUnsure;

    private boolean isHelloAnswered;
    /** Whether the transport watches the node in place of hellos, and the node reports changes. */
    private boolean isResting;

    private long movingSinceNs;

    /** False while the client only reads, and may do so from a follower. */
    private boolean needsLeader = true;

    /** The follower that the client read from until it needed the leader; null for none. */
    private @Nullable String home;

    NodeConnection(
            CurrentLink transport,
            long keepAliveNs,
            LeaderSearch search,
            Greeting greeting,
            Sender requests,
            OwnSession session,
            @Nullable FollowerReads followerReads) {
        this.followerReads = followerReads;
        this.transport = transport;
        this.keepAliveNs = keepAliveNs;
        this.search = search;
        this.greeting = greeting;
        this.requests = requests;
        history = new KnownHistory(search, greeting, requests, session);
    }

    /** Begins; nothing is done before. */
    void start(long nowNs) {
        pausedUntilNs = nowNs;
        drivenNs = nowNs;
    }

    /** Before the frames of a turn. */
    void beginTurn(long nowNs) {
        long stoodStillNs = Math.max(0, nowNs - drivenNs - keepAliveNs);
        sinceNs += stoodStillNs;
        // Meanwhile a node of a restored cluster may have got the address, where another client has the session of this
        // one.
        isUnsure |= stoodStillNs > REPLACEMENT_NS;
        drivenNs = nowNs;
    }

    /** Does what is due, after the frames of a turn. @return how much it was */
    int drive(long nowNs) {
        needsLeader = followerReads == null || followerReads.needsLeader(nowNs);
        if (state != State.DOWN && (search.hasGoneDown() || transport.state() == Link.State.DOWN)) {
            return abandon(nowNs);
        }
        return switch (state) {
            case DOWN -> nowNs - pausedUntilNs >= 0 ? connect(nowNs) : 0;
            case CONNECTING -> connecting(nowNs);
            case GREETING -> greeting(nowNs);
            case OPEN, MOVING, LEAVING -> open(nowNs);
        };
    }

    /** In each turn, before requests are sent. @param isIdle whether nobody would notice the loss of the node */
    int keepAlive(boolean isIdle, long nowNs) {
        // As after a pause, another cluster may have got the address.
        isUnsure |= isResting && !mayRest(isIdle) && nowNs - helloNs > REPLACEMENT_NS;
        isResting = mayRest(isIdle);
        if (state != State.OPEN) {
            return 0;
        }
        boolean isDormant = isDormant();
        boolean isDue = nowNs - helloNs >= helloIntervalNs() && !isDormant;
        int work = greeting.hasNews() || isDue ? sayHello(nowNs) : 0;
        isResting = mayRest(isIdle);
        if ((isResting || isDormant) && transport.use() instanceof Link.Use use) {
            use.rest();
        }
        return work;
    }

    private boolean isDormant() {
        return transport instanceof SharedLinks shared && shared.isDormant();
    }

    private boolean mayRest(boolean isIdle) {
        return isIdle && isSettled() && !isUnsure && isHelloAnswered && greeting.isSubscribed();
    }

    private boolean isSettled() {
        return (isAtLeader() || staysWithFollower()) && state == State.OPEN && transport.monitorsLink();
    }

    /** From the last turn to the next timer. A longer sleep than this would count as a pause. */
    long idleNs() {
        if (!isOpen() || !transport.monitorsLink() || greeting.hasNews()) {
            return 0;
        }
        if (state != State.OPEN) {
            return RETRY_NS;
        }
        long linkNs = transport.use() instanceof Link.Use use ? use.idleNs() : 0;
        return isResting ? REPLACEMENT_NS : Math.min(helloNs + helloIntervalNs() - drivenNs, linkNs);
    }

    /** Whether a node has answered on the present link. */
    boolean isOpen() {
        return state == State.OPEN || state == State.MOVING || state == State.LEAVING;
    }

    /** As {@link #idleNs}, until it {@link #isOpen}. Many clients that polled for a slow node would take its processors. */
    long connectingIdleNs() {
        long ns = state == State.DOWN ? pausedUntilNs - drivenNs : (drivenNs - sinceNs) / LATENESS_DIVISOR;
        if (state == State.GREETING && transport.monitorsLink()) {
            ns = Math.max(ns, helloNs + retryNs() - drivenNs);
        }
        return Math.min(ns, keepAliveNs / 2);
    }

    /** How long the node took to answer the first hello, which is at least a round trip. */
    long roundTripNs() {
        return roundTripNs;
    }

    /** Whether requests may be sent now. */
    boolean takesRequests() {
        return isAtLeader() && state == State.OPEN && !isUnsure;
    }

    /** Whether the node at the other end, leader or not, may be sent reads with their freshness now. */
    boolean takesReads() {
        return state == State.OPEN && !isUnsure && history.acceptsState();
    }

    /** Whether the client is with a follower that serves all its calls. */
    boolean staysWithFollower() {
        return !needsLeader
                && (state == State.OPEN || state == State.MOVING)
                && !search.isAtLeader()
                && search.leaderId() != 0
                && history.acceptsState()
                && !greeting.seen.isInDoubt();
    }

    /** Whether the node answered, and leads as far as it knows. */
    boolean isAtLeader() {
        return isOpen() && search.isAtLeader();
    }

    /** Version of the schema that the leader speaks at the other end; 0 when none is there. */
    int version() {
        return takesRequests() ? version : 0;
    }

    /** The node speaks that version, and takes batches of that length. */
    void version(int spoken, int batchLength) {
        maxBatchLength = batchLength;
        version = spoken;
    }

    void maxCommandLength(int length) {
        maxCommandLength = length;
    }

    /** Longest command or query that the node takes, by its welcome. */
    int maxCommandLength() {
        return maxCommandLength;
    }

    /** Longest batch that the node takes; 0 or less for none. */
    int maxBatchLength() {
        return maxBatchLength;
    }

    /** Whether a leader is not found yet, but may be at any moment. */
    boolean isSearching() {
        return !takesRequests() && !staysWithFollower() && Math.max(failures, detours) <= FAST_DETOURS;
    }

    /** Whether a frame from this node can be meant for this connection. */
    boolean isFrom(int sender) {
        return state == State.GREETING || (isOpen() && search.nodeId() == sender);
    }

    /**
     * Whether that incarnation of the node has named its history on this connection. If the frame of a restarted node overtakes its welcome, the
     * client connects anew, so that the dropped messages are sent again.
     */
    boolean admits(long sender, long nowNs) {
        if (isOpen() && sender > incarnation) {
            lose(nowNs);
        }
        return isOpen() && sender == incarnation;
    }

    /** Whether that answers a hello said on this connection. */
    boolean isEcho(long nonce) {
        return greeting.isEcho(nonce);
    }

    /**
     * Before {@link #onWelcome}: the life in which the node answers. A link may outlast a restart of its node, as when this process stood still
     * meanwhile. The new life knows nothing of what the one before was asked.
     */
    void onIncarnation(long answering) {
        if (isOpen() && answering != incarnation) {
            requests.loseSentBefore(Long.MAX_VALUE);
        }
        incarnation = answering;
    }

    /** Before anything else of a welcome: leaves a node of a drill, unless this client has begun with one. */
    boolean refusesDrill(int nodeId, long reported, long nowNs) {
        boolean refuses = history.refusesDrill(nodeId, reported);
        if (refuses) {
            lose(nowNs);
        }
        return refuses;
    }

    /** Leaves a node whose release is too old. */
    void refuseVersion(int nodeId, int spoken, long nowNs) {
        if (logsOutages()) {
            unreached.onTooOld(nodeId, search.aimedAt(), spoken);
        }
        lose(nowNs);
    }

    /** The node answered a hello of this connection. */
    void onWelcome(WelcomeDecoder welcome, long origin, Lineage lineage, long nowNs) {
        if (state == State.GREETING) {
            state = State.OPEN;
            roundTripNs = nowNs - sinceNs;
        }
        onTraffic();
        isHelloAnswered = true;
        boolean isAccepted = history.onWelcome(welcome, origin, lineage);
        String leader = isAccepted && !staysWithFollower() ? search.unreachedLeader() : null;
        unreached.onWelcome(search.leaderId(), leader, transport, nowNs);
        if (!isAccepted) {
            lose(nowNs);
            return;
        }
        greeting.onWelcome(history.acceptsState());
        isUnsure = greeting.seen.isInDoubt();
        if (search.isAtLeader()) {
            search.end();
            detours = 0;
        } else if (staysWithFollower()) {
            search.end();
            detours = 0;
            uselessTries = 0;
            home = search.aimedAt();
        } else {
            uselessTries += Math.min(slowdown(), TRIES / 4);
        }
    }

    /** Rule 82. Requests leave again after the next welcome. */
    void onSurvivingEntry(long index, long term) {
        if (isAtLeader()) {
            history.endDoubt(index, term);
        }
    }

    @Override
    public void onResult(Request request, long index, long term) {
        history.onResult(request, index, term);
    }

    /** Something arrives from the node that its answers to hellos may wait behind. */
    void onTraffic() {
        if (isOpen() && transport.use() instanceof Link.Use use) {
            use.onAnswer();
        }
    }

    /** The node answered requests. */
    void onReplies(int leaderId) {
        onTraffic();
        isUnsure |= isAtLeader() && leaderId != search.leaderId();
    }

    @Override
    public void onApplied() {
        uselessTries = 0;
    }

    /** Nothing more is sent until the node told who leads now; one that will close soon is left. */
    @Override
    public void onRefused(Reason reason) {
        if (followerReads != null && reason == Reason.NOT_LEADER && staysWithFollower()) {
            followerReads.onRefused(drivenNs);
        }
        if (reason == Reason.CLOSED && isOpen()) {
            movingSinceNs = state == State.OPEN ? drivenNs : movingSinceNs;
            state = State.LEAVING;
        } else if (!isUnsure) {
            isUnsure = true;
            uselessTries++;
        }
    }

    /** The node closes, or has been replaced. */
    void onGoodbye(long nowNs) {
        lose(nowNs);
    }

    /** The client ends. */
    void close() {
        if (state == State.GREETING || isOpen()) {
            sayGoodbye();
        }
        state = State.DOWN;
    }

    private int connect(long nowNs) {
        return connect(search.aim(needsLeader, nowNs), nowNs);
    }

    private int connect(String address, long nowNs) {
        transport.connect(address);
        greeting.begin();
        requests.onOtherNode();
        state = State.CONNECTING;
        sinceNs = nowNs;
        uselessTries = 0;
        isUnsure = false;
        return 1;
    }

    private int connecting(long nowNs) {
        if (transport.isConnected()) {
            state = State.GREETING;
            sinceNs = nowNs;
            return sayHello(nowNs);
        }
        return transport.state() == Link.State.SLOW && search.isDispensable()
                ? abandon(nowNs)
                : turnToReadyMember(nowNs);
    }

    private int turnToReadyMember(long nowNs) {
        String member = transport.state() == Link.State.SLOW ? search.readyAlternative(nowNs) : null;
        return member == null ? 0 : connect(search.aimAt(member), nowNs);
    }

    private int greeting(long nowNs) {
        if (turnToReadyMember(nowNs) > 0) {
            return 1;
        }
        // A node cannot answer before the way back is up, which takes a moment longer.
        // Over a monitored link it is up, so the node is only slow, and the interval doubles.
        long backoffNs = transport.monitorsLink() ? Math.min(helloNs - sinceNs, keepAliveNs) : 0;
        return nowNs - helloNs >= Math.max(retryNs(), backoffNs) ? sayHello(nowNs) : 0;
    }

    private int open(long nowNs) {
        if (staysWithFollower()) {
            state = State.OPEN;
            return 0;
        }
        if (!needsLeader && home != null && isAtLeader() && !home.equals(search.aimedAt())) {
            return returnTo(home, nowNs);
        }
        if (state == State.LEAVING || isUseless() || search.isLeaderElsewhere(nowNs)) {
            return move(nowNs);
        }
        state = State.OPEN;
        return 0;
    }

    /** One try: a follower that is gone is not looked for again. Only reads are in flight, and they are sent again. */
    private int returnTo(String follower, long nowNs) {
        home = null;
        requests.loseSentBefore(Long.MAX_VALUE);
        sayGoodbye();
        return connect(search.aimAt(follower), nowNs);
    }

    private long helloIntervalNs() {
        // Many clients that wake at once must not flood a node that is slow to answer them.
        boolean waitsForAnswer = !isHelloAnswered && isSettled();
        if ((isUnsure && !waitsForAnswer) || !(isAtLeader() || staysWithFollower())) {
            return retryNs();
        }
        return isResting ? Math.max(RESTING_HELLO_NS, keepAliveNs) : keepAliveNs;
    }

    /** A node that was elected meanwhile, and did not refuse since, is of use. */
    private boolean isUseless() {
        return uselessTries >= TRIES && !(isAtLeader() && !isUnsure);
    }

    /** A group without a leader for longer than an election takes is asked no more often than one that has one. */
    private long retryNs() {
        long firstNs = slowdown() * RETRY_NS;
        return Backoff.doubled(firstNs, detours - FAST_DETOURS, Math.min(firstNs << MOST_DOUBLINGS, keepAliveNs));
    }

    /** Each hello costs a node a turn, so those of many clients or groups would delay the election. A node announces a new leader unasked. */
    private int slowdown() {
        int least = transport.monitorsLink() ? MONITORED_SLOWDOWN : 1;
        return isAtLeader() ? 1 : Math.max(least, 1 + search.concurrentSearches() / FAST_SEARCHES);
    }

    private boolean logsOutages() {
        return !(transport instanceof SharedLinks shared) || shared.logsOutages();
    }

    private int abandon(long nowNs) {
        if (logsOutages()) {
            unreached.onTimeout(transport, search.hasFailed(search.aimedAt()), nowNs);
        }
        requests.onSilence(Long.MAX_VALUE);
        return lose(nowNs);
    }

    private void sayGoodbye() {
        transport.leave(greeting::sayGoodbye);
        transport.flush();
    }

    private int move(long nowNs) {
        if (state == State.OPEN) {
            state = State.MOVING;
            movingSinceNs = nowNs;
        }
        boolean isOwed = requests.hasSent();
        boolean isPatient = nowNs - movingSinceNs < MOVE_PATIENCE_NS;
        if (isOwed && isPatient) {
            return 0;
        }
        if (isOwed && isAtLeader()) {
            // The answers are worth more than the move: go on here for now.
            state = State.OPEN;
            uselessTries = 0;
            return 0;
        }
        requests.loseSentBefore(Long.MAX_VALUE);
        if (state == State.LEAVING) {
            search.leave(nowNs);
        }
        detours++;
        sayGoodbye();
        return connect(nowNs);
    }

    private int lose(long nowNs) {
        boolean isRepeated = search.hasFailed(search.aimedAt());
        search.failed(nowNs);
        requests.loseSentBefore(Long.MAX_VALUE);
        // A node that served for a while may just have died, and another is there: no pause before the first try.
        boolean served = isOpen() && nowNs - sinceNs >= keepAliveNs;
        failures = served ? 0 : failures + 1;
        // The back-off begins once addresses fail again, so that it does not grow with their number.
        int doublings = isRepeated || isOpen() ? failures - 1 : 0;
        pausedUntilNs =
                served ? nowNs : nowNs + Backoff.doubled(FIRST_PAUSE_NS, doublings, FIRST_PAUSE_NS << MOST_DOUBLINGS);
        state = State.DOWN;
        return 1;
    }

    private int sayHello(long nowNs) {
        if (!greeting.sayHello(transport)) {
            return 0;
        }
        helloNs = nowNs;
        isHelloAnswered = false;
        isUnsure |= isResting;
        return 1;
    }
}
