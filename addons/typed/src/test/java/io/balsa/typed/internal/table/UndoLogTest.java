package io.balsa.typed.internal.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.balsa.typed.Table;
import io.balsa.typed.internal.table.Shapes.Account;
import io.balsa.typed.internal.table.Shapes.Keys;
import io.balsa.typed.internal.table.Shapes.Owned;
import io.balsa.typed.internal.table.Shapes.Rows;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.ConcurrentModificationException;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares each rollback with a copy of the rows, for every way to write to a table or its views. */
@SuppressWarnings("NullAway") // rows may be null
class UndoLogTest {
    private final UndoLog log = UndoLog.ofThread(null);

    /** The arguments of one write. The key may be outside the view, which then refuses it. */
    private record Step(
            NavigableMap<Object, Object> view,
            Object key,
            Object value,
            Table<Object, Object> other,
            SplittableRandom random) {
        boolean rarely(@Nullable Object unused) {
            return random.nextInt(8) == 0;
        }

        List<Object> some(Iterable<?> items, boolean isMost) {
            List<Object> some = new ArrayList<>();
            items.forEach(item -> some.addAll(rarely(item) == isMost ? List.of() : Collections.singletonList(item)));
            return some;
        }

        void removeSome(Iterator<?> items) {
            while (items.hasNext()) {
                if (rarely(items.next())) {
                    items.remove();
                }
            }
        }

        Object fail() {
            throw new IllegalArgumentException("in a function");
        }
    }

    @SuppressWarnings("ImmutableEnumChecker")
    private enum Write {
        PUT(s -> s.view.put(s.key, s.value)),
        PUT_IF_ABSENT(s -> s.view.putIfAbsent(s.key, s.value)),
        PUT_ALL(s -> s.view.putAll(Collections.singletonMap(s.key, s.value))),
        PUT_TABLE(s -> s.view.putAll(s.other)),
        REPLACE(s -> s.view.replace(s.key, s.value)),
        REPLACE_EQUAL(s -> s.view.replace(s.key, s.view.get(s.key), s.value)),
        REPLACE_ALL(s -> s.view.replaceAll((key, old) -> s.rarely(key) ? s.value : old)),
        REPLACE_UNTIL_FAILURE(s -> s.view.replaceAll((key, _) -> s.rarely(key) ? s.fail() : s.value)),
        COMPUTE(s -> s.view.compute(s.key, (key, _) -> s.rarely(key) ? null : s.value)),
        COMPUTE_NESTED(s ->
                s.view.computeIfPresent(s.key, (key, _) -> s.view.put(key, s.value) == null ? "" : "outer")),
        COMPUTE_IF_ABSENT(s -> s.view.computeIfAbsent(s.key, _ -> s.value)),
        COMPUTE_IF_PRESENT(s -> s.view.computeIfPresent(s.key, (key, _) -> s.rarely(key) ? null : s.value)),
        PATCH(s -> s.view.computeIfPresent(
                s.key,
                (_, old) -> old instanceof Shapes.Named row ? new Shapes.Named(row.owner(), ~row.balance()) : "")),
        MERGE(s -> s.view.merge(s.key, new Account(1, 1), (old, _) -> s.rarely(old) ? null : s.value)),
        REMOVE(s -> s.view.remove(s.key)),
        REMOVE_EQUAL(s -> s.view.remove(s.key, s.view.get(s.key))),
        POLL_FIRST(s -> s.view.pollFirstEntry()),
        POLL_LAST(s -> s.view.pollLastEntry()),
        CLEAR(s -> s.view.clear()),
        CLEAR_AND_SHARE(s -> {
            s.view.clear();
            s.view.putAll(s.other);
        }),
        KEY_REMOVE(s -> s.view.keySet().remove(s.key)),
        KEY_POLL_FIRST(s -> s.view.navigableKeySet().pollFirst()),
        KEY_POLL_LAST(s -> s.view.descendingKeySet().pollLast()),
        KEY_REMOVE_IF(s -> s.view.keySet().removeIf(s::rarely)),
        KEY_REMOVE_ALL(s -> s.view.keySet().removeAll(s.some(s.view.keySet(), false))),
        KEY_RETAIN_ALL(s -> s.view.keySet().retainAll(Set.copyOf(s.some(s.view.keySet(), true)))),
        KEY_ITERATOR(s -> s.removeSome(s.view.navigableKeySet().descendingIterator())),
        KEY_CLEAR(s -> s.view.navigableKeySet().headSet(s.key, true).clear()),
        VALUE_REMOVE(s -> s.view.values().remove(s.view.get(s.key))),
        VALUE_REMOVE_IF(s -> s.view.values().removeIf(s::rarely)),
        VALUE_REMOVE_ALL(s -> s.view.values().removeAll(Collections.singleton(s.view.get(s.key)))),
        VALUE_RETAIN_ALL(s -> s.view.values().retainAll(new HashSet<>(s.some(s.view.values(), true)))),
        VALUE_ITERATOR(s -> s.removeSome(s.view.values().iterator())),
        VALUE_CLEAR(s -> s.view.values().clear()),
        ENTRY_SET_VALUE(s -> s.view.entrySet().stream().filter(s::rarely).forEach(row -> row.setValue(s.value))),
        ENTRY_REMOVE(s -> s.view.entrySet().remove(s.view.ceilingEntry(s.key))),
        ENTRY_REMOVE_IF(s -> s.view.entrySet().removeIf(s::rarely)),
        ENTRY_REMOVE_ALL(s -> s.view.entrySet().removeAll(s.some(s.view.entrySet(), false))),
        ENTRY_RETAIN_ALL(s -> s.view.entrySet().retainAll(Set.copyOf(s.some(s.view.entrySet(), true)))),
        ENTRY_ITERATOR(s -> s.removeSome(s.view.entrySet().iterator())),
        ENTRY_CLEAR(s -> s.view.entrySet().clear()),
        SEQUENCED_REMOVE(s -> s.removeSome(s.view.sequencedValues().reversed().iterator()));

        final Consumer<Step> action;

        Write(Consumer<Step> action) {
            this.action = action;
        }
    }

    @AfterEach
    void endTransaction() {
        log.end();
        log.forgetTables();
    }

    static Stream<Arguments> shapes() {
        return Arrays.stream(Keys.values())
                .flatMap(keys -> Arrays.stream(Rows.values()).map(rows -> Arguments.of(keys, rows)));
    }

    @ParameterizedTest
    @EnumSource
    void aRollbackRestoresEveryRow(Keys keys) {
        new Run(keys, Rows.values()[keys.ordinal() % 3], keys.ordinal(), 150).check(20);
    }

    @ParameterizedTest
    @MethodSource("shapes")
    @Tag("thorough")
    void aRollbackRestoresEveryRowWithMoreSeeds(Keys keys, Rows rows) {
        new Run(keys, rows, 100, 3).check(100);
        new Run(keys, rows, 101, 3).check(100);
        new Run(keys, rows, 102, 400).check(30);
        new Run(keys, rows, 103, 400).check(30);
    }

    @Test
    void everyWayToWriteIsRolledBackAlone() {
        Run run = new Run(Keys.OWNED, Rows.NAMED, 0, 60);
        Set<Write> idle = EnumSet.allOf(Write.class);
        for (Write write : Write.values()) {
            for (int attempt = 0; attempt < 200 && idle.contains(write); attempt++) {
                if (run.transaction(List.of(write), true)) {
                    idle.remove(write);
                }
            }
        }
        assertThat(idle).as("writes that never changed a row").isEmpty();
    }

    private final class Run {
        private final Keys shape;
        private final Rows rows;
        private final int keys;
        private final SplittableRandom random;
        private final List<Table<Object, Object>> tables = List.of(new Table<>(), new Table<>());
        private final List<Runnable> checksOfCopies = new ArrayList<>();

        Run(Keys shape, Rows rows, int seed, int keys) {
            this.shape = shape;
            this.rows = rows;
            this.keys = keys;
            random = new SplittableRandom(seed);
            tables.forEach(table -> Tables.treeOf(table).smallSize = seed % 2 == 0 ? 0 : keys / 2);
            fill();
        }

        private void fill() {
            for (Table<Object, Object> table : tables) {
                IntStream.range(0, keys).forEach(_ -> table.put(key(), rows.next(random)));
            }
        }

        private Object key() {
            return shape.of(random.nextInt(keys));
        }

        void check(int transactions) {
            for (int left = transactions; left > 0; left--) {
                List<Write> writes = random.ints(1 + random.nextInt(8), 0, Write.values().length)
                        .mapToObj(number -> Write.values()[number])
                        .toList();
                transaction(writes, random.nextInt(4) != 0);
                if (random.nextInt(6) == 0) {
                    fill();
                }
            }
            checksOfCopies.forEach(Runnable::run);
        }

        /** @return whether it changed a row */
        boolean transaction(List<Write> writes, boolean fails) {
            List<Object> before = content();
            log.begin();
            writes.forEach(this::write);
            List<Object> written = content();
            if (fails) {
                assertThat(log.rollBack()).isTrue();
            }
            log.end();
            assertThat(content()).as("after %s", writes).isEqualTo(fails ? before : written);
            tables.forEach(UndoLogTest::assertConsistent);
            return !written.equals(before);
        }

        private List<Object> content() {
            return tables.stream().<Object>map(UndoLogTest::rowsOf).toList();
        }

        private void write(Write write) {
            int number = random.nextInt(2);
            Table<Object, Object> table = tables.get(number);
            if (random.nextInt(10) == 0) {
                Table<Object, Object> copy = new Table<>(table);
                List<?> expected = rowsOf(table);
                checksOfCopies.add(() -> assertThat(rowsOf(copy)).isEqualTo(expected));
            }
            try {
                write.action.accept(new Step(viewOf(table), key(), rows.next(random), tables.get(1 - number), random));
            } catch (IllegalArgumentException refused) {
                // The command may catch it, and go on.
            }
        }

        private NavigableMap<Object, Object> viewOf(Table<Object, Object> table) {
            return switch (random.nextInt(9)) {
                case 0 -> table.descendingMap();
                case 1 -> table.headMap(key(), random.nextBoolean());
                case 2 -> table.tailMap(key(), random.nextBoolean()).reversed();
                case 3 -> table.subMap(key(), true, key(), false);
                case 4 -> key() instanceof Owned owned ? table.prefixMap(owned.owner()) : table;
                default -> table;
            };
        }
    }

    /** The keys are compared by {@code equals}, which tells the scales of a decimal apart. */
    private static List<?> rowsOf(Map<?, ?> table) {
        return table.entrySet().stream()
                .map(row -> Arrays.asList(row.getKey(), row.getValue()))
                .toList();
    }

    private static void assertConsistent(Table<?, ?> table) {
        long hash = 0;
        int size = 0;
        for (Map.Entry<?, ?> row : table.entrySet()) {
            hash += Tables.hashOfRow(row.getKey(), row.getValue());
            size += table.containsKey(row.getKey()) ? 1 : 0;
        }
        assertThat(List.of(Tables.hashOf(table), table.size())).isEqualTo(List.of(hash, size));
    }

    /** The snapshot reads the leaves that the table changes in place. */
    @ParameterizedTest
    @EnumSource(names = {"DENSE", "NAME"})
    void aSweepIsRolledBackOrKeptBesideASnapshotAndTheLogStaysShort(Keys keys) {
        Table<Object, Object> table = new Table<>();
        IntStream.range(0, 3 * Tree.SMALL_SIZE).forEach(number -> table.put(keys.of(number), new Account(number, 0)));
        for (boolean fails : new boolean[] {true, false, true}) {
            List<?> before = rowsOf(table);
            long hash = Tables.hashOf(table);
            try (Loan loan = new Loan(true)) {
                Object snapshot = Tables.copyOf(table, loan);
                log.begin();
                table.replaceAll((_, row) -> new Account(((Account) row).balance() + 1, 1));
                table.values().removeIf(row -> ((Account) row).balance() % 7 == 0);
                IntStream.range(0, 500).forEach(number -> table.put(keys.of(-number), new Account(3, 3)));
                assertThat(log.records).isLessThan(Tree.SMALL_SIZE + 9);
                List<?> written = rowsOf(table);
                if (fails) {
                    log.rollBack();
                }
                log.end();

                assertThat(rowsOf(table).equals(fails ? before : written)).isTrue();
                table.replaceAll((_, row) -> new Account(((Account) row).balance() + 1, 2));
                assertConsistent(table);
                assertThat(TreeTest.sumOfPages(snapshot)).isEqualTo(hash);
            }
        }
    }

    /** Only one replica may be the first to use that class there. */
    @Test
    void aTableThatWasMadeInTheTransactionKeepsItsRows() {
        log.begin();
        Table<String, Long> constant = new Table<>(Map.of("a", 1L));
        constant.put("b", 2L);
        log.rollBack();
        log.end();

        log.begin();
        constant.remove("a");
        log.rollBack();

        assertThat(constant).isEqualTo(Map.of("a", 1L, "b", 2L));
    }

    @Test
    void aTableFollowsTheThreadThatWritesIt() throws InterruptedException {
        Table<Long, Long> table = new Table<>(Map.of(1L, 1L));
        Table<Long, Long> unrelated = new Table<>(Map.of(1L, 1L));
        log.begin();
        table.put(2L, 2L);
        log.end();

        log.begin();
        Thread.startVirtualThread(() -> {
                    unrelated.put(3L, 3L);
                    UndoLog own = UndoLog.ofThread(log);
                    own.begin();
                    table.clear();
                    own.rollBack();
                })
                .join();
        table.put(4L, 4L);
        log.rollBack();

        assertThat(table).containsOnlyKeys(1L, 2L);
        assertThat(unrelated).containsOnlyKeys(1L, 3L);
    }

    @Test
    void anIteratorOfTheFailedCommandFailsFast() {
        Table<Long, Long> table = new Table<>(Map.of(1L, 1L, 2L, 2L));
        log.begin();
        table.put(1L, 5L);
        Iterator<Long> keys = table.keySet().iterator();
        log.rollBack();

        assertThatThrownBy(keys::next).isInstanceOf(ConcurrentModificationException.class);
    }

    @ParameterizedTest
    @EnumSource(names = {"DENSE", "ID"})
    void aTransactionAllocatesNothing(Keys shape) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        Map<Boolean, Long> least = new HashMap<>();
        List<Table<Object, Object>> tables = List.of(new Table<>(), Shapes.flatTable());
        Object[] keys = IntStream.range(0, 200).mapToObj(shape::of).toArray();
        Object[] rows =
                LongStream.range(0, 200).mapToObj(n -> new Account(n, 0)).toArray();
        for (int round = 0; round < 10; round++) {
            boolean isTransaction = round % 2 == 1;
            long before = threads.getCurrentThreadAllocatedBytes();
            for (int i = 0; i < keys.length; i++) {
                if (isTransaction) {
                    log.begin();
                }
                tables.getFirst().put(keys[i], rows[i]);
                tables.getLast().put(keys[i], rows[i]);
                log.end();
            }
            least.merge(isTransaction, threads.getCurrentThreadAllocatedBytes() - before, Math::min);
        }
        assertThat(least.get(true)).isLessThanOrEqualTo(least.get(false));
    }
}
