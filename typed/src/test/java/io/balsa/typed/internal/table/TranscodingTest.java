package io.balsa.typed.internal.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.balsa.typed.Table;
import io.balsa.typed.annotation.Default;
import io.balsa.typed.internal.binary.BinaryCodec;
import io.balsa.typed.internal.binary.BinaryPartReader;
import io.balsa.typed.internal.binary.Purpose;
import io.balsa.typed.internal.schema.Limits;
import io.balsa.typed.internal.state.Part;
import io.balsa.typed.internal.table.Shapes.Account;
import io.balsa.typed.internal.table.Shapes.Box;
import io.balsa.typed.internal.table.Shapes.Keys;
import io.balsa.typed.internal.table.Shapes.Level;
import io.balsa.typed.internal.table.Shapes.Named;
import io.balsa.typed.internal.table.Shapes.Nothing;
import io.balsa.typed.internal.table.Shapes.Owned;
import io.balsa.typed.internal.table.Shapes.Path;
import io.balsa.typed.internal.table.Shapes.Primitives;
import io.balsa.typed.internal.table.Shapes.Rows;
import io.balsa.typed.internal.table.Shapes.Side;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.pcollections.TreePVector;

/** A snapshot that is written from pages, or read into them, equals one that passes through objects. */
class TranscodingTest {
    private static final int ROWS = Tree.SMALL_SIZE + 200;

    sealed interface Row {}

    enum Mark implements Row {
        ONE,
        TWO
    }

    record Numbers(Primitives primitives, @Nullable Long boxed, BigInteger big, BigDecimal decimal) implements Row {}

    record Times(Instant at, Duration length, LocalDate day, LocalTime time, LocalDateTime both, UUID id)
            implements Row {}

    record Defaults(
            @Default("7") long number,
            @Default("x") @Nullable String text,
            @Default("1.0") BigDecimal price,
            @Default("SELL") Side side,
            @Default List<String> names,
            @Default @Nullable TreePVector<Long> history,
            Optional<Optional<Named>> owner)
            implements Row {}

    @SuppressWarnings("ArrayRecordComponent")
    record Nested(List<@Nullable Row> rows, Box<String> box, Nothing nothing, byte[] blob) implements Row {}

    record Checked(long amount) implements Row {
        Checked {
            if (amount == 666_666) {
                throw new IllegalArgumentException("a forbidden amount");
            }
        }
    }

    record Rounded(long amount) implements Row {
        @Override
        public long amount() {
            return amount & ~1;
        }
    }

    record ByLong(Table<Long, Row> rows) {}

    record ByInteger(Table<Integer, Account> rows) {}

    record ByText(Table<String, Named> rows) {}

    record ById(Table<UUID, Named> rows) {}

    record ByBig(Table<BigInteger, String> rows) {}

    record ByTime(Table<LocalDateTime, Optional<Long>> rows) {}

    record ByOwner(Table<Owned, Row> rows) {}

    record ByLevel(Table<Level, Named> rows) {}

    record ByPath(Table<Path, List<Side>> rows) {}

    record ByBox(Table<Box<String>, Boolean> rows) {}

    record OfChecked(Table<Long, Checked> rows) {}

    static Stream<Arguments> shapes() {
        Function<SplittableRandom, Object> named = Rows.NAMED::next;
        return Stream.of(
                shape(ByLong.class, Keys.SPARSE, random -> row(random, 2)),
                shape(
                        ByInteger.class,
                        Keys.INTEGER,
                        random -> random.nextInt(99) == 0 ? null : new Account(random.nextLong(), -1)),
                shape(ByText.class, Keys.TEXT, named),
                shape(ByText.class, Keys.LONG_TEXT, named),
                shape(ById.class, Keys.ID, named),
                shape(ByBig.class, Keys.BIG, random -> any(Keys.TEXT, random)),
                shape(
                        ByTime.class,
                        Keys.DATE_TIME,
                        random -> Optional.of(random.nextLong()).filter(n -> n > 0)),
                shape(ByOwner.class, Keys.OWNED, random -> row(random, 1)),
                shape(ByLevel.class, Keys.LEVEL, named),
                shape(
                        ByPath.class,
                        Keys.PATH,
                        random -> Arrays.asList(Side.SELL, null, Side.BUY).subList(0, random.nextInt(4))),
                shape(ByBox.class, Keys.GENERIC, SplittableRandom::nextBoolean));
    }

    private static Arguments shape(Class<?> state, Keys keys, Function<SplittableRandom, Object> rows) {
        return Arguments.of(state, keys, rows);
    }

    @ParameterizedTest(name = "{0} {1}")
    @MethodSource("shapes")
    void pagesAndObjectsGiveTheSameBytesAndRows(Class<Object> type, Keys keys, Function<SplittableRandom, Object> rows)
            throws Exception {
        Table<Object, Object> table = fill(keys, rows, ROWS);
        Object state = type.getDeclaredConstructor(Table.class).newInstance(table);
        BinaryCodec<Object> codec = new BinaryCodec<>(type, Purpose.STATE);

        byte[] bytes = codec.encode(state);
        assertThat(bytes).isEqualTo(encodeObjects(codec, state));
        Object restored = codec.read(new ByteArrayInputStream(bytes));
        Object built = decodeObjects(codec, bytes);

        assertThat(encodeObjects(codec, restored)).isEqualTo(bytes);
        assertThat(Tables.hashOf(tableOf(restored)))
                .isEqualTo(Tables.hashOf(tableOf(built)))
                .isEqualTo(hashOf(type, bytes));
        assertThat(table.keySet()).allMatch(tableOf(restored)::containsKey);
    }

    @ParameterizedTest(name = "{0} {1}")
    @MethodSource("shapes")
    void damagedBytesAreJudgedAlike(Class<Object> type, Keys keys, Function<SplittableRandom, Object> rows)
            throws Exception {
        Object state = type.getDeclaredConstructor(Table.class).newInstance(fill(keys, rows, 8));
        BinaryCodec<Object> codec = new BinaryCodec<>(type, Purpose.STATE);
        byte[] whole = codec.encode(state);
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 500 * Integer.getInteger("test.effort", 1); i++) {
            byte[] bytes = whole.clone();
            int at = random.nextInt(7, bytes.length);
            bytes[at] = (byte) (random.nextBoolean() ? random.nextInt(256) : bytes[at] ^ (1 << random.nextInt(8)));
            Object built = outcome(() -> Tables.hashOf(tableOf(decodeObjects(codec, bytes))));

            // A verification transcodes a table of any size, but does not look for a key that occurs twice.
            if (!built.equals("a table has a key twice")) {
                assertThat(outcome(() -> hashOf(type, bytes)) instanceof Long hash ? hash : "refused")
                        .as("byte %d is %d", at, bytes[at])
                        .isEqualTo(built instanceof Long ? built : "refused");
            }
        }
    }

    @Test
    void aConstructorStillChecksEachRow() {
        Table<Long, Checked> table = new Table<>();
        for (long key = 0; key < ROWS; key++) {
            table.put(key, new Checked(666_667));
        }
        BinaryCodec<OfChecked> codec = new BinaryCodec<>(OfChecked.class, Purpose.STATE);
        byte[] bytes = codec.encode(new OfChecked(table));
        bytes[bytes.length - 5]--; // the lowest byte of the last amount

        assertThatThrownBy(() -> codec.read(new ByteArrayInputStream(bytes))).hasMessageContaining("forbidden");
        assertThatThrownBy(() -> hashOf(OfChecked.class, bytes)).hasMessageContaining("forbidden");
    }

    @Test
    void writingVerifyingAndRestoringBuildNoObjectForARow() throws Exception {
        int rows = 100_000;
        Table<UUID, Named> table = Shapes.flatTable();
        for (int i = 0; i < rows; i++) {
            table.put(new UUID(i, -i), new Named("owner " + i, i));
        }
        BinaryCodec<ById> codec = new BinaryCodec<>(ById.class, Purpose.STATE);
        byte[] bytes = codec.encode(new ById(table));
        Footprint pages = new Footprint(Integer.BYTES, (_, _) -> {});
        pages.add(codec.read(new ByteArrayInputStream(bytes)).rows);
        hashOf(ById.class, bytes);

        long leastObjects = 16L * rows;
        assertThat(allocatedBy(() -> write(codec, new ById(table)))).isLessThan(leastObjects);
        assertThat(allocatedBy(() -> hashOf(ById.class, bytes))).isLessThan(leastObjects);
        assertThat(allocatedBy(() -> codec.read(new ByteArrayInputStream(bytes))))
                .isLessThan(pages.bytes() + leastObjects);
    }

    private static <T> T write(BinaryCodec<T> codec, T state) throws IOException {
        codec.write(state, OutputStream.nullOutputStream());
        return state;
    }

    private static long allocatedBy(Callable<?> action) throws Exception {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        action.call();
        return threads.getCurrentThreadAllocatedBytes() - before;
    }

    private static Object outcome(Callable<Long> read) throws Exception {
        try {
            return read.call();
        } catch (IllegalArgumentException | ArithmeticException | DateTimeException refused) {
            return String.valueOf(refused.getMessage());
        }
    }

    private static Table<Object, Object> fill(Keys keys, Function<SplittableRandom, Object> rows, int size) {
        Table<Object, Object> table = Shapes.flatTable();
        SplittableRandom random = new SplittableRandom(size);
        for (int number = 0; table.size() < size; number++) {
            table.put(keys.of(number), rows.apply(random));
        }
        return table;
    }

    private static byte[] encodeObjects(BinaryCodec<Object> codec, Object state) throws ReflectiveOperationException {
        Tables.treeOf(tableOf(state)).smallSize = Integer.MAX_VALUE;
        return codec.encode(state);
    }

    /** A buffer, unlike a stream, is never transcoded. */
    private static Object decodeObjects(BinaryCodec<Object> codec, byte[] bytes) {
        return codec.decode(new UnsafeBuffer(bytes), 0, bytes.length, Limits.STORED);
    }

    private static long hashOf(Class<?> type, byte[] bytes) {
        BinaryPartReader reader = new BinaryPartReader(type, new ByteArrayInputStream(bytes));
        long[] hash = {0};
        reader.readItems(
                Part.of(type),
                position -> hash[0] = reader.hashRows(Part.of(type).child(position)));
        reader.expectEnd();
        return hash[0];
    }

    private static Map<?, ?> tableOf(Object state) throws ReflectiveOperationException {
        return (Map<?, ?>) state.getClass().getDeclaredMethod("rows").invoke(state);
    }

    private static @Nullable Row row(SplittableRandom random, int depth) {
        boolean either = random.nextBoolean();
        return switch (random.nextInt(depth > 0 ? 9 : 7)) {
            case 0 -> either ? null : Mark.values()[random.nextInt(2)];
            case 1 -> either ? new Checked(random.nextInt(99)) : new Rounded(random.nextInt(99));
            case 2, 3 ->
                new Numbers(
                        new Primitives(
                                either,
                                (byte) random.nextInt(),
                                (short) random.nextInt(),
                                (char) random.nextInt(),
                                either ? Float.NaN : random.nextFloat(),
                                either ? -0.0 : random.nextGaussian()),
                        either ? null : any(Keys.SPARSE, random),
                        any(Keys.BIG, random),
                        any(Keys.DECIMAL, random));
            case 4 ->
                new Times(
                        any(Keys.INSTANT, random),
                        any(Keys.DURATION, random),
                        any(Keys.DATE, random),
                        any(Keys.TIME, random),
                        any(Keys.DATE_TIME, random),
                        any(Keys.ID, random));
            case 5, 6 -> defaults(random);
            default ->
                new Nested(
                        Stream.generate(() -> row(random, depth - 1))
                                .limit(random.nextInt(3))
                                .toList(),
                        new Box<>(any(Keys.TEXT, random)),
                        new Nothing(),
                        new byte[either ? random.nextInt(300) : 2]);
        };
    }

    private static Defaults defaults(SplittableRandom random) {
        return new Defaults(
                random.nextInt(6, 9),
                Arrays.asList("x", "", null, "\u00e9\u4e16\ud55c").get(random.nextInt(4)),
                BigDecimal.ONE.setScale(random.nextInt(3)),
                any(Keys.ENUM, random),
                random.nextBoolean() ? List.of() : List.of("a", any(Keys.TEXT, random)),
                random.nextInt(9) == 0
                        ? TreePVector.<Long>empty().plusAll(List.of(1L).subList(0, random.nextInt(2)))
                        : null,
                random.nextBoolean()
                        ? Optional.empty()
                        : Optional.of(Optional.of(new Named("n", 1)).filter(_ -> random.nextBoolean())));
    }

    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    private static <T> T any(Keys keys, SplittableRandom random) {
        return (T) Objects.requireNonNull(keys.of(random.nextInt(100_000)));
    }
}
