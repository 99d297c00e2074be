package io.balsa.typed.internal.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.balsa.typed.Table;
import io.balsa.typed.internal.table.Shapes.Keys;
import io.balsa.typed.internal.table.Shapes.Rows;
import java.lang.management.ManagementFactory;
import java.lang.ref.WeakReference;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compares a table that gets hints with one that gets none, for every shape of key. */
class LookaheadTest {
    private static final int WINDOW = 16;

    private final Hints hints = new Hints();
    private final Table<Object, Object> table = Shapes.flatTable();

    @ParameterizedTest
    @EnumSource
    void aHintChangesNothing(Keys keys) {
        compare(keys, Rows.values()[keys.ordinal() % 3], 400, 40);
    }

    @ParameterizedTest
    @EnumSource(names = {"DENSE", "SPARSE", "ID", "NAME", "LONG_TEXT", "DECIMAL"})
    @Tag("thorough")
    void aHintChangesNothingInATableOfSeveralLevels(Keys keys) {
        compare(keys, Rows.PACKED, 70_000, 500);
        table.clear();
        compare(keys, Rows.NAMED, 70_000, 500);
    }

    private void compare(Keys shape, Rows rows, int size, int windows) {
        SplittableRandom random = new SplittableRandom(shape.ordinal());
        Table<Object, Object> plain = Shapes.flatTable();
        for (int i = 0; i < size; i++) {
            Object value = rows.next(random);
            table.compute(shape.of(i), (_, _) -> value);
            plain.compute(shape.of(i), (_, _) -> value);
        }
        for (int window = 0; window < windows; window++) {
            int[] numbers = random.ints(WINDOW, 0, size + size / 20).toArray();
            List<Object> keys = IntStream.of(numbers).mapToObj(shape::of).toList();
            announce(WINDOW, command -> switch (random.nextInt(6)) {
                case 0 -> List.of();
                case 1 -> List.of(shape.of(random.nextInt(2 * size)), keys.get(random.nextInt(WINDOW)));
                case 2 -> List.of(shape.of(numbers[command])); // equal, but not the same
                case 3 -> List.of(keys.get(command), keys.get(command), shape.of(0));
                default -> List.of(keys.get(command));
            });
            for (int command = 0; command < WINDOW; command++) {
                hints.select(command);
                Table<Object, Object> frozen = random.nextInt(8) == 0 ? new Table<>(table) : new Table<>();
                Object key = keys.get(command);
                Object before = frozen.get(key);
                Object value = random.nextInt(20) == 0 ? null : rows.next(random);
                assertThat(table.get(key)).isEqualTo(plain.get(key));
                assertThat(table.compute(key, (_, _) -> value)).isEqualTo(plain.compute(key, (_, _) -> value));
                assertThat(table.get(key)).isEqualTo(plain.get(key));
                assertThat(frozen.get(key)).isEqualTo(before);
                assertThat(Tables.hashOf(table)).isEqualTo(Tables.hashOf(plain));
            }
        }
        assertThat(List.copyOf(table.entrySet())).isEqualTo(List.copyOf(plain.entrySet()));
    }

    /** Commands that are never applied leave their hints behind, and a node discards its state to make room for a snapshot. */
    @Test
    void hintsDoNotKeepATableAlive() {
        WeakReference<Tree> tree = announcedTree();
        Awaitility.await().until(() -> {
            System.gc();
            return tree.refersTo(null);
        });
        hints.clear();
    }

    private WeakReference<Tree> announcedTree() {
        Table<Object, Object> discarded = Shapes.flatTable();
        IntStream.range(0, 400).forEach(number -> discarded.put((long) number, number));
        hints.begin();
        discarded.prefetch(7L);
        hints.end();
        assertThat(Tables.treeOf(discarded).lookahead).isNotNull();
        return new WeakReference<>(Tables.treeOf(discarded));
    }

    private interface Announcer {
        List<Object> keysOf(int command);
    }

    private void announce(int commands, Announcer announcer) {
        hints.clear();
        hints.begin();
        try {
            for (int command = 0; command < commands; command++) {
                hints.select(command);
                announcer.keysOf(command).forEach(table::prefetch);
            }
        } finally {
            hints.end();
        }
    }

    private void fill(Keys keys, int size) {
        IntStream.range(0, size).forEach(number -> table.put(keys.of(number), number));
    }

    private boolean hasPositions() {
        Tree tree = Tables.treeOf(table);
        return tree.lookahead != null && tree.lookahead.isValidFor(tree);
    }

    @ParameterizedTest
    @EnumSource(names = {"DENSE", "NAME"})
    void aLookupTakesItsPositionWithoutSearchingTheBranches(Keys keys) {
        fill(keys, 1000);
        Object key = keys.of(900);
        announce(1, _ -> List.of(key));
        Branch root = Tables.treeOf(table).root;
        // From now on a search ends in the first leaf.
        root.size = 1;

        assertThat(table.get(key)).isEqualTo(900);
        assertThat(table.get(keys.of(900))).isEqualTo(900);
        hints.clear();
        assertThat(table.get(key)).isNull();
    }

    @Test
    void positionsOutlastWritesAndCopiesButNoInsertionAndServeOneThread() {
        fill(Keys.NAME, 1000);
        announce(1, _ -> List.of(Keys.NAME.of(1)));

        Table<Object, Object> copy = new Table<>(table);
        table.put(Keys.NAME.of(1), "longer".repeat(30));
        assertThat(hasPositions()).isTrue();
        assertThat(copy.get(Keys.NAME.of(1))).isEqualTo(1);
        assertThat(CompletableFuture.supplyAsync(this::hasPositions, task -> new Thread(task).start())
                        .join())
                .isFalse();
        table.put("new", 0);
        assertThat(hasPositions()).isFalse();
    }

    @Test
    void aSmallTableAndACallOutsideTheHintsAreIgnored() {
        fill(Keys.DENSE, 1000);
        table.prefetch(1L);
        assertThat(hasPositions()).isFalse();

        Tables.treeOf(table).smallSize = Tree.SMALL_SIZE;
        announce(1, _ -> List.of(1L));
        assertThat(hasPositions()).isFalse();
    }

    @Test
    void aNewKeyKeepsItsOwnScaleAndNotThatOfTheHint() {
        table.put(BigDecimal.TEN, 1);
        announce(1, _ -> List.of(new BigDecimal("1.0")));

        table.put(new BigDecimal("1.00"), 2);

        assertThat(table).hasToString("{1.00=2, 10=1}");
    }

    @Test
    void keysAndTablesBeyondTheCapacityAreFoundTheUsualWay() {
        fill(Keys.NAME, 1000);
        List<Table<Object, Object>> tables =
                Stream.generate(Shapes::<Object, Object>flatTable).limit(40).toList();
        tables.forEach(each -> each.putAll(table));
        List<Object> keys = List.copyOf(table.keySet());

        announce(1, _ -> {
            tables.forEach(each -> keys.forEach(each::prefetch));
            return List.of();
        });

        tables.forEach(
                each -> assertThat(keys.stream().map(each::get).toList()).isEqualTo(List.copyOf(table.values())));
    }

    @Test
    void aHintCanWriteOnlyToATableThatItHasMade() {
        fill(Keys.DENSE, 100);
        Table<Object, Object> empty = new Table<>();
        Table<Object, Object> before = new Table<>(table);
        List<Runnable> writes = List.of(
                () -> table.put(1L, 5),
                () -> table.put(500L, 5),
                () -> table.remove(1L),
                () -> table.merge(1L, 5, (_, next) -> next),
                () -> table.headMap(5L).clear(),
                () -> table.values().removeIf(Objects::nonNull),
                () -> table.replaceAll((_, _) -> 5),
                table::pollLastEntry,
                table::clear,
                () -> empty.putAll(table));
        List<@Nullable Object> read = new ArrayList<>();

        announce(1, _ -> {
            writes.forEach(write -> assertThatThrownBy(write::run).hasMessageContaining("prefetch()"));
            read.add(new Table<>(Map.of(1L, "own")).get(1L));
            read.add(table.get(7L));
            return List.of();
        });

        assertThat(read).containsExactly("own", 7);
        assertThat(table).isEqualTo(before);
        assertThat(empty).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"DENSE", "SPARSE", "ID", "NAME"})
    void hintsAllocateNothing(Keys shape) {
        fill(shape, 1000);
        Object[] keys = IntStream.range(0, 64).mapToObj(shape::of).toArray();
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long least = Long.MAX_VALUE;
        for (int round = 0; round < 5; round++) {
            long before = threads.getCurrentThreadAllocatedBytes();
            hints.begin();
            for (Object key : keys) {
                table.prefetch(key);
            }
            hints.end();
            hints.clear();
            least = Math.min(least, threads.getCurrentThreadAllocatedBytes() - before);
        }
        assertThat(least).isZero();
    }
}
