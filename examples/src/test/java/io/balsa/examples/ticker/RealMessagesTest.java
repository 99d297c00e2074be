package io.balsa.examples.ticker;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftClient;
import io.balsa.RaftNode;
import io.balsa.api.ClusterOutcome;
import io.balsa.api.MessageListener;
import io.balsa.config.BalsaConfig;
import io.balsa.journal.ChronicleJournal;
import io.balsa.server.cluster.FreePorts;
import io.balsa.transport.aeron.AeronClientTransport;
import io.balsa.transport.aeron.AeronTransport;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.agrona.DirectBuffer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Messages over real UDP, from nodes in processes of their own, one of which is killed while it leads. */
@Tag("thorough")
class RealMessagesTest {
    private static final Path ROOT = Path.of(System.getProperty("repository.root"));
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final long MISSED = -1;
    private static final int PRICES = 300;

    @TempDir
    private Path folder;

    private final List<Process> nodes = new ArrayList<>();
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

    private List<String> start() throws IOException {
        List<String> addresses =
                FreePorts.udp(3).stream().map(port -> "127.0.0.1:" + port).toList();
        StringBuilder members = new StringBuilder();
        for (int id = 1; id <= addresses.size(); id++) {
            members.append("{ id = %d, address = \"%s\" }%n".formatted(id, addresses.get(id - 1)));
        }
        for (int id = 1; id <= addresses.size(); id++) {
            Path file = Files.writeString(folder.resolve("node" + id + ".conf"), """
                balsa.cluster { name = prices, members = [ %s ] }
                balsa.node.id = %d
                balsa.journal.directory = "%s"
                balsa.transport.driver.directory = "%s"
                """.formatted(
                            members, id, folder.resolve("node" + id), folder.resolve("driver" + id)));
            nodes.add(new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "@" + ROOT.resolve("jvm.args"),
                            "-cp",
                            System.getProperty("java.class.path"),
                            Node.class.getName(),
                            file.toString())
                    .redirectErrorStream(true)
                    .redirectOutput(folder.resolve("output" + id).toFile())
                    .start());
        }
        return addresses;
    }

    @AfterEach
    void end() throws InterruptedException {
        nodes.forEach(Process::destroy);
        for (Process node : nodes) {
            node.waitFor();
        }
    }

    private static RaftClient.Builder client(List<String> addresses) {
        return RaftClient.builder(addresses).cluster("prices").transport(AeronClientTransport::open);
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
        List<String> addresses = start();
        try (RaftClient seller = client(addresses).start();
                RaftClient buyer = client(addresses).messages(new Listener()).start()) {
            assertThat(buyer.submitAndWait(new byte[0], PATIENCE).asLong()).isZero();
            for (long price = 1; price <= PRICES; price++) {
                set(seller, price);
                if (price == PRICES / 2) {
                    ClusterOutcome.Done now =
                            (ClusterOutcome.Done) seller.members(PATIENCE).get();
                    nodes.get(now.leaderId() - 1).destroyForcibly().waitFor();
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
