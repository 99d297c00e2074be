package io.balsa.typed.internal.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.typed.Table;
import io.balsa.typed.internal.model.KeyComparator;
import io.balsa.typed.internal.table.Shapes.Account;
import io.balsa.typed.internal.table.Shapes.Cents;
import io.balsa.typed.internal.table.Shapes.Keys;
import io.balsa.typed.internal.table.Shapes.Level;
import io.balsa.typed.internal.table.Shapes.Mixed;
import io.balsa.typed.internal.table.Shapes.Named;
import io.balsa.typed.internal.table.Shapes.Primitives;
import io.balsa.typed.internal.table.Shapes.Rows;
import io.balsa.typed.internal.table.Shapes.Side;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.ConcurrentModificationException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares tables of several levels with a {@code TreeMap}, and counts their pages. */
class TreeTest {
    static Stream<Arguments> shapes() {
        return Arrays.stream(Keys.values())
                .flatMap(keys -> Arrays.stream(Rows.values()).map(rows -> Arguments.of(keys, rows)));
    }

    @ParameterizedTest
    @MethodSource("shapes")
    void behavesLikeATreeMapWhileFrozenVersionsAreRead(Keys keys, Rows rows) {
        new Run(keys, rows, 0).check(250);
    }

    @Test
    void branchesAreSplitAndMerged() {
        splitAndMergeBranches(Keys.NAME);
    }

    @ParameterizedTest
    @EnumSource(names = {"DENSE", "SPARSE", "ID", "OWNED", "LONG_OWNED", "OWN"})
    @Tag("thorough")
    void splitAndMergeBranches(Keys shape) {
        Table<Object, Integer> table = Shapes.flatTable();
        TreeMap<Object, Integer> model = new TreeMap<>(KeyComparator.INSTANCE);
        int count = 0;
        for (; Tables.treeOf(table).root.isBottom || Tables.treeOf(table).root.size < 3; count++) {
            assertThat(table.put(shape.of(count), count)).isEqualTo(model.put(shape.of(count), count));
        }
        Table<Object, Integer> frozen = new Table<>(table);
        List<Integer> values = List.copyOf(model.values());

        List<Object> keys = List.copyOf(model.keySet());
        for (int i = 0; i < keys.size(); i++) {
            // First a range, so that one branch becomes small beside a large one.
            Object key = keys.get(i < keys.size() / 3 ? i : (int) (i * 7919L % keys.size()));
            assertThat(table.remove(key)).isEqualTo(model.remove(key));
        }
        assertThat(leavesOf(table).stream().mapToInt(Leaf::size).sum()).isEqualTo(model.size());
        assertThat(List.copyOf(table.entrySet())).isEqualTo(List.copyOf(model.entrySet()));
        assertThat(Tables.hashOf(table)).isEqualTo(sumOfRows(model));
        model.forEach((key, value) -> assertThat(table.remove(key)).isEqualTo(value));
        assertThat(List.copyOf(frozen.values())).isEqualTo(values);
    }

    @Test
    void consecutiveKeysAreFoundAtBothEndsOfTheNumbers() {
        for (long first : new long[] {Long.MIN_VALUE, -100, Long.MAX_VALUE - 299}) {
            Table<Long, Long> table = new Table<>();
            TreeMap<Long, Long> model = new TreeMap<>();
            LongStream.range(0, 300).forEach(i -> table.put(first + i, i));
            LongStream.range(0, 300).forEach(i -> model.put(first + i, i));

            for (long key : new long[] {Long.MIN_VALUE, first - 1, first, first + 63, first + 64, 0, Long.MAX_VALUE}) {
                assertThat(table.floorEntry(key)).isEqualTo(model.floorEntry(key));
                assertThat(table.get(key)).isEqualTo(model.get(key));
            }
        }
    }

    @ParameterizedTest
    @MethodSource("shapes")
    @Tag("thorough")
    void behavesLikeATreeMapWithMoreSeedsAndRows(Keys keys, Rows rows) {
        IntStream.range(3, 6).forEach(seed -> new Run(keys, rows, seed).check(10 * seed * seed));
        new Run(keys, rows, 8).check(rows == Rows.values()[keys.ordinal() % 3] ? 5_000 : 1_000);
    }

    private static final class Run {
        private final Keys shape;
        private final Rows rows;
        private final int seed;
        private final SplittableRandom random;
        private final TreeMap<Object, Object> model = new TreeMap<>(KeyComparator.INSTANCE);
        private Table<Object, Object> table = new Table<>();

        Run(Keys shape, Rows rows, int seed) {
            this.shape = shape;
            this.rows = rows;
            this.seed = seed;
            random = new SplittableRandom(seed);
        }

        void check(int keys) {
            List<Runnable> checks = new ArrayList<>();
            List<CompletableFuture<Void>> readers = new ArrayList<>();
            for (int removalPercent : new int[] {0, 10, 90, 100, 30}) {
                Tables.treeOf(table).smallSize = seed % 2 == 0 ? 0 : keys / 4;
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
                compareRanges(keys);
                table = random.nextInt(3) == 0 ? built(table) : table;
            }
            readers.forEach(CompletableFuture::join);
            checks.forEach(Runnable::run);
            assertSame(table, model);
        }

        private Object key(int number) {
            return shape.of(number);
        }

        @SuppressWarnings("NullAway")
        private void step(Object key, boolean removes) {
            Object value = rows.next(random);
            switch (value == null ? 0 : random.nextInt(3)) {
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
                for (var each = view.entrySet().iterator(); each.hasNext() && seen.size() < 300; ) {
                    var row = each.next();
                    seen.add(Arrays.asList(row.getKey(), row.getValue()));
                    if (view.higherKey(row.getKey()) instanceof Object next) {
                        view.put(next, seen.size() % 5 == 0 ? "v".repeat(seen.size()) : new Account(seen.size(), 0));
                    }
                    if (seen.size() % 3 == 0) {
                        each.remove();
                    }
                }
                return seen;
            });
        }

        private void compareRanges(int keys) {
            for (int i = 0; i < 10; i++) {
                Object from = key(random.nextInt(keys));
                Object to = model.tailMap(from).keySet().stream()
                        .skip(random.nextInt(150))
                        .findFirst()
                        .orElse(from);
                boolean includesFrom = random.nextBoolean();
                boolean includesTo = random.nextBoolean();
                both(map -> {
                    var range = map.subMap(from, includesFrom, to, includesTo);
                    return List.of(range.size(), List.copyOf(range.keySet()), List.copyOf(range.descendingKeySet()));
                });
            }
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
            assertThat(leavesOf(actual).stream().mapToInt(Leaf::size).sum()).isEqualTo(expected.size());
            assertThat(actual).hasSameSizeAs(expected);
            assertThat(Tables.hashOf(actual))
                    .as("seed %d", seed)
                    .isEqualTo(Tables.hashOf(built(expected)))
                    .isEqualTo(sumOfRows(expected));
        }
    }

    @Test
    void ascendingKeysAndARestoreFillTheirPagesAndCanBeRemovedFromEitherEnd() {
        for (int size : new int[] {1, 64, 65, 32_768, 32_769, 32_833}) {
            for (Table<?, ?> table : List.of(numbers(size), built(numbers(size)))) {
                assertThat(leavesOf(table)).hasSize(Math.ceilDiv(size, Leaf.MAX_SIZE));
                Table<Object, Object> copy = new Table<>(table);
                for (long i = 0; i < size; i++) {
                    assertThat(copy.navigableKeySet().pollFirst()).isEqualTo(i);
                    assertThat(table.navigableKeySet().pollLast()).isEqualTo(size - 1 - i);
                }
            }
        }
    }

    @Test
    @Tag("thorough")
    void threeLevelsOfBranchesAreSplitAndMerged() {
        int size = Leaf.MAX_SIZE * Branch.MAX_SIZE * (Branch.MAX_SIZE + 2);
        Table<Long, Long> table = numbers(size);
        Table<Long, Long> frozen = new Table<>(table);
        assertThat(Tables.treeOf(table).root.branch(0).isBottom).isFalse();

        table.keySet().removeIf(key -> key % 1000 != 0);

        assertThat(List.copyOf(table.values()))
                .isEqualTo(LongStream.iterate(0, key -> key < size, key -> key + 1000)
                        .boxed()
                        .toList());
        assertThat(leavesOf(table)).hasSizeLessThan(table.size() / 8);
        assertThat(Tables.hashOf(table)).isEqualTo(sumOfRows(table));
        assertThat(LongStream.range(0, size).allMatch(key -> Objects.equals(frozen.get(key), key)))
                .isTrue();
    }

    @Test
    void onlyLongRowsOfALargeTableAreObjects() {
        Table<Object, Named> table = new Table<>();
        Named row = new Named("short", 1);
        Named longRow = new Named("long".repeat(64), 1);
        IntStream.range(0, Tree.SMALL_SIZE).forEach(number -> table.put(Keys.ID.of(number), row));
        IntStream.range(0, 100).forEach(number -> table.put(new UUID(7, number), longRow));
        assertThat(objectsOf(table)).contains(row);

        table.replaceAll((_, old) -> old);
        IntStream.range(100, 1000).forEach(number -> table.put(new UUID(7, number), row));
        table.replaceAll((_, old) -> old);

        assertThat(objectsOf(table)).hasSize(100).containsOnly(longRow);
    }

    @ParameterizedTest
    @EnumSource(names = {"SHORT", "TEXT", "ID", "INSTANT", "DURATION", "DATE_TIME", "OWNED"})
    void everydayKeysAndRowsNeedNoObjects(Keys keys) {
        Table<Object, Mixed> table = Shapes.flatTable();
        Mixed row = new Mixed(
                Side.SELL, BigDecimal.TEN, Instant.EPOCH, Optional.of("\u4e16"), new Named("a", 1), List.of(1L, "b"));

        IntStream.range(0, 300).forEach(number -> table.put(keys.of(number), row));

        assertThat(objectsOf(table)).isEmpty();
    }

    @Test
    void theLongestKeysAndRowsFitOneLeaf() {
        Table<Level, String> table = Shapes.flatTable();
        TreeMap<Level, String> model = new TreeMap<>(KeyComparator.INSTANCE);
        for (int i = 0; i < Leaf.MAX_SIZE; i++) {
            BigDecimal price = new BigDecimal((i % 9 + 1) + "7".repeat(248)).scaleByPowerOfTen(i);
            model.put(new Level(Side.values()[i % 3], price, true, (short) i), "r".repeat(254));
        }

        table.putAll(model);

        assertThat(objectsOf(table)).isEmpty();
        assertThat(List.copyOf(table.entrySet())).isEqualTo(List.copyOf(model.entrySet()));
    }

    @Test
    void aRowWithMoreClassesThanTagsStaysAnObject() {
        RowEncoder encoder = new RowEncoder(new Layout(Long.class, null), Forms.NONE);
        Forms full = Forms.NONE;
        for (int tag = Forms.FIRST_CLASS; tag <= Forms.MAX_TAG; tag++) {
            full = full.with(Long.class);
        }

        assertThat(encoder.newRow(new Key(1), "a", false, 0).object).isNull();
        assertThat(new RowEncoder(new Layout(Long.class, null), full).newRow(new Key(1), "a", false, 0).object)
                .isEqualTo("a");
    }

    @Test
    void aKeyOfAnotherClassIsRefused() {
        for (Keys keys : List.of(Keys.DENSE, Keys.NAME, Keys.OWNED, Keys.ENUM, Keys.OWN)) {
            Table<Object, Long> table = new Table<>(Map.of(keys.of(1), 1L));

            assertThatThrownBy(() -> table.put(1, 2L)).isInstanceOf(ClassCastException.class);
            assertThat(table).hasSize(1);
        }
    }

    @Test
    void removalsGiveMemoryBack() {
        Table<Long, Long> table = numbers(50_000);

        table.keySet().removeIf(key -> key % 100 != 0);
        assertThat(leavesOf(table)).hasSizeLessThanOrEqualTo(500 / Tree.MIN_LEAF_SIZE + 2);
        table.tailMap(1L).clear();
        assertThat(leavesOf(table)).singleElement().matches(leaf -> leaf.length < 512);
        assertThat(pagesOf(table)).hasSize(2);
    }

    @Test
    void aPageIsCopiedAtItsFirstWriteAfterAFreezeAndTheOldOneIsReleased() {
        Table<Long, Long> table = numbers(40_000);
        Set<Object> frozen = pagesOf(new Table<>(table));
        assertThat(pagesOf(table)).isEqualTo(frozen);

        table.put(1L, 0L);
        Set<Object> afterOne = pagesOf(table);
        table.put(2L, 0L);

        assertThat(pagesOf(table))
                .isEqualTo(afterOne)
                .hasSameSizeAs(frozen)
                .filteredOn(page -> !frozen.contains(page))
                .hasSize(3);
        table.replaceAll((key, _) -> -key);
        assertThat(pagesOf(table)).noneMatch(frozen::contains);
    }

    @Test
    void pagesChangeInPlaceAgainAfterALoan() {
        Table<Long, Long> table = numbers(40_000);
        Loan loan = new Loan(false);
        Object frozen = Tables.copyOf(table, loan);
        table.put(0L, -1L);
        assertThat(frozen).isEqualTo(numbers(40_000));
        loan.close();
        Set<Object> pages = pagesOf(table);

        table.replaceAll((_, value) -> value + 1);

        assertThat(pagesOf(table)).isEqualTo(pages);
        assertThat(Tables.hashOf(table)).isEqualTo(sumOfRows(table));
    }

    @Test
    @SuppressWarnings("unchecked")
    void theEndOfALoanChangesNoOtherCopy() {
        SplittableRandom random = new SplittableRandom(1);
        Table<Long, Long> table = numbers(40_000);
        List<Map.Entry<Loan, Runnable>> copies = new ArrayList<>();
        for (int i = 0; i < 150; i++) {
            int kind = random.nextInt(6);
            Loan loan = new Loan(kind > 2);
            Map<Long, Long> lent = kind == 0 ? table : (Map<Long, Long>) Tables.copyOf(table, loan);
            Map<Long, Long> copy = kind < 2 ? new Table<>(lent) : lent;
            long hash = Tables.hashOf(copy);
            copies.add(Map.entry(loan, () -> assertThat(sumOfPages(copy)).isEqualTo(hash)));
            if (kind < 2) {
                loan.close();
            }
            for (int write = 0; write < 300; write++) {
                table.compute(random.nextLong(50_000), (_, _) -> random.nextBoolean() ? null : random.nextLong());
                if (!copies.isEmpty() && random.nextInt(310) == 0) {
                    Map.Entry<Loan, Runnable> ended = copies.remove(random.nextInt(copies.size()));
                    ended.getValue().run();
                    ended.getKey().close();
                }
            }
        }
        copies.forEach(each -> each.getValue().run());
        assertThat(Tables.hashOf(table)).isEqualTo(sumOfRows(table));
    }

    @ParameterizedTest
    @EnumSource(names = {"DENSE", "ID", "LONG_TEXT"})
    void leavesChangeInPlaceWhileAnotherThreadScansThem(Keys keys) {
        SplittableRandom random = new SplittableRandom(1);
        Rows rows = keys == Keys.DENSE ? Rows.PACKED : Rows.NAMED;
        Table<Object, Object> table = Shapes.flatTable();
        int count = 0;
        while (table.size() < 2 * Tree.SMALL_SIZE) {
            table.compute(keys.of(count++), (_, _) -> rows.next(random));
        }
        for (int round = 0; round < 10 * Integer.getInteger("test.effort", 1); round++) {
            try (Loan loan = new Loan(true)) {
                Object copy = Tables.copyOf(table, loan);
                long hash = Tables.hashOf(table);
                CompletableFuture<Long> scanned = CompletableFuture.supplyAsync(() -> sumOfPages(copy));
                for (int write = 0; write < 1000; write++) {
                    table.compute(
                            keys.of(random.nextInt(count)),
                            (_, _) -> random.nextInt(4) == 0 ? null : rows.next(random));
                }
                assertThat(scanned.join()).isEqualTo(sumOfPages(copy)).isEqualTo(hash);
            }
        }
        assertThat(Tables.hashOf(table)).isEqualTo(sumOfRows(table));
    }

    @Test
    void aSnapshotThatIsOnlyScannedMakesATableCopyNoLeaf() {
        Table<Long, Long> table = numbers(40_000);
        List<byte[]> leaves = leavesOf(table);
        Object copy = Tables.copyOf(table, new Loan(true));

        table.replaceAll((_, value) -> value + 1);

        assertThat(new HashSet<>(leavesOf(table))).isEqualTo(new HashSet<>(leaves));
        assertThat(sumOfPages(copy)).isEqualTo(sumOfRows(numbers(40_000)));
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
            assertThat(Leaf.isPacked(leavesOf(table).getFirst())).isEqualTo(!(value instanceof Cents));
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

    static long sumOfPages(Object table) {
        long sum = 0;
        for (PageScan rows = new PageScan(table); rows.next(); ) {
            sum += Tables.hashOfRow(rows.key(), rows.value());
        }
        return sum;
    }

    private static List<Object> objectsOf(Table<?, ?> table) {
        List<Object> objects = new ArrayList<>();
        new Footprint(Integer.BYTES, (object, _) -> objects.add(object)).add(table);
        return objects;
    }

    private static List<byte[]> leavesOf(Table<?, ?> table) {
        return pagesOf(table).stream()
                .filter(byte[].class::isInstance)
                .map(byte[].class::cast)
                .toList();
    }

    /** Also checks that no leaf is empty, and that every branch but the root has a sibling for each child. */
    private static Set<Object> pagesOf(Table<?, ?> table) {
        List<Object> pages = new ArrayList<>(List.of(Tables.treeOf(table).root));
        for (int i = 0; i < pages.size(); i++) {
            if (pages.get(i) instanceof Branch branch) {
                assertThat(branch.size).isBetween(i == 0 ? 0 : 2, Branch.MAX_SIZE);
                IntStream.range(0, branch.size)
                        .forEach(at -> pages.add(branch.isBottom ? branch.leaf(at) : branch.branch(at)));
            } else {
                assertThat(Leaf.size((byte[]) pages.get(i))).isBetween(1, Leaf.MAX_SIZE);
            }
        }
        return new HashSet<>(pages);
    }
}
