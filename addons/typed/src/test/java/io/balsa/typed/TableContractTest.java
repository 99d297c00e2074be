package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.testing.NavigableMapTestSuiteBuilder;
import com.google.common.collect.testing.SampleElements;
import com.google.common.collect.testing.TestSortedMapGenerator;
import com.google.common.collect.testing.features.CollectionFeature;
import com.google.common.collect.testing.features.CollectionSize;
import com.google.common.collect.testing.features.MapFeature;
import io.balsa.typed.internal.model.KeyComparator;
import io.balsa.typed.internal.table.Shapes;
import io.balsa.typed.internal.table.Shapes.Keys;
import io.balsa.typed.internal.table.Shapes.Named;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Map.Entry;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import junit.framework.TestFailure;
import junit.framework.TestResult;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Guava's suite for a {@code NavigableMap} and its views. It runs as one test, because reporting its cases takes longer than they do. */
class TableContractTest {
    @Test
    void numericKeysAndPackedValues() {
        run(new Generator(Keys.DENSE, number -> number, Table::new), CollectionSize.SEVERAL);
    }

    @Test
    @Tag("thorough")
    void everySize() {
        run(new Generator(Keys.DENSE, number -> number, Table::new), CollectionSize.ANY);
        run(new Generator(Keys.NAME, Long::toString, Table::new), CollectionSize.ANY);
        run(new Generator(Keys.NAME, Long::toString, Shapes::flatTable), CollectionSize.ANY);
    }

    /** The suite needs nine keys. Some rows are within the size limit and some above it. */
    @ParameterizedTest
    @EnumSource(
            names = {"BOOLEAN", "ENUM"},
            mode = EnumSource.Mode.EXCLUDE)
    @Tag("thorough")
    void everyShape(Keys keys) {
        LongFunction<Object> rows = number -> new Named("\u4e16".repeat(15 * (int) number), number);
        run(new Generator(keys, rows, Shapes::flatTable), CollectionSize.SEVERAL);
    }

    private static void run(Generator generator, CollectionSize size) {
        TestResult result = new TestResult();
        NavigableMapTestSuiteBuilder.using(generator)
                .named("Table")
                .withFeatures(
                        size,
                        MapFeature.GENERAL_PURPOSE,
                        MapFeature.ALLOWS_NULL_VALUES,
                        MapFeature.FAILS_FAST_ON_CONCURRENT_MODIFICATION,
                        CollectionFeature.SUPPORTS_ITERATOR_REMOVE,
                        CollectionFeature.KNOWN_ORDER)
                .createTestSuite()
                .run(result);

        List<TestFailure> failures = Collections.list(result.failures());
        failures.addAll(Collections.list(result.errors()));
        assertThat(failures.stream().limit(10).toList())
                .as("the first of %d failures", failures.size())
                .isEmpty();
        assertThat(result.runCount()).isGreaterThan(10_000);
    }

    @SuppressWarnings("unchecked")
    private record Generator(List<Object> keys, LongFunction<Object> values, Supplier<Table<Object, Object>> tables)
            implements TestSortedMapGenerator<Object, Object> {
        Generator(Keys shape, LongFunction<Object> values, Supplier<Table<Object, Object>> tables) {
            this(sortedKeys(shape), values, tables);
        }

        private static List<Object> sortedKeys(Keys shape) {
            TreeSet<Object> keys = new TreeSet<>(KeyComparator.INSTANCE);
            for (int number = 0; keys.size() < 10; number++) {
                keys.add(shape.of(number));
            }
            return List.copyOf(keys);
        }

        private Entry<Object, Object> row(int number) {
            return Map.entry(keys.get(number), values.apply(10 - number));
        }

        @Override
        public SortedMap<Object, Object> create(Object... rows) {
            Table<Object, Object> table = tables.get();
            for (Object each : rows) {
                Entry<Object, Object> row = (Entry<Object, Object>) each;
                table.put(row.getKey(), row.getValue());
            }
            return table;
        }

        @Override
        public SampleElements<Entry<Object, Object>> samples() {
            return new SampleElements<>(row(4), row(3), row(5), row(6), row(7));
        }

        @Override
        public Entry<Object, Object> belowSamplesLesser() {
            return row(1);
        }

        @Override
        public Entry<Object, Object> belowSamplesGreater() {
            return row(2);
        }

        @Override
        public Entry<Object, Object> aboveSamplesLesser() {
            return row(8);
        }

        @Override
        public Entry<Object, Object> aboveSamplesGreater() {
            return row(9);
        }

        @Override
        public Entry<Object, Object>[] createArray(int length) {
            return (Entry<Object, Object>[]) new Entry<?, ?>[length];
        }

        @Override
        public Object[] createKeyArray(int length) {
            return new Object[length];
        }

        @Override
        public Object[] createValueArray(int length) {
            return createKeyArray(length);
        }

        @Override
        public List<Entry<Object, Object>> order(List<Entry<Object, Object>> rows) {
            return new ArrayList<>(rows.stream()
                    .sorted(Entry.comparingByKey(KeyComparator.INSTANCE))
                    .toList());
        }
    }
}
