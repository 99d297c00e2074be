package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.testing.NavigableMapTestSuiteBuilder;
import com.google.common.collect.testing.SampleElements;
import com.google.common.collect.testing.TestSortedMapGenerator;
import com.google.common.collect.testing.features.CollectionFeature;
import com.google.common.collect.testing.features.CollectionSize;
import com.google.common.collect.testing.features.MapFeature;
import java.lang.reflect.Array;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Map.Entry;
import java.util.SortedMap;
import java.util.function.LongFunction;
import junit.framework.TestFailure;
import junit.framework.TestResult;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Guava's suite for a {@code NavigableMap} and its views. It runs as one test, because reporting its cases takes longer than they do. */
class TableContractTest {
    @Test
    void numericKeysAndPackedValues() {
        run(new Generator<>(Long.class, number -> number), CollectionSize.SEVERAL);
    }

    @Test
    @Tag("thorough")
    void everySizeAndLayout() {
        run(new Generator<>(Long.class, number -> number), CollectionSize.ANY);
        run(new Generator<>(String.class, Long::toString), CollectionSize.ANY);
    }

    private static <T extends Comparable<T>> void run(Generator<T> generator, CollectionSize size) {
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
    private record Generator<T extends Comparable<T>>(Class<T> type, LongFunction<T> item)
            implements TestSortedMapGenerator<T, T> {
        private Entry<T, T> row(long number) {
            return Map.entry(item.apply(number), item.apply(100 - number));
        }

        @Override
        public SortedMap<T, T> create(Object... rows) {
            Table<T, T> table = new Table<>();
            for (Object each : rows) {
                Entry<T, T> row = (Entry<T, T>) each;
                table.put(row.getKey(), row.getValue());
            }
            return table;
        }

        @Override
        public SampleElements<Entry<T, T>> samples() {
            return new SampleElements<>(row(4), row(3), row(5), row(6), row(7));
        }

        @Override
        public Entry<T, T> belowSamplesLesser() {
            return row(1);
        }

        @Override
        public Entry<T, T> belowSamplesGreater() {
            return row(2);
        }

        @Override
        public Entry<T, T> aboveSamplesLesser() {
            return row(8);
        }

        @Override
        public Entry<T, T> aboveSamplesGreater() {
            return row(9);
        }

        @Override
        public Entry<T, T>[] createArray(int length) {
            return (Entry<T, T>[]) new Entry<?, ?>[length];
        }

        @Override
        public T[] createKeyArray(int length) {
            return (T[]) Array.newInstance(type, length);
        }

        @Override
        public T[] createValueArray(int length) {
            return createKeyArray(length);
        }

        @Override
        public List<Entry<T, T>> order(List<Entry<T, T>> rows) {
            return new ArrayList<>(rows.stream().sorted(Entry.comparingByKey()).toList());
        }
    }
}
