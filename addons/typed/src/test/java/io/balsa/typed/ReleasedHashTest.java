package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.internal.statemachine.OfflineApplier;
import io.balsa.typed.Scripted.Format;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Members of different releases compare their states during an upgrade. The expected hashes are those that release 0.5.0 computes. */
class ReleasedHashTest {
    /** Enough for rows as objects, and then as bytes. */
    private static final int ROWS = 5000;

    enum Side {
        BUY,
        SELL
    }

    record Counts(long balance, int transfers) {}

    record Owned(String owner, long id) {}

    sealed interface Row {
        Row plus(int amount);
    }

    record Named(@Nullable String name, long balance, long transfers) implements Row {
        @Override
        public Row plus(int amount) {
            return new Named(amount % 7 == 0 ? "renamed-" + amount : name, balance + amount, transfers + 1);
        }
    }

    record Order(boolean isOpen, Side side, float weight, BigDecimal price, char mark, Instant at, short lots)
            implements Row {
        @Override
        public Row plus(int amount) {
            BigDecimal next = amount % 5 == 0 ? price.negate() : price;
            return new Order(!isOpen, side, weight / -3, next, (char) -amount, at, (short) (lots - amount));
        }
    }

    record Basket(List<String> items, Counts counts, double total) implements Row {
        @Override
        public Row plus(int amount) {
            return new Basket(items, counts, total + amount / 8.0);
        }
    }

    record Book(
            Table<Long, Counts> dense,
            Table<Integer, Row> numbered,
            Table<UUID, Row> byId,
            Table<String, Row> byName,
            Table<Owned, Row> byOwner,
            Table<BigDecimal, Row> byPrice) {}

    private final Book book =
            new Book(new Table<>(), new Table<>(), new Table<>(), new Table<>(), new Table<>(), new Table<>());
    private final Scripted<Book> machine = new Scripted<>(Format.BINARY, Book.class, book);

    @Test
    void tablesHaveTheHashesOfEarlierReleases() {
        List<Long> hashes = new ArrayList<>();
        for (long i = 0; i < 2 * ROWS; i++) {
            book.dense.merge(
                    i % ROWS,
                    new Counts(-i, 1),
                    (old, more) -> new Counts(old.balance + more.balance, old.transfers + 1));
        }
        hashes.add(OfflineApplier.stateHash(machine));
        hashes.add(change(book.numbered, i -> 31 * i - 999));
        hashes.add(change(book.byId, i -> new UUID(i * 0x9E3779B97F4A7C15L, ~i)));
        hashes.add(change(book.byName, i -> "k\u00e9y-" + i));
        hashes.add(change(book.byOwner, i -> new Owned("owner-" + i % 9, i)));
        hashes.add(change(book.byPrice, i -> BigDecimal.valueOf(100L * i, 2)));

        assertThat(Objects.requireNonNull(machine.stateInspector()).hashFormat())
                .isEqualTo(-2548070501605483323L);
        assertThat(hashes)
                .containsExactly(
                        -6135889377401789158L,
                        6404950581689459727L,
                        -2021896415737067942L,
                        7276553665904251112L,
                        7354273870944565596L,
                        -173634447524438845L);
    }

    private <K> long change(Table<K, Row> table, IntFunction<K> keys) {
        for (int i = 0; i < ROWS; i++) {
            table.put(keys.apply(i), row(i));
        }
        for (int i = 0; i < 3 * ROWS; i++) {
            int amount = i;
            K key = keys.apply(i * 7 % (ROWS + 1));
            if (i % 97 == 0) {
                table.remove(key);
            } else if (i % 2 == 0) {
                table.computeIfPresent(key, (_, old) -> old.plus(amount));
            } else {
                table.put(
                        key, Objects.requireNonNullElse(table.get(key), row(i)).plus(amount));
            }
        }
        return OfflineApplier.stateHash(machine);
    }

    private static Row row(int i) {
        return switch (i % 6) {
            case 0 -> new Named(null, i, 0);
            case 1 -> new Named("\u4e16\u754c\0" + i, -i, 0);
            case 2 ->
                new Order(true, Side.SELL, i, BigDecimal.valueOf(i, 2), 'a', Instant.ofEpochSecond(i, i), (short) i);
            case 3 -> new Basket(List.of("a", "b" + i), new Counts(i, -i), -0.0);
            default -> new Named("n".repeat(i % 300), Long.MAX_VALUE, 0);
        };
    }
}
