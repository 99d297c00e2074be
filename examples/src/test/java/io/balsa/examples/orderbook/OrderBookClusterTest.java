package io.balsa.examples.orderbook;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.balsa.RaftClient;
import io.balsa.RaftNode;
import io.balsa.config.BalsaConfig;
import io.balsa.examples.orderbook.Report.Status;
import io.balsa.server.cluster.FreePorts;
import io.balsa.transport.aeron.AeronClientTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes and a remote client, with real UDP sockets and journals. */
class OrderBookClusterTest {
    @TempDir
    private Path directory;

    private final List<RaftNode> nodes = new ArrayList<>();

    @AfterEach
    void stopNodes() {
        nodes.forEach(RaftNode::close);
        nodes.clear();
    }

    @Test
    void ordersSurviveARestartFromSnapshots() throws IOException {
        List<String> addresses =
                FreePorts.udp(3).stream().map(port -> "127.0.0.1:" + port).toList();
        startNodes(addresses);
        try (RaftClient remote = RaftClient.builder(addresses)
                .cluster("app")
                .transport(AeronClientTransport::open)
                .start()) {
            OrderBookClient client = new OrderBookClient(remote);
            long first = client.place(Side.SELL, 100, 5).orderId();
            long second = client.place(Side.SELL, 100, 5).orderId();
            takeSnapshots(second);
            assertThat(client.run(List.of("buy", "101", "3")))
                    .singleElement()
                    .hasFieldOrPropertyWithValue("value", 300L);

            stopNodes();
            startNodes(addresses);

            assertThat(client.run(List.of("show")))
                    .isEqualTo(List.of(new Order(first, Side.SELL, 100, 2), new Order(second, Side.SELL, 100, 5)));
            assertThat(client.run(List.of("cancel", Long.toString(first))))
                    .isEqualTo(List.of(new Report(Status.CANCELLED, first, 0, 0)));
            assertThatIllegalArgumentException().isThrownBy(() -> client.run(List.of("buy", "100")));
            for (RaftNode node : nodes) {
                assertThat(new OrderBookClient(node).bestOrders())
                        .containsExactly(new Order(second, Side.SELL, 100, 5));
            }
        }
    }

    private void takeSnapshots(long index) {
        for (RaftNode node : nodes) {
            new OrderBookClient(node).bestOrders(); // returns once this node has applied the orders
            node.takeSnapshot();
        }
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> nodes.stream().allMatch(node -> node.snapshotIndex() >= index));
    }

    private void startNodes(List<String> addresses) {
        BalsaConfig config = BalsaConfig.parse("""
            balsa.cluster.name = app
            balsa.cluster.members = [{ id = 1, address = "%s" }, { id = 2, address = "%s" }, { id = 3, address = "%s" }]
            balsa.node.id = 1
            """.formatted(addresses.toArray()), "test");
        for (int id = 1; id <= addresses.size(); id++) {
            String own = "balsa.node.id = %d, balsa.journal.directory = \"%s\"";
            nodes.add(OrderBookNode.start(config.with(own.formatted(id, directory.resolve("node-" + id)))));
        }
    }
}
