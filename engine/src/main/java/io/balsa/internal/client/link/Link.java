package io.balsa.internal.client.link;

import io.balsa.api.Reason;
import io.balsa.spi.ClientTransport;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A client's link to one address. While it is needed, it repeats attempts to connect: each gets twice the time of the one before, and one that
 * the node has answered is left to finish. Otherwise it is a <em>spare</em>, which closes after a failure until {@link SpareLinks} opens it again.
 * Loop thread.
 */
public final class Link implements ClientTransport.FrameHandler {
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
    /** Since the link was opened or lost. */
    private long connectingNs;

    private long attemptNs;
    private int backoff = 1;
    /** Doubles each time the link is opened again for its silence. The node stays down until a frame arrives. */
    private int silenceBackoff = 1;

    private boolean isPortClosed;
    private long trustsHintsAtNs;
    private long probedAtNs;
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

    Link(String address, LinkSource source, LinkTimes times, Receiver receiver) {
        this.address = address;
        this.source = source;
        this.times = times;
        this.receiver = receiver;
        silence = new Silence(times);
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
        neededUntilNs = times.nowNs + (LinkTimes.HANDSHAKE_FACTOR + backoff) * times.connectNs;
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

    /** Begins a new attempt. */
    public void reconnect() {
        forgetConnection();
        transport.connect(address);
    }

    private void forgetConnection() {
        generation++;
        isUp = false;
        isPortClosed = false;
        isInFrame = false;
        attemptNs = 0;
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
        isDown |= connectingNs / (isAnswered ? LinkTimes.HANDSHAKE_FACTOR : 1) >= times.connectNs;
        long spentNs = attemptNs / (isAnswered ? STUCK_HANDSHAKE_TIMEOUTS : 1);
        if (isSpare) {
            if (spentNs - times.firstAnswerNs >= times.connectNs || transport.refusal() == Reason.TOO_MANY_CLIENTS) {
                failAsSpare();
            }
        } else if (spentNs / backoff >= times.connectNs && !source.isExclusive()) {
            backoff = Math.min(2 * backoff, LinkTimes.MAX_BACKOFF);
            reconnect();
        }
    }

    private void failAsSpare() {
        spareFailures++;
        silenceBackoff = 1;
        wasRefused = transport.refusal() != null;
        close();
    }

    private void restart() {
        trustsHintsAtNs = times.nowNs;
        isDown = true;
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
        backoff = 1;
        spareFailures = 0;
        wasRefused = false;
        // Connecting takes at least one round trip. A spare may also have waited for other clients, long before its
        // first frame.
        silence.onConnected(isSpare ? Math.min(attemptNs, times.firstAnswerNs) : attemptNs);
        isDown = silenceBackoff > 1;
    }

    private void watchNode() {
        if (!isUp) {
            onConnected();
        }
        if (trustsHints() && silence.takeProbe(OVERDUE_NS) && transport.isPortClosed(silence.ns())) {
            isPortClosed = true;
            trustsHintsAtNs = times.nowNs + DISTRUST_NS;
        }
        if (isPortClosed || silence.hasTimedOut()) {
            isDown = true;
            // A damaged datagram can block a stream for good, while the transport's heartbeats keep it open.
            if (silence.ns() / SILENT_TIMEOUTS / silenceBackoff >= times.answerNs && !source.isExclusive()) {
                silenceBackoff = Math.min(2 * silenceBackoff, LinkTimes.MAX_BACKOFF);
                restart();
            }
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
        isDown = false;
        isPortClosed = false;
        silenceBackoff = 1;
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

    /** Whether the link was lost, its port is closed, or the node has been silent for a timeout. */
    public boolean isDown() {
        return isDown;
    }

    /** Whether the node's port was reported closed, and no frame has arrived since. */
    boolean isPortClosed() {
        return isPortClosed;
    }

    void markDown() {
        isDown = true;
    }

    public long generation() {
        return generation;
    }

    /** Whether calls wait for it, because the node is slow to answer. */
    boolean isWaiting() {
        return isUsed() && !isDown && (!isUp || silence.isOverdue());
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
