package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.balsa.typed.internal.table.Shapes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** What code for a {@code TreeMap} may rely on, beyond the contract of {@code NavigableMap}. */
class TableAsTreeMapTest {
    @Test
    void aKeptEntryShowsLaterWritesToItsRow() {
        List<Consumer<NavigableMap<Long, Long>>> writes = List.of(
                map -> map.merge(1L, 5L, Long::sum),
                map -> map.put(1L, 7L),
                map -> map.compute(1L, (_, _) -> 8L),
                map -> map.replaceAll((_, value) -> -value),
                map -> map.descendingMap().replace(1L, 9L),
                map -> map.entrySet().iterator().next().setValue(3L),
                map -> {
                    for (long key = 500; key > 0; key--) {
                        map.put(key, -key);
                    }
                });
        for (Consumer<NavigableMap<Long, Long>> write : writes) {
            assertAsTreeMap(map -> {
                Map.Entry<Long, Long> kept = map.entrySet().iterator().next();
                Map.Entry<Long, Long> replaced = map.entrySet().iterator().next();
                Map.Entry<Long, Long> fixed = map.firstEntry();
                write.accept(map);
                return List.of(
                        kept.toString(),
                        kept.getValue(),
                        kept.hashCode(),
                        kept.equals(map.firstEntry()),
                        replaced.setValue(0L),
                        kept.getValue(),
                        fixed.getValue());
            });
        }
    }

    @Test
    void theEntryOfARemovedRowKeepsItsValue() {
        assertAsTreeMap(map -> {
            Iterator<Map.Entry<Long, Long>> rows = map.entrySet().iterator();
            Map.Entry<Long, Long> kept = rows.next();
            rows.remove();
            return List.of(kept.getValue(), kept.setValue(4L), kept.getValue(), map.containsKey(1L));
        });
    }

    @Test
    void aCopyThatWouldLoseItsOrderIsRefused() {
        NavigableMap<String, Long> caseless = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        caseless.putAll(Map.of("a", 1L, "B", 2L));
        List<NavigableMap<String, Long>> maps = List.of(
                caseless,
                new Table<>(Map.of("a", 1L, "b", 2L)).descendingMap(),
                new Table<String, Long>().descendingMap(),
                new TreeMap<>(Map.of("a", 1L)).descendingMap());

        for (NavigableMap<String, Long> map : maps) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> new Table<>(map))
                    .withMessageContainingAll("ascending", "putAll");
            // As for a TreeMap, the declared type says whether the order matters.
            Map<String, Long> rows = map;
            assertThat(List.copyOf(new Table<>(rows).keySet())).isEqualTo(List.copyOf(new TreeMap<>(rows).keySet()));
        }
    }

    @Test
    void aSortedMapInTheOrderOfATableIsCopied() {
        Table<Long, Long> table = new Table<>(Map.of(1L, 10L, 2L, 20L));
        NavigableMap<Long, Long> compared = new TreeMap<>(Comparator.comparingLong(Long::longValue));
        compared.putAll(table);

        for (NavigableMap<Long, Long> map :
                List.of(table, table.descendingMap().descendingMap(), new TreeMap<>(table), compared)) {
            assertThat(new Table<>(map)).containsExactlyEntriesOf(map);
        }
    }

    private static void assertAsTreeMap(Function<NavigableMap<Long, Long>, List<?>> steps) {
        List<List<?>> results = new ArrayList<>();
        for (NavigableMap<Long, Long> map :
                List.<NavigableMap<Long, Long>>of(new TreeMap<>(), new Table<>(), Shapes.flatTable())) {
            map.putAll(Map.of(1L, 10L, 2L, 20L));
            results.add(steps.apply(map));
        }
        assertThat(results).containsOnly(results.getFirst());
    }
}
