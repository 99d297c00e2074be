package io.balsa.examples.ticker;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftClient;
import io.balsa.RaftNode;
import io.balsa.api.Command;
import io.balsa.api.CommandId;
import io.balsa.api.Effects;
import io.balsa.api.Freshness;
import io.balsa.api.MessageListener;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.cli.process.FreePorts;
import io.balsa.config.BalsaConfig;
import io.balsa.journal.ChronicleJournal;
import io.balsa.transport.aeron.AeronClientTransport;
import io.balsa.transport.aeron.AeronTransport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.agrona.DirectBuffer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Resuming, fencing and closing a session through the public API, over real UDP. */
@Tag("thorough")
class RealResumeTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final byte[] SUBSCRIBE = new byte[0];
    private static final byte[] PRICE = new byte[Long.BYTES];

    private final String address = "127.0.0.1:" + FreePorts.udp(1).getFirst();
    private final Map<Long, StateMachine.SessionEnd> ended = new ConcurrentHashMap<>();
    private final List<Long> numbers = new CopyOnWriteArrayList<>();

    @TempDir
    private Path folder;

    RealResumeTest() throws Exception {}

    private RaftNode startNode() {
        String settings = """
            balsa.cluster { name = prices, members = [ { id = 1, address = "%s" } ] }
            balsa.node.id = 1
            balsa.journal.directory = "%s"
            balsa.transport.driver.directory = "%s"
            """.formatted(address, folder.resolve("journal"), folder.resolve("driver"));
        return RaftNode.builder(BalsaConfig.parse(settings, "test"))
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachine(new WatchedTicker())
                .start();
    }

    private RaftClient.Builder client() {
        return RaftClient.builder(List.of(address))
                .cluster("prices")
                .transport(AeronClientTransport::open)
                .sessionTimeout(TIMEOUT.multipliedBy(10));
    }

    @Test
    void aLaterProcessTakesOverTheSessionItsMessagesAndItsCommandIds() throws Exception {
        try (RaftNode node = startNode()) {
            RaftClient first = client().start();
            CommandId subscription = first.reserveId(TIMEOUT).get();
            first.submitAndWait(subscription, SUBSCRIBE, TIMEOUT).asLong();
            RaftClient.Session session =
                    RaftClient.Session.parse(first.session(TIMEOUT).get().toString());
            first.closeKeepingSession();
            for (int i = 0; i < 3; i++) {
                node.submitAndWait(PRICE, TIMEOUT).asLong();
            }

            try (RaftClient second =
                    client().resume(session, 1).messages(new Numbers()).start()) {
                assertThat(second.session(TIMEOUT).get()).isEqualTo(session);
                Awaitility.await().atMost(TIMEOUT).until(() -> numbers.equals(List.of(2L, 3L)));
                Outcome.Applied found = (Outcome.Applied)
                        second.whatBecameOf(subscription, TIMEOUT).get();
                second.queryAndWait(SUBSCRIBE, Freshness.since(found.index()), TIMEOUT)
                        .asLong();

                try (RaftClient third = client().resume(session, 3).start()) {
                    assertThat(third.session(TIMEOUT).get()).isEqualTo(session);
                    Outcome late = second.submitAndWait(PRICE, TIMEOUT);
                    assertThat(late.isApplied()).isFalse();
                    assertThat(second.submitAndWait(PRICE, TIMEOUT)).isEqualTo(new Outcome.NotAppended(Reason.FENCED));
                    assertThat(ended).isEmpty();
                }
            }

            Awaitility.await().atMost(TIMEOUT).until(() -> ended.get(session.id()) == StateMachine.SessionEnd.CLOSED);
        }
    }

    private final class Numbers implements MessageListener {
        @Override
        public void onMessage(long number, long index, DirectBuffer message, int offset, int length) {
            numbers.add(number);
        }

        @Override
        public void onMessage(long index, DirectBuffer message, int offset, int length) {
            numbers.add(0L);
        }

        @Override
        public void onMissed() {
            numbers.add(-1L);
        }
    }

    private final class WatchedTicker implements StateMachine {
        private final Ticker ticker = new Ticker();

        @Override
        public void attach(Effects effects) {
            ticker.attach(effects);
        }

        @Override
        public void apply(Command command, ResultWriter result) {
            ticker.apply(command, result);
        }

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
            ticker.query(query, offset, length, result);
        }

        @Override
        public void onSessionEnded(long session, SessionEnd reason, long index, long clusterTimeMs) {
            ended.put(session, reason);
        }
    }
}
