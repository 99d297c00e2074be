package io.balsa.examples.orderbook;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.balsa.RaftClient;
import io.balsa.RaftNode;
import io.balsa.api.Command;
import io.balsa.api.CommandFeed;
import io.balsa.api.CommandId;
import io.balsa.api.Freshness;
import io.balsa.api.ReplicatedStateMachine;
import io.balsa.cli.process.FreePorts;
import io.balsa.config.BalsaConfig;
import io.balsa.examples.orderbook.OrderBook.Best;
import io.balsa.examples.orderbook.Reply.Cancelled;
import io.balsa.examples.orderbook.Reply.Depth;
import io.balsa.examples.orderbook.Reply.Placed;
import io.balsa.examples.orderbook.Reply.Quote;
import io.balsa.examples.orderbook.Reply.Traded;
import io.balsa.examples.orderbook.Request.Place;
import io.balsa.typed.TypedClient;
import io.balsa.typed.TypedOutcome;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes, remote clients and the downstream reader, with real UDP sockets and journals. */
class OrderBookClusterTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir
    private Path directory;

    private final List<RaftNode> nodes = new ArrayList<>();
    private final List<Object> messages = new CopyOnWriteArrayList<>();
    private final List<String> log = new ArrayList<>();

    @AfterEach
    void stopNodes() {
        nodes.forEach(RaftNode::close);
        nodes.clear();
    }

    @Test
    void ordersAndTheReadersCursorSurviveARestartFromSnapshots() throws IOException {
        List<String> addresses = addresses(3);
        startNodes(addresses, "");
        try (RaftClient remote = OrderBookClient.connect(addresses, messages::add)) {
            long first = ((Placed) run(remote, "sell 100 5")).orderId();
            long second = ((Placed) run(remote, "sell 100 5 3600")).orderId();
            takeSnapshots(second);
            assertThat(run(remote, "buy 101 3")).hasFieldOrPropertyWithValue("value", 300L);
            await().untilAsserted(() -> assertThat(messages).contains(new Traded(first, 100, 3, 2)));
            try (CommandFeed feed = remote.tail(OrderLog.CURSOR)) {
                readUntil(feed, "side=BUY");
                feed.commit().join();
            }
            assertThat(log).hasSize(3).first().isEqualTo(first + " " + Place.of(Side.SELL, 100, 5));

            stopNodes();
            startNodes(addresses, "");
            try (RaftClient later = OrderBookClient.connect(addresses, messages::add);
                    CommandFeed feed = later.tail(OrderLog.CURSOR)) {
                assertThat(run(later, "show")).isEqualTo(asks(new Quote(first, 100, 2), new Quote(second, 100, 5)));
                assertThat(run(later, "cancel " + first)).isEqualTo(new Cancelled(first));
                assertThatIllegalArgumentException().isThrownBy(() -> run(later, "buy 100"));
                readUntil(feed, "Cancel[");
                assertThat(log).hasSize(4);
            }
        }
    }

    @Test
    void aTypedReaderSeesAnOrderExpire() throws IOException {
        RaftNode node = startNodes(addresses(1), "");
        long order = ((Placed) run(node, "sell 100 5 1")).orderId();
        CommandFeed.Handler decoder = OrderBook.PROTOCOL.feedHandler(
                (request, entry) -> log.add(request.getClass().getSimpleName()), (failure, entry) -> {
                    throw failure;
                });
        CommandFeed.EventHandler handler = new CommandFeed.EventHandler() {
            @Override
            public void onCommand(Command command) {
                decoder.onCommand(command);
            }

            @Override
            public void onTimer(long timer, long index, long clusterTimeMs) {
                log.add("expired " + timer);
            }
        };

        try (CommandFeed feed = node.tail(order)) {
            while (log.size() < 2) {
                assertThat(feed.pollWithEvents(handler, TIMEOUT)).isPositive();
            }
        }

        assertThat(log).containsExactly("Place", "expired " + order);
    }

    @Test
    void aHeldOrderEndsWithItsClientAndEveryTypedCallWorks() throws IOException {
        List<String> addresses = addresses(1);
        RaftNode node = startNodes(addresses, "");
        TypedClient<Request, Best, Reply> book = OrderBook.PROTOCOL.client(node);
        CommandId id = node.reserveId(TIMEOUT).join();
        TypedOutcome<Reply> placed =
                book.submit(id, Place.of(Side.SELL, 101, 1), TIMEOUT).join();
        Quote lasting = new Quote(((Placed) placed.result()).orderId(), 101, 1);
        assertThat(book.whatBecameOf(id, TIMEOUT).join()).isEqualTo(placed);

        try (RaftClient remote = OrderBookClient.connect(addresses, messages::add)) {
            long held = ((Placed) run(remote, "hold sell 100 5")).orderId();
            assertThat(book.queryAndWait(new Best(9), Freshness.since(held), TIMEOUT)
                            .result())
                    .isEqualTo(asks(new Quote(held, 100, 5), lasting));
        }

        await().untilAsserted(() ->
                assertThat(book.query(new Best(9), TIMEOUT).join().result()).isEqualTo(asks(lasting)));
    }

    @Test
    void ordersAndCancellationsArePipelinedInOrder() throws IOException {
        List<String> addresses = addresses(1);
        RaftNode node = startNodes(addresses, "");
        Quote ofAnotherSession = new Quote(((Placed) run(node, "sell 100 1")).orderId(), 100, 1);

        try (RaftClient remote = OrderBookClient.connect(addresses, messages::add)) {
            assertThatIllegalArgumentException().isThrownBy(() -> run(remote, "sell 100 5 then withdraw 100"));
            String pairs = "sell 100 5 then withdraw sell 100 then buy 99 5 then withdraw buy 99 then ".repeat(50);
            List<Reply> replies = pipeline(remote, pairs + "withdraw sell 100 then show");

            assertThat(replies).hasSize(202).endsWith(new Reply.NoOrderAt(Side.SELL, 100), asks(ofAnotherSession));
            for (int i = 0; i < 200; i += 2) {
                assertThat(replies.get(i + 1)).isEqualTo(new Cancelled(((Placed) replies.get(i)).orderId()));
            }
        }
    }

    @Test
    void theReaderCrossesAGapWithASnapshot() throws IOException {
        RaftNode node = startNodes(addresses(1), """
            balsa.journal { segment-size = 1MiB, max-record-length = 256KiB }
            balsa.limits.max-command-length = 64KiB
            """);
        long open = ((Placed) run(node, "sell 100 5")).orderId();
        for (int round = 0; round < 4; round++) {
            for (int i = 0; i < 20; i++) {
                node.submitAndWait(new byte[60_000], TIMEOUT).asBytes();
            }
            takeSnapshots(node.status().appliedIndex());
        }
        await().until(() -> node.status().firstIndex() > open);
        node.submitAndWait(new byte[1], TIMEOUT).asBytes();

        try (CommandFeed feed = node.tail(1)) {
            readUntil(feed, "malformed");
        }

        assertThat(log).hasSize(3);
        assertThat(log.get(0)).startsWith("gap from index 1");
        assertThat(log.get(1)).startsWith("open Order[id=" + open + ", side=SELL");
    }

    private static Reply run(ReplicatedStateMachine cluster, String line) {
        return pipeline(cluster, line).getLast();
    }

    private static List<Reply> pipeline(ReplicatedStateMachine cluster, String line) {
        List<Reply> replies = new ArrayList<>();
        new OrderBookClient(cluster).run(line, replies::add);
        return replies;
    }

    private static Depth asks(Quote... quotes) {
        return new Depth(List.of(), List.of(quotes));
    }

    private void readUntil(CommandFeed feed, String text) {
        OrderLog reader = new OrderLog(feed, log::add);
        await().pollInSameThread().until(() -> {
            reader.poll(Duration.ofMillis(100));
            return !log.isEmpty() && log.getLast().contains(text);
        });
    }

    private void takeSnapshots(long index) {
        for (RaftNode node : nodes) {
            run(node, "show"); // returns once this node has applied the orders
            node.takeSnapshot();
        }
        await().until(() -> nodes.stream().allMatch(node -> node.snapshotIndex() >= index));
    }

    private static ConditionFactory await() {
        return Awaitility.await().pollInterval(Duration.ofMillis(10)).atMost(TIMEOUT);
    }

    private static List<String> addresses(int count) throws IOException {
        return FreePorts.udp(count).stream().map(port -> "127.0.0.1:" + port).toList();
    }

    /** @return the first node */
    private RaftNode startNodes(List<String> addresses, String settings) {
        List<String> members = new ArrayList<>();
        addresses.forEach(
                address -> members.add("{ id = %d, address = \"%s\" }".formatted(members.size() + 1, address)));
        for (int id = 1; id <= addresses.size(); id++) {
            String text = """
                balsa.cluster { name = app, members = %s }
                balsa.node.id = %d
                balsa.journal.directory = "%s"
                """.formatted(members, id, directory.resolve("node-" + id));
            nodes.add(OrderBookNode.builder(BalsaConfig.parse(text + settings, "test"))
                    .start());
        }
        return nodes.getFirst();
    }
}
