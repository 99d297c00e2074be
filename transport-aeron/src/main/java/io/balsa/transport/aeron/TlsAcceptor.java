package io.balsa.transport.aeron;

import io.aeron.Image;
import io.balsa.internal.security.CertificateName;
import io.balsa.internal.security.TlsFailures;
import java.net.InetSocketAddress;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Answers the handshakes of members and clients at a node's port, and holds each new session until a data stream claims it. It listens only
 * once the mode has been something other than off. Loop thread only.
 */
final class TlsAcceptor {
    private static final int PREAMBLE_LENGTH = 2 * Integer.BYTES;

    private final LinkSecurity security;
    private final String cluster;
    private final List<InetSocketAddress> addresses;
    private final IntFunction<@Nullable MemberLink> members;
    private final List<Inlet> inlets = new ArrayList<>();
    private final List<Accept> handshakes = new ArrayList<>();
    /** The handshakes that are polled in every turn. */
    private final List<Accept> inProgress = new ArrayList<>();

    private final List<Accept> unclaimed = new ArrayList<>();

    /** @param members finds the link to a member by its id */
    TlsAcceptor(
            LinkSecurity security,
            String cluster,
            List<InetSocketAddress> addresses,
            IntFunction<@Nullable MemberLink> members) {
        this.security = security;
        this.cluster = cluster;
        this.addresses = addresses;
        this.members = members;
    }

    int poll() {
        int work = 0;
        for (int i = 0; i < inProgress.size(); i++) {
            work += inProgress.get(i).poll();
        }
        return work;
    }

    /** Called after each turn of Aeron's client. */
    void maintain(long nowNs) {
        if (inlets.isEmpty() && !security.isOff()) {
            addresses.forEach(this::listen);
        }
        for (int i = 0; i < inlets.size(); i++) {
            inlets.get(i).maintain(nowNs);
        }
        for (int i = handshakes.size() - 1; i >= 0; i--) {
            Accept handshake = handshakes.get(i);
            handshake.maintain(nowNs);
            if (handshake.end() != null) {
                handshakes.remove(i);
                handshake.close();
            }
        }
        for (int i = inProgress.size() - 1; i >= 0; i--) {
            if (inProgress.get(i).isEstablished() || inProgress.get(i).end() != null) {
                inProgress.remove(i);
            }
        }
        for (int i = unclaimed.size() - 1; i >= 0; i--) {
            if (unclaimed.get(i).isOverdue(nowNs)) {
                removeUnclaimed(i);
            }
        }
    }

    private void listen(InetSocketAddress at) {
        listen(at, Channels.PEER_DIAL_STREAM, image -> onDialImage(image, true));
        listen(at, Channels.CLIENT_DIAL_STREAM, image -> onDialImage(image, false));
        listen(at, Channels.ANSWER_STREAM, security::onAnswerImage);
    }

    private void listen(InetSocketAddress at, int streamId, Consumer<Image> arrivals) {
        Inlet inlet = new Inlet(security.media, streamId, security.config.links(), security.log, arrivals);
        inlet.target(security.channels.listening(at));
        inlets.add(inlet);
    }

    boolean isListening() {
        return inlets.stream().allMatch(inlet -> inlet.subscription() != null);
    }

    /** Called from inside Aeron, so it must not call Aeron. */
    private void onDialImage(Image image, boolean isFromMember) {
        Rejection rejection = security.gate.onImage(image);
        if (rejection != null) {
            security.abandoned.reject(image, rejection, security.media.nowNs());
            return;
        }
        Accept handshake = new Accept(image, isFromMember);
        handshakes.add(handshake);
        inProgress.add(handshake);
    }

    /**
     * Hands a session over to the data stream on which its token has appeared. A token is good for one stream.
     *
     * @return null if there is no such session, or a client's appears on the members' stream or the other way round
     */
    @Nullable
    TlsSession claim(long token, boolean isFromMember) {
        for (int i = 0; i < unclaimed.size(); i++) {
            Accept handshake = unclaimed.get(i);
            TlsSession session = handshake.session();
            if (session != null && session.token() == token) {
                if (handshake.isBetweenMembers != isFromMember) {
                    security.mismatchedFrames++;
                    return null;
                }
                removeUnclaimed(i);
                handshake.onClaimed();
                return session;
            }
        }
        return null;
    }

    private void removeUnclaimed(int index) {
        Accept handshake = unclaimed.remove(index);
        security.gate.forget(handshake.sessionId, handshake.dataStream());
    }

    /** The acceptor's end of a handshake. */
    private final class Accept extends Handshake {
        private final int sessionId;
        private final InetSocketAddress source;
        private @Nullable Image dial;
        private int claimedId;
        private long establishedAtNs;
        /** Null once it no longer counts among the {@link OpeningStreams}. */
        private StreamGate.@Nullable Setup opening;

        private boolean isClaimed;
        private boolean hasAskedForRenewal;

        Accept(Image image, boolean isFromMember) {
            // A client has one subscription, because a second one would get another port.
            super(
                    TlsAcceptor.this.security,
                    isFromMember ? Channels.ANSWER_STREAM : Channels.REPLY_STREAM,
                    isFromMember);
            dial = image;
            opening = StreamGate.Setup.of(image);
            sessionId = image.sessionId();
            source = security.media.shared.replyAddress(image);
            onImage(image);
            startTimer();
        }

        int dataStream() {
            return isBetweenMembers ? Channels.PEER_STREAM : Channels.CLIENT_STREAM;
        }

        @Override
        String peer() {
            String who = claimedId > 0 ? "member " + claimedId : isBetweenMembers ? "a member" : "a client";
            return who + " at " + source.getAddress().getHostAddress();
        }

        @Override
        boolean carriesRecords(boolean isIncoming) {
            return !isIncoming && (isBetweenMembers || !isClaimed);
        }

        @Override
        void onPreamble(DirectBuffer buffer, int offset, int length) {
            if (length < PREAMBLE_LENGTH || buffer.getInt(offset, ByteOrder.LITTLE_ENDIAN) != VERSION) {
                end(LinkEnd.of("the peer begins its TLS handshake in a way that this release does not know"));
                return;
            }
            InetSocketAddress answerTo = source;
            if (isBetweenMembers) {
                claimedId = buffer.getInt(offset + Integer.BYTES, ByteOrder.LITTLE_ENDIAN);
                answerTo = addressOfMember(
                        buffer.getStringWithoutLengthUtf8(offset + PREAMBLE_LENGTH, length - PREAMBLE_LENGTH));
            }
            outbound.targetOnce(security.channels.handshake(answerTo, sessionId, false));
            security.media.hurry();
            begin(new TlsSession(security.view(), false, nameCheck(claimedId)));
        }

        /**
         * A member that is new or has moved is answered as a client is. The address that it names is never used, so a stranger cannot direct
         * datagrams at a third party.
         */
        private InetSocketAddress addressOfMember(String named) {
            MemberLink link = members.apply(claimedId);
            InetSocketAddress known = link != null && link.hasAddress(named) ? link.target() : null;
            return known == null ? source : known;
        }

        private TlsSession.NameCheck nameCheck(int memberId) {
            if (isBetweenMembers) {
                CertificateName expected = new CertificateName.Member(cluster, memberId);
                return name -> name.equals(expected) ? null : TlsFailures.wrongId(name, expected.toString());
            }
            return name ->
                    name.cluster().equals(cluster) ? null : TlsFailures.wrongId(name, "a client of cluster " + cluster);
        }

        @Override
        void onEstablished(TlsSession established) {
            establishedAtNs = security.media.nowNs();
            unclaimed.add(this);
            security.gate.expect(sessionId, dataStream());
            if (dial != null) {
                security.gate.onAuthenticated(dial);
                dial = null;
            }
        }

        void onClaimed() {
            isClaimed = true;
            if (!isBetweenMembers) {
                end(LinkEnd.CLOSED);
            }
        }

        /** A member's first record may wait behind a long frame, but meanwhile its handshake streams stay open. */
        boolean isOverdue(long nowNs) {
            return security.isOff()
                    || (!(isBetweenMembers && end() == null)
                            && nowNs - establishedAtNs
                                    > security.config.handshakes().timeoutNs());
        }

        @Override
        void maintain(long nowNs) {
            if (opening != null && security.media.admission != null) {
                security.media.admission.opening.remove(opening);
                security.media.hurry();
                opening = null;
            }
            TlsSession tls = isEstablished() && isBetweenMembers ? session() : null;
            if (security.isOff()) {
                end(LinkEnd.TLS_OFF);
            } else if (tls != null) {
                security.check(tls, true);
                if (tls.isRenewalRequested() && !hasAskedForRenewal) {
                    hasAskedForRenewal = true;
                    tls.signal(TlsSession.RENEW);
                }
            }
            MemberLink link = isBetweenMembers && !wasConnected() ? members.apply(claimedId) : null;
            if (link == null || !link.uplink.awaitsNewSocket(nowNs)) {
                super.maintain(nowNs);
            } else if (outbound.hasPublication()) {
                // The answer shares the socket that does not reach the member.
                end(LinkEnd.CLOSED);
            }
        }
    }
}
