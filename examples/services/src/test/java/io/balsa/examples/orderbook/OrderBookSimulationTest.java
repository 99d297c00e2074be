package io.balsa.examples.orderbook;

import static io.balsa.examples.orderbook.OrderBook.PROTOCOL;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Outcome;
import io.balsa.config.SessionConfig;
import io.balsa.examples.orderbook.Reply.Cancelled;
import io.balsa.examples.orderbook.Reply.Depth;
import io.balsa.examples.orderbook.Reply.Expired;
import io.balsa.examples.orderbook.Reply.Invalid;
import io.balsa.examples.orderbook.Reply.NotFound;
import io.balsa.examples.orderbook.Reply.Placed;
import io.balsa.examples.orderbook.Reply.Quote;
import io.balsa.examples.orderbook.Reply.Traded;
import io.balsa.examples.orderbook.Request.Cancel;
import io.balsa.examples.orderbook.Request.Place;
import io.balsa.simulator.Node;
import io.balsa.simulator.NodeOptions;
import io.balsa.simulator.Operation;
import io.balsa.simulator.SimClient;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.SimulationOptions;
import io.balsa.typed.TypedOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The order book on simulated nodes. The simulator also checks that all replicas have the same state hash. */
class OrderBookSimulationTest {
    /** A simulated node allows results of 1 KiB by default, which is too little for the whole book. */
    private static final NodeOptions NODE = NodeOptions.DEFAULT.limits(
            NodeOptions.DEFAULT.limits().toBuilder().maxResultLength(8192).build());

    private static final SimulationOptions OPTIONS =
            SimulationOptions.of(3).node(NODE).stateMachine(OrderBook::new);
    private static final byte[] READ = PROTOCOL.encodeQuery(new OrderBook.Best(OrderBook.MAX_DEPTH));
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    /** A submitted command, and the same command as a function of a book and a log index. */
    private record Call(Operation operation, BiFunction<Book, Long, Reply> replay) {
        long index() {
            return ((Outcome.Applied) operation.requireOutcome()).index();
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void faultsNeitherLoseNorDuplicateOrders(long seed) {
        try (Simulation simulation = new Simulation(seed, OPTIONS)) {
            Random random = new Random(seed);
            List<SimClient> traders = List.of(simulation.remoteClient(), simulation.remoteClient());
            List<Call> calls = new ArrayList<>();
            for (int i = 0; i < 200; i++) {
                calls.add(submitRandomCommand(traders.get(i % 2), random, calls));
                simulation.advance(Duration.ofMillis(random.nextInt(100)));
                injectFault(simulation, random);
            }
            simulation.network().heal();
            simulation.nodes().stream().filter(node -> !node.isUp()).forEach(Node::start);
            calls.forEach(call -> simulation.await(call.operation()));

            // Every result must be what a single book without faults gives for the same commands in log order.
            Book expected = Book.empty();
            List<Reply> replies = new ArrayList<>();
            for (Call call : appliedInLogOrder(calls)) {
                Reply reply = replyOf(call.operation());
                assertThat(reply).isEqualTo(call.replay().apply(expected, call.index()));
                replies.add(reply);
            }
            for (Node node : simulation.nodes()) {
                Operation read = simulation.await(simulation.client(node.id()).query(READ));
                assertThat(replyOf(read)).isEqualTo(expected.best(OrderBook.MAX_DEPTH));
            }
            assertThat(replies)
                    .hasAtLeastOneElementOfType(Cancelled.class)
                    .anyMatch(reply -> reply instanceof Placed placed && placed.filled() > 0);
            assertThat(simulation.leader().term()).isGreaterThan(1);
            assertThat(simulation.unexercised()).noneMatch(gap -> gap.contains("snapshot() returns null"));
        }
    }

    @Test
    void anOrderExpiresOnTimeThoughEveryNodeLostPower() {
        try (Simulation simulation = new Simulation(1, OPTIONS)) {
            SimClient trader = simulation.remoteClient();
            long soon = place(simulation, trader, Place.of(Side.SELL, 100, 5).expiringAfter(Duration.ofSeconds(30)));
            long later = place(simulation, trader, Place.of(Side.SELL, 101, 5).expiringAfter(Duration.ofHours(1)));
            simulation.nodes().forEach(Node::takeSnapshot);
            simulation.advance(Duration.ofSeconds(1));
            simulation.nodes().forEach(Node::powerCut);
            simulation.nodes().forEach(Node::start);
            simulation.advance(Duration.ofSeconds(10));
            place(simulation, trader, Place.of(Side.BUY, 100, 2));
            assertThat(depth(simulation).asks()).containsExactly(new Quote(soon, 100, 3), new Quote(later, 101, 5));

            simulation.advance(Duration.ofSeconds(20));

            assertThat(depth(simulation).asks()).containsExactly(new Quote(later, 101, 5));
            assertThat(trader.messages())
                    .map(PROTOCOL::decodeMessage)
                    .containsExactly(new Traded(soon, 100, 2, 3), new Expired(soon));
        }
    }

    @Test
    void aSilentTraderLosesOnlyItsHeldOrdersThoughTheLeaderChanged() {
        SessionConfig tenSeconds =
                new SessionConfig(10_000_000_000L, 1024, 1 << 20, 64 << 20, SessionConfig.Messages.DEFAULT, 0);
        try (Simulation simulation =
                new Simulation(1, OPTIONS.node(OPTIONS.node().sessions(tenSeconds)))) {
            SimClient silent = simulation.remoteClient();
            SimClient active = simulation.remoteClient();
            place(simulation, silent, Place.of(Side.SELL, 100, 1).cancelledOnDisconnect());
            long lasting = place(simulation, silent, Place.of(Side.SELL, 101, 1));
            long held = place(simulation, active, Place.of(Side.SELL, 102, 1).cancelledOnDisconnect());
            simulation.leader().crash();
            assertThat(depth(simulation).asks()).hasSize(3);

            for (int second = 0; second < 30; second++) {
                simulation.advance(Duration.ofSeconds(1));
                call(simulation, active, new Cancel(0));
            }

            assertThat(depth(simulation).asks()).extracting(Quote::orderId).containsExactly(lasting, held);
        }
    }

    @Test
    void invalidCommandsChangeNothing() {
        Place valid = Place.of(Side.BUY, 100, 1);
        try (Simulation simulation = new Simulation(1, OPTIONS)) {
            SimClient client = simulation.client(1);
            for (Place place : List.of(
                    Place.of(Side.BUY, 0, 1),
                    Place.of(Side.SELL, 100, -1),
                    valid.expiringAfter(Duration.ZERO),
                    valid.expiringAfter(Duration.ofSeconds(Long.MAX_VALUE)))) {
                assertThat(call(simulation, client, place)).isInstanceOf(Invalid.class);
            }
            Operation malformed = simulation.await(client.propose(new byte[] {1, 2, 3}));
            assertThat(PROTOCOL.decode(malformed.requireOutcome())).isInstanceOf(TypedOutcome.Rejected.class);
            assertThat(depth(simulation)).isEqualTo(new Depth(List.of(), List.of()));
        }
    }

    private static long place(Simulation simulation, SimClient trader, Place place) {
        return ((Placed) call(simulation, trader, place)).orderId();
    }

    private static Reply call(Simulation simulation, SimClient trader, Request request) {
        return replyOf(simulation.await(trader.propose(PROTOCOL.encodeCommand(request), TIMEOUT)));
    }

    private static Depth depth(Simulation simulation) {
        return (Depth) replyOf(
                simulation.await(simulation.client(simulation.leader().id()).query(READ)));
    }

    private static Reply replyOf(Operation operation) {
        return PROTOCOL.decode(operation.requireOutcome()).result();
    }

    private static Call submitRandomCommand(SimClient trader, Random random, List<Call> earlier) {
        List<Call> applied =
                earlier.stream().filter(call -> call.operation().isApplied()).toList();
        if (!applied.isEmpty() && random.nextInt(4) == 0) {
            long id = applied.get(random.nextInt(applied.size())).index();
            return new Call(
                    trader.propose(PROTOCOL.encodeCommand(new Cancel(id)), TIMEOUT),
                    (book, _) -> book.remove(id) == null ? new NotFound(id) : new Cancelled(id));
        }
        Side side = random.nextBoolean() ? Side.BUY : Side.SELL;
        int price = 95 + random.nextInt(10);
        int quantity = 1 + random.nextInt(20);
        return new Call(
                trader.propose(PROTOCOL.encodeCommand(Place.of(side, price, quantity)), TIMEOUT),
                (book, index) -> book.place(new Order(index, side, price, quantity, 0, false), (_, _) -> {}));
    }

    private static void injectFault(Simulation simulation, Random random) {
        Node node = simulation.node(1 + random.nextInt(3));
        if (!node.isUp()) {
            node.start();
            return;
        }
        switch (random.nextInt(30)) {
            case 0 -> node.powerCut();
            case 1 -> node.crash();
            case 2 -> simulation.network().isolate(node.id());
            case 3, 4, 5 -> simulation.network().heal();
            default -> {}
        }
    }

    private static List<Call> appliedInLogOrder(List<Call> calls) {
        assertThat(calls).noneMatch(call -> call.operation().isUnknown());
        return calls.stream()
                .filter(call -> call.operation().isApplied())
                .sorted(Comparator.comparingLong(Call::index))
                .toList();
    }
}
