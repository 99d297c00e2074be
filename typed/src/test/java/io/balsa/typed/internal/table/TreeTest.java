package io.balsa.typed.internal.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.typed.Table;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.ConcurrentModificationException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares tables of several levels with a {@code TreeMap}, and counts their pages. */
class TreeTest {
    record Account(long balance, int transfers) {}

    record Primitives(boolean flag, byte tiny, short small, char letter, float single, double real) {}

    record Cents(long amount) {
        Cents {
            amount *= 100;
        }
    }

    record Pair(int group, String name) implements Comparable<Pair> {
        @Override
        public int compareTo(Pair other) {
            return group == other.group ? name.compareTo(other.name) : Integer.compare(group, other.group);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void behavesLikeATreeMapWhileFrozenVersionsAreRead(int seed) {
        new Run(seed).check(9_000);
    }

    @Test
    @Tag("thorough")
    void behavesLikeATreeMapWithMoreSeedsAndRows() {
        IntStream.range(4, 40).forEach(seed -> new Run(seed).check(seed % 5 == 0 ? 40_000 : 10 * seed));
    }

    private static final class Run {
        private final int seed;
        private final SplittableRandom random;
        private final TreeMap<Object, Object> model = new TreeMap<>();
        private Table<Object, Object> table = new Table<>();

        Run(int seed) {
            this.seed = seed;
            random = new SplittableRandom(seed);
        }

        void check(int keys) {
            List<Runnable> checks = new ArrayList<>();
            List<CompletableFuture<Void>> readers = new ArrayList<>();
            for (int removalPercent : new int[] {0, 10, 90, 100, 30}) {
                for (int i = 0; i < keys; i++) {
                    step(
                            key(removalPercent == 100 ? i + 9 : random.nextInt(keys)),
                            random.nextInt(100) < removalPercent);
                }
                Table<Object, Object> frozen = new Table<>(table);
                TreeMap<Object, Object> expected = new TreeMap<>(model);
                checks.add(() -> assertSame(frozen, expected));
                readers.add(CompletableFuture.runAsync(checks.getLast()));
                editRange(key(random.nextInt(keys)));
                table = random.nextInt(3) == 0 ? built(table) : table;
            }
            readers.forEach(CompletableFuture::join);
            checks.forEach(Runnable::run);
            assertSame(table, model);
        }

        private Object key(int number) {
            return switch (seed % 4) {
                case 0 -> Long.valueOf(number % 7 == 0 ? number * 0x9E3779B97F4A7C15L : number);
                case 1 -> Integer.valueOf(number - 100);
                case 2 -> "k" + number;
                default -> new Pair(number % 50, "n" + number);
            };
        }

        private void step(Object key, boolean removes) {
            Object value = random.nextInt(200) == 0 ? "not packed" : new Account(random.nextLong(), random.nextInt());
            switch (random.nextInt(3)) {
                case 0 -> both(map -> removes ? map.remove(key) : map.put(key, value));
                case 1 -> both(map -> map.compute(key, (_, _) -> removes ? null : value));
                default ->
                    both(map -> removes
                            ? map.computeIfPresent(key, (_, _) -> null)
                            : map.merge(key, value, (_, next) -> next));
            }
            both(map -> Arrays.asList(
                    map.get(key), map.lowerKey(key), map.floorKey(key), map.ceilingKey(key), map.higherEntry(key)));
        }

        /** Each row is replaced ahead of the iterator, in a page that is still shared. */
        private void editRange(Object from) {
            boolean descends = random.nextBoolean();
            both(map -> {
                NavigableMap<Object, Object> view = (descends ? map.descendingMap() : map).tailMap(from, false);
                List<Object> seen = new ArrayList<>();
                for (var rows = view.entrySet().iterator(); rows.hasNext() && seen.size() < 300; ) {
                    var row = rows.next();
                    seen.add(Map.Entry.copyOf(row));
                    if (view.higherKey(row.getKey()) instanceof Object next) {
                        view.put(next, new Account(seen.size(), 0));
                    }
                    if (seen.size() % 3 == 0) {
                        rows.remove();
                    }
                }
                return seen;
            });
        }

        private void both(Function<NavigableMap<Object, Object>, @Nullable Object> operation) {
            Object actual = operation.apply(table);
            Object expected = operation.apply(model);
            if (!Objects.equals(actual, expected)) {
                throw new AssertionError("seed " + seed + ": " + actual + " instead of " + expected);
            }
        }

        private void assertSame(Table<Object, Object> actual, TreeMap<Object, Object> expected) {
            assertThat(List.copyOf(actual.entrySet())).as("seed %d", seed).isEqualTo(List.copyOf(expected.entrySet()));
            assertThat(actual).hasSameSizeAs(expected);
            assertThat(Tables.hashOf(actual))
                    .as("seed %d", seed)
                    .isEqualTo(Tables.hashOf(built(expected)))
                    .isEqualTo(sumOfRows(expected));
        }
    }

    @Test
    void ascendingKeysAndARestoreFillTheirPagesAndCanBeRemovedFromEitherEnd() {
        for (int size : new int[] {1, 64, 65, 4096, 4097, 4161}) {
            for (Table<?, ?> table : List.of(numbers(size), built(numbers(size)))) {
                assertThat(pagesOf(table)).filteredOn(page -> page.isLeaf).hasSize(Math.ceilDiv(size, Page.MAX_SIZE));
                Table<Object, Object> copy = new Table<>(table);
                for (long i = 0; i < size; i++) {
                    assertThat(copy.navigableKeySet().pollFirst()).isEqualTo(i);
                    assertThat(table.navigableKeySet().pollLast()).isEqualTo(size - 1 - i);
                }
            }
        }
    }

    @Test
    void removalsGiveMemoryBack() {
        Table<Long, Long> table = numbers(50_000);

        table.keySet().removeIf(key -> key % 100 != 0);
        assertThat(pagesOf(table)).hasSizeLessThanOrEqualTo(500 / Tree.MIN_SIZE + 2);
        table.tailMap(1L).clear();
        assertThat(pagesOf(table)).map(page -> page.capacity).containsExactly(Tree.FIRST_CAPACITY);
    }

    @Test
    void aPageIsCopiedAtItsFirstWriteAfterAFreezeAndTheOldOneIsReleased() {
        Table<Long, Long> table = numbers(10_000);
        Set<Page> frozen = pagesOf(new Table<>(table));
        assertThat(pagesOf(table)).isEqualTo(frozen);

        table.put(1L, 0L);
        Set<Page> afterOne = pagesOf(table);
        table.put(2L, 0L);

        assertThat(pagesOf(table))
                .isEqualTo(afterOne)
                .hasSameSizeAs(frozen)
                .filteredOn(page -> !frozen.contains(page))
                .hasSize(3);
        table.replaceAll((key, _) -> -key);
        assertThat(pagesOf(table)).doesNotContainAnyElementsOf(frozen);
    }

    @Test
    void primitivesArePackedUnlessTheConstructorWouldChangeThem() {
        for (Object value : List.of(
                new Primitives(true, (byte) -1, (short) -2, '\uffff', -0f, Double.NaN),
                true,
                'c',
                -1,
                0.1f,
                0.1,
                new Cents(3))) {
            Table<Long, Object> table = new Table<>(Map.of(1L, value));

            assertThat(table.get(1L)).isEqualTo(value);
            assertThat(Tables.treeOf(table).root.isPacked()).isEqualTo(!(value instanceof Cents));
            assertThat(Tables.hashOf(table)).isEqualTo(sumOfRows(table));
        }
    }

    @Test
    void swappedOrShiftedValuesChangeTheHash() {
        Set<Long> hashes = new HashSet<>();
        for (int i = 0; i < 10_000; i++) {
            hashes.add(
                    sumOfRows(Map.of(0L, new Account(i % 10, i / 10 % 10), 1L, new Account(i / 100 % 10, i / 1000))));
        }
        assertThat(hashes).hasSize(10_000);
    }

    @Test
    void aFunctionMayThrowReplaceValuesOrCopyTheTableButNotMoveRows() {
        Table<Long, Long> table = numbers(200);
        Table<Long, Long> copy = new Table<>();

        assertThatThrownBy(() -> table.merge(1L, Long.MAX_VALUE, Math::addExact))
                .isInstanceOf(ArithmeticException.class);
        assertThat(table).isEqualTo(numbers(200));
        table.compute(1L, (_, _) -> {
            copy.putAll(table);
            table.put(1L, 8L);
            return table.put(2L, 9L);
        });
        assertThatThrownBy(() -> table.compute(5L, (_, _) -> table.remove(4L)))
                .isInstanceOf(ConcurrentModificationException.class);

        assertThat(copy).isEqualTo(numbers(200));
        assertThat(table.headMap(6L).values()).containsExactly(0L, 2L, 9L, 3L, 5L);
        assertThat(Tables.hashOf(table)).isEqualTo(sumOfRows(table));
    }

    @Test
    void aDecimalKeyKeepsItsFirstScale() {
        Table<BigDecimal, Long> table = new Table<>(Map.of(new BigDecimal("1.0"), 1L, BigDecimal.TEN, 2L));

        table.put(new BigDecimal("1.00"), 3L);
        table.remove(new BigDecimal("1E+1"));

        assertThat(table).hasToString("{1.0=3}");
        assertThat(Tables.hashOf(table)).isEqualTo(sumOfRows(table));
    }

    @Test
    void aBuilderSortsRowsThatAreOutOfOrderAndRefusesDuplicates() {
        TableBuilder builder = new TableBuilder();
        LongStream.range(0, 300).map(i -> (i + 100) % 300).forEach(key -> builder.add(key, key));

        assertThatThrownBy(() -> builder.add(7L, 0L)).hasMessageContaining("twice");
        assertThat(builder.build()).isEqualTo(numbers(300));
    }

    private static Table<Long, Long> numbers(int size) {
        Table<Long, Long> table = new Table<>();
        LongStream.range(0, size).forEach(key -> table.put(key, key));
        return table;
    }

    private static Table<Object, Object> built(Map<?, ?> rows) {
        TableBuilder builder = new TableBuilder();
        rows.forEach(builder::add);
        return (Table<Object, Object>) builder.build();
    }

    private static long sumOfRows(Map<?, ?> rows) {
        return rows.entrySet().stream()
                .mapToLong(row -> Tables.hashOfRow(row.getKey(), row.getValue()))
                .sum();
    }

    private static Set<Page> pagesOf(Table<?, ?> table) {
        List<Page> pages = new ArrayList<>(List.of(Tables.treeOf(table).root));
        for (int i = 0; !pages.get(i).isLeaf; i++) {
            IntStream.range(0, pages.get(i).size).mapToObj(pages.get(i)::child).forEach(pages::add);
        }
        return Set.copyOf(pages);
    }
}
