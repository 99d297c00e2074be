package io.balsa.typed;

import static io.balsa.typed.StateSnapshotsTest.written;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.StateSnapshot;
import io.balsa.typed.Scripted.Format;
import io.balsa.typed.annotation.Default;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pcollections.TreePMap;
import org.pcollections.TreePVector;

/** Tables in states, commands and replies. */
class TableStateTest {
    sealed interface Entry {}

    enum Side implements Entry {
        BUY,
        SELL
    }

    record Credit(long amount) implements Entry {}

    record Debit(long amount) implements Entry {}

    record Batch(List<Entry> entries, Optional<List<String>> notes) implements Entry {}

    record Level(Side side, BigDecimal price) {}

    record Position(Level level, long id) {}

    record Market(Table<Position, Entry> book, Table<BigDecimal, List<Entry>> trades, long[] volume) {}

    record Exchange(
            TreeMap<String, Market> markets,
            Optional<Table<Side, TreePMap<Long, TreePVector<Entry>>>> history,
            List<Table<String, Optional<Entry>>> days,
            @Default Table<Integer, Entry> entries) {}

    record Plain(TreeMap<Long, Entry> rows) {}

    record Tabled(Table<Long, Entry> rows) {}

    record Prices(Table<BigDecimal, Long> rows) {}

    record Box<T>(T content) {}

    record Counted(long value) {
        static final AtomicLong CREATED = new AtomicLong();

        Counted {
            CREATED.incrementAndGet();
        }
    }

    @ParameterizedTest
    @EnumSource
    void aSnapshotHoldsNestedTablesAsTheyWereWhenItWasTaken(Format format) throws IOException {
        for (long largeBytes : new long[] {0, 2000, Long.MAX_VALUE}) {
            Exchange state = exchange();
            var codec = format.protocol().stateCodec(Exchange.class);
            StateSnapshot snapshot = new StateKeeper<>(codec, () -> state, false).snapshot(() -> null, largeBytes);
            Market market = state.markets().firstEntry().getValue();
            market.book().replaceAll((_, _) -> Side.BUY);
            market.volume()[0]++;
            state.markets().clear();
            state.days().getFirst().put("later", Optional.empty());
            state.history().orElseThrow().clear();

            byte[] bytes = written(snapshot);

            assertThat(snapshot.isWrittenByLoop()).isFalse();
            assertThat(bytes).isEqualTo(codec.encode(exchange()));
            assertThat(hash(codec.decode(bytes, 0, bytes.length)))
                    .isEqualTo(hash(exchange()))
                    .isNotEqualTo(hash(state));
            Exchange altered = exchange();
            altered.markets()
                    .firstEntry()
                    .getValue()
                    .book()
                    .replaceAll((key, old) -> key.id() == 0 ? new Debit(0) : old);
            StateSnapshot other = new StateKeeper<>(codec, () -> altered, false).snapshot(() -> null, largeBytes);
            other.writeTo(new ByteArrayOutputStream());
            assertThatThrownBy(() -> Objects.requireNonNull(other.verifier()).verify(new ByteArrayInputStream(bytes)))
                    .hasMessageContaining("different state");
        }
    }

    @Test
    void theLoopReadsNoRowForASnapshotOrAHash() {
        record State(Table<Long, Counted> rows, List<String> small) {}
        var machine = machine(Format.BINARY, new State(new Table<>(), new ArrayList<>()));
        LongStream.range(0, 20_000).forEach(key -> machine.state.rows().put(key, new Counted(key)));
        long before = Counted.CREATED.get();

        var _ = machine.snapshot();
        var hash = machine.stateInspector().beginHash(() -> true);

        assertThat(hash.isDone()).isTrue();
        assertThat(hash.finish()).isNotZero();
        assertThat(Counted.CREATED).hasValue(before);
        assertThat(machine.state.rows().get(1L)).isNotNull();
        assertThat(Counted.CREATED).as("reading a packed row creates it").hasValue(before + 1);
    }

    @ParameterizedTest
    @EnumSource
    @SuppressWarnings("NullAway")
    void aTableIsStoredLikeATreeMapButHasAnotherHashFormat(Format format) throws IOException {
        var plain = machine(format, new Plain(new TreeMap<>()));
        LongStream.range(-100, 100).forEach(key -> plain.state.rows().put(key, key == 7 ? null : entry(key)));
        var tabled = machine(format, new Tabled(new Table<>()));

        tabled.restore(new ByteArrayInputStream(written(plain.snapshot()))).run();

        assertThat(tabled.state.rows()).isEqualTo(plain.state.rows());
        assertThat(written(tabled.snapshot()))
                .isEqualTo(written(plain.snapshot()))
                .isEqualTo(written(machine(format, new Plain(new TreeMap<>(tabled.state.rows())))
                        .snapshot()));
        assertThat(tabled.stateInspector().hashFormat())
                .isNotEqualTo(plain.stateInspector().hashFormat());
    }

    /** Releases of Balsa compare hashes of the same format, so the second number must never change without the first. */
    @Test
    void theHashFunctionIsStable() {
        assertThat(List.of(machine(Format.BINARY, exchange()).stateInspector().hashFormat(), hash(exchange())))
                .containsExactly(1323822431657569643L, -6170047507267936712L);
    }

    @ParameterizedTest
    @EnumSource
    void unsuitableTypesAreRefusedWithTheComponentAndTheFix(Format format) {
        record Lists(Table<Long, Box<ArrayList<Long>>> rows) {}
        record Blobs(Table<Long, List<byte[]>> rows) {}
        record Nested(Table<Long, Box<Table<Long, Long>>> rows) {}
        record Floats(Table<Box<Double>, Long> rows) {}
        record Copied(Table<Long, StateSnapshotsTest.Ranking> rows) {}
        record Undeclared(NavigableMap<Long, Long> rows) {}

        assertRefused(format, new Table<Long, Long>(), "Table", "make it a component of a record");
        assertRefused(format, new Lists(new Table<>()), "Lists.rows[].content", "declare it as a List");
        assertRefused(format, new Blobs(new Table<>()), "Blobs.rows", "byte[]", "String");
        assertRefused(format, new Nested(new Table<>()), "Nested.rows[].content", "a record of both keys");
        assertRefused(format, new Floats(new Table<>()), "Box.content in the key of Floats.rows", "BigDecimal");
        assertRefused(format, new Copied(new Table<>()), "Ranking copies scores", "List.copyOf");
        assertRefused(format, new Undeclared(new Table<>()), "Undeclared.rows", "declare its class");
    }

    @Test
    void aListInAValueCannotChangeAfterItIsPut() {
        List<String> notes = new ArrayList<>(List.of("a"));
        Batch inner = new Batch(List.of(), Optional.of(Collections.unmodifiableList(notes)));
        Table<Long, Object> table =
                new Table<>(Map.of(1L, inner, 2L, TreePMap.singleton(1, TreePVector.singleton(List.of(inner)))));
        String before = table.toString();

        notes.add("b");

        assertThatThrownBy(() -> table.put(1L, new StateSnapshotsTest.Ranking(List.of())))
                .hasMessageContaining("List.copyOf");
        assertThat(table).hasToString(before);
        assertThatThrownBy(() -> Objects.requireNonNull(
                                new Table<Long, List<Long>>().computeIfAbsent(1L, _ -> new ArrayList<>()))
                        .add(1L))
                .isInstanceOf(UnsupportedOperationException.class);
    }

    @Test
    void aConstructorMustNotMakeANestedListMutable() {
        record Grid(List<List<Long>> lines) {
            Grid {
                lines = lines.stream().<List<Long>>map(ArrayList::new).toList();
            }
        }
        record Note(Optional<List<Long>> tags) {
            Note {
                tags = tags.map(ArrayList::new);
            }
        }
        record Parcel(Box<List<Long>> box) {
            Parcel {
                box = new Box<>(new ArrayList<>(box.content()));
            }
        }
        Table<Long, Record> table = new Table<>();
        List<Long> list = List.of(1L);

        assertThatThrownBy(() -> table.put(1L, new Grid(List.of(list)))).hasMessageContaining("Grid copies lines");
        assertThatThrownBy(() -> table.put(1L, new Note(Optional.of(list)))).hasMessageContaining("Note copies tags");
        assertThatThrownBy(() -> table.put(1L, new Parcel(new Box<>(list)))).hasMessageContaining("Parcel copies box");
        assertThat(table).isEmpty();
    }

    /** A restored replica builds its lists in another way than one that applied the commands. */
    @Test
    void equalListsBehaveAlikeHoweverTheyWereBuilt() {
        for (List<Long> list : List.of(
                List.of(1L),
                new ArrayList<>(List.of(1L)),
                LongStream.of(1).boxed().toList())) {
            List<Long> stored = Objects.requireNonNull(new Table<>(Map.of(1L, list)).get(1L));

            assertThatThrownBy(() -> stored.contains(null)).isInstanceOf(NullPointerException.class);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aRowThatChangedInPlaceFailsTheSnapshotAndShowsInTheHashOnceItIsWritten(Format format) {
        record Leaky(List<Long> items) {
            static final List<List<Long>> BACKING = new ArrayList<>();

            Leaky {
                BACKING.add(new ArrayList<>(items));
                items = Collections.unmodifiableList(BACKING.getLast());
            }
        }
        record State(Table<Long, Leaky> rows) {}
        Map<Long, Leaky> rows = Map.of(1L, new Leaky(List.of(1L)));
        State sound = new State(new Table<>(rows));
        var machine = machine(format, new State(new Table<>()));
        var keeper = new StateKeeper<>(format.protocol().stateCodec(State.class), () -> machine.state, false);
        machine.state.rows().putAll(rows);

        Leaky.BACKING.getLast().add(2L);

        assertThat(hash(machine.state)).isEqualTo(hash(sound));
        for (long largeBytes : new long[] {0, Long.MAX_VALUE}) {
            assertThatThrownBy(() -> written(keeper.snapshot(() -> null, largeBytes)))
                    .hasMessageContaining("different state");
        }
        machine.state.rows().putAll(rows);
        assertThat(hash(machine.state)).isNotEqualTo(hash(sound));
    }

    @ParameterizedTest
    @EnumSource
    void theOtherPartsOfTheStateAreStillVerified(Format format) {
        record State(Table<Long, Long> rows, StateSnapshotsTest.Ranking ranking, LinkedHashMap<Long, Long> cache) {}
        var ranking = new StateSnapshotsTest.Ranking(List.of(5L));
        var machine = machine(format, new State(new Table<>(), ranking, new LinkedHashMap<>()));

        machine.state = new State(new Table<>(), ranking, new StateSnapshotsTest.Lru());
        assertThatThrownBy(() -> written(machine.snapshot())).hasMessageContaining("Lru");
        ranking.scores().add(3L);
        assertThatThrownBy(() -> written(machine.snapshot())).hasMessageContaining("constructor changes");
        ranking.scores().add(-1L);
        assertThatThrownBy(() -> written(machine.snapshot())).hasMessageContaining("a negative score");
    }

    @Test
    void commandsAndRepliesHoldTables() {
        Market market = exchange().markets().firstEntry().getValue();
        for (var protocol : List.of(
                Protocol.of(Market.class, Long.class, Market.class),
                Protocol.binary(Market.class, Long.class, Market.class))) {
            byte[] bytes = protocol.encodeCommand(market);
            Market command = protocol.decodeCommand(new UnsafeBuffer(bytes), 0, bytes.length);
            var replies = new DualCodec<>(
                    Market.class, Codec.Use.REPLY, JacksonCodecs.json(), protocol.commands.writesBinary);

            assertThat(hash(protocol.decodeMessage(replies.encode(command)))).isEqualTo(hash(market));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"[1]", "[1,null]", "[null,1]", "[1.0,1,1.00,2]", "[1e999999999,1]", "{\"1\":1}", "[1,1"})
    void aMalformedTableInACommandIsRejected(String rows) {
        assertThat(decodePrices("[2,1,1.50,3]").rows()).hasToString("{1.50=3, 2=1}");
        assertThatThrownBy(() -> decodePrices(rows)).isInstanceOf(RuntimeException.class);
    }

    private static Prices decodePrices(String rows) {
        byte[] bytes = ("{\"rows\":" + rows + "}").getBytes(UTF_8);
        return Protocol.of(Prices.class, Long.class, Long.class)
                .decodeCommand(new UnsafeBuffer(bytes), 0, bytes.length);
    }

    private static void assertRefused(Format format, Object state, String... words) {
        assertThatThrownBy(() -> machine(format, state))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll(words);
    }

    @SuppressWarnings("unchecked")
    private static <S> Scripted<S> machine(Format format, S state) {
        return new Scripted<>(format, (Class<S>) state.getClass(), state);
    }

    private static long hash(Object state) {
        return machine(Format.BINARY, state)
                .stateInspector()
                .beginHash(() -> false)
                .finish();
    }

    private static Entry entry(long number) {
        return switch (Math.floorMod(number, 4)) {
            case 0 -> new Credit(number);
            case 1 -> new Debit(number);
            case 2 -> Side.SELL;
            default -> new Batch(Arrays.asList(entry(number + 1), Side.BUY), Optional.of(List.of("n" + number)));
        };
    }

    private static Exchange exchange() {
        Market market = new Market(new Table<>(), new Table<>(), new long[1]);
        for (int id = 0; id < 100; id++) {
            BigDecimal price = BigDecimal.valueOf(10L * id, id % 5 - 1);
            market.book().put(new Position(new Level(id % 3 == 0 ? Side.BUY : Side.SELL, price), id), entry(id));
            market.trades().put(price, List.of(entry(id)));
        }
        return new Exchange(
                new TreeMap<>(Map.of("gold", market)),
                Optional.of(new Table<>(Map.of(Side.BUY, TreePMap.singleton(1L, TreePVector.singleton(entry(3)))))),
                List.of(new Table<>(Map.of("a", Optional.of(entry(1)), "b", Optional.empty()))),
                new Table<>());
    }
}
