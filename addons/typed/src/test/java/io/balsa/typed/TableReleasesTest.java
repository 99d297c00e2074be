package io.balsa.typed;

import static io.balsa.typed.StateSnapshotsTest.written;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.typed.Scripted.Format;
import io.balsa.typed.annotation.Alias;
import io.balsa.typed.annotation.Default;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pcollections.TreePMap;

/**
 * Members of different releases exchange snapshots and compare hashes. The expected numbers come from running this class on release 0.4.0,
 * whose tables held objects, so they must never change.
 */
class TableReleasesTest {
    /** More than a small table has. */
    private static final int ROWS = 7000;

    sealed interface Entry {}

    enum Side implements Entry {
        BUY,
        @Alias("OFFER")
        SELL
    }

    record Credit(long amount, @Default("EUR") String currency) implements Entry {}

    record Batch(List<@Nullable Entry> entries) implements Entry {}

    record Primitives(boolean flag, byte tiny, short small, char letter, int count, float single, double real) {}

    record Account(long balance, @Default long transfers) {}

    record Times(Instant at, Duration took, LocalDate day, LocalTime time, LocalDateTime both) {}

    record Box<T>(@Nullable T content) {}

    record Customer(
            @Nullable String name,
            @Nullable BigDecimal limit,
            @Nullable BigInteger serial,
            @Nullable Side side,
            @Nullable Integer age,
            Optional<Account> account,
            @Default List<String> tags,
            Box<UUID> referrer) {
        Customer {
            tags = List.copyOf(tags);
        }
    }

    record Owned(@Nullable String owner, long id) {}

    record Level(Side side, BigDecimal price, Owned order) {}

    record State(
            Table<Long, Account> dense,
            Table<Integer, Primitives> primitives,
            Table<UUID, Customer> customers,
            Table<String, Entry> entries,
            Table<Owned, Boolean> index,
            Table<Level, Times> book,
            Table<BigDecimal, List<Long>> prices,
            Table<BigInteger, Optional<String>> notes,
            Table<Instant, TreePMap<Long, String>> persistent,
            Table<LocalDate, String> days,
            Table<Short, Double> rates,
            Table<Side, Side> sides) {}

    /** Its sequence is specified. */
    private final Random random = new Random(1);

    @ParameterizedTest
    @CsvSource({"BINARY, 3375164, 2548100719", "JSON, 5838384, 3654143742"})
    void snapshotsAndHashesAreThoseOfEarlierReleases(Format format, int length, long checksum) throws IOException {
        Scripted<State> machine = new Scripted<>(format, State.class, empty());
        fill(machine.state);
        byte[] snapshot = written(machine.snapshot());
        Scripted<State> restored = new Scripted<>(format, State.class, empty());
        restored.restore(new ByteArrayInputStream(snapshot)).run();
        CRC32C crc = new CRC32C();
        crc.update(snapshot);

        assertThat(List.of(
                        (long) snapshot.length,
                        crc.getValue(),
                        machine.stateInspector().hashFormat(),
                        hash(machine)))
                .containsExactly((long) length, checksum, -3926896590241449173L, -7295995851260081491L);
        assertThat(hash(restored)).isEqualTo(hash(machine));
        assertThat(restored.state).isEqualTo(machine.state);
        assertThat(Arrays.equals(written(restored.snapshot()), snapshot)).isTrue();
    }

    private static long hash(Scripted<State> machine) {
        return machine.stateInspector().beginHash(() -> false).finish();
    }

    private static State empty() {
        return new State(
                new Table<>(),
                new Table<>(),
                new Table<>(),
                new Table<>(),
                new Table<>(),
                new Table<>(),
                new Table<>(),
                new Table<>(),
                new Table<>(),
                new Table<>(),
                new Table<>(),
                new Table<>());
    }

    private void fill(State state) {
        fill(state.dense, () -> (long) random.nextInt(ROWS), this::account);
        fill(state.primitives, () -> (int) number(), this::primitives);
        fill(state.customers, () -> new UUID(number(), number()), this::customer);
        fill(state.entries, this::text, () -> orNull(entry()));
        fill(state.index, this::owned, random::nextBoolean);
        fill(state.book, () -> new Level(side(), decimal(), owned()), this::times);
        fill(state.prices, this::decimal, () -> Arrays.asList(number(), orNull(1L)));
        fill(state.notes, this::big, () -> Optional.ofNullable(orNull(text())));
        fill(state.persistent, () -> times().at, () -> TreePMap.singleton(number(), "v"));
        fill(state.days, () -> times().day, this::text);
        fill(state.rates, () -> (short) random.nextInt(), () -> number() / 8.0);
        fill(state.sides, this::side, this::side);
    }

    @SuppressWarnings("NullAway")
    private <K, V> void fill(Table<K, V> table, Supplier<K> keys, Supplier<@Nullable V> values) {
        for (int i = 0; i < ROWS; i++) {
            table.put(keys.get(), values.get());
            K near = table.ceilingKey(keys.get());
            if (near != null && i % 8 == 0) {
                table.remove(near);
            } else if (near != null && i % 8 == 1) {
                table.put(near, values.get());
            }
        }
    }

    private <T> @Nullable T orNull(T value) {
        return random.nextInt(8) == 0 ? null : value;
    }

    private long number() {
        return random.nextLong() >> random.nextInt(64);
    }

    private Side side() {
        return Side.values()[random.nextInt(2)];
    }

    private String text() {
        return switch (random.nextInt(16)) {
            case 0 -> "long ".repeat(46 + random.nextInt(8)) + number();
            case 1 -> "Zo\u00eb \u4e16\ud83d\ude00" + number();
            case 2 -> "\0\1" + random.nextInt(9);
            case 3 -> "";
            default -> "name " + number();
        };
    }

    private BigInteger big() {
        return BigInteger.valueOf(number()).shiftLeft(random.nextInt(3) * 20);
    }

    private BigDecimal decimal() {
        return new BigDecimal(big(), random.nextInt(8) - 2);
    }

    private Account account() {
        return new Account(number(), random.nextInt(3));
    }

    private Owned owned() {
        return new Owned(orNull(text()), number());
    }

    private Primitives primitives() {
        int bits = random.nextInt();
        return new Primitives(
                bits < 0, (byte) bits, (short) bits, (char) (bits >>> 17), bits, bits / 4f, number() / 2.0);
    }

    private Times times() {
        LocalDate day = LocalDate.ofEpochDay(random.nextInt(200_000) - 100_000);
        LocalTime time = LocalTime.ofNanoOfDay(random.nextInt(86_400_000) * 1_000_000L);
        return new Times(
                Instant.ofEpochSecond(random.nextInt(), time.getNano()),
                Duration.ofNanos(number()),
                day,
                time,
                day.atTime(time));
    }

    private Entry entry() {
        return switch (random.nextInt(4)) {
            case 0 -> side();
            case 1 -> new Batch(Arrays.asList(entry(), orNull(side())));
            default -> new Credit(number(), random.nextBoolean() ? "EUR" : "USD");
        };
    }

    private Customer customer() {
        return new Customer(
                orNull(text()),
                orNull(decimal()),
                orNull(big()),
                orNull(side()),
                orNull((int) number()),
                Optional.ofNullable(orNull(account())),
                random.nextBoolean() ? List.of() : List.of(text(), "vip"),
                new Box<>(orNull(new UUID(number(), number()))));
    }
}
