package io.balsa.server.cluster;

import io.balsa.server.client.ErrorReply;
import io.balsa.server.client.RedisClient;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * What came of asking a node how it stands.
 *
 * @param outcome what kind of answer there was
 * @param info    what the node says of itself; null unless a node answered
 */
public record Inquiry(Outcome outcome, @Nullable NodeInfo info) {
    private static final String TOO_MANY_CLIENTS = "ERR max number of clients reached";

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
        /** Something answers, but not as a node. */
        FOREIGN
    }

    /** Asks once. */
    public static Inquiry at(InetSocketAddress address, Duration patience) {
        try (RedisClient client = new RedisClient(address, patience)) {
            return of(client);
        } catch (ConnectException e) {
            return new Inquiry(Outcome.NOBODY, null);
        } catch (IOException e) {
            return new Inquiry(Outcome.UNREACHABLE, null);
        }
    }

    private static Inquiry of(RedisClient client) {
        long beforeMs = System.currentTimeMillis();
        try {
            Object reply = client.call("INFO", "raft");
            // A Redis knows no such section, and sends an empty text.
            if (reply instanceof String text && text.contains("node_id:")) {
                NodeInfo info = NodeInfo.parse(text).heard(beforeMs, System.currentTimeMillis());
                return new Inquiry(Outcome.ANSWERED, info);
            }
            boolean isFull = reply instanceof ErrorReply error && error.text().equals(TOO_MANY_CLIENTS);
            return new Inquiry(isFull ? Outcome.FULL : Outcome.FOREIGN, null);
        } catch (IOException e) {
            if (client.hasHeard()) {
                return new Inquiry(Outcome.FOREIGN, null);
            }
            return new Inquiry(e instanceof SocketTimeoutException ? Outcome.STANDS_STILL : Outcome.NOBODY, null);
        }
    }
}
