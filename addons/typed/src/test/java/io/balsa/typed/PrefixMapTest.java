package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.typed.internal.model.KeyComparator;
import io.balsa.typed.internal.model.Records;
import io.balsa.typed.internal.table.Shapes;
import io.balsa.typed.internal.table.Shapes.Keys;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Ranges over the leading components of a record key. */
class PrefixMapTest {
    record Owned(@Nullable String owner, long id, @Nullable String note) {}

    @ParameterizedTest
    @EnumSource(names = {"OWNED", "LONG_OWNED", "LEVEL", "PATH", "GENERIC", "CHANGED", "FLOATING"})
    void hasExactlyTheKeysThatStartWithTheComponents(Keys shape) throws Throwable {
        assertRanges(shape, 20); // a single leaf, whose keys are compared as objects
        assertRanges(shape, 600);
    }

    private static void assertRanges(Keys shape, int rows) throws Throwable {
        for (Table<Object, Integer> table : List.<Table<Object, Integer>>of(new Table<>(), Shapes.flatTable())) {
            IntStream.range(0, rows).forEach(number -> table.put(shape.of(number), number));
            List<Object> keys = List.copyOf(table.keySet());
            List<List<@Nullable Object>> components = new ArrayList<>();
            for (Object key : keys) {
                components.add(componentsOf(key));
            }
            for (int number = Math.max(0, rows - 30); number < rows + 30; number++) {
                List<@Nullable Object> all = componentsOf(shape.of(number));
                List<@Nullable Object> prefix = all.subList(0, 1 + number % all.size());
                List<Object> expected = IntStream.range(0, keys.size())
                        .filter(at -> startsWith(components.get(at), prefix))
                        .mapToObj(keys::get)
                        .toList();

                var view = table.prefixMap(
                        prefix.getFirst(), prefix.subList(1, prefix.size()).toArray());

                assertThat(List.copyOf(view.keySet())).isEqualTo(expected);
                assertThat(List.copyOf(view.descendingKeySet())).isEqualTo(expected.reversed());
                assertThat(view.isEmpty()).isEqualTo(expected.isEmpty());
                assertThat(keys.stream().filter(view::containsKey).toList()).isEqualTo(expected);
            }
        }
    }

    @Test
    void isALiveViewThatCanBeNarrowedAndWrittenTo() {
        Table<Owned, Long> table = new Table<>();
        NavigableMap<Owned, Long> ann = table.prefixMap("ann");
        for (String owner : Arrays.asList(null, "an", "ann", "ann\0", "anna")) {
            for (long id : new long[] {Long.MIN_VALUE, 5, Long.MAX_VALUE}) {
                table.put(new Owned(owner, id, null), id);
            }
        }

        assertThat(ann.values()).containsExactly(Long.MIN_VALUE, 5L, Long.MAX_VALUE);
        assertThat(ann.tailMap(new Owned("ann", 5, null), false).values()).containsExactly(Long.MAX_VALUE);
        assertThat(ann.floorKey(new Owned("bob", 0, null))).isEqualTo(new Owned("ann", Long.MAX_VALUE, null));
        assertThat(table.prefixMap("ann", 5).values()).containsExactly(5L);
        assertThat(table.prefixMap(null, 5L, null).values()).containsExactly(5L);
        assertThatThrownBy(() -> ann.put(new Owned("anna", 1, null), 1L)).hasMessageContaining("outside the range");
        ann.clear();
        assertThat(table).hasSize(12).doesNotContainKey(new Owned("ann", 5, null));
    }

    @Test
    void anIntegerIsConvertedAsForAnAssignment() {
        record Shelf(short aisle, int row, long id) {}
        for (Table<Shelf, Long> table : List.<Table<Shelf, Long>>of(new Table<>(), Shapes.flatTable())) {
            table.put(new Shelf((short) 0, 2, 3), 0L);
            table.put(new Shelf((short) 1, 2, 3), 1L);

            assertThat(table.prefixMap(1).values()).containsExactly(1L);
            assertThat(table.prefixMap(1, (short) 2, 3).containsKey(table.lastKey()))
                    .isTrue();
            assertThat(table.prefixMap((byte) 1, (byte) 2, (byte) 3).values()).containsExactly(1L);
            assertThatThrownBy(() -> table.prefixMap(65_537)).hasMessageContainingAll("65537", "Shelf.aisle", "short");
            assertThatThrownBy(() -> table.prefixMap(1L)).hasMessageContainingAll("a Long", "Shelf.aisle");
        }
    }

    @Test
    void aTypeVariableTakesWhatItsTypeWouldTake() {
        record Slot<A, B extends Comparable<B>>(@Nullable A shelf, B row, long id) {}
        for (int shelves : new int[] {3, 100}) {
            Table<Slot<Long, Short>, Long> table = new Table<>();
            NavigableMap<Slot<Long, Short>, Long> early = table.prefixMap(1, 7);
            table.put(new Slot<>(null, (short) 7, 0), -1L);
            for (long shelf = 0; shelf < shelves; shelf++) {
                table.put(new Slot<>(shelf, (short) 7, 0), shelf);
            }

            assertThat(table.prefixMap(1).values()).containsExactly(1L);
            assertThat(table.prefixMap(1L, (short) 7, 0).values()).containsExactly(1L);
            assertThat(table.prefixMap(null).values()).containsExactly(-1L);
            assertThat(early.descendingMap().values()).containsExactly(1L);
            assertThat(early.get(new Slot<>(1L, (short) 7, 0))).isOne();
            assertThatThrownBy(() -> table.prefixMap("1"))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContainingAll("a String", "Slot.shelf", "Long");
            assertThatThrownBy(() -> table.prefixMap(1, 7L)).hasMessageContainingAll("a Long", "Slot.row", "Short");
            assertThatThrownBy(() -> table.prefixMap(1, 65_543)).hasMessageContainingAll("65543", "Slot.row", "short");
        }
    }

    /** Their bytes are all zeros or all ones, like those that stand for the rest of a key before and after a prefix. */
    @Test
    void extremeComponentsStayWithinTheirPrefixInATreeOfThreeLevels() {
        record Triple(long first, long second, long third) {}
        long[] extremes = {Long.MIN_VALUE, -1, 0, Long.MAX_VALUE};
        Table<Triple, Long> table = new Table<>();
        for (long first : extremes) {
            for (long second : extremes) {
                LongStream.concat(LongStream.range(0, 2_200), LongStream.of(Long.MIN_VALUE, Long.MAX_VALUE))
                        .sorted()
                        .forEach(third -> table.put(new Triple(first, second, third), third));
            }
        }

        for (long first : extremes) {
            assertThat(table.prefixMap(first).lastKey()).isEqualTo(new Triple(first, Long.MAX_VALUE, Long.MAX_VALUE));
            for (long second : extremes) {
                NavigableMap<Triple, Long> view = table.prefixMap(first, second);
                assertThat(List.of(view.size(), view.descendingMap().size())).containsOnly(2_202);
                assertThat(view.pollFirstEntry().getKey()).isEqualTo(new Triple(first, second, Long.MIN_VALUE));
                assertThat(view.pollLastEntry().getKey()).isEqualTo(new Triple(first, second, Long.MAX_VALUE));
                assertThat(table.prefixMap(first, second, Long.MAX_VALUE).lastEntry())
                        .isNull();
                assertThat(table.prefixMap(first, second, Long.MIN_VALUE).firstEntry())
                        .isNull();
            }
        }
    }

    @Test
    void aViewDoesNotFollowChangesOfTheCallersArray() {
        Table<Owned, Long> table = new Table<>(Map.of(new Owned("ann", 1, "x"), 1L, new Owned("ann", 2, "x"), 2L));
        Object[] more = {1};
        NavigableMap<Owned, Long> view = table.prefixMap("ann", more);

        assertThat(more).containsExactly(1);
        more[0] = 2L;
        assertThat(view.values()).containsExactly(1L);
    }

    @Test
    void wrongComponentsAreRefusedByName() {
        Table<Owned, Long> table = new Table<>(Map.of(new Owned("ann", 1, "x"), 1L));

        assertThatThrownBy(() -> table.prefixMap(1L)).hasMessageContainingAll("a Long", "Owned.owner", "String");
        assertThatThrownBy(() -> table.prefixMap("ann", (Object[]) null)).hasMessageContainingAll("null", "Owned.id");
        assertThatThrownBy(() -> table.prefixMap("ann", 1, "x", 2)).hasMessageContaining("has only 3");
        assertThatThrownBy(() -> new Table<>(Map.of(1L, 1L)).prefixMap(1L)).hasMessageContaining("use subMap");
    }

    private static boolean startsWith(List<@Nullable Object> key, List<@Nullable Object> prefix) {
        return IntStream.range(0, prefix.size())
                .allMatch(i -> KeyComparator.compareNullable(key.get(i), prefix.get(i)) == 0);
    }

    private static List<@Nullable Object> componentsOf(Object key) throws Throwable {
        List<@Nullable Object> components = new ArrayList<>();
        for (RecordComponent component : key.getClass().getRecordComponents()) {
            components.add(Records.getterOf(component).invoke(key));
        }
        return components;
    }
}
