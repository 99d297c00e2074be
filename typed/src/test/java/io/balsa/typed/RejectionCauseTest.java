package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.Command;
import io.balsa.config.LimitsConfig;
import io.balsa.config.SessionConfig;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.SimulationOptions;
import io.balsa.simulator.TestDriver;
import java.math.BigDecimal;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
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

    @Test
    void aCauseBeyondTheLimitOnResultsIsLeftOut() {
        var limits = LimitsConfig.builder().maxResultLength(16).build();
        var driver = TestDriver.of(() -> new Book(true), limits, SessionConfig.DEFAULT);
        assertThat(driver.submit(new byte[] {1})).containsExactly('-');
    }

    private static String cause(Simulation cluster, boolean isBinary, Unchecked order) {
        var protocol = Bank.protocol(Unchecked.class, isBinary);
        var outcome = protocol.decode(
                Objects.requireNonNull(cluster.await(cluster.client(1).propose(protocol.encodeCommand(order)))
                        .outcome()));
        return ((TypedOutcome.Rejected<Long>) outcome).message();
    }
}
