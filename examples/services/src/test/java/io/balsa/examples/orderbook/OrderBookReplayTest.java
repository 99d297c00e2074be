package io.balsa.examples.orderbook;

import static io.balsa.examples.orderbook.OrderBook.PROTOCOL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.RaftClient;
import io.balsa.RaftNode;
import io.balsa.Replay;
import io.balsa.api.Command;
import io.balsa.api.Outcome;
import io.balsa.cli.process.FreePorts;
import io.balsa.config.BalsaConfig;
import io.balsa.examples.orderbook.Reply.Depth;
import io.balsa.examples.orderbook.Reply.Expired;
import io.balsa.examples.orderbook.Reply.Traded;
import io.balsa.examples.orderbook.Request.Cancel;
import io.balsa.examples.orderbook.Request.Place;
import io.balsa.journal.ChronicleJournal;
import io.balsa.journal.replay.StoredLog;
import io.balsa.spi.LogSource;
import io.balsa.transport.aeron.AeronTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A day of trading on three nodes, replayed from the directory of a stopped one. */
class OrderBookReplayTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** Above the price of every other order, so an order at it never trades. */
    private static final int TOP_PRICE = 1000;

    @TempDir
    private Path directory;

    private final List<RaftNode> nodes = new ArrayList<>();
    private final List<OrderBook> books = new ArrayList<>();
    private final Map<Long, String> results = new TreeMap<>();
    private final List<Object> messages = new CopyOnWriteArrayList<>();

    @AfterEach
    void stopNodes() {
        nodes.forEach(RaftNode::close);
    }

    @Test
    void theReplayHasTheLiveStateAndTheSameResultsAndMessages() throws IOException {
        List<String> addresses = startNodes();
        long lastIndex = trade(addresses);
        await().atMost(TIMEOUT).until(() -> nodes.get(1).status().appliedIndex() >= lastIndex);
        nodes.get(1).close();
        Recording replayed = new Recording();

        Replay.Result result;
        try (LogSource log = StoredLog.open(directory.resolve("node-2"))) {
            result = Replay.of(log).committedUpTo(lastIndex).listener(replayed).run(new OrderBook());
        }

        long liveHash = Objects.requireNonNull(books.get(1).stateInspector())
                .beginHash(() -> false)
                .finish();
        assertThat(result.stateHash()).isEqualTo(liveHash).isNotZero();
        assertThat(replayed.results).isEqualTo(results).hasSizeGreaterThan(2000);
        assertThat(messages).hasAtLeastOneElementOfType(Traded.class).hasAtLeastOneElementOfType(Expired.class);
        assertThat(replayed.messages).isEqualTo(messages);
    }

    /** Trades, cancellations, expiry and a disconnection. @return the last index that changed the book */
    private long trade(List<String> addresses) {
        Random random = new Random(1);
        try (RaftClient trader = OrderBookClient.connect(addresses, messages::add)) {
            for (int round = 0; round < 20; round++) {
                List<CompletableFuture<Outcome>> calls = new ArrayList<>();
                for (int i = 0; i < 100; i++) {
                    calls.add(trader.submit(PROTOCOL.encodeCommand(randomRequest(random)), TIMEOUT));
                }
                calls.forEach(call -> keep(call.join()));
                nodes.get(round % nodes.size()).takeSnapshot();
            }
            try (RaftClient leaving = OrderBookClient.connect(addresses, _ -> {})) {
                submit(leaving, Place.of(Side.SELL, TOP_PRICE, 1).cancelledOnDisconnect());
            }
            await().atMost(TIMEOUT)
                    .until(() -> depth(trader).asks().stream().noneMatch(ask -> ask.price() == TOP_PRICE));
            // It expires after all others, so its message is the last.
            long last = submit(trader, Place.of(Side.SELL, TOP_PRICE, 1).expiringAfter(Duration.ofMillis(50)));
            await().atMost(TIMEOUT).until(() -> messages.contains(new Expired(last)));
            return submit(trader, Place.of(Side.SELL, TOP_PRICE, 2));
        }
    }

    private Request randomRequest(Random random) {
        Place place = Place.of(Side.values()[random.nextInt(2)], 95 + random.nextInt(10), 1 + random.nextInt(9));
        return switch (random.nextInt(4)) {
            case 0 -> new Cancel(random.nextInt(results.size() + 10));
            case 1 -> place.expiringAfter(Duration.ofMillis(1 + random.nextInt(20)));
            default -> place;
        };
    }

    private static Depth depth(RaftClient client) {
        return (Depth) PROTOCOL.client(client)
                .queryAndWait(new OrderBook.Best(OrderBook.MAX_DEPTH), TIMEOUT)
                .result();
    }

    private long submit(RaftClient client, Request request) {
        return keep(client.submitAndWait(PROTOCOL.encodeCommand(request), TIMEOUT));
    }

    private long keep(Outcome outcome) {
        long index = ((Outcome.Applied) outcome).index();
        results.put(index, HexFormat.of().formatHex(outcome.asBytes()));
        return index;
    }

    private List<String> startNodes() throws IOException {
        List<String> addresses =
                FreePorts.udp(3).stream().map(port -> "127.0.0.1:" + port).toList();
        List<String> members = new ArrayList<>();
        addresses.forEach(
                address -> members.add("{ id = %d, address = \"%s\" }".formatted(members.size() + 1, address)));
        for (int id = 1; id <= addresses.size(); id++) {
            books.add(new OrderBook());
            nodes.add(RaftNode.builder(
                            BalsaConfig.parse("""
                                balsa.cluster { name = app, members = %s }
                                balsa.node.id = %d
                                balsa.journal.directory = "%s"
                                """.formatted(members, id, directory.resolve("node-" + id)), "test"))
                    .journal(ChronicleJournal::open)
                    .transport(AeronTransport::open)
                    .stateMachine(books.getLast())
                    .start());
        }
        return addresses;
    }

    private static final class Recording implements Replay.Listener {
        final Map<Long, String> results = new TreeMap<>();
        final List<Object> messages = new ArrayList<>();

        @Override
        public void onResult(Command command, DirectBuffer result) {
            results.put(command.index(), HexFormat.of().formatHex(bytesOf(result)));
        }

        @Override
        public void onMessage(long session, DirectBuffer message, long index) {
            messages.add(PROTOCOL.decodeMessage(bytesOf(message)));
        }

        private static byte[] bytesOf(DirectBuffer buffer) {
            byte[] bytes = new byte[buffer.capacity()];
            buffer.getBytes(0, bytes);
            return bytes;
        }
    }
}
