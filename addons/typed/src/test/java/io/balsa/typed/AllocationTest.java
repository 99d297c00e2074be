package io.balsa.typed;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.balsa.api.Command;
import io.balsa.api.Reason;
import io.balsa.api.ReplicatedStateMachine;
import io.balsa.config.LimitsConfig;
import io.balsa.internal.client.CallEvents;
import io.balsa.internal.client.CallMethods;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.statemachine.ResultBuffer;
import io.balsa.typed.internal.binary.Flyweights;
import io.balsa.typed.internal.table.Shapes;
import java.lang.management.ManagementFactory;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Bytes per typed command, and per read of a range. The bounds hold without escape analysis. */
class AllocationTest {
    private static final int COMMANDS = 500;
    private static final int ROUNDS = 5;

    record Order(long id, String symbol, long price, int quantity) implements Command.Returns<Boolean> {}

    record Basket(List<Order> orders) {}

    record Level(String symbol, boolean buys, long price) {}

    record Entry(
            long index,
            long term,
            long clusterTimeMs,
            long session,
            long sequence,
            DirectBuffer buffer,
            int offset,
            int length)
            implements Command {}

    private static final Protocol<Order, String, Boolean> PROTOCOL =
            Protocol.binary(Order.class, String.class, Boolean.class);
    private static final Order ORDER = new Order(1L << 40, "ACME", 1050, 700);

    private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private final PendingCalls calls =
            new PendingCalls(LimitsConfig.builder().build(), () -> 0, 1, CallEvents.logged());
    private final ReplicatedStateMachine cluster = new CallMethods(calls.forms());
    private final TypedClient<Order, String, Boolean> client = PROTOCOL.client(cluster);
    private final DirectBuffer bytes = new UnsafeBuffer(PROTOCOL.encodeCommand(ORDER));
    private Object kept = "";
    private final Consumer<Object> keep = value -> kept = value;

    @Test
    void aCallbackCostsOneSmallObject() {
        TypedHandler<Boolean> handler = (_, outcome) -> kept = outcome;
        assertThat(bytesPer(() -> client.submit(ORDER, 1, handler))).isLessThanOrEqualTo(40);
        assertThat(kept).isEqualTo(new TypedOutcome.NotAppended<>(Reason.NO_LEADER));
    }

    @Test
    void aDeclaredReplyCostsNothing() {
        TypedHandler<Boolean> handler = (_, outcome) -> kept = outcome;
        assertThat(bytesPer(() -> client.execute(ORDER, 1, handler)))
                .isLessThanOrEqualTo(bytesPer(() -> client.submit(ORDER, 1, handler)));
        assertThat(bytesPer(() -> kept = client.execute(ORDER)))
                .isLessThanOrEqualTo(bytesPer(() -> kept = client.submit(ORDER)));
    }

    @Test
    void aFutureCostsTwoSmallObjectsMoreThanWithBytes() {
        long untyped = bytesPer(() -> kept = cluster.submit(bytes, 0, bytes.capacity()));
        assertThat(bytesPer(() -> kept = client.submit(ORDER)) - untyped).isLessThanOrEqualTo(72);
    }

    @Test
    void aListAddsOnlyItsIteratorWhetherItIsWrittenInPlaceOrCopied() {
        var baskets = Protocol.binary(Basket.class, String.class, Boolean.class).client(cluster);
        TypedHandler<Boolean> handler = (_, outcome) -> kept = outcome;
        List<Order> orders = List.of(ORDER, ORDER, ORDER);
        for (Basket basket : List.of(new Basket(orders), new Basket(Collections.synchronizedList(orders)))) {
            kept = "";
            assertThat(bytesPer(() -> baskets.submit(basket, 1, handler))).isLessThanOrEqualTo(72);
            assertThat(kept).isEqualTo(new TypedOutcome.NotAppended<>(Reason.NO_LEADER));
        }
    }

    @Test
    void aReplicaAllocatesOnlyTheCommand() {
        var machine = new TypedStateMachine<>(PROTOCOL, Long.class, 0L) {
            @Override
            protected Boolean apply(Order order, Command entry) {
                kept = order;
                return true;
            }

            @Override
            protected Boolean query(String query) {
                return true;
            }
        };
        Entry entry = new Entry(1, 1, 0, 0, 0, bytes, 0, bytes.capacity());
        ResultBuffer result = new ResultBuffer(16);
        char[] symbol = ORDER.symbol().toCharArray();
        long command = bytesPer(() -> kept = new Order(1, new String(symbol), 2, 3));

        assertThat(bytesPer(() -> machine.apply(entry, result.reset()))).isLessThanOrEqualTo(command);
        assertThat(kept).isEqualTo(ORDER);
    }

    @Test
    void anEventIsEncodedWithoutAllocation() {
        Protocol<Order, String, Boolean> protocol = PROTOCOL.withEvents(Order.class);
        EventEncoder<Order> encoder = new EventEncoder<>(protocol.events(Order.class), protocol.newGate(Long.class));

        assertThat(bytesPer(() -> encoder.encode(ORDER))).isZero();
        assertThat(encoder.encode(ORDER)).isEqualByComparingTo(bytes);
    }

    @Test
    void theResultForAHandlerCostsOnlyItsOutcome() {
        DirectBuffer result = new UnsafeBuffer(("+"
                        + new String(
                                Protocol.binary(Boolean.class, String.class, Boolean.class)
                                        .encodeCommand(true),
                                ISO_8859_1))
                .getBytes(ISO_8859_1));
        Flyweights reused = new Flyweights();
        long outcome = bytesPer(() -> kept = new TypedOutcome.Applied<>(1, false));

        assertThat(bytesPer(() -> kept = PROTOCOL.decodeResult(1, 1, result, 0, result.capacity(), reused)))
                .isLessThanOrEqualTo(outcome);
        assertThat(kept).isEqualTo(new TypedOutcome.Applied<>(1, true));
    }

    @Test
    void theBestPriceAmongSixOrdersCostsLittleMoreThanItsView() {
        Table<Level, Long> book = withOrders(new Table<>(), 1);

        assertThat(bytesPer(() -> kept = book.prefixMap("S0", true).firstEntry()))
                .isLessThanOrEqualTo(200);
        assertThat(bytesPer(() -> kept = book.prefixMap("S0", true).lastEntry()))
                .isLessThanOrEqualTo(200);
        assertThat(bytesPer(() -> book.prefixMap("S0", true).values().forEach(keep)))
                .isLessThanOrEqualTo(250);
    }

    @Test
    void aPrefixOfALargeTableCostsOneEncodedKeyAndTheRowsThatAreRead() {
        Table<Level, Long> book = withOrders(Shapes.flatTable(), 50);

        assertThat(bytesPer(() -> kept = book.prefixMap("S7", true).firstEntry()))
                .isLessThanOrEqualTo(400);
        assertThat(bytesPer(() -> kept = book.prefixMap("S7", true).lastEntry()))
                .isLessThanOrEqualTo(400);
        assertThat(bytesPer(() -> book.prefixMap("S7", true).values().forEach(keep)))
                .isLessThanOrEqualTo(400);
    }

    private static Table<Level, Long> withOrders(Table<Level, Long> book, int symbols) {
        for (int order = 0; order < 6 * symbols; order++) {
            book.put(new Level("S" + order / 6, order % 2 == 0, order % 6), 1L);
        }
        return book;
    }

    /** The first rounds link method handles and fill pools. */
    private long bytesPer(Runnable command) {
        long least = Long.MAX_VALUE;
        for (int round = 0; round < ROUNDS; round++) {
            long before = threads.getCurrentThreadAllocatedBytes();
            for (int i = 0; i < COMMANDS; i++) {
                command.run();
            }
            least = Math.min(least, (threads.getCurrentThreadAllocatedBytes() - before) / COMMANDS);
            calls.refuseAll(Reason.NO_LEADER, 0);
            calls.completions().drain();
        }
        return least;
    }
}
