package io.balsa.transport.aeron;

import io.balsa.internal.security.Credentials;
import io.balsa.internal.security.TlsFailures.Cause;
import io.balsa.internal.security.TlsFailures.Failure;
import org.jspecify.annotations.Nullable;

/**
 * Why a handshake, a session or a stream has ended.
 *
 * @param rejection what the peer is told
 * @param failure what is logged here; null for an ordinary end
 */
record LinkEnd(Rejection rejection, @Nullable Failure failure) {
    static final LinkEnd CLOSED = new LinkEnd(Rejection.UNKNOWN_SESSION, null);
    static final LinkEnd TLS_OFF = new LinkEnd(Rejection.TLS_OFF, null);

    static LinkEnd of(Failure failure) {
        return new LinkEnd(Rejection.of(failure.cause()), failure);
    }

    static LinkEnd of(String message) {
        return of(new Failure(Cause.OTHER, message));
    }

    static LinkEnd timedOut(String message) {
        return new LinkEnd(Rejection.TIMED_OUT, new Failure(Cause.OTHER, message));
    }

    static LinkEnd corrupted(String evidence) {
        String message = "altered data arrived (" + evidence + "), so the link restarts; check the network";
        return new LinkEnd(Rejection.CORRUPTED, new Failure(Cause.OTHER, message));
    }

    /** The peer has ended it. */
    static LinkEnd byPeer(Rejection rejection, Credentials.View own) {
        return new LinkEnd(Rejection.UNKNOWN_SESSION, rejection.explain(own));
    }
}
