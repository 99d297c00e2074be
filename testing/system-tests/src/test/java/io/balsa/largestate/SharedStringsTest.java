package io.balsa.largestate;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.testing.Footprint;
import io.balsa.typed.Table;
import java.lang.invoke.MethodHandle;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The cost and the two remedies of "Shared strings in tables" in docs/develop/typed-state.md. */
class SharedStringsTest {
    private static final int ROWS = 10_000;
    private static final int NAMES = 50;
    private static final int NAME_LENGTH = 100;
    /** What release 0.4.0 took, according to the page. */
    private static final long SHARING_ROW_BYTES = (18 << 20) / 500_000;

    record NamedSale(String name, long amount) {}

    record Sale(int product, long amount) {}

    record Sales(Table<Long, Sale> sales, Table<Integer, String> names, Table<String, Integer> products) {
        @SuppressWarnings("NullAway") // as on the page; the function never returns null
        void add(long id, String name, long amount) {
            int product = products.computeIfAbsent(name, _ -> names.size());
            names.putIfAbsent(product, name);
            sales.put(id, new Sale(product, amount));
        }
    }

    enum Product {
        A_PRODUCT_WHOSE_NAME_ALONE_IS_LONGER_THAN_A_ROW_THAT_SHARES_IT
    }

    record ListedSale(Product product, long amount) {}

    @Test
    void eachRowHasACopyOfAnInternedString() {
        Table<Long, NamedSale> sales = new Table<>();

        assertThat(rowBytes(sales, id -> sales.put(id, new NamedSale(name(id), id))))
                .isGreaterThan(NAME_LENGTH);
    }

    @Test
    void aTableOfNamesStoresEachOnce() {
        Sales state = new Sales(new Table<>(), new Table<>(), new Table<>());

        assertThat(rowBytes(state, id -> state.add(id, name(id), id))).isBetween(1L, SHARING_ROW_BYTES);
        assertThat(state.names).hasSize(NAMES);
        assertThat(state.sales.entrySet())
                .hasSize(2 * ROWS)
                .allMatch(row -> name(row.getKey()).equals(state.names.get(row.getValue().product)));
    }

    @Test
    void anEnumIsNotStoredByItsName() {
        Table<Long, ListedSale> sales = new Table<>();

        assertThat(rowBytes(sales, id -> sales.put(id, new ListedSale(Product.values()[0], id))))
                .isBetween(1L, SHARING_ROW_BYTES);
    }

    private static String name(long id) {
        return ("n".repeat(NAME_LENGTH) + id % NAMES).intern();
    }

    /** The heap that a further row takes once the table is large. */
    private static long rowBytes(Object state, LongConsumer add) {
        LongStream.range(0, ROWS).forEach(add);
        long before = heapOf(state);
        LongStream.range(ROWS, 2 * ROWS).forEach(add);
        return (heapOf(state) - before) / ROWS;
    }

    /** Method handles lead to caches of the whole JVM. */
    private static long heapOf(Object state) {
        return new Footprint(MethodHandle.class::isInstance).of(state);
    }
}
