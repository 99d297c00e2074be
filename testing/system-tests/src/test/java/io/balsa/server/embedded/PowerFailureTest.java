package io.balsa.server.embedded;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftClient;
import io.balsa.cli.command.Operator;
import io.balsa.config.BalsaConfig;
import io.balsa.harness.Program;
import io.balsa.harness.ProgramCluster;
import io.balsa.transport.aeron.AeronClientTransport;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** All nodes are killed, and come back one by one. {@code -Doutage.seconds} sets for how long they are down. */
@Tag("thorough")
@Timeout(600)
class PowerFailureTest {
    private static final Duration SESSION_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration OUTAGE = Duration.ofSeconds(Long.getLong("outage.seconds", 12));
    private static final Duration BETWEEN_STARTS = Duration.ofSeconds(5);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** A client process that prints the id of its session, and keeps that alive. */
    static final class Client {
        private Client() {}

        public static void main(String[] args) throws IOException {
            BalsaConfig config = BalsaConfig.load(Path.of(args[0]));
            List<String> addresses = config.cluster().initialMembers().all().stream()
                    .map(member -> member.address())
                    .toList();
            try (RaftClient client = RaftClient.builder(addresses)
                    .cluster(config.cluster().name())
                    .transport(AeronClientTransport::open)
                    .sessionTimeout(SESSION_TIMEOUT)
                    .start()) {
                System.out.println("session " + client.session(TIMEOUT).join().id());
                System.in.readAllBytes();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 2, 3", "1, 3, 2", "2, 1, 3", "2, 3, 1", "3, 1, 2", "3, 2, 1"})
    void theLiveClientKeepsItsSessionAndAKilledOneLosesIt(int first, int second, int third) throws Exception {
        ProgramCluster cluster = new ProgramCluster("power", 3, "balsa.raft.election-timeout = 2s")
                .startAll(List.of(), SessionsMember.class);
        Program killed = Program.java(Client.class, cluster.file(1)).started();
        try (RaftClient live = cluster.client()
                .sessionTimeout(SESSION_TIMEOUT)
                .submitTimeout(TIMEOUT)
                .start()) {
            RaftClient.Session session = live.session(TIMEOUT).join();
            killed.await("its session", () -> killed.output().matches("(?s).*session \\d+\\R.*"));
            long dead = Long.parseLong(killed.output().replaceFirst("(?s).*session (\\d+)\\R.*", "$1"));
            StringWriter out = new StringWriter();
            assertThat(Operator.execute(
                            out, "snapshot", "--config", cluster.file(1).toString()))
                    .as(out::toString)
                    .isZero();
            assertThat(isOpen(live, dead)).isTrue();

            for (int id = 1; id <= 3; id++) {
                cluster.node(id).kill();
            }
            killed.kill();
            letPass(OUTAGE);
            for (int id : List.of(first, second, third)) {
                cluster.node(id).start();
                letPass(BETWEEN_STARTS);
            }

            Awaitility.await().atMost(TIMEOUT).until(() -> !isOpen(live, dead));
            assertThat(live.submit(new byte[1]).join().asLong()).isOne();
            assertThat(live.session(TIMEOUT).join()).isEqualTo(session);
            assertThat(isOpen(live, session.id())).isTrue();
        }
    }

    /** The time is the input of this test, and nothing is awaited. */
    private static void letPass(Duration time) {
        Awaitility.await().pollDelay(time).atMost(time.plus(TIMEOUT)).until(() -> true);
    }

    private static boolean isOpen(RaftClient client, long session) {
        return client.query(Long.toString(session).getBytes(US_ASCII)).join().asLong() == 1;
    }
}
