package io.balsa.internal.security;

import io.balsa.spi.LogText;
import java.security.cert.CertificateException;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Turns a failed handshake into a cause and a message that says what to do, on the side that refused and on the side that was refused. */
public final class TlsFailures {
    private static final Pattern ALERT = Pattern.compile("Received fatal alert: (\\w+)");
    private static final int MAX_QUOTED = 300;
    private static final int MAX_CAUSES = 16;

    private TlsFailures() {}

    /** Why a link was refused. */
    public enum Cause {
        /** A certificate has expired, or is not valid yet. */
        EXPIRED,
        UNKNOWN_AUTHORITY,
        /** The certificate names another member or cluster, or nobody. */
        WRONG_ID,
        NO_CERTIFICATE,
        PLAIN_TEXT_REFUSED,
        /** The certificate is valid, and its holder is in {@code balsa.security.denied}. */
        DENIED,
        OTHER;

        /** The cause in words, such as "unknown authority". */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }

    /** @param message what is wrong and what to do, on one line */
    public record Failure(Cause cause, String message) {
        @Override
        public String toString() {
            return cause == Cause.OTHER ? message : cause + ": " + message;
        }
    }

    /** This process refuses a certificate. */
    public static final class Refusal extends CertificateException {
        private static final long serialVersionUID = 1;

        private final Cause kind;
        private final String advice;

        Refusal(Cause kind, String advice, @Nullable Throwable cause) {
            super(new Failure(kind, advice).toString(), cause);
            this.kind = kind;
            this.advice = advice;
        }

        public Failure failure() {
            return new Failure(kind, advice);
        }
    }

    /**
     * Explains an exception of a handshake, or of {@link Credentials.View#verify}.
     *
     * @param own the credentials of the handshake. The JDK sends the same alert for every bad certificate, so the side that was refused
     *     finds the cause by examining its own
     */
    public static Failure of(Throwable thrown, Credentials.View own) {
        Throwable next = thrown;
        for (int i = 0; next != null && i < MAX_CAUSES; i++, next = next.getCause()) {
            Failure known =
                    next instanceof Refusal refusal ? refusal.failure() : of(String.valueOf(next.getMessage()), own);
            if (known != null) {
                return known;
            }
        }
        return new Failure(Cause.OTHER, "TLS failed: " + printable(thrown));
    }

    private static @Nullable Failure of(String message, Credentials.View own) {
        Matcher alert = ALERT.matcher(message);
        if (alert.find()) {
            return ofAlert(alert.group(1), own);
        }
        if (message.contains("Empty client certificate chain") || message.contains("peer not authenticated")) {
            return new Failure(
                    Cause.NO_CERTIFICATE,
                    "the peer sent no certificate; give it one of an authority that is trusted here");
        }
        if (message.contains("plaintext connection") || message.contains("Unsupported or unrecognized SSL message")) {
            return plainTextRefused();
        }
        return null;
    }

    /** Explains an alert from the peer, by its name in RFC 8446. */
    public static Failure ofAlert(String alert, Credentials.View own) {
        return switch (alert) {
            case "certificate_expired" -> refusedByPeer(Cause.EXPIRED, own);
            case "unknown_ca" -> refusedByPeer(Cause.UNKNOWN_AUTHORITY, own);
            case "certificate_required" -> refusedByPeer(Cause.NO_CERTIFICATE, own);
            case "certificate_unknown", "bad_certificate", "unsupported_certificate" -> {
                Failure problem = own.problem();
                yield problem == null
                        ? refusedByPeer(Cause.UNKNOWN_AUTHORITY, own)
                        : new Failure(problem.cause(), "the peer refused our certificate: " + problem.message());
            }
            default ->
                new Failure(Cause.OTHER, "the peer ended TLS with the alert " + alert + "; see its log for the cause");
        };
    }

    /** The message for the side that was refused, if it has learned the cause from its peer. */
    public static Failure refusedByPeer(Cause cause, Credentials.View own) {
        String refused = "the peer refused our certificate" + (own.name() == null ? "" : " (" + own.name() + ")");
        return new Failure(
                cause,
                switch (cause) {
                    case EXPIRED -> refused + " as expired or not valid yet; renew it, and compare the clocks";
                    case UNKNOWN_AUTHORITY ->
                        refused + "; add its authority to the peer's balsa.security.authorities, or see the peer's log";
                    case WRONG_ID -> refused + "; use one that names this cluster and, on a member, this member's id";
                    case NO_CERTIFICATE -> "the peer requires a certificate; set balsa.security.certificate and key";
                    case PLAIN_TEXT_REFUSED ->
                        "the peer requires TLS; set balsa.security.mode, certificate, key and authorities here";
                    case DENIED -> refused + ", which is in its balsa.security.denied; use one with another name";
                    case OTHER -> "the peer refused the link; see its log for the cause";
                });
    }

    /** A valid certificate of somebody else. */
    public static Failure wrongId(CertificateName presented, String expected) {
        return new Failure(
                Cause.WRONG_ID,
                "the certificate names " + presented + ", not " + expected
                        + "; give each member and client its own certificate");
    }

    /** An exception that {@link #of} turns into this failure. */
    public static Refusal refusal(Failure failure) {
        return new Refusal(failure.cause(), failure.message(), null);
    }

    /** The peer does not use TLS, and this side requires it. */
    public static Failure plainTextRefused() {
        return new Failure(
                Cause.PLAIN_TEXT_REFUSED,
                "the peer does not use TLS; give it a certificate and turn TLS on there, or write balsa.security.mode"
                        + " = off here");
    }

    /** Text from a peer, escaped and shortened for one line of a message. */
    public static String printable(@Nullable Object value) {
        String text = LogText.escape(String.valueOf(value));
        return text.length() > MAX_QUOTED ? text.substring(0, MAX_QUOTED) + "..." : text;
    }
}
