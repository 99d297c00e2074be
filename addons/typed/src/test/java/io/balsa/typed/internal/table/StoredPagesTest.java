package io.balsa.typed.internal.table;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.balsa.typed.Table;
import io.balsa.typed.annotation.Default;
import io.balsa.typed.internal.binary.BinaryCodec;
import io.balsa.typed.internal.binary.BinaryPartReader;
import io.balsa.typed.internal.binary.CanonicalStream;
import io.balsa.typed.internal.binary.Purpose;
import io.balsa.typed.internal.model.Records;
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
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.pcollections.TreePVector;

/** A table that is stored as its pages comes back as it does from its canonical encoding, or not at all. */
class StoredPagesTest {
    private static final int EFFORT = Integer.getInteger("test.effort", 1);
    /** In a state whose only component is a table. */
    private static final int FIRST_BLOCK = 7;

    private static final ClassValue<BinaryCodec<Object>> CODECS = new ClassValue<>() {
        @Override
        @SuppressWarnings("unchecked")
        protected BinaryCodec<Object> computeValue(Class<?> type) {
            return new BinaryCodec<>((Class<Object>) type, Purpose.STATE);
        }
    };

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

    record Amount(long amount) implements Row {}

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

    record OfLongs(Table<Long, Long> rows) {}

    record Unchecked(long amount) {}

    record Positive(long amount) {
        Positive {
            if (amount < 0) {
                throw new IllegalArgumentException("a negative amount");
            }
        }
    }

    record OfUnchecked(Table<Long, Unchecked> rows) {}

    record OfPositive(Table<Long, Positive> rows) {}

    static Stream<Arguments> shapes() {
        Function<SplittableRandom, Object> named = Rows.NAMED::next;
        return Stream.of(
                shape(ByLong.class, Keys.SPARSE, random -> row(random, 2)),
                shape(
                        ByInteger.class,
                        Keys.INTEGER,
                        random -> random.nextInt(99) == 0 ? null : new Account(random.nextLong(), -1)),
                shape(ByLong.class, Keys.DENSE, random -> new Amount(random.nextLong())),
                shape(OfLongs.class, Keys.DENSE, SplittableRandom::nextLong),
                shape(ByText.class, Keys.NAME, _ -> new Named("", 0)),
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
    void aRestoredTableHasTheSameRowsAndTakesWrites(Class<?> type, Keys keys, Function<SplittableRandom, Object> rows)
            throws IOException {
        int size = 600 * EFFORT;
        Table<Object, Object> table = new Table<>();
        Tables.treeOf(table).smallSize = 10; // the first rows stay objects
        table.putAll(fill(keys, rows, size));
        Object state = stateOf(type, table);
        Object restored = state;
        SplittableRandom random = new SplittableRandom(2);
        for (int round = 0; round < 2; round++) {
            byte[] pages = pagesOf(restored);
            assertThat(List.of(withoutPages(pages), withoutPages(canonical(state))))
                    .containsOnly(canonical(state));
            restored = read(type, pages);
            Table<Object, Object> copy = Shapes.asLarge(tableOf(restored));

            assertThat(canonical(restored)).isEqualTo(canonical(read(type, canonical(state))));
            assertThat(List.of(Tables.hashOf(copy), hashOf(type, pages), hashOf(type, canonical(state))))
                    .containsOnly(Tables.hashOf(table));
            assertThat(table.keySet()).allMatch(copy::containsKey);
            for (int i = 0; i < size; i++) {
                Object key = keys.of(random.nextInt(2 * size));
                Object row = random.nextBoolean() ? rows.apply(random) : null;
                List.of(table, copy).forEach(each -> each.compute(key, (_, _) -> row));
            }
        }
    }

    @ParameterizedTest(name = "{0} {1}")
    @MethodSource("shapes")
    void aDamagedPageGivesTheSameStateOrAnError(Class<?> type, Keys keys, Function<SplittableRandom, Object> rows)
            throws IOException {
        fuzz(pagesOf(stateOf(type, fill(keys, rows, keys == Keys.DENSE ? 70 : 6))), type);
    }

    /** Changes bytes of the leaves and of the rows that are objects, and corrects their checksums. */
    static void fuzz(byte[] whole, Class<?> type) throws IOException {
        Table<Object, Object> expected = tableOf(read(type, whole));
        List<Block> blocks = blocksOf(whole);
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 300 * EFFORT; i++) {
            byte[] bytes = whole.clone();
            blocks.get(random.nextInt(blocks.size())).damage(bytes, random);
            Object restored;
            try {
                restored = read(type, bytes);
            } catch (IOException refused) {
                assertThat(refused.getMessage()).contains("page", "Table<").doesNotContain("checksum");
                assertThatThrownBy(() -> hashOf(type, bytes)).isInstanceOf(IllegalArgumentException.class);
                continue;
            }
            assertThat(canonical(restored)).as("trial %d", i).isEqualTo(canonical(stateOf(type, expected)));
            assertThat(List.of(Tables.hashOf(tableOf(restored)), hashOf(type, bytes)))
                    .containsOnly(Tables.hashOf(expected));
            assertThat(expected.keySet()).as("trial %d", i).allMatch(Shapes.asLarge(tableOf(restored))::containsKey);
        }
    }

    /** The bytes before a checksum. */
    private record Block(int from, int to) {
        static Block at(byte[] bytes, int head) {
            int small = bytes[head] & 0x1F;
            int count = Math.max(0, small - 23);
            int length = count == 0 ? small : Bytes.getChar(bytes, head + 1) & (count == 1 ? 0xFF : 0xFFFF);
            return new Block(head + 1 + count, head + 1 + count + length);
        }

        int end() {
            return to + Integer.BYTES;
        }

        void damage(byte[] bytes, SplittableRandom random) {
            for (int left = random.nextInt(4) == 0 ? 3 : 1; left > 0; left--) {
                int at = random.nextInt(from, to);
                bytes[at] =
                        (byte) (random.nextBoolean() ? random.nextInt(-2, 12) : bytes[at] ^ (1 << random.nextInt(8)));
            }
            CRC32C checksum = new CRC32C();
            checksum.update(bytes, from, to - from);
            ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).putInt(to, (int) checksum.getValue());
        }
    }

    /** All but the header. */
    private static List<Block> blocksOf(byte[] bytes) {
        List<Block> blocks = new ArrayList<>();
        for (int at = Block.at(bytes, FIRST_BLOCK).end();
                bytes[at] != 0;
                at = blocks.getLast().end()) {
            blocks.add(Block.at(bytes, at));
        }
        return blocks;
    }

    @Test
    void aDamagedObjectGivesTheSameStateOrAnError() throws IOException {
        fuzz(pagesOf(stateOf(ByText.class, fill(Keys.NAME, _ -> new Named("n".repeat(300), 2), 2))), ByText.class);
    }

    sealed interface Chain {}

    record Link(Chain next) implements Chain {}

    record Last() implements Chain {}

    record OfChains(Table<Long, Chain> rows) {}

    record Outer(Optional<OfChains> inner) {}

    @Test
    void verificationRefusesTheDepthsThatARestoreRefuses() throws IOException {
        byte[] deepest = pagesOfChain(247);
        byte[] tooDeep = pagesOfChain(248);

        assertThat(hashOf(Outer.class, deepest))
                .isEqualTo(Tables.hashOf(read(Outer.class, deepest).inner.orElseThrow().rows));
        assertThatThrownBy(() -> read(Outer.class, tooDeep)).hasMessageContaining("depth");
        assertThatThrownBy(() -> hashOf(Outer.class, tooDeep)).hasMessageContaining("depth");
    }

    private static byte[] pagesOfChain(int links) throws IOException {
        Table<Long, Chain> table = Shapes.flatTable();
        table.put(
                1L,
                Stream.<Chain>iterate(new Last(), Link::new)
                        .skip(links)
                        .findFirst()
                        .orElseThrow());
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        CODECS.get(Outer.class).write(new Outer(Optional.of(new OfChains(table))), bytes, true);
        return bytes.toByteArray();
    }

    @Test
    void theErrorNamesTheDamagedPart() throws IOException {
        Table<String, Named> table = Shapes.flatTable();
        table.putAll(Map.of("bytes", new Named("n", 1), "object", new Named("n".repeat(300), 2)));
        byte[] whole = pagesOf(new ByText(table));
        for (int at = FIRST_BLOCK; at < whole.length - 2; at++) {
            byte[] bytes = whole.clone();
            bytes[at] ^= 4;

            assertThatThrownBy(() -> read(ByText.class, bytes))
                    .hasMessageStartingWith(at < Block.at(whole, FIRST_BLOCK).end() ? "the header" : "page 1 ");
        }
    }

    @Test
    void pagesInTheWrongOrderAreRefused() throws IOException {
        byte[] whole = pagesOf(stateOf(OfLongs.class, fill(Keys.DENSE, _ -> 1L, 3 * Leaf.MAX_SIZE)));
        Block second = blocksOf(whole).get(1);
        Block third = blocksOf(whole).get(2);
        byte[] bytes = whole.clone();
        System.arraycopy(whole, second.from, bytes, third.from, second.end() - second.from);
        System.arraycopy(whole, third.from, bytes, second.from, third.end() - third.from);

        assertThatThrownBy(() -> hashOf(OfLongs.class, bytes))
                .hasMessage("page 3 (from row 129) of Table<Long, Long> cannot be read: its keys are out of order");
    }

    @Test
    void aRowThatChangedInMemoryFailsTheVerification() throws IOException {
        Table<Object, Object> table = fill(Keys.DENSE, _ -> 1L, 10);
        byte[] leaf = Tables.treeOf(table).root.leaf(0);
        leaf[Leaf.rowOffset(leaf, 3)] ^= 1;
        byte[] bytes = pagesOf(stateOf(OfLongs.class, table));

        assertThatThrownBy(() -> hashOf(OfLongs.class, bytes)).hasMessageContaining("different state");
    }

    @Test
    void aRowOfAnUndeclaredClassIsNotWritten() {
        assertThatThrownBy(() -> pagesOf(stateOf(OfLongs.class, fill(Keys.DENSE, _ -> "text", 10))))
                .hasCauseInstanceOf(ClassCastException.class);
    }

    @Test
    void aConstructorStillChecksEachRow() throws IOException {
        Table<Object, Object> table = fill(Keys.DENSE, _ -> new Unchecked(1), 100);
        table.put(99L, new Unchecked(-1));
        byte[] bytes = pagesOf(stateOf(OfUnchecked.class, table));

        assertThatThrownBy(() -> read(OfPositive.class, bytes)).hasMessageContainingAll("page 2", "negative");
        assertThatThrownBy(() -> hashOf(OfPositive.class, bytes)).hasMessageContainingAll("page 2", "negative");
    }

    @Test
    void removedAndReplacedRowsLeaveNoBytes() throws IOException {
        Table<String, Named> table = Shapes.flatTable();
        for (int i = 0; i < 900; i++) {
            table.put(i + (i % 3 == 0 ? "#".repeat(12) : ""), new Named("#".repeat(i % 300), 0x2323232323232323L));
        }
        assertThat(new String(pagesOf(new ByText(table)), ISO_8859_1)).contains("###");
        table.keySet().removeIf(key -> key.contains("#"));
        table.replaceAll((_, _) -> new Named("n", 0));

        assertThat(new String(pagesOf(new ByText(table)), ISO_8859_1)).doesNotContain("###");
    }

    record Several(String text, List<OfLongs> tables, Optional<ByLong> last) {}

    @Test
    void pagesAreConvertedWhereverTheyAreAndATruncatedStateIsRefused() throws IOException {
        OfLongs numbers = (OfLongs) stateOf(OfLongs.class, fill(Keys.DENSE, _ -> 0L, 100));
        ByLong rows = (ByLong) stateOf(ByLong.class, fill(Keys.SPARSE, random -> row(random, 1), 100));
        Several state = new Several("x".repeat(20_000), List.of(numbers, numbers), Optional.of(rows));
        byte[] pages = pagesOf(state);

        assertThat(withoutPages(pages)).isEqualTo(canonical(state));
        assertThatThrownBy(() -> withoutPages(Arrays.copyOf(pages, pages.length - 1)))
                .hasMessageContaining("end inside");
    }

    @Test
    void onlyAStateMayHavePages() throws IOException {
        UnsafeBuffer bytes = new UnsafeBuffer(pagesOf(stateOf(OfLongs.class, fill(Keys.DENSE, _ -> 1L, 3))));
        BinaryCodec<OfLongs> requests = new BinaryCodec<>(OfLongs.class, Purpose.REQUEST);

        assertThatThrownBy(() -> requests.decode(bytes, 0, bytes.capacity(), Limits.DEFAULT))
                .hasMessageContaining("wrong type");
    }

    /** Each paragraph of the file has a type of state, its pages and its canonical bytes. */
    @Test
    void pagesOfTheFirstLayoutStayReadable() throws IOException, ClassNotFoundException {
        try (InputStream file = Objects.requireNonNull(getClass().getResourceAsStream("/pages-layout-1.txt"))) {
            for (String paragraph : new String(file.readAllBytes(), ISO_8859_1).split("\n\n", -1)) {
                List<String> lines = paragraph.lines().toList();
                Class<?> type = Class.forName(getClass().getName() + "$" + lines.get(0));
                Object restored = read(type, Base64.getDecoder().decode(lines.get(1)));
                Table<Object, Object> table = Shapes.asLarge(tableOf(restored));

                assertThat(canonical(restored)).asBase64Encoded().isEqualTo(lines.get(2));
                assertThat(table.keySet()).allMatch(table::containsKey);
            }
        }
    }

    @Test
    void writingVerifyingAndRestoringBuildNoObjectForARow() throws Exception {
        int rows = 100_000;
        Table<UUID, Named> table = Shapes.flatTable();
        for (int i = 0; i < rows; i++) {
            table.put(new UUID(i, -i), new Named("owner " + i, i));
        }
        BinaryCodec<ById> codec = new BinaryCodec<>(ById.class, Purpose.STATE);
        byte[] bytes = pagesOf(new ById(table));
        Footprint pages = new Footprint(Integer.BYTES, (_, _) -> {});
        Table<UUID, Named> restored = codec.read(new ByteArrayInputStream(bytes)).rows;
        assertThat(table.keySet()).allMatch(restored::containsKey);
        pages.add(restored);
        hashOf(ById.class, bytes);

        long leastObjects = 16L * rows;
        assertThat(allocatedBy(() -> write(codec, new ById(table)))).isLessThan(leastObjects);
        assertThat(allocatedBy(() -> hashOf(ById.class, bytes))).isLessThan(leastObjects);
        assertThat(allocatedBy(() -> codec.read(new ByteArrayInputStream(bytes))))
                .isLessThan(pages.bytes() + leastObjects);
    }

    private static <T> T write(BinaryCodec<T> codec, T state) throws IOException {
        codec.write(state, OutputStream.nullOutputStream(), true);
        return state;
    }

    private static long allocatedBy(Callable<?> action) throws Exception {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        action.call();
        return threads.getCurrentThreadAllocatedBytes() - before;
    }

    static Table<Object, Object> fill(Keys keys, Function<SplittableRandom, Object> rows, int writes) {
        Table<Object, Object> table = Shapes.flatTable();
        SplittableRandom random = new SplittableRandom(keys.name().hashCode());
        for (int number = 0; number < writes; number++) {
            table.put(keys.of(number), rows.apply(random));
        }
        return table;
    }

    static Object stateOf(Class<?> type, Object component) {
        return Records.create(type, new Object[] {component});
    }

    static byte[] pagesOf(Object state) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        CODECS.get(state.getClass()).write(state, bytes, true);
        assertThat(bytes.toByteArray()).isNotEqualTo(canonical(state));
        return bytes.toByteArray();
    }

    private static byte[] withoutPages(byte[] stored) throws IOException {
        return new CanonicalStream(new ByteArrayInputStream(stored)).readAllBytes();
    }

    static byte[] canonical(Object state) {
        return CODECS.get(state.getClass()).encode(state);
    }

    static <T> T read(Class<T> type, byte[] bytes) throws IOException {
        return type.cast(CODECS.get(type).read(new ByteArrayInputStream(bytes)));
    }

    private static long hashOf(Class<?> type, byte[] bytes) {
        BinaryPartReader reader = new BinaryPartReader(type, new ByteArrayInputStream(bytes));
        long hash = hashOf(reader, Part.of(type));
        reader.expectEnd();
        return hash;
    }

    private static long hashOf(BinaryPartReader reader, Part part) {
        if (part.type.raw() == Table.class) {
            return reader.hashRows(part);
        }
        long[] hash = {0};
        reader.readItems(part, position -> hash[0] = hashOf(reader, part.child(position)));
        return hash[0];
    }

    @SuppressWarnings("unchecked")
    private static Table<Object, Object> tableOf(Object state) {
        try {
            return (Table<Object, Object>)
                    state.getClass().getDeclaredMethod("rows").invoke(state);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(e);
        }
    }

    static @Nullable Row row(SplittableRandom random, int depth) {
        boolean either = random.nextBoolean();
        return switch (random.nextInt(depth > 0 ? 9 : 7)) {
            case 0 -> either ? null : Mark.values()[random.nextInt(2)];
            case 1 -> either ? new Checked(random.nextInt(99)) : new Amount(random.nextInt(99));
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
