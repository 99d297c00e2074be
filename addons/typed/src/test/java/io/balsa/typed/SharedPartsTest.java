package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.Command;
import io.balsa.api.StateSnapshot;
import io.balsa.simulator.TestDriver;
import io.balsa.typed.Scripted.Format;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The test driver and the verification of a snapshot report a mutable object that a restore would turn into two. */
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

    record Lists(TreeMap<Long, List<Long>> byId, TreeMap<String, List<Long>> byOwner) {
        static Lists of(List<Long> shared) {
            return new Lists(new TreeMap<>(Map.of(1L, shared)), new TreeMap<>(Map.of("ann", shared)));
        }
    }

    record WithTable(Table<Long, Long> rows, Lists lists) {}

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

    /** With and without a table, because a state with tables is written from a copy, which has no shared parts. */
    @ParameterizedTest
    @EnumSource
    void aSnapshotWithASharedListFailsItsVerification(Format format) {
        List<Long> list = new ArrayList<>();
        var plain = new Scripted<>(format, Lists.class, Lists.of(List.of()));
        var withTable = new Scripted<>(format, WithTable.class, new WithTable(new Table<>(), Lists.of(List.of())));
        var copied = new Scripted<>(format, Lists.class, Lists.of(List.of())).copying(_ -> Lists.of(List.of()));
        plain.state = Lists.of(list);
        withTable.state = new WithTable(new Table<>(), Lists.of(list));
        copied.state = Lists.of(list);

        assertThat(List.of(plain, withTable, copied))
                .allSatisfy(machine -> assertThatThrownBy(() -> verify(machine))
                        .hasMessageContainingAll("would not restore", "twice", "byId[]", "byOwner[]", "by a key"));
    }

    @ParameterizedTest
    @EnumSource
    void aSnapshotWithASharedImmutableListIsVerified(Format format) {
        var machine = new Scripted<>(format, Lists.class, Lists.of(List.of(1L)));

        assertThatNoException().isThrownBy(() -> verify(machine));
    }

    private static void verify(Scripted<?> machine) throws IOException {
        try (StateSnapshot snapshot = machine.snapshot()) {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            snapshot.writeTo(bytes);
            Objects.requireNonNull(snapshot.verifier()).verify(new ByteArrayInputStream(bytes.toByteArray()));
        }
    }
}
