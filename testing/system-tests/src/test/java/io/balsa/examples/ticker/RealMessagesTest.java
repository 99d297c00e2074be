package io.balsa.examples.ticker;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftClient;
import io.balsa.RaftNode;
import io.balsa.api.ClusterOutcome;
import io.balsa.api.MessageListener;
import io.balsa.config.BalsaConfig;
import io.balsa.harness.ProgramCluster;
import io.balsa.journal.ChronicleJournal;
import io.balsa.transport.aeron.AeronTransport;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.agrona.DirectBuffer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Messages over real UDP, from nodes in processes of their own, one of which is killed while it leads. */
@Tag("thorough")
class RealMessagesTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final long MISSED = -1;
    private static final int PRICES = 300;

    private final List<Long> heard = new CopyOnWriteArrayList<>();

    /** Runs a node in a process of its own. */
    static final class Node {
        public static void main(String[] args) throws Exception {
            try (RaftNode node = RaftNode.builder(BalsaConfig.load(Path.of(args[0])))
                    .journal(ChronicleJournal::open)
                    .transport(AeronTransport::open)
                    .stateMachine(new Ticker())
                    .start()) {
                Runtime.getRuntime().addShutdownHook(new Thread(node::close));
                node.awaitStop();
            }
        }
    }

    private final class Listener implements MessageListener {
        @Override
        public void onMessage(long index, DirectBuffer message, int offset, int length) {
            heard.add(message.getLong(offset, ByteOrder.LITTLE_ENDIAN));
        }

        @Override
        public void onMissed() {
            heard.add(MISSED);
        }
    }

    private static void set(RaftClient client, long price) {
        byte[] command = ByteBuffer.allocate(Long.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(price)
                .array();
        assertThat(client.submitAndWait(command, PATIENCE).asLong()).isEqualTo(price);
    }

    private void requireInOrder() {
        long before = 0;
        boolean hasMissed = false;
        for (long price : heard) {
            assertThat(price == MISSED || price == before + 1 || hasMissed && price > before)
                    .as("%s", heard)
                    .isTrue();
            hasMissed = price == MISSED;
            before = price == MISSED ? before : price;
        }
    }

    @Test
    void aListenerHearsEveryPriceOrThatItMissedSome() throws Exception {
        ProgramCluster cluster = new ProgramCluster("prices", 3, "").startAll(List.of(), Node.class);
        try (RaftClient seller = cluster.client().start();
                RaftClient buyer = cluster.client().messages(new Listener()).start()) {
            assertThat(buyer.submitAndWait(new byte[0], PATIENCE).asLong()).isZero();
            for (long price = 1; price <= PRICES; price++) {
                set(seller, price);
                if (price == PRICES / 2) {
                    ClusterOutcome.Done now =
                            (ClusterOutcome.Done) seller.members(PATIENCE).get();
                    cluster.node(now.leaderId()).kill();
                }
            }
            Awaitility.await().atMost(PATIENCE).until(() -> heard.getLast() == PRICES || heard.getLast() == MISSED);
            set(seller, PRICES + 1);
            Awaitility.await().atMost(PATIENCE).until(() -> heard.getLast() == PRICES + 1);
            requireInOrder();
            assertThat(heard).startsWith(1L, 2L, 3L).hasSizeGreaterThan(PRICES / 3);
        }
    }
}
