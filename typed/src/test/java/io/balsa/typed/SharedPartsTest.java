package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.Command;
import io.balsa.simulator.TestDriver;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The test driver reports a mutable object that a restore would turn into two. */
class SharedPartsTest {
    private static final Protocol<Long, Long, Long> PROTOCOL = Protocol.binary(Long.class, Long.class, Long.class);

    sealed interface Entry {}

    record Order(List<Long> items) implements Entry {}

    record Counts(Optional<long[]> values) implements Entry {}

    record Rows(Table<Long, Long> table) implements Entry {}

    record Shop(TreeMap<Long, Entry> byId, List<Entry> recent) {
        Shop() {
            this(new TreeMap<>(), new ArrayList<>());
        }

        Shop keep(Entry first, Entry second) {
            byId.put(1L, first);
            recent.add(second);
            return this;
        }
    }

    private static final class Keeper extends TypedStateMachine<Long, Long, Long, Shop> {
        private final Consumer<Shop> change;

        Keeper(StateType<Shop> type, Consumer<Shop> change) {
            super(PROTOCOL, type, new Shop());
            this.change = change;
        }

        @Override
        protected Long apply(Long command, Command entry) {
            change.accept(state);
            return command;
        }

        @Override
        protected Long query(Long query) {
            return query;
        }
    }

    private static TestDriver<Long, Long, Long> after(Consumer<Shop> change) {
        var driver = TestDriver.of(PROTOCOL, () -> new Keeper(StateType.of(Shop.class), change));
        driver.submit(1L);
        return driver;
    }

    @Test
    void aRecordWithAMutableListInTwoCollectionsIsReportedWithBothPlaces() {
        Order order = new Order(new ArrayList<>());

        assertThatThrownBy(after(shop -> shop.keep(order, order))::restart)
                .isInstanceOf(AssertionError.class)
                .hasMessageContainingAll("twice", "ArrayList", "Shop.byId[].items", "Shop.recent[].items");
    }

    @Test
    void soAreArraysAndTables() {
        long[] values = {1};
        Rows rows = new Rows(new Table<>());

        assertThatThrownBy(
                        after(shop -> shop.keep(new Counts(Optional.of(values)), new Counts(Optional.of(values))))
                                ::restart)
                .hasMessageContainingAll("twice", "long[]");
        assertThatThrownBy(after(shop -> shop.keep(rows, rows))::restart).hasMessageContainingAll("twice", "table");
    }

    @Test
    void anUpgradeReportsWhatItsConversionShares() {
        Consumer<Shop> change = shop -> shop.keep(new Order(new ArrayList<>()), new Order(new ArrayList<>()));
        StateType<Shop> sharing = StateType.of(Shop.class)
                .convertedTo(Shop.class, old -> new Shop().keep(old.recent.getFirst(), old.recent.getFirst()));

        assertThatThrownBy(() -> after(change).upgrade(() -> new Keeper(sharing, change)))
                .hasMessageContaining("twice");
    }

    @Test
    void immutableObjectsMayBeSharedAndEqualOnesAreDistinct() {
        Order fixed = new Order(List.of(1L));
        Counts empty = new Counts(Optional.of(new long[0]));

        assertThatNoException().isThrownBy(() -> {
            after(shop -> shop.keep(fixed, fixed)).restart();
            after(shop -> shop.keep(empty, empty)).restart();
            after(shop -> shop.keep(new Order(new ArrayList<>()), new Order(new ArrayList<>())))
                    .restart();
        });
    }
}
