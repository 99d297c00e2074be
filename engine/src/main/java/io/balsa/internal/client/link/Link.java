package io.balsa.internal.client.link;

import io.balsa.api.Reason;
import io.balsa.spi.ClientTransport;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A client's link to one address. It has every deadline of that link, and reports one {@link State}: that of the link itself, or as one
 * {@link Use} sees it. The transport only reports events, and users only choose among links.
 *
 * <p>While it is needed, it repeats attempts to connect: each gets twice the time of the one before, and one that the node has answered is left
 * to finish. Otherwise it is a <em>spare</em>, which closes after a failure until {@link SpareLinks} opens it again. Loop thread.
 */
public final class Link implements ClientTransport.FrameHandler {
    public enum State {
        CONNECTING,
        UP,
        /** An answer is overdue, so it is worth asking another node as well. */
        SLOW,
        /** The link was lost, the node's port is closed, or a timeout has passed. */
        DOWN
    }

    /** Once a node has answered, its link may take so many timeouts: TLS needs more round trips, and a busy node opens links in turn. */
    private static final int HANDSHAKE_FACTOR = 4;
    /** A node is slow if it has not answered a new user in this part of the connect timeout. */
    private static final int SLOW_DIVISOR = 5;
    /** A frame that takes longer to arrive delays the answers to the keep-alives of all groups. */
    private static final long SLOW_FRAME_NS = 20_000_000;
    /** A link that is up but silent for so many answer timeouts is opened again. */
    private static final int SILENT_TIMEOUTS = 8;
    /** A handshake that has lasted so many timeouts makes no progress, whatever its transport reports. */
    private static final int STUCK_HANDSHAKE_TIMEOUTS = 32;
    /** From this much silence on, the transport is asked whether the node's port is closed. */
    private static final long OVERDUE_NS = 10_000_000;
    /** A link that outlives the report of a closed port has disproved it, and ignores further ones for so long. */
    private static final long DISTRUST_NS = 30_000_000_000L;

    /** A node may drop a link whose transport has not been polled for so long. */
    private static final long UNATTENDED_NS = 1_500_000_000;

    /** Stands in while the link is closed. */
    private static final ClientTransport CLOSED = new Closed();

    public final String address;
    final Silence silence;

    /** Rises when the link breaks: the node then knows nothing of this client any more. */
    private long generation;

    // For SpareLinks.
    int spareFailures;
    boolean wasRefused;
    boolean isScheduled;
    long opensAtNs;

    private final LinkSource source;
    private final LinkTimes times;
    private final Receiver receiver;
    private ClientTransport transport = CLOSED;
    private int users;
    private long neededUntilNs;
    private boolean isSpare;

    private boolean isUp;
    private boolean isDown;
    private boolean isOutageLogged;
    /** Since the link was opened or lost. */
    private long connectingNs;

    private long attemptNs;
    /** Since the node last advanced the handshake of this attempt. */
    private long stalledNs;

    private int failedAttempts;
    /** How often the link was opened again for its silence. The node stays down until a frame arrives. */
    private int silentRestarts;

    private boolean isPortClosed;
    private long trustsHintsAtNs;
    private long probedAtNs;
    private long timesHeard;
    private long progress;
    private boolean isInFrame;
    private long frameBeganNs;
    private String tried = "";

    /** Receives what arrives on any link of a client. */
    @FunctionalInterface
    public interface Receiver {
        void onFrame(Link link, DirectBuffer frame, int offset, int length);

        /** Part of a frame has arrived. */
        default void onProgress(Link link) {}
    }

    Link(String address, LinkSource source, LinkTimes times, Silence silence, Receiver receiver) {
        this.address = address;
        this.source = source;
        this.times = times;
        this.receiver = receiver;
        this.silence = silence;
        neededUntilNs = times.nowNs;
        trustsHintsAtNs = times.nowNs;
        probedAtNs = times.nowNs;
    }

    void acquire() {
        users++;
        open();
    }

    /** An attempt to connect goes on for a while, because a search may leave a distant node before it answers, and return to it. */
    public void release() {
        if (!isUp) {
            keepConnecting();
        }
        users--;
    }

    void keepConnecting() {
        neededUntilNs = times.nowNs + HANDSHAKE_FACTOR * times.connectNs + attemptLimitNs(false);
    }

    /** Does nothing more than update its role if it is open. */
    void open() {
        if (isOpen()) {
            updateRole();
            return;
        }
        transport = source.open();
        isScheduled = false;
        isSpare = false;
        connectingNs = 0;
        updateRole();
        reconnect();
    }

    private void updateRole() {
        boolean isUnneeded = users == 0 && source.supportsSpares() && times.nowNs - neededUntilNs >= 0;
        if (isUnneeded != isSpare) {
            isSpare = isUnneeded;
            transport.setSpare(isSpare);
        }
    }

    /** For a user that polls only while it waits for an answer, and has not for so long. @return whether the link connects anew */
    public boolean resumeAfter(long pauseNs) {
        boolean isStale = pauseNs >= UNATTENDED_NS;
        if (isStale) {
            reconnect();
        }
        return isStale;
    }

    /** Begins a new attempt. */
    private void reconnect() {
        forgetConnection();
        transport.connect(address);
    }

    private void forgetConnection() {
        generation++;
        isUp = false;
        isPortClosed = false;
        isInFrame = false;
        attemptNs = 0;
        stalledNs = 0;
        silence.end();
    }

    void close() {
        if (isOpen()) {
            tried = transport.triedAddresses();
            source.close(transport);
            transport = CLOSED;
            forgetConnection();
        }
    }

    int poll(int limit) {
        if (!isOpen()) {
            return 0;
        }
        silence.onTurn();
        updateRole();
        int work = transport.poll(this, limit);
        if (transport.isConnected()) {
            watchNode();
        } else if (isUp) {
            restart();
        } else {
            watchAttempt();
        }
        return work;
    }

    private void watchAttempt() {
        attemptNs += times.stepNs;
        connectingNs += times.stepNs;
        boolean isAnswered = transport.isHandshaking();
        isDown |= connectingNs / (isAnswered ? HANDSHAKE_FACTOR : 1) >= times.connectNs;
        stalledNs = transport.takeHandshakeProgress() ? 0 : stalledNs + times.stepNs;
        // A node that once lacked the memory for an attempt never answers it again.
        long spentNs =
                isAnswered ? Math.max(stalledNs / HANDSHAKE_FACTOR, attemptNs / STUCK_HANDSHAKE_TIMEOUTS) : attemptNs;
        if (isSpare) {
            if (spentNs - times.firstAnswerNs >= times.connectNs || transport.refusal() == Reason.TOO_MANY_CLIENTS) {
                failAsSpare();
            }
        } else if (spentNs >= attemptLimitNs(isAnswered) && !source.isExclusive()) {
            failedAttempts++;
            reconnect();
        }
    }

    private long attemptLimitNs(boolean isAnswered) {
        return LinkTimes.doubled(times.connectNs, isAnswered ? Math.min(failedAttempts, 1) : failedAttempts);
    }

    private void failAsSpare() {
        spareFailures++;
        silentRestarts = 0;
        wasRefused = transport.refusal() != null;
        close();
    }

    private void restart() {
        trustsHintsAtNs = times.nowNs;
        isDown = true;
        silence.onLost();
        if (isSpare) {
            failAsSpare();
        } else if (source.isExclusive()) {
            // The search decides where the only transport connects next.
            forgetConnection();
        } else {
            reconnect();
        }
    }

    private void onConnected() {
        isUp = true;
        failedAttempts = 0;
        times.slowHandshakes = attemptNs < HANDSHAKE_FACTOR * times.connectNs ? 0 : times.slowHandshakes;
        spareFailures = 0;
        wasRefused = false;
        // Connecting takes at least one round trip. A spare may also have waited for other clients, long before its
        // first frame.
        silence.onConnected(isSpare ? Math.min(attemptNs, times.firstAnswerNs) : attemptNs);
        isDown = silentRestarts > 0;
    }

    private void watchNode() {
        if (!isUp) {
            onConnected();
        }
        if (trustsHints() && silence.takeProbe(OVERDUE_NS) && transport.isPortClosed(silence.ns())) {
            isPortClosed = true;
            trustsHintsAtNs = times.nowNs + DISTRUST_NS;
        }
        if (silence.hasTimedOut()) {
            timeOut();
        }
        if (isPortClosed || silence.hasTimedOut()) {
            isDown = true;
            // A damaged datagram can block a stream for good, while the transport's heartbeats keep it open.
            if (silence.ns() / SILENT_TIMEOUTS >= LinkTimes.doubled(times.answerNs, silentRestarts)
                    && !source.isExclusive()) {
                silentRestarts++;
                restart();
            }
        }
    }

    private void timeOut() {
        isDown = true;
        // On any other link, the frames may have been lost.
        if (transport.monitorsLink()) {
            silence.onTimeout();
        }
    }

    private boolean trustsHints() {
        return times.nowNs - trustsHintsAtNs >= 0;
    }

    /** Has a frame sent that a silent node must answer, once in each keep-alive interval. */
    void probe(Consumer<ClientTransport> prober) {
        if (isUp && (isDown || silence.ns() >= times.keepAliveNs) && times.nowNs - probedAtNs >= times.keepAliveNs) {
            probedAtNs = times.nowNs;
            silence.onSent();
            prober.accept(transport);
        }
    }

    /** How long the loop may sleep for all that this link has to do. */
    long idleNs() {
        if (isUp && !silence.isOwed()) {
            return Long.MAX_VALUE;
        }
        long stepNs = isSpare && !isUp ? times.keepAliveNs : times.keepAliveNs / 2;
        return isUp && trustsHints() ? Math.min(Math.max(2 * OVERDUE_NS, silence.ns()), stepNs) : stepNs;
    }

    /** Sends a frame that the node will answer. */
    public boolean send(DirectBuffer frame, int offset, int length) {
        if (!isUp && transport.isConnected()) {
            onConnected();
        }
        silence.onSent();
        return transport.send(frame, offset, length);
    }

    @Override
    public void onFrame(DirectBuffer frame, int offset, int length) {
        onHeard();
        isInFrame = false;
        receiver.onFrame(this, frame, offset, length);
    }

    @Override
    public void onProgress() {
        onHeard();
        if (!isInFrame) {
            isInFrame = true;
            frameBeganNs = times.nowNs;
        } else if (times.nowNs - frameBeganNs >= SLOW_FRAME_NS) {
            countProgress();
        }
        receiver.onProgress(this);
    }

    private void onHeard() {
        silence.onHeard();
        timesHeard++;
        isOutageLogged = false;
        isDown = false;
        isPortClosed = false;
        silentRestarts = 0;
    }

    /** Rises while a slow frame is in transit (Rule 31). Other traffic does not count: it would hide a replica that has hung. */
    public long progress() {
        return progress;
    }

    public void countProgress() {
        progress++;
    }

    /** Valid until the next turn. */
    public ClientTransport transport() {
        return transport;
    }

    /** A link that is down stays so until it has connected again, or a frame arrives. */
    public State state() {
        if (isDown) {
            return State.DOWN;
        }
        if (!isUp) {
            return State.CONNECTING;
        }
        return silence.isOverdue() ? State.SLOW : State.UP;
    }

    /** Begins a wait for the node's answers. It gets the full timeouts, even if the link is down. */
    public Use use() {
        return use(times.connectNs);
    }

    /** For a user that has no other node to turn to. Its connect timeout may span several attempts, each at another address of a name. */
    public Use use(long connectNs) {
        return new Use(connectNs);
    }

    /** True once in each outage. */
    boolean takeOutage() {
        boolean isNew = isDown && !isOutageLogged;
        isOutageLogged |= isNew;
        return isNew;
    }

    void markDown() {
        isDown = true;
    }

    public long generation() {
        return generation;
    }

    /** Whether calls wait for it, because the node is slow to answer. */
    boolean isWaiting() {
        return isUsed() && (state() == State.CONNECTING || state() == State.SLOW);
    }

    boolean isOpen() {
        return transport != CLOSED;
    }

    boolean isUp() {
        return isUp;
    }

    boolean isUsed() {
        return users > 0;
    }

    /** That of a spare link concerns no call. */
    @Nullable
    Reason refusal() {
        return isSpare ? null : transport.refusal();
    }

    @Override
    public String toString() {
        String numeric = isOpen() ? transport.triedAddresses() : tried;
        return numeric.isEmpty() ? address : address + " (" + numeric + ")";
    }

    /**
     * The link as one user sees it, from an attempt to connect until it is down. Only answers to that user count, because a host's replica can
     * hang behind a link that is up.
     */
    public final class Use {
        private static final long NOT_UP = -1;

        private final long connectNs;
        private State state = State.CONNECTING;
        /** The link's generation when it was first found up. */
        private long connection = NOT_UP;
        /** A hint from before would keep the node from being tried at all. */
        private boolean ignoresClosedPort = isPortClosed;

        private boolean isAnswered;
        private boolean isResting;
        private long updatedAtNs = times.nowNs;
        private long waitingSinceNs = times.nowNs;
        private long timesHeardBefore;
        /** Until when the user last expected no answer. The next one is a whole round trip away. */
        private long quietUntilNs;

        private long leftNs;

        private Use(long connectNs) {
            this.connectNs = connectNs;
        }

        /**
         * Once in each turn, after the frames. Time in which the user got no turns is no silence of the node.
         *
         * @param answerNs how long the node may be silent
         * @param limitNs no timeout is lengthened beyond this
         */
        public State update(long answerNs, long limitNs) {
            long stoodStillNs = Math.max(0, times.nowNs - updatedAtNs - times.keepAliveNs);
            waitingSinceNs += Math.min(stoodStillNs, times.nowNs - waitingSinceNs);
            updatedAtNs = times.nowNs;
            if (state == State.DOWN) {
                return state;
            }
            boolean hasConnected = connection == NOT_UP && transport.isConnected();
            if (hasConnected || isResting) {
                connection = hasConnected ? generation : connection;
                isResting = false;
                quietUntilNs = times.nowNs;
                restartWait();
            }
            ignoresClosedPort &= isPortClosed;
            leftNs = connection == NOT_UP ? leftToConnectNs(limitNs) : leftToAnswerNs(answerNs, limitNs);
            state = judge();
            return state;
        }

        private State judge() {
            if ((isPortClosed && !ignoresClosedPort) || (connection != NOT_UP && !isConnected())) {
                return State.DOWN;
            }
            if (leftNs <= 0) {
                onTimeout();
                return State.DOWN;
            }
            boolean isSlow = isAnswered
                    ? silence.isOverdue()
                    : waitedNs() >= connectNs / SLOW_DIVISOR && !transport.isHandshaking();
            if (isSlow) {
                return State.SLOW;
            }
            return connection == NOT_UP ? State.CONNECTING : State.UP;
        }

        private long leftToConnectNs(long limitNs) {
            long handshakeNs = HANDSHAKE_FACTOR * connectNs;
            long longerNs = Math.min(LinkTimes.doubled(handshakeNs, times.slowHandshakes), limitNs);
            return (transport.isHandshaking() ? Math.max(handshakeNs, longerNs) : connectNs) - waitedNs();
        }

        private long leftToAnswerNs(long answerNs, long limitNs) {
            return Math.max(
                    Math.max(answerNs, Math.min(silence.timeoutNs(), limitNs)) - waitedNs(),
                    Math.min(silence.firstAnswerNs(), limitNs) - (times.nowNs - quietUntilNs));
        }

        private void onTimeout() {
            if (source.isExclusive() && transport.isHandshaking()) {
                // The attempt ends with its use, so the next one needs more time.
                times.slowHandshakes++;
            } else if (timesHeard == timesHeardBefore && silence.isOwed() && waitedNs() >= silence.timeoutNs()) {
                timeOut();
            }
        }

        private long waitedNs() {
            return times.nowNs - waitingSinceNs;
        }

        private void restartWait() {
            waitingSinceNs = times.nowNs;
            timesHeardBefore = timesHeard;
        }

        /** The node has answered this user, or is sending something that the answer may wait behind. */
        public void onAnswer() {
            isAnswered = true;
            restartWait();
        }

        /** The user expects no answer until the next {@link #update}. */
        public void rest() {
            isResting = true;
        }

        /** As of the last {@link #update}. */
        public State state() {
            return state;
        }

        /** How long the user may sleep after the last {@link #update} without missing a timeout. */
        public long idleNs() {
            return leftNs;
        }

        /** Whether the link is up, and has not broken during this use. */
        public boolean isConnected() {
            return connection == generation && transport.isConnected();
        }
    }

    private static final class Closed implements ClientTransport {
        @Override
        public void connect(String address) {
            throw new IllegalStateException("the link is closed");
        }

        @Override
        public boolean isConnected() {
            return false;
        }

        @Override
        public int poll(FrameHandler handler, int limit) {
            return 0;
        }

        @Override
        public boolean send(DirectBuffer frame, int offset, int length) {
            return false;
        }

        @Override
        public int flush() {
            return 0;
        }

        @Override
        public int maxFrameLength() {
            return 0;
        }

        @Override
        public void close() {}
    }
}
