package io.balsa.transport.aeron;

import io.aeron.Image;
import io.aeron.protocol.SetupFlyweight;
import io.balsa.config.SecurityConfig.Mode;
import io.balsa.internal.security.Credentials;
import io.balsa.internal.security.TlsFailures;
import io.balsa.internal.security.TlsFailures.Cause;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.agrona.collections.Hashing;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.LongHashSet;
import org.jspecify.annotations.Nullable;

/**
 * Decides which streams get buffers. The driver asks when a stream's setup frame arrives, before it has allocated anything. Handshake
 * streams are admitted up to the limits. Under {@code require}, a data stream is admitted only after a handshake with the same session id.
 *
 * <p>An external driver does not ask, so the loop asks again when a stream's image exists. Any thread.
 */
final class StreamGate {
    /** An admitted stream whose image has not appeared by then has none. */
    private static final long IMAGE_TIMEOUT_NS = 1_000_000_000;

    /** Spare links may use this part of a limit on opening streams or handshakes. */
    static final int SPARE_DIVISOR = 4;

    /** What becomes of a setup frame. */
    record Verdict(boolean isAdmitted, @Nullable Rejection rejection) {
        static final Verdict ADMIT = new Verdict(true, null);
        static final Verdict IGNORE = new Verdict(false, null);

        static Verdict reject(Rejection rejection) {
            return new Verdict(false, rejection);
        }
    }

    /** What a setup frame says of its stream. An image does not show whether it is spare. */
    record Setup(
            int streamId,
            int sessionId,
            int initialTermId,
            int termLength,
            boolean isAtStart,
            boolean isSpare,
            boolean isOperator,
            InetAddress host) {
        static Setup of(SetupFlyweight frame, InetSocketAddress source) {
            boolean isAtStart = frame.activeTermId() == frame.initialTermId() && frame.termOffset() == 0;
            return new Setup(
                    frame.streamId(),
                    frame.sessionId(),
                    frame.initialTermId(),
                    frame.termLength(),
                    isAtStart,
                    (frame.flags() & Channels.SPARE_FLAG) != 0,
                    (frame.flags() & ClientAdmission.OPERATOR_FLAG) != 0,
                    source.getAddress());
        }

        static Setup of(Image image) {
            return new Setup(
                    image.subscription().streamId(),
                    image.sessionId(),
                    image.initialTermId(),
                    image.termBufferLength(),
                    image.joinPosition() == 0,
                    false,
                    false,
                    Channels.replyAddress(image).getAddress());
        }

        long key() {
            return Hashing.compoundKey(sessionId, streamId);
        }
    }

    private static final class Stream {
        final Setup setup;
        final long sinceNs = System.nanoTime();

        @Nullable
        Image image;

        Stream(Setup setup) {
            this.setup = setup;
        }
    }

    private final Credentials credentials;
    private final AeronConfig.HandshakeConfig limits;
    private final ErrorLog log;
    private final Long2ObjectHashMap<Stream> byKey = new Long2ObjectHashMap<>();
    private final List<Stream> streams = new ArrayList<>();
    private final List<Stream> unauthenticated = new ArrayList<>();
    private final LongHashSet expected = new LongHashSet();
    private Set<InetAddress> memberHosts = Set.of();
    private long plainTextRefusals;

    StreamGate(Credentials credentials, AeronConfig.HandshakeConfig limits, ErrorLog log) {
        this.credentials = credentials;
        this.limits = limits;
        this.log = log;
    }

    /** Whether {@link #onSetup} would admit the stream whatever else its setup frame says. */
    boolean isOpenTo(int streamId) {
        return switch (streamId) {
            case Channels.PEER_STREAM, Channels.CLIENT_STREAM ->
                credentials.current().mode() != Mode.REQUIRE;
            case Channels.PEER_DIAL_STREAM, Channels.CLIENT_DIAL_STREAM, Channels.ANSWER_STREAM -> false;
            default -> true;
        };
    }

    synchronized Verdict onSetup(Setup setup) {
        Stream known = byKey.get(setup.key());
        if (known != null && known.image != null && !known.image.isClosed()) {
            return Verdict.IGNORE;
        }
        return switch (setup.streamId()) {
            case Channels.PEER_DIAL_STREAM, Channels.CLIENT_DIAL_STREAM -> onDial(setup, known);
            case Channels.ANSWER_STREAM ->
                isSmall(setup) && setup.isAtStart() && expected.contains(setup.key())
                        ? Verdict.ADMIT
                        : Verdict.reject(Rejection.UNKNOWN_SESSION);
            default -> onData(setup);
        };
    }

    private static boolean isSmall(Setup setup) {
        return setup.termLength() == Channels.HANDSHAKE_TERM_LENGTH;
    }

    private Verdict onData(Setup setup) {
        if (expected.contains(setup.key())) {
            // A session cannot be decrypted without its first records.
            return setup.isAtStart() ? Verdict.ADMIT : Verdict.reject(Rejection.UNKNOWN_SESSION);
        }
        if (setup.initialTermId() == Channels.TLS_DATA_MARK) {
            return Verdict.reject(Rejection.UNKNOWN_SESSION);
        }
        plainTextRefusals++;
        log.warn(describe(setup) + ": " + TlsFailures.plainTextRefused());
        return Verdict.reject(Rejection.PLAIN_TEXT_REFUSED);
    }

    private Verdict onDial(Setup setup, @Nullable Stream known) {
        Credentials.View view = credentials.current();
        if (view.mode() == Mode.OFF) {
            if (setup.initialTermId() == Channels.REQUIRED_HANDSHAKE_MARK) {
                log.warn(describe(setup) + ": " + TlsFailures.refusedByPeer(Cause.PLAIN_TEXT_REFUSED, view));
            }
            return Verdict.reject(Rejection.TLS_OFF);
        }
        if (!isSmall(setup) || !setup.isAtStart()) {
            return Verdict.reject(Rejection.UNKNOWN_SESSION);
        }
        if (known != null && known.image == null) {
            return Verdict.ADMIT;
        }
        String limit = exceededLimit(setup);
        if (limit != null) {
            if (!setup.isSpare()) {
                log.warn(describe(setup) + " has to wait: too many TLS handshakes are in progress, see"
                        + " balsa.transport.handshakes." + limit);
            }
            return Verdict.reject(Rejection.BUSY);
        }
        Stream stream = add(setup);
        unauthenticated.add(stream);
        return Verdict.ADMIT;
    }

    /** Members and clients are counted apart, and strangers elsewhere cannot take the places of the members' hosts. */
    private @Nullable String exceededLimit(Setup setup) {
        int total = 0;
        int ofHost = 0;
        for (Stream other : unauthenticated) {
            if (other.setup.streamId() == setup.streamId()) {
                total++;
                ofHost += other.setup.host().equals(setup.host()) ? 1 : 0;
            }
        }
        int divisor = setup.isSpare() ? SPARE_DIVISOR : 1;
        if (ofHost >= Math.ceilDiv(limits.maxPerHost(), divisor)) {
            return "max-per-host";
        }
        boolean isMemberHost = setup.streamId() == Channels.PEER_DIAL_STREAM && memberHosts.contains(setup.host());
        return total >= Math.ceilDiv(limits.max(), divisor) && !isMemberHost ? "max" : null;
    }

    private static String describe(Setup setup) {
        return (Channels.isFromClient(setup.streamId()) ? "a client at " : "a member at ")
                + setup.host().getHostAddress();
    }

    private Stream add(Setup setup) {
        Stream stream = new Stream(setup);
        byKey.put(setup.key(), stream);
        streams.add(stream);
        return stream;
    }

    /** A stream has its image. @return null, or why it must not stay */
    synchronized @Nullable Rejection onImage(Image image) {
        Setup setup = Setup.of(image);
        Verdict verdict = isOpenTo(setup.streamId()) ? Verdict.ADMIT : onSetup(setup);
        if (!verdict.isAdmitted()) {
            return verdict.rejection() == null ? Rejection.UNKNOWN_SESSION : verdict.rejection();
        }
        Stream known = byKey.get(setup.key());
        (known != null && known.image == null ? known : add(setup)).image = image;
        return null;
    }

    /** The handshake on this dial stream has succeeded, so the stream no longer counts against the limits. */
    synchronized void onAuthenticated(Image dial) {
        unauthenticated.removeIf(stream -> stream.image == dial);
    }

    /** Admits this stream until {@link #forget}. */
    synchronized void expect(int sessionId, int streamId) {
        expected.add(Hashing.compoundKey(sessionId, streamId));
    }

    synchronized boolean expects(Setup setup) {
        return expected.contains(setup.key());
    }

    synchronized void forget(int sessionId, int streamId) {
        expected.remove(Hashing.compoundKey(sessionId, streamId));
    }

    synchronized void memberHosts(Set<InetAddress> hosts) {
        memberHosts = hosts;
    }

    /** A stream counts until its buffers are released, which is a while after its handshake has failed. */
    synchronized void removeClosed() {
        for (int i = streams.size() - 1; i >= 0; i--) {
            Stream stream = streams.get(i);
            if (stream.image == null
                    ? System.nanoTime() - stream.sinceNs > IMAGE_TIMEOUT_NS
                    : stream.image.isClosed()) {
                streams.remove(i);
                unauthenticated.remove(stream);
                if (byKey.get(stream.setup.key()) == stream) {
                    byKey.remove(stream.setup.key());
                }
            }
        }
    }

    synchronized int unauthenticatedStreams() {
        return unauthenticated.size();
    }

    synchronized long plainTextRefusals() {
        return plainTextRefusals;
    }
}
