package io.balsa.typed.internal.table;

import static io.balsa.typed.internal.table.StoredPagesTest.canonical;
import static io.balsa.typed.internal.table.StoredPagesTest.fill;
import static io.balsa.typed.internal.table.StoredPagesTest.pagesOf;
import static io.balsa.typed.internal.table.StoredPagesTest.read;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.balsa.typed.Table;
import io.balsa.typed.annotation.Alias;
import io.balsa.typed.annotation.Default;
import io.balsa.typed.annotation.Removed;
import io.balsa.typed.internal.model.Records;
import io.balsa.typed.internal.state.Part;
import io.balsa.typed.internal.state.StateHash;
import io.balsa.typed.internal.table.Shapes.Account;
import io.balsa.typed.internal.table.Shapes.Box;
import io.balsa.typed.internal.table.Shapes.Keys;
import io.balsa.typed.internal.table.Shapes.Level;
import io.balsa.typed.internal.table.Shapes.Owned;
import io.balsa.typed.internal.table.Shapes.Path;
import io.balsa.typed.internal.table.Shapes.Side;
import io.balsa.typed.internal.table.StoredPagesTest.Row;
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
import java.util.Locale;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pcollections.TreePMap;
import org.pcollections.TreePVector;

/** After a change of the types, pages restore the state that the canonical encoding restores. */
class ChangedPagesTest {
    private static final int ROWS = 80 * Integer.getInteger("test.effort", 1);

    /** Each component is named after its {@link Keys}. */
    record ByEachKey<V>(
            Table<Long, V> dense,
            Table<Long, V> sparse,
            Table<Integer, V> integer,
            Table<Short, V> shortKey,
            Table<Boolean, V> booleanKey,
            Table<Side, V> enumKey,
            Table<String, V> name,
            Table<String, V> text,
            Table<String, V> longText,
            Table<UUID, V> id,
            Table<BigInteger, V> big,
            Table<BigDecimal, V> decimal,
            Table<Instant, V> instant,
            Table<Duration, V> duration,
            Table<LocalDate, V> date,
            Table<LocalTime, V> time,
            Table<LocalDateTime, V> dateTime,
            Table<Owned, V> owned,
            Table<Owned, V> longOwned,
            Table<Level, V> level,
            Table<Path, V> path,
            Table<Box<String>, V> generic) {}

    sealed interface Event {}

    record Opened(short code, Side side, List<Integer> parts) implements Event {}

    record First(@Nullable Row row, int count, Event event) {}

    record Added(@Default("3") long more, Row row, int count, Optional<String> note, Event event) {}

    record Renamed(@Alias("row") Row content, int count, Event event) {}

    record Reordered(Event event, int count, Row row) {}

    record Widened(Row row, long count, Event event) {}

    @Removed("row")
    record Shortened(int count, Event event) {}

    record Capped(Row row, int count, Event event) {
        Capped {
            count = Math.min(count, 2_100_000_000);
        }
    }

    enum LaterSide {
        BUY,
        SWAP,
        @Alias("SELL")
        OFFER,
        HOLD
    }

    sealed interface LaterEvent {}

    record Closed() implements LaterEvent {}

    @Alias("Opened")
    record Begun(int code, LaterSide side, TreePVector<Long> parts) implements LaterEvent {}

    record Extended(Row row, int count, LaterEvent event) {}

    record OfFirst(ByEachKey<First> tables) {}

    record OfAdded(ByEachKey<Added> tables) {}

    record OfRenamed(ByEachKey<Renamed> tables) {}

    record OfReordered(ByEachKey<Reordered> tables) {}

    record OfWidened(ByEachKey<Widened> tables) {}

    record OfShortened(ByEachKey<Shortened> tables) {}

    record OfCapped(ByEachKey<Capped> tables) {}

    record OfExtended(ByEachKey<Extended> tables) {}

    @Removed("tables")
    record OfNothing() {}

    @ParameterizedTest
    @ValueSource(
            classes = {
                OfFirst.class,
                OfAdded.class,
                OfRenamed.class,
                OfReordered.class,
                OfWidened.class,
                OfShortened.class,
                OfCapped.class,
                OfExtended.class,
                OfNothing.class
            })
    void everyShapeOfKeyAndRowSurvivesEachChange(Class<?> later) throws IOException {
        assertRestoredAlike(everyShape(ROWS), later);
    }

    @Test
    void aDamagedPageGivesNoWrongRowOfAChangedType() throws IOException {
        StoredPagesTest.fuzz(
                pagesOf(StoredPagesTest.stateOf(Whole.class, fill(Keys.OWNED, ChangedPagesTest::first, 8))),
                Wider.class);
    }

    record Whole(Table<Owned, First> rows) {}

    record Wider(Table<Owned, Widened> rows) {}

    record Ledger(Table<Long, Account> accounts, Table<Owned, Boolean> owners) {}

    record Noted(
            long balance, int transfers, @Default("EUR") String currency) {}

    record Regional(String owner, long id, @Default("1") int region) {}

    /** Reverses the order of the stored keys. */
    record Flipped(String owner, long id) {
        Flipped {
            id = id < 0 ? id : ~id;
        }
    }

    record WithDefaults(Table<Long, Noted> accounts, Table<Regional, Boolean> owners) {}

    record WithMap(TreeMap<Long, Account> accounts, Table<Flipped, Boolean> owners) {}

    @Removed("owners")
    record WithPersistentMap(TreePMap<Long, Noted> accounts) {}

    @ParameterizedTest
    @ValueSource(classes = {WithDefaults.class, WithMap.class, WithPersistentMap.class})
    void packedRowsKeysAndTheTableItselfMayChange(Class<?> later) throws IOException {
        assertRestoredAlike(ledger(), later);
    }

    @Test
    void aRollbackReadsRowsWhoseNewComponentsHaveTheirDefaults() throws IOException {
        WithDefaults later = read(WithDefaults.class, canonical(ledger()));
        assertThat(read(Ledger.class, pagesOf(later))).isEqualTo(ledger());

        later.accounts.put(70L, new Noted(1, 1, "USD"));
        assertThatThrownBy(() -> read(Ledger.class, pagesOf(later)))
                .hasMessageStartingWith("page 2 (from row 65) of Table<Long, Account>")
                .hasMessageEndingWith(catchThrowable(() -> read(Ledger.class, canonical(later)))
                        .getMessage());
    }

    private static void assertRestoredAlike(Object state, Class<?> later) throws IOException {
        Object expected = read(later, canonical(state));
        Object restored = read(later, pagesOf(state));

        assertThat(canonical(restored)).isEqualTo(canonical(expected));
        assertThat(StateHash.begin(Part.of(later), restored).finish())
                .isEqualTo(StateHash.begin(Part.of(later), expected).finish());
    }

    private static Ledger ledger() {
        Ledger ledger = new Ledger(new Table<>(), Shapes.flatTable());
        for (long id = 0; id < Tree.SMALL_SIZE; id++) {
            ledger.accounts.put(id, new Account(-id, 1));
        }
        for (long id = 0; id < 200; id++) {
            ledger.owners.put(new Owned("a", id < 100 ? id - 1000 : id), id % 3 == 0);
        }
        return ledger;
    }

    private static Object everyShape(int rows) {
        Object[] tables = Arrays.stream(ByEachKey.class.getRecordComponents())
                .map(component -> component.getName().replace("Key", "").replaceAll("[A-Z]", "_$0"))
                .map(name -> fill(Keys.valueOf(name.toUpperCase(Locale.ROOT)), ChangedPagesTest::first, rows))
                .toArray();
        return StoredPagesTest.stateOf(OfFirst.class, Records.create(ByEachKey.class, tables));
    }

    private static First first(SplittableRandom random) {
        Event event = new Opened((short) random.nextInt(), Side.values()[random.nextInt(3)], List.of(random.nextInt()));
        return new First(StoredPagesTest.row(random, 1), random.nextInt(), event);
    }
}
