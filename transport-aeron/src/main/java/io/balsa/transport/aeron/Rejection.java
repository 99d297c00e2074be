package io.balsa.transport.aeron;

import io.balsa.config.SecurityConfig.Mode;
import io.balsa.internal.security.Credentials;
import io.balsa.internal.security.TlsFailures;
import io.balsa.internal.security.TlsFailures.Cause;
import io.balsa.internal.security.TlsFailures.Failure;
import org.jspecify.annotations.Nullable;

/**
 * Why one end refuses a stream, as it tells the other end. The names are part of the wire protocol. They travel unauthenticated, so they
 * explain a failure and never grant anything.
 */
enum Rejection {
    EXPIRED,
    UNKNOWN_AUTHORITY,
    WRONG_ID,
    NO_CERTIFICATE,
    PLAIN_TEXT_REFUSED,
    DENIED,
    /** The mode is off. */
    TLS_OFF,
    /** Too many handshakes are in progress. */
    BUSY,
    /** The stream belongs to a session that has ended, or to an earlier run of the process. */
    UNKNOWN_SESSION,
    /** A record failed its integrity check. */
    CORRUPTED,
    /** The node has reached its limit of clients. */
    TOO_MANY_CLIENTS,
    /** The rest of the space for buffers is kept for members. */
    NO_ROOM,
    /** The handshake has taken too long. */
    TIMED_OUT,
    OTHER;

    static final int MAX_NAME_LENGTH = 32;

    static Rejection of(Cause cause) {
        return parse(cause.name());
    }

    /** A later release may have more names. */
    static Rejection parse(String name) {
        for (Rejection rejection : values()) {
            if (rejection.name().equals(name)) {
                return rejection;
            }
        }
        return OTHER;
    }

    /** Whether the stream is admitted once other clients have left. */
    boolean isForCapacity() {
        return this == TOO_MANY_CLIENTS || this == NO_ROOM;
    }

    /** What the refused end reports, or null if this is no failure. */
    @Nullable
    Failure explain(Credentials.View own) {
        return switch (this) {
            case UNKNOWN_SESSION -> null;
            case TLS_OFF -> own.mode() == Mode.REQUIRE ? TlsFailures.plainTextRefused() : null;
            case BUSY ->
                new Failure(
                        Cause.OTHER,
                        "the peer has too many TLS handshakes in progress; if this lasts, see its log and"
                                + " balsa.transport.handshakes");
            case TOO_MANY_CLIENTS ->
                new Failure(
                        Cause.OTHER,
                        "it has too many clients; close some, or raise its balsa.limits.max-clients and ulimit -n");
            case NO_ROOM ->
                new Failure(
                        Cause.OTHER,
                        "it has no room for the buffers of another client; close some, or give its"
                                + " balsa.transport.driver.directory (/dev/shm) more space");
            case TIMED_OUT ->
                new Failure(
                        Cause.OTHER,
                        "the peer ended the TLS handshake after its balsa.transport.handshakes.timeout; if this lasts,"
                                + " check the load of both machines, and the network in both directions");
            case CORRUPTED ->
                new Failure(Cause.OTHER, "the peer received altered data, so the link restarts; check the network");
            default -> TlsFailures.refusedByPeer(Cause.valueOf(name()), own);
        };
    }
}
