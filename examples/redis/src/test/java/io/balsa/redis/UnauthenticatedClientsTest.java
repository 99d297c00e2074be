package io.balsa.redis;

import static java.util.concurrent.TimeUnit.HOURS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.redis.AccessConfig.ClientCertificates;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** The limits on connections that have not authenticated. */
class UnauthenticatedClientsTest {
    private static final int BYTES = 1024;

    private static Served withPassword(int count, long timeoutNs) throws IOException {
        Served served = new Served(
                new AccessConfig(ClientCertificates.OPTIONAL, true, count, BYTES, timeoutNs, HOURS.toNanos(1), 1000),
                null);
        assertThat(served.say("acl setuser default >secret")).isEqualTo("+OK\r\n");
        return served;
    }

    @Test
    void aSilentConnectionIsClosed() throws Exception {
        try (LoggedLines log = new LoggedLines();
                Served served = withPassword(8, MILLISECONDS.toNanos(10));
                Conversation silent = new Conversation(served.port())) {
            assertThat(silent.receive()).isEqualTo(Conversation.CLOSED);
            assertThat(log.containing("balsa.server.authentication-timeout")).hasSize(1);
        }
    }

    @Test
    void atTheLimitANewConnectionReplacesTheOldest() throws Exception {
        try (LoggedLines log = new LoggedLines();
                Served served = withPassword(1, MILLISECONDS.toNanos(5_000));
                Conversation first = new Conversation(served.port());
                Conversation second = new Conversation(served.port())) {
            assertThat(second.ask("auth secret")).isEqualTo("+OK");
            assertThat(first.receive()).isEqualTo(Conversation.CLOSED);
            assertThat(log.containing("balsa.server.max-unauthenticated)")).hasSize(1);
        }
    }

    @Test
    void aBurstOfClientsWaitsForPlaces() throws Exception {
        try (Served served = withPassword(1, HOURS.toNanos(1));
                Conversation first = new Conversation(served.port());
                Conversation second = new Conversation(served.port());
                Conversation third = new Conversation(served.port())) {
            third.send("auth secret");
            second.send("auth secret");
            assertThat(first.ask("auth secret")).isEqualTo("+OK");
            assertThat(second.receive()).isEqualTo("+OK");
            assertThat(third.receive()).isEqualTo("+OK");
            assertThat(first.ask("ping")).isEqualTo("+PONG");
        }
    }

    @Test
    void aLongRequestNeedsAuthenticationFirst() throws Exception {
        String start = "*3\r\n$3\r\nset\r\n$1\r\nk\r\n$100000\r\n";
        try (Served served = withPassword(8, HOURS.toNanos(1));
                Conversation stranger = new Conversation(served.port())) {
            assertThat(stranger.ask(start + "x".repeat(BYTES))).contains("balsa.server.max-unauthenticated-bytes");
            assertThat(stranger.receive()).isEqualTo(Conversation.CLOSED);
            assertThat(served.say("auth secret", start + "x".repeat(100_000))).isEqualTo("+OK\r\n+OK\r\n");
        }
    }

    @Test
    void repliesDoNotPileUpBeforeAuthentication() throws Exception {
        try (Served served = withPassword(8, HOURS.toNanos(1));
                Conversation stranger = new Conversation(served.port())) {
            // The reply quotes 128 characters of the name and as many of the arguments.
            stranger.send(("x".repeat(128) + " " + "y".repeat(128) + "\r\n").repeat(3) + "ping\r\n".repeat(2000));
            int replies = 0;
            while (replies <= 2003 && !stranger.receive().equals(Conversation.CLOSED)) {
                replies++;
            }
            assertThat(replies).isLessThan(2003);
        }
    }
}
