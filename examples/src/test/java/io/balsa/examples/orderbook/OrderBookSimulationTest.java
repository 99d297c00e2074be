package io.balsa.examples.orderbook;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Outcome;
import io.balsa.examples.orderbook.Report.Status;
import io.balsa.simulator.Node;
import io.balsa.simulator.Operation;
import io.balsa.simulator.SimClient;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.SimulationOptions;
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
    private static final SimulationOptions OPTIONS = SimulationOptions.of(3).stateMachine(OrderBook::new);
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    /** A submitted command, and the same command as a function of a book and a log index. */
    private record Call(Operation operation, BiFunction<Book, Long, Report> replay) {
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
            Book expected = new Book();
            List<Status> statuses = new ArrayList<>();
            for (Call call : appliedInLogOrder(calls)) {
                Report report = Protocol.readReport(call.operation().result());
                assertThat(report).isEqualTo(call.replay().apply(expected, call.index()));
                statuses.add(report.status());
            }
            for (Node node : simulation.nodes()) {
                Operation read = simulation.await(simulation.client(node.id()).query(Protocol.bestOrders()));
                assertThat(Protocol.readOrders(read.result())).isEqualTo(expected.best(OrderBook.QUERY_DEPTH));
            }
            assertThat(statuses).contains(Status.RESTING, Status.FILLED, Status.CANCELLED);
            assertThat(simulation.leader().term()).isGreaterThan(1);
            assertThat(simulation.unexercised()).noneMatch(gap -> gap.contains("snapshot() returns null"));
        }
    }

    @Test
    void invalidCommandsAreRejectedAndChangeNothing() {
        byte[] unknownSide = Protocol.place(Side.BUY, 100, 1);
        unknownSide[Protocol.SIDE_OFFSET] = 2;
        List<byte[]> commands = List.of(
                new byte[0],
                new byte[] {Protocol.PLACE},
                new byte[] {Protocol.CANCEL},
                new byte[Protocol.PLACE_LENGTH],
                unknownSide,
                Protocol.place(Side.BUY, 0, 1),
                Protocol.place(Side.SELL, 100, -1));
        try (Simulation simulation = new Simulation(1, OPTIONS)) {
            SimClient client = simulation.client(1);
            for (byte[] command : commands) {
                byte[] result = simulation.await(client.propose(command)).result();
                assertThat(Protocol.readReport(result)).isEqualTo(Report.INVALID);
            }
            assertThat(simulation.await(client.query(Protocol.bestOrders())).result())
                    .isEmpty();
        }
    }

    private static Call submitRandomCommand(SimClient trader, Random random, List<Call> earlier) {
        List<Call> applied =
                earlier.stream().filter(call -> call.operation().isApplied()).toList();
        if (!applied.isEmpty() && random.nextInt(4) == 0) {
            long id = applied.get(random.nextInt(applied.size())).index();
            return new Call(trader.propose(Protocol.cancel(id), TIMEOUT), (book, _) -> book.cancel(id));
        }
        Side side = random.nextBoolean() ? Side.BUY : Side.SELL;
        int price = 95 + random.nextInt(10);
        int quantity = 1 + random.nextInt(20);
        return new Call(
                trader.propose(Protocol.place(side, price, quantity), TIMEOUT),
                (book, index) -> book.place(new Order(index, side, price, quantity)));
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
