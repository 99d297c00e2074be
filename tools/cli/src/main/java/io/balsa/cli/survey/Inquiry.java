package io.balsa.cli.survey;

import io.balsa.cli.client.ClientTls;
import io.balsa.cli.client.ErrorReply;
import io.balsa.cli.client.RedisClient;
import io.balsa.config.SecurityConfig.Mode;
import io.balsa.internal.security.TlsFailures;
import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * What came of asking a node how it stands.
 *
 * @param outcome what kind of answer there was
 * @param info    what the node says of itself; null unless a node answered
 * @param refusal why TLS or authentication failed; empty if it did not
 */
public record Inquiry(Outcome outcome, @Nullable NodeInfo info, String refusal) {
    private static final String NO_TLS = "it does not use TLS; set balsa.security.mode there, or ask without TLS";
    private static final String TOO_MANY_CLIENTS = "ERR max number of clients reached";

    private Inquiry(Outcome outcome, @Nullable NodeInfo info) {
        this(outcome, info, "");
    }

    /** What kind of answer there was. */
    public enum Outcome {
        ANSWERED,
        /** Nothing takes connections there, or it ended while it was asked. */
        NOBODY,
        /** The host is unknown, has no route, or ignores connections. A node may run there all the same. */
        UNREACHABLE,
        /** A process took the connection, and sent nothing in time. */
        STANDS_STILL,
        /** A server that works has all the clients that it takes. */
        FULL,
        /** One side did not accept the other's certificate, or the lack of one. */
        REFUSED,
        /** Something answers, but not as a node. */
        FOREIGN
    }

    /** Asks once, in plain text. */
    public static Inquiry at(InetSocketAddress address, Duration patience) {
        return attempt(address, patience, ClientTls.OFF);
    }

    /** Asks over TLS. With the mode {@code prefer}, asks again in plain text if that fails. */
    public static Inquiry at(InetSocketAddress address, Duration patience, ClientTls tls) {
        Inquiry first = attempt(address, patience, tls);
        boolean isPreferred = tls.keys().mode() == Mode.PREFER;
        boolean hasFailed = first.outcome != Outcome.ANSWERED && first.outcome != Outcome.UNREACHABLE;
        boolean isUnclear = first.outcome == Outcome.NOBODY || first.refusal.equals(NO_TLS);
        if (tls.keys().mode() == Mode.OFF || !(isPreferred ? hasFailed : isUnclear)) {
            return first;
        }
        // A full node and another program also answer a handshake in plain text.
        Inquiry plain = at(address, patience);
        if (plain.outcome == Outcome.REFUSED && first.outcome == Outcome.NOBODY) {
            // The node runs and requires TLS, so it closed the connection over our certificate before we read its
            // alert.
            return new Inquiry(
                    Outcome.REFUSED,
                    null,
                    TlsFailures.ofAlert("certificate_unknown", tls.keys()).toString());
        }
        if (plain.outcome == Outcome.REFUSED && first.outcome == Outcome.REFUSED) {
            return first;
        }
        return isPreferred || plain.outcome != Outcome.ANSWERED ? plain : first;
    }

    private static Inquiry attempt(InetSocketAddress address, Duration patience, ClientTls tls) {
        try (RedisClient client = new RedisClient(address, patience, tls)) {
            return of(client, tls);
        } catch (SSLException e) {
            return of(e, tls);
        } catch (ConnectException e) {
            return new Inquiry(Outcome.NOBODY, null);
        } catch (IOException e) {
            return new Inquiry(Outcome.UNREACHABLE, null);
        }
    }

    private static Inquiry of(SSLException e, ClientTls tls) {
        if (e.getCause() instanceof SocketTimeoutException) {
            return new Inquiry(Outcome.STANDS_STILL, null);
        }
        TlsFailures.Failure failure = TlsFailures.of(e, tls.keys());
        if (failure.cause() == TlsFailures.Cause.OTHER
                && (e.getCause() instanceof SocketException || e.getCause() instanceof EOFException)) {
            return new Inquiry(Outcome.NOBODY, null);
        }
        return new Inquiry(
                Outcome.REFUSED,
                null,
                failure.cause() == TlsFailures.Cause.PLAIN_TEXT_REFUSED ? NO_TLS : failure.toString());
    }

    private static Inquiry of(ErrorReply error) {
        String text = TlsFailures.printable(error.text());
        if (text.startsWith("ERR plain text refused")) {
            return new Inquiry(
                    Outcome.REFUSED, null, "plain text refused: it requires TLS; give --cacert, --cert and --key");
        }
        if (text.startsWith("ERR certificate refused")) {
            return new Inquiry(Outcome.REFUSED, null, text.substring("ERR ".length()));
        }
        if (text.startsWith("NOAUTH") || text.startsWith("NOPERM")) {
            // A Redis with a password answers with the same words as a node.
            return new Inquiry(
                    Outcome.FOREIGN,
                    null,
                    "it requires a password; if it is a node, turn TLS on, so that balsa can use a certificate");
        }
        return new Inquiry(text.equals(TOO_MANY_CLIENTS) ? Outcome.FULL : Outcome.FOREIGN, null);
    }

    private static Inquiry of(RedisClient client, ClientTls tls) {
        long beforeMs = System.currentTimeMillis();
        try {
            Object reply = client.call("INFO", "raft");
            // A Redis knows no such section, and sends an empty text.
            if (reply instanceof String text && text.contains("node_id:")) {
                NodeInfo info = NodeInfo.parse(text).heard(beforeMs, System.currentTimeMillis());
                return new Inquiry(Outcome.ANSWERED, info);
            }
            return reply instanceof ErrorReply error ? of(error) : new Inquiry(Outcome.FOREIGN, null);
        } catch (SSLException e) {
            // In TLS 1.3 a client learns only after the handshake that its certificate was refused.
            return of(e, tls);
        } catch (IOException e) {
            if (client.hasHeard()) {
                return new Inquiry(Outcome.FOREIGN, null);
            }
            return new Inquiry(e instanceof SocketTimeoutException ? Outcome.STANDS_STILL : Outcome.NOBODY, null);
        }
    }
}
