package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.Command;
import io.balsa.config.LimitsConfig;
import io.balsa.config.SessionConfig;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.SimulationOptions;
import io.balsa.simulator.TestDriver;
import io.balsa.typed.TypedOutcome.Rejected.Kind;
import java.math.BigDecimal;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RejectionCauseTest {
    record Order(String symbol, int quantity, BigDecimal price) {
        Order {
            if (quantity < 0) {
                throw new IllegalArgumentException("a negative quantity of " + symbol.repeat(1000));
            }
        }
    }

    /** What a careless client sends. */
    record Unchecked(@Nullable String symbol, long quantity, BigDecimal price) {}

    private static final class Book extends TypedStateMachine<Order, String, Long, Long> {
        Book(boolean isBinary) {
            super(Bank.protocol(Order.class, isBinary), Long.class, 0L);
        }

        @Override
        protected boolean accepts(Order order) {
            return !order.symbol().isEmpty();
        }

        @Override
        protected @Nullable String reasonToReject(Order order, Command entry) {
            return order.quantity() == 0 ? order.symbol() + ": no quantity at index " + entry.index() : null;
        }

        @Override
        protected Long apply(Order order, Command entry) {
            return ++state;
        }

        @Override
        protected Long query(String query) {
            return state;
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void namesTheComponentOrCheck(boolean isBinary) {
        try (Simulation cluster = new Simulation(1, SimulationOptions.of(3).stateMachine(() -> new Book(isBinary)))) {
            assertThat(cause(cluster, isBinary, new Unchecked(null, 1, BigDecimal.ONE)))
                    .contains("symbol", isBinary ? "null" : "missing");
            assertThat(cause(cluster, isBinary, new Unchecked("a", 1L << 40, BigDecimal.ONE)))
                    .contains("quantity: ");
            assertThat(cause(cluster, isBinary, new Unchecked("a", 1, new BigDecimal("1e9999"))))
                    .contains("price: ");
            assertThat(cause(cluster, isBinary, new Unchecked("abc", -1, BigDecimal.ONE)))
                    .contains("Order", "a negative quantity")
                    .hasSizeLessThan(1024);
            assertThat(cause(cluster, isBinary, new Unchecked("", 1, BigDecimal.ONE)))
                    .contains("accepts()", "Order");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theStateMachinesOwnReasonArrives(boolean isBinary) {
        try (Simulation cluster = new Simulation(1, SimulationOptions.of(3).stateMachine(() -> new Book(isBinary)))) {
            assertThat(cause(cluster, isBinary, new Unchecked("a", 0, BigDecimal.ONE)))
                    .matches("the cluster rejected the command: a: no quantity at index \\d+");
            assertThat(cause(cluster, isBinary, new Unchecked("", 0, BigDecimal.ONE)))
                    .as("it takes precedence over accepts()")
                    .contains("no quantity");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a", "aa"})
    void aLongReasonIsCutBetweenCharactersAndNothingIsApplied(String prefix) {
        var driver = TestDriver.of(Bank.protocol(Order.class, true), () -> new Book(true));

        assertThatThrownBy(() -> driver.submit(new Order(prefix + "€".repeat(1000), 0, BigDecimal.ONE)))
                .hasMessageEndingWith("€");
        assertThat(driver.query("")).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theKindTellsMalformedFromRefusedWhateverTheReasonSays(boolean isBinary) {
        try (Simulation cluster = new Simulation(1, SimulationOptions.of(1).stateMachine(() -> new Book(isBinary)))) {
            for (Unchecked malformed : List.of(
                    new Unchecked(null, 1, BigDecimal.ONE),
                    new Unchecked("a", 1L << 40, BigDecimal.ONE),
                    new Unchecked("a, and it is not a valid b", -1, BigDecimal.ONE))) {
                assertThat(rejection(cluster, isBinary, malformed).kind()).isEqualTo(Kind.MALFORMED);
            }
            assertThat(rejection(cluster, isBinary, new Unchecked("", 1, BigDecimal.ONE))
                            .kind())
                    .isEqualTo(Kind.REFUSED);
            for (String text : List.of("a", "it is not a valid coupon", "it is late, and it is not a valid coupon")) {
                var refused = rejection(cluster, isBinary, new Unchecked(text, 0, BigDecimal.ONE));
                assertThat(refused.kind()).isEqualTo(Kind.REFUSED);
                assertThat(refused.message()).contains(text + ": no quantity");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void duringAReleaseAnUnknownTypeIsTooEarlyAndABadValueStaysMalformed(boolean isBinary) {
        record Later(String symbol, int quantity, BigDecimal price, long limit) {}
        var own = isBinary
                ? Protocol.binary(Order.class, Order.class, Long.class)
                : Protocol.of(Order.class, Order.class, Long.class);
        var driver = TestDriver.of(() -> new TypedStateMachine<>(own, Long.class, 0L) {
            @Override
            protected Long apply(Order order, Command entry) {
                return state;
            }

            @Override
            protected Long query(Order order) {
                return state;
            }
        });
        byte[] later = Bank.protocol(Later.class, isBinary).encodeCommand(new Later("a", 1, BigDecimal.ONE, 1));
        byte[] bad = Bank.protocol(Unchecked.class, isBinary).encodeCommand(new Unchecked("a", -1, BigDecimal.ONE));
        Supplier<List<Kind>> kinds =
                () -> Stream.of(driver.submit(later), driver.query(later), driver.submit(bad), driver.query(bad))
                        .map(result -> ((TypedOutcome.Rejected<Long>) own.decodeResult(1, 1, result)).kind())
                        .toList();

        assertThat(kinds.get()).containsOnly(Kind.MALFORMED);
        driver.holdUpgrade();
        assertThat(kinds.get()).containsExactly(Kind.TOO_EARLY, Kind.TOO_EARLY, Kind.MALFORMED, Kind.MALFORMED);
    }

    /** As release 0.8.0 words them. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        MALFORMED | it is not a valid Order: symbol: it is null
        MALFORMED | it does not fit the schema in force: a type, component or constant is unknown
        TOO_EARLY | members 2, 3 are not upgraded, and the upgrade is held, and it does not fit the schema in force: a
        TOO_EARLY | member 1 is not upgraded, and it is not a valid Order: a
        TOO_EARLY | binary commands need a schema in force, and the cluster has none yet
        TOO_EARLY | the old and the new release have no command in common
        REFUSED | the state machine's accepts() returned false for this Order
        REFUSED | it is late, and the shop is closed
        """, quoteCharacter = '"')
    void theKindIsKnownWithEarlierNodes(Kind kind, String cause) {
        assertThat(new TypedOutcome.Rejected<>(1, "the cluster rejected the command: " + cause).kind())
                .isEqualTo(kind);
    }

    @Test
    void aCauseBeyondTheLimitOnResultsIsLeftOut() {
        var limits = LimitsConfig.builder().maxResultLength(16).build();
        var driver = TestDriver.of(() -> new Book(true), limits, SessionConfig.DEFAULT);
        assertThat(driver.submit(new byte[] {1})).containsExactly('-');
    }

    private static String cause(Simulation cluster, boolean isBinary, Unchecked order) {
        return rejection(cluster, isBinary, order).message();
    }

    private static TypedOutcome.Rejected<Long> rejection(Simulation cluster, boolean isBinary, Unchecked order) {
        var protocol = Bank.protocol(Unchecked.class, isBinary);
        var outcome = protocol.decode(
                Objects.requireNonNull(cluster.await(cluster.client(1).propose(protocol.encodeCommand(order)))
                        .outcome()));
        return (TypedOutcome.Rejected<Long>) outcome;
    }
}
