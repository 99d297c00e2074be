package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.Command;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.SimulationOptions;
import io.balsa.simulator.TestDriver;
import io.balsa.simulator.upgrade.RollingUpgrade;
import io.balsa.simulator.upgrade.UpgradeReport;
import io.balsa.simulator.upgrade.Workload;
import java.time.Duration;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rolling upgrades of a service whose commands refer to the results of earlier ones. */
class ReservationReleasesTest {
    private static final Protocol<Request, Long, Reply> BINARY =
            Protocol.binary(Request.class, Long.class, Reply.class);
    private static final Protocol<Request, Long, Reply> JSON = Protocol.of(Request.class, Long.class, Reply.class);
    private static final IntFunction<byte[]> RESERVATIONS = _ -> BINARY.encodeCommand(new Reserve("ann"));

    sealed interface Request {}

    record Reserve(String owner) implements Request {}

    record Cancel(Owned reservation) implements Request {}

    sealed interface Reply {}

    record Owned(String owner, long id) implements Reply {}

    record Cancelled(boolean wasOpen) implements Reply {}

    record Open(int count) implements Reply {}

    record Stock(Table<Owned, Boolean> byOwner) {}

    record CountedStock(Table<Owned, Integer> byOwner) {}

    private static class First extends TypedStateMachine<Request, Long, Reply, Stock> {
        First() {
            this(BINARY);
        }

        First(Protocol<Request, Long, Reply> protocol) {
            super(protocol, Stock.class, new Stock(new Table<>()));
        }

        @Override
        protected Reply apply(Request request, Command entry) {
            return switch (request) {
                case Reserve(String owner) -> {
                    Owned reservation = new Owned(owner, 1_000_003 * entry.index());
                    state.byOwner.put(reservation, true);
                    yield reservation;
                }
                case Cancel(Owned reservation) -> new Cancelled(state.byOwner.remove(reservation) != null);
            };
        }

        @Override
        protected Reply query(Long query) {
            return new Open(state.byOwner.size());
        }
    }

    /** Has no conversion from {@link Stock}. */
    private static final class Counted extends TypedStateMachine<Request, Long, Reply, CountedStock> {
        Counted() {
            super(BINARY, CountedStock.class, new CountedStock(new Table<>()));
        }

        @Override
        protected Reply apply(Request request, Command entry) {
            Owned reservation = new Owned(((Reserve) request).owner, 1_000_003 * entry.index());
            state.byOwner.put(reservation, 1);
            return reservation;
        }

        @Override
        protected Reply query(Long query) {
            return new Open(state.byOwner.size());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aForgottenConversionGetsTheAdviceOfTheDriver(boolean isOnHosts) {
        RollingUpgrade upgrade = RollingUpgrade.from(First::new, RESERVATIONS).to(Counted::new);

        assertThatThrownBy(() -> TestDriver.of(BINARY, First::new).upgrade(Counted::new))
                .hasMessageContainingAll("byOwner", "convertedTo");
        assertThatThrownBy(() -> (isOnHosts ? upgrade.onHosts() : upgrade).run(1))
                .hasMessageContainingAll("release 2", "byOwner", "convertedTo");
    }

    @Test
    void aSimulationGivesThatAdviceToo() {
        try (Simulation simulation = new Simulation(1, SimulationOptions.of(1).stateMachine(First::new))) {
            simulation.await(simulation.client(simulation.leader().id()).propose(RESERVATIONS.apply(0)));
            var node = simulation.node(1);
            node.takeSnapshot();
            simulation.advance(Duration.ofSeconds(1));
            node.stop();

            assertThatThrownBy(() -> node.start(node.options().stateMachine(Counted::new)))
                    .hasMessageContainingAll("byOwner", "convertedTo");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDifferenceIsPrintedDecoded(boolean isBinary) {
        Protocol<Request, Long, Reply> protocol = isBinary ? BINARY : JSON;
        RollingUpgrade upgrade = RollingUpgrade.from(
                        () -> new First(protocol), _ -> protocol.encodeCommand(new Reserve("ann")))
                .to(() -> new First(protocol) {
                    @Override
                    protected Reply apply(Request request, Command entry) {
                        return super.apply(new Reserve("bob"), entry);
                    }
                });

        assertThatThrownBy(() -> upgrade.run(1))
                .hasMessageContainingAll("Reserve[owner=ann]", "returns Owned[owner=ann", "returns Owned[owner=bob")
                .hasMessageNotContaining("\\x");
    }

    private static Workload<Long, Reply> customers() {
        return Workload.of(
                        BINARY,
                        (n, earlier) -> earlier.any(Owned.class)
                                .filter(_ -> n % 2 == 0)
                                .<Request>map(Cancel::new)
                                .orElse(new Reserve("ann")))
                .withQueries((n, _) -> (long) n);
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void clientsUseEarlierResultsAndSendQueries(boolean isOnHosts) {
        RollingUpgrade upgrade = RollingUpgrade.from(First::new, customers()).to(() -> new First() {
            @Override
            public int highestVersion() {
                return 3;
            }
        });

        UpgradeReport report = (isOnHosts ? upgrade.onHosts() : upgrade).report(1);

        assertThat(report.transcript())
                .anyMatch(line -> line.matches("Cancel.*id=\\d{7,}.* at index \\d+ returns Cancelled.wasOpen=true."))
                .anyMatch(line -> line.matches("the query \\d+ at index \\d+ returns Open.count=[1-9].*"));
        assertThat(report.steps()).containsExactly(new UpgradeReport.Step(2, 0, 3, false));
        assertThat(report).hasToString("release 2: version 3 came into force");
    }

    @Test
    void aChangeThatOnlyARealIdReachesIsFound() {
        RollingUpgrade upgrade = RollingUpgrade.from(First::new, customers()).to(() -> new First() {
            @Override
            protected Reply apply(Request request, Command entry) {
                return request instanceof Cancel(Owned reservation)
                        ? new Cancelled(state.byOwner.replace(reservation, false) != null)
                        : super.apply(request, entry);
            }
        });

        assertThatThrownBy(() -> upgrade.run(1)).hasMessageContainingAll("the releases differ", "the command Cancel[");
    }

    @Test
    void aQueryThatTheNewReleaseBreaksIsFound() {
        RollingUpgrade upgrade = RollingUpgrade.from(First::new, customers()).to(() -> new First() {
            @Override
            protected Reply query(Long query) {
                if (query % 4 == 0) {
                    throw new IllegalStateException("no such shelf");
                }
                return super.query(query);
            }
        });

        assertThatThrownBy(() -> upgrade.run(1)).hasMessageContainingAll("release 2", "the query ", "no such shelf");
    }

    @Test
    void queriesThatAreAllRejectedFail() {
        var wrong = Workload.of((n, _) -> RESERVATIONS.apply(n)).withQueries((n, _) -> RESERVATIONS.apply(n));

        assertThatThrownBy(() ->
                        RollingUpgrade.from(First::new, wrong).to(First::new).run(1))
                .hasMessageContainingAll("no query was accepted", "cannot decode the query");
    }
}
