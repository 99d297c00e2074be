package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Random;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SplitKeysTest {
    private static final int RANGES = 16;

    @ParameterizedTest
    @ValueSource(ints = {2_000, 100_000})
    void theRangesAreOfSimilarSize(int rows) {
        Random random = new Random(1);
        assertEven(rows, row -> row);
        assertEven(rows, _ -> "key " + random.nextLong());
    }

    private static <K> void assertEven(int rows, LongFunction<K> keyOf) {
        Table<K, Long> table = new Table<>();
        for (long row = 0; row < rows; row++) {
            table.put(keyOf.apply(row), row);
        }

        List<K> keys = TablePage.splitKeys(table, RANGES);

        assertThat(keys).hasSize(RANGES - 1);
        int before = 0;
        for (int range = 0; range < RANGES; range++) {
            int end = range < keys.size() ? table.headMap(keys.get(range), true).size() : rows;
            assertThat(end - before).isBetween(rows / RANGES / 2, rows / RANGES * 2);
            before = end;
        }
    }

    @Test
    void aSmallTableHasFewerRanges() {
        Table<Long, Long> table = new Table<>();
        for (long row = 0; row < 200; row++) {
            assertThat(TablePage.splitKeys(table, Integer.MAX_VALUE))
                    .hasSizeLessThan(Math.max(1, table.size()))
                    .isSorted()
                    .doesNotHaveDuplicates()
                    .allMatch(table::containsKey);
            assertThat(TablePage.splitKeys(table, 1)).isEmpty();
            table.put(row, row);
        }
        assertThatThrownBy(() -> TablePage.splitKeys(table, 0)).hasMessageContaining("ranges must be positive");
    }
}
