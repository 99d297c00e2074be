package io.balsa.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.balsa.testing.Footprint;
import io.balsa.typed.Table;
import java.util.Random;
import java.util.UUID;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;

/** The heap that one more row takes, as docs/sizing.md states it. */
class TableSizingTest {
    private static final int ROWS = 50_000;

    private final Random random = new Random(1);

    record Account(long balance, long limit) {}

    record Customer(String name, long balance) {}

    @Test
    void ascendingKeysWithTwoNumbers() {
        Table<Long, Account> table = new Table<>();

        assertThat(bytesOfOne(table, i -> table.put(i, new Account(i, i)))).isCloseTo(24L, withinPercentage(25));
    }

    @Test
    void randomKeysWithANameAndANumber() {
        Table<UUID, Customer> table = new Table<>();

        assertThat(bytesOfOne(table, i -> table.put(randomKey(), customer(i, 20))))
                .isCloseTo(70L, withinPercentage(25));
    }

    @Test
    void rowsThatAreKeptAsObjects() {
        Table<UUID, Customer> table = new Table<>();

        assertThat(bytesOfOne(table, i -> table.put(randomKey(), customer(i, 300))))
                .isCloseTo(400L, withinPercentage(25));
    }

    private UUID randomKey() {
        return new UUID(random.nextLong(), random.nextLong());
    }

    private static Customer customer(long balance, int nameLength) {
        return new Customer("x".repeat(nameLength), balance);
    }

    /** The first rows are those of a small table, which keeps objects. */
    private static long bytesOfOne(Object table, LongConsumer add) {
        long[] bytes = new long[2];
        for (int half = 0; half < 2; half++) {
            for (long i = 0; i < ROWS; i++) {
                add.accept((long) half * ROWS + i);
            }
            bytes[half] = new Footprint(_ -> false).of(table);
        }
        return (bytes[1] - bytes[0]) / ROWS;
    }
}
