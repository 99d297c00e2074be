package io.balsa.transport.aeron;

import io.balsa.config.Address;
import io.balsa.internal.security.CertificateName;
import io.balsa.internal.security.Credentials;
import io.balsa.internal.security.TlsFailures;
import io.balsa.internal.security.TlsFailures.Failure;
import io.balsa.spi.Backoff;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The way from a member or client to one member: a data stream, and the TLS session on it if the modes of both ends allow one. A handshake
 * runs beside the data stream, which then changes from plain text to TLS, or to a newer session, between two frames. Loop thread only.
 */
final class Uplink {
    /** Under {@code prefer}, the data stream is opened without a session after this much silence on the dial stream. */
    private static final long PROBE_NS = 50_000_000;
    /** Aeron repeats a setup frame every 100 ms. A peer that has ignored the dial stream for this long does not know TLS. */
    private static final long SILENCE_NS = 250_000_000;
    /** Aeron's linger for a closed publication, and a few of the driver's timers. */
    private static final long LINGER_NS = 700_000_000;
    /** The receiver waits for two of its own liveness timeouts, which may be the shortest. */
    private static final long MAX_PING_INTERVAL_NS = AeronConfig.LinkConfig.SHORTEST_LIVENESS_NS;

    /** A client's renewals get a quarter of {@code max-opening}, because their links work meanwhile. */
    private static final int RENEWAL_SHARE = 4;

    /**
     * Both ends of a link between members.
     *
     * @param ownAddress as the membership has it
     */
    record Members(String cluster, int ownId, String ownAddress, int peerId) {}

    final Outbound outbound;
    /** A node without room or time for a spare link is no news for the log. */
    boolean isSpare;

    private final LinkSecurity security;
    private final Backoff redial;
    /** A client's sessions that the node has not used for replies yet, oldest first. */
    private final List<TlsSession> unclaimed = new ArrayList<>();

    private @Nullable Members members;
    private @Nullable InetSocketAddress target;
    private int replyPort;
    private Credentials.View view;

    private @Nullable Dial dial;
    private @Nullable TlsSession session;
    /** The handshake streams of a member's session. */
    private @Nullable Dial control;

    private @Nullable Failure failure;
    private boolean wasTurnedAway;
    private boolean hasData;
    private boolean wasConnected;
    private boolean hasFailed;
    private boolean hasSentPlainText;
    private long openAtNs;
    private long disconnectedAtNs;
    private long establishedAtNs;
    private long pingedAtNs;

    /** @param members null for a client */
    Uplink(LinkSecurity security, @Nullable Members members) {
        this.security = security;
        this.members = members;
        int streamId = members == null ? Channels.CLIENT_STREAM : Channels.PEER_STREAM;
        outbound = new Outbound(security.media, streamId, security.config.links(), security.log);
        redial = new Backoff(
                security.config.links().retryMinNs(), security.config.links().retryMaxNs());
        view = security.view();
    }

    /** For later handshakes. */
    void members(Members changed) {
        members = changed;
    }

    /** Closes the link and begins it anew. @param clientPort where a client listens; 0 for a member */
    void open(InetSocketAddress to, int clientPort) {
        close();
        target = to;
        replyPort = clientPort;
        view = security.view();
        openAtNs = security.media.nowNs();
        disconnectedAtNs = openAtNs;
        if (members == null) {
            redial.reset();
        }
    }

    /**
     * As {@link #open}, but only once the driver has given up the old streams. Until then the new ones would get the old socket, and their
     * buffers would need room beside the old ones.
     */
    void openWithNewSocket(InetSocketAddress to) {
        open(to, 0);
        openAtNs += LINGER_NS;
    }

    /** Whether it waits for the driver to close the old socket, which any other stream to that address would keep open. */
    boolean awaitsNewSocket(long nowNs) {
        return target != null && nowNs - openAtNs < 0;
    }

    void close() {
        closeDial();
        if (control != null) {
            control.close();
            control = null;
        }
        outbound.release();
        unclaimed.clear();
        target = null;
        session = null;
        hasData = false;
        wasConnected = false;
        hasFailed = false;
        hasSentPlainText = false;
    }

    private void closeDial() {
        if (dial != null) {
            dial.close();
            dial = null;
        }
    }

    /** As {@link #isHandshaking}, and for one liveness timeout afterwards: the data streams begin only then, however long it took. */
    boolean isConnecting(long nowNs) {
        return isHandshaking()
                || (session != null
                        && nowNs - establishedAtNs <= security.config.links().livenessNs());
    }

    /** Whether the peer has answered a handshake that is still in progress. */
    boolean isHandshaking() {
        return dial != null && dial.wasConnected();
    }

    boolean hasSession() {
        return session != null;
    }

    /** Whether frames have been allowed in plain text since the link was opened. */
    boolean hasSentPlainText() {
        return hasSentPlainText;
    }

    /** Removes the last failure. It has been logged. */
    @Nullable
    Failure takeFailure() {
        Failure last = failure;
        failure = null;
        return last;
    }

    /** Whether the node has had no capacity for this client since the last call. That has been logged. */
    boolean takeTurnedAway() {
        boolean was = wasTurnedAway;
        wasTurnedAway = false;
        return was;
    }

    /** The link stays open: Aeron repeats the setup frame until the node admits it. */
    private void onTurnedAway(Rejection why) {
        wasTurnedAway = true;
        if (!isSpare) {
            security.report(peer(), why.explain(view));
        }
    }

    /** The session with which a node replies to this client from now on, or null if there is none with this token. */
    @Nullable
    TlsSession claim(long token) {
        for (int i = 0; i < unclaimed.size(); i++) {
            TlsSession claimed = unclaimed.get(i);
            if (claimed.token() == token) {
                unclaimed.subList(0, i + 1).clear();
                return claimed;
            }
        }
        return null;
    }

    int poll() {
        return dial == null ? 0 : dial.poll();
    }

    /** Called after each turn of Aeron's client. @return false if the link has ended and must be opened again */
    boolean maintain(long nowNs) {
        InetSocketAddress to = target;
        if (to == null || nowNs - openAtNs < 0) {
            return true;
        }
        if ((view != security.view() && !onNewCredentials()) || !isIntact(nowNs)) {
            return false;
        }
        if (!security.isOff()) {
            maintainDial(to, nowNs);
            if (session == null && !security.isRequired()) {
                maintainFallback(to, nowNs);
            }
        } else if (!hasSentPlainText || !hasData) {
            openPlainText(to);
        }
        outbound.maintain(nowNs);
        return true;
    }

    /** @return false if the link must restart */
    private boolean onNewCredentials() {
        view = security.view();
        closeDial();
        redial.reset();
        if (security.isOff() && session == null) {
            // The data stream may be waiting for a handshake.
            hasSentPlainText = false;
        }
        return !(security.isRequired() && session == null && hasSentPlainText);
    }

    private void openPlainText(InetSocketAddress to) {
        if (!hasData) {
            hasData = true;
            outbound.target(
                    members != null
                            ? security.channels.toPeer(to)
                            : security.channels.toNode(to, security.newSessionId(replyPort)));
        }
        allowPlainText();
    }

    private void allowPlainText() {
        outbound.allowPlainText(true);
        hasSentPlainText = true;
    }

    private boolean isIntact(long nowNs) {
        Rejection rejection = outbound.takeRejection();
        if (rejection != null && rejection.isForCapacity()) {
            onTurnedAway(rejection);
            rejection = null;
        }
        TlsSession tls = session;
        if (tls == null) {
            if (rejection == Rejection.PLAIN_TEXT_REFUSED && security.isOff()) {
                fail(rejection.explain(view));
            }
            return !outbound.hasEnded();
        }
        maintainSession(tls, nowNs);
        boolean isConnected = outbound.isConnected();
        if (rejection != null) {
            tls.end(LinkEnd.byPeer(rejection, view));
        } else if (outbound.hasEnded() || (wasConnected && !isConnected)) {
            tls.end(LinkEnd.CLOSED);
        }
        wasConnected |= isConnected;
        LinkEnd end = tls.end();
        if (end != null) {
            fail(end.failure());
            if (nowNs - establishedAtNs > security.config.links().retryMaxNs()) {
                redial.reset();
            } else {
                redial.failed(nowNs);
            }
        }
        return end == null;
    }

    private void maintainSession(TlsSession tls, long nowNs) {
        security.check(tls, members != null);
        if (control == null) {
            return;
        }
        control.maintain(nowNs);
        LinkEnd end = control.end();
        if (end != null) {
            tls.end(end);
        }
        // The receiver ends a stream on which no record arrives; see FrameAssembler.isStalled.
        if (nowNs - pingedAtNs >= Math.min(security.config.links().livenessNs() / 2, MAX_PING_INTERVAL_NS)) {
            pingedAtNs = nowNs;
            outbound.signal(tls, TlsSession.PING);
        }
    }

    /** Logs a failure, if there is one. */
    void fail(@Nullable Failure why) {
        if (why != null) {
            failure = why;
            security.report(peer(), why);
        }
    }

    private void maintainDial(InetSocketAddress to, long nowNs) {
        if (dial == null && (session == null || session.isRenewalRequested()) && redial.isDue(nowNs)) {
            dial = tryDial(to);
        }
        Dial present = dial;
        if (present == null) {
            return;
        }
        present.maintain(nowNs);
        LinkEnd end = present.end();
        TlsSession established = present.isEstablished() ? present.session() : null;
        if (end != null) {
            closeDial();
            onDialFailed(end.failure(), nowNs);
        } else if (established != null) {
            dial = null;
            use(established, present, to);
        }
    }

    /** Returns null while a client's renewal waits for its turn. A new link has its permit already, and members need none. */
    private @Nullable Dial tryDial(InetSocketAddress to) {
        if (members != null || session == null) {
            return new Dial(to, null);
        }
        AeronConfig.LinkConfig settings = security.config.links();
        int limit = Math.ceilDiv(settings.maxOpening(), RENEWAL_SHARE);
        ConnectPermits.Permit permit =
                ConnectPermits.FOR_RENEWALS.tryAcquire(to, false, limit, settings.openingLeaseNs(), System.nanoTime());
        return permit == null ? null : new Dial(to, permit);
    }

    /** A session in use stays, so a bad new certificate does not break a link. */
    private void onDialFailed(@Nullable Failure why, long nowNs) {
        if (why == null) {
            redial.failed(nowNs);
        } else {
            failure = why;
            hasFailed = true;
            redial.rest(nowNs, security.config.links().retryMaxNs());
        }
    }

    private void use(TlsSession established, Dial handshake, InetSocketAddress to) {
        if (!outbound.isConnected()) {
            // A peer that requires TLS admits only the data stream with the session id of the handshake.
            openData(to, handshake.sessionId);
        }
        session = established;
        establishedAtNs = security.media.nowNs();
        wasConnected = outbound.isConnected();
        outbound.protect(established);
        if (control != null) {
            control.close();
        }
        if (members != null) {
            control = handshake;
        } else {
            handshake.close();
            unclaimed.add(established);
        }
    }

    private void openData(InetSocketAddress to, int sessionId) {
        outbound.release();
        outbound.targetOnce(security.channels.tlsData(to, members != null, sessionId));
        hasData = true;
    }

    /** Under {@code prefer}, allows plain text once it is clear that there will be no session for now. */
    private void maintainFallback(InetSocketAddress to, long nowNs) {
        Rejection answer = dial == null ? null : dial.recentRejection(nowNs);
        boolean isDeclined = hasFailed || answer == Rejection.TLS_OFF;
        boolean isSilent = !isHandshaking() && answer == null;
        if (!hasData && (isDeclined || (isSilent && nowNs - openAtNs > PROBE_NS))) {
            openData(to, newSessionId());
        }
        boolean isConnected = outbound.isConnected();
        if (!isConnected) {
            // The peer may come back with TLS.
            outbound.allowPlainText(false);
            disconnectedAtNs = nowNs;
            hasFailed &= !wasConnected;
        } else if (isDeclined || (isSilent && nowNs - disconnectedAtNs > SILENCE_NS)) {
            allowPlainText();
        }
        wasConnected = isConnected;
    }

    private int newSessionId() {
        return security.newSessionId(
                members == null
                        ? replyPort
                        : Address.parse(members.ownAddress()).port());
    }

    private String peer() {
        InetSocketAddress to = target;
        String at = to == null ? "" : " at " + Channels.endpoint(to);
        return (members == null ? "the node" : "member " + members.peerId()) + at;
    }

    /** A member expects one certificate. A client expects that of any member of the cluster that its own certificate names. */
    private static TlsSession.NameCheck nameCheck(@Nullable Members members, Credentials.View own) {
        if (members != null) {
            CertificateName expected = new CertificateName.Member(members.cluster(), members.peerId());
            return name -> name.equals(expected) ? null : TlsFailures.wrongId(name, expected.toString());
        }
        return name -> {
            CertificateName self = own.name();
            String cluster = self == null ? name.cluster() : self.cluster();
            return name instanceof CertificateName.Member && name.cluster().equals(cluster)
                    ? null
                    : TlsFailures.wrongId(name, "a member of cluster " + cluster);
        };
    }

    /** The dialer's end of a handshake. It waits for a peer that is down or has no TLS without computing anything. */
    private final class Dial extends Handshake {
        final int sessionId = newSessionId();

        private final ByteQueue preamble = new ByteQueue();
        private final ConnectPermits.@Nullable Permit permit;
        private @Nullable Rejection rejection;
        private long rejectedAtNs;

        Dial(InetSocketAddress to, ConnectPermits.@Nullable Permit permit) {
            super(
                    Uplink.this.security,
                    members == null ? Channels.CLIENT_DIAL_STREAM : Channels.PEER_DIAL_STREAM,
                    members != null);
            this.permit = permit;
            preamble.addInt(VERSION);
            preamble.addInt(members == null ? 0 : members.ownId());
            addText(preamble, members == null ? "" : members.ownAddress());
            outbound.targetOnce(security.channels.handshake(to, sessionId, security.isRequired()));
            security.awaitAnswer(sessionId, this);
        }

        @Override
        String peer() {
            return Uplink.this.peer();
        }

        @Override
        boolean carriesRecords(boolean isIncoming) {
            return isIncoming && isBetweenMembers;
        }

        @Override
        void onEstablished(TlsSession established) {
            // The next maintenance puts it to use.
        }

        @Override
        int poll() {
            if (session() == null && outbound.isConnected() && outbound.publish(preamble, PREAMBLE)) {
                startTimer();
                begin(new TlsSession(view, true, nameCheck(members, view)));
            }
            return super.poll();
        }

        /** Aeron goes on sending setup frames, so the handshake begins as soon as the peer admits it. */
        @Override
        void onRejected(Rejection why, long nowNs) {
            if (wasConnected() || (why != Rejection.TLS_OFF && why != Rejection.BUSY && !why.isForCapacity())) {
                super.onRejected(why, nowNs);
                return;
            }
            rejection = why;
            rejectedAtNs = nowNs;
            if (why == Rejection.TLS_OFF) {
                fail(why.explain(view));
            } else if (why.isForCapacity()) {
                onTurnedAway(why);
            } else if (!isSpare) {
                security.report(peer(), why.explain(view));
            }
        }

        @Nullable
        Rejection recentRejection(long nowNs) {
            return !wasConnected() && nowNs - rejectedAtNs < SILENCE_NS ? rejection : null;
        }

        @Override
        void close() {
            if (permit != null) {
                permit.release();
            }
            security.stopAwaitingAnswer(sessionId);
            super.close();
        }
    }
}
