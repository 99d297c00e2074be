package io.balsa.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.CapturedLog;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class UnreachedNoticeTest {
    private final CapturedLog log = new CapturedLog("io.balsa.client");
    private final FakeTransport transport = new FakeTransport("n1:1", "n2:1");
    private final TurnedClient client = new TurnedClient(transport, "n1:1");

    @AfterEach
    void close() {
        log.close();
    }

    @Test
    void aLeaderThatOnlyItsFollowersReachIsNamedOnceInEachOutage() {
        for (int outage = 1; outage <= 2; outage++) {
            transport.reachable.remove("n3:1");
            passWithLeader(3, 10_000);
            assertThat(log.containing("cannot reach the leader"))
                    .hasSize(outage)
                    .allMatch(line -> line.contains("n3:1"));

            transport.reachable.add("n3:1");
            passWithLeader(3, 2_000);
        }
        assertThat(log.containing("no node answers")).isEmpty();
    }

    @Test
    void aFailoverOrAClusterWithoutALeaderIsNotLogged() {
        passWithLeader(3, 1_000);
        passWithLeader(0, 10_000);

        assertThat(log.containing("this client")).isEmpty();
    }

    private void passWithLeader(int leader, int ms) {
        for (int i = 0; i < ms; i++) {
            transport.sent.clear();
            client.pass(1);
            if (client.hellos() > 0) {
                client.welcome(transport.address.charAt(1) - '0', leader, 1);
            }
        }
    }
}
