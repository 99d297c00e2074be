package io.balsa.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.api.Reason;
import io.balsa.redis.store.Operation;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What keeps clients from being served is in the log, once. */
@Timeout(60)
class ServerWarningsTest {
    @Test
    void aFullPortIsReported() throws Exception {
        List<Socket> idle = new ArrayList<>();
        try (LoggedLines log = new LoggedLines();
                Served served = new Served()) {
            for (int i = 0; i < Served.config().maxConnections(); i++) {
                idle.add(served.connect());
            }
            for (int i = 0; i < 3; i++) {
                try (Socket refused = served.connect()) {
                    assertThat(Served.read(refused.getInputStream(), 100)).contains("max number of clients");
                }
            }
            assertThat(log.containing("new clients are refused"))
                    .singleElement()
                    .asString()
                    .contains("100 are connected", "balsa.server.idle-timeout");
        } finally {
            for (Socket socket : idle) {
                socket.close();
            }
        }
    }

    @Test
    void anIntroductionThatIsRefusedAgainAndAgainIsReported() throws Exception {
        try (LoggedLines log = new LoggedLines();
                OneNode node = new OneNode()) {
            node.fate = request -> request[0] == Operation.INTRODUCE ? new OneNode.Fate(false, Reason.TOO_LARGE) : null;
            RedisServer server = RedisServer.open(
                    Served.config(), node, node.store::keyspace, node.store::roster, node.store.occupancy());
            try (server) {
                await().atMost(Duration.ofSeconds(30))
                        .until(() ->
                                log.containing("(TOO_LARGE), and keeps trying").size() == 1);
            }
        }
    }
}
