package io.balsa.typed;

import static io.balsa.typed.StateSnapshotsTest.written;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.StateSnapshot;
import io.balsa.typed.Scripted.Format;
import io.balsa.typed.annotation.Default;
import io.balsa.typed.internal.table.Shapes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.LocalTime;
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

    record Nesting(TreeMap<String, Optional<Table<Long, Entry>>> tables, List<Table<Long, Entry>> again) {}

    record Reading(Table<Long, Entry> rows) {
        Reading {
            Objects.requireNonNull(rows.get(0L));
        }

        @Override
        public Table<Long, Entry> rows() {
            return new Table<>(rows);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aLargeTableChangesBeforeAndAfterEachSnapshotIsWritten(Format format) throws IOException {
        Table<Long, Entry> rows = new Table<>();
        LongStream.range(0, 5000).forEach(key -> rows.put(key, new Credit(key)));

        changeAroundSnapshots(format, new Tabled(rows), rows);
        changeAroundSnapshots(format, new Reading(rows), rows);
        changeAroundSnapshots(
                format, new Nesting(new TreeMap<>(Map.of("a", Optional.of(rows))), List.of(new Table<>(rows))), rows);
    }

    @SuppressWarnings("unchecked")
    private static <S> void changeAroundSnapshots(Format format, S state, Table<Long, Entry> rows) throws IOException {
        var codec = format.protocol().stateCodec((Class<S>) state.getClass());
        StateKeeper<S> keeper = new StateKeeper<>(codec, () -> state, false);
        for (long largeBytes : new long[] {0, Long.MAX_VALUE}) {
            byte[] before = codec.encode(state);
            StateSnapshot first = keeper.snapshot(() -> null, largeBytes);
            rows.replaceAll((key, _) -> new Debit(key + rows.size()));
            byte[] between = codec.encode(state);
            StateSnapshot second = keeper.snapshot(() -> null, largeBytes);
            rows.replaceAll((key, _) -> new Credit(key + rows.size()));

            assertThat(written(first)).isEqualTo(before);
            rows.pollLastEntry();
            assertThat(written(second)).isEqualTo(between);
            assertThatThrownBy(() -> written(first)).hasMessageContaining("only once");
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
        record Numbers(Table<Long, List<long[]>> rows) {}
        record Nested(Table<Long, Box<Table<Long, Long>>> rows) {}
        record Floats(Table<Box<Double>, Long> rows) {}
        record Copied(Table<Long, StateSnapshotsTest.Ranking> rows) {}
        record Undeclared(NavigableMap<Long, Long> rows) {}

        assertRefused(format, new Table<Long, Long>(), "Table", "make it a component of a record");
        assertRefused(format, new Lists(new Table<>()), "Lists.rows[].content", "declare it as a List");
        assertRefused(format, new Numbers(new Table<>()), "Numbers.rows", "long[]", "List");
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

        assertThat(table).hasToString(before);
        assertThatThrownBy(() -> Objects.requireNonNull(
                                new Table<Long, List<Long>>().computeIfAbsent(1L, _ -> new ArrayList<>()))
                        .add(1L))
                .isInstanceOf(UnsupportedOperationException.class);
    }

    @Test
    void aNestedListThatAConstructorMakesMutableIsCopiedAtEachRead() {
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
        List<Long> list = List.of(1L);
        for (Table<Long, Record> table : List.<Table<Long, Record>>of(new Table<>(), Shapes.flatTable())) {
            table.putAll(Map.of(1L, new Grid(List.of(list)), 2L, new Note(Optional.of(list))));
            table.put(3L, new Parcel(new Box<>(list)));
            String before = table.toString();

            ((Grid) Objects.requireNonNull(table.get(1L))).lines().getFirst().add(2L);
            ((Note) Objects.requireNonNull(table.get(2L))).tags().orElseThrow().add(2L);
            ((Parcel) Objects.requireNonNull(table.get(3L))).box().content().add(2L);

            assertThat(table).hasToString(before);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aConstructorMayValidateAListAndCopyIt(Format format) throws IOException {
        record Order(List<Long> items) {
            Order {
                if (items.isEmpty()) {
                    throw new IllegalArgumentException("an order needs an item");
                }
                items = new ArrayList<>(items);
            }
        }
        record State(Table<Long, Order> rows) {}
        for (Table<Long, Order> rows : List.<Table<Long, Order>>of(new Table<>(), Shapes.flatTable())) {
            var machine = machine(format, new State(rows));
            for (long size : new long[] {1, 100}) {
                Order order = new Order(LongStream.range(0, size).boxed().toList());
                Objects.requireNonNull(rows.computeIfAbsent(size, _ -> order))
                        .items()
                        .clear();
                order.items().clear();
                Objects.requireNonNull(rows.get(size)).items().clear();
            }

            assertThat(rows.values()).map(order -> order.items().size()).containsExactly(1, 100);
            assertThat(restored(format, machine).rows()).isEqualTo(rows);
        }
    }

    @Test
    void aValueThatChangesWheneverItIsCopiedIsRefused() {
        record Growing(List<Long> items) {
            Growing {
                items = new ArrayList<>(items);
                items.add(0L);
            }
        }
        Table<Long, Growing> table = Shapes.flatTable();

        assertThatThrownBy(() -> table.put(1L, new Growing(List.of()))).hasMessageContaining("only validate and copy");
        assertThat(table).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    @SuppressWarnings("ArrayRecordComponent")
    void byteArraysAreCopiedInAndOut(Format format) throws IOException {
        record File(byte[] content, List<byte[]> versions) {}
        record State(Table<Long, File> files, Table<String, byte[]> blobs) {}
        for (State state :
                List.of(new State(new Table<>(), new Table<>()), new State(Shapes.flatTable(), Shapes.flatTable()))) {
            var machine = machine(format, state);
            for (int length : new int[] {1, 100, 254, 255, 256, 5000}) {
                byte[] bytes = new byte[length];
                bytes[0] = 7;
                state.files.put((long) length, new File(bytes, List.of(bytes, new byte[0])));
                Objects.requireNonNull(state.blobs.merge("b" + length, bytes, (_, next) -> next))[0]++;
                bytes[0]++;
            }
            state.blobs.values().forEach(bytes -> bytes[0]++);
            state.files
                    .values()
                    .forEach(file -> file.content[0] = ++file.versions.getFirst()[0]);

            for (State each : List.of(state, restored(format, machine))) {
                assertThat(each.blobs.values()).hasSize(6).allMatch(bytes -> bytes[0] == 7);
                assertThat(each.files)
                        .hasSize(6)
                        .allSatisfy((length, file) -> assertThat(file.content)
                                .hasSize(length.intValue())
                                .startsWith(7)
                                .isEqualTo(file.versions.getFirst()));
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void keysMayHoldBooleansAndTimes(Format format) throws IOException {
        record Slot(boolean isUrgent, LocalDateTime start, Duration length, LocalTime alarm) {}
        record State(
                Table<Slot, Long> slots,
                Table<Boolean, Long> flags,
                Table<Duration, Long> lengths,
                Table<LocalTime, Long> times,
                Table<LocalDateTime, Long> starts) {}
        State state = new State(Shapes.flatTable(), new Table<>(), new Table<>(), new Table<>(), new Table<>());
        var machine = machine(format, state);
        for (long i = -2; i <= 2; i++) {
            Slot slot = new Slot(
                    i < 0,
                    LocalDateTime.of(1970, 1, 1, 0, 0).plusHours(i),
                    Duration.ofMillis(i),
                    LocalTime.NOON.plusNanos(i));
            state.slots.put(slot, i);
            state.flags.put(slot.isUrgent, i);
            state.lengths.put(slot.length, i);
            state.times.put(slot.alarm, i);
            state.starts.put(slot.start, i);
        }

        assertThat(state.slots.values()).containsExactly(0L, 1L, 2L, -2L, -1L);
        assertThat(state.lengths.values()).containsExactly(-2L, -1L, 0L, 1L, 2L);
        assertThat(restored(format, machine)).isEqualTo(state);
        for (var protocol : List.of(
                Protocol.of(State.class, Long.class, Long.class),
                Protocol.binary(State.class, Long.class, Long.class))) {
            byte[] bytes = protocol.encodeCommand(state);
            assertThat(protocol.decodeCommand(new UnsafeBuffer(bytes), 0, bytes.length))
                    .isEqualTo(state);
        }
    }

    /** The state after a verified snapshot and a restore, which has the same hash. */
    private static <S> S restored(Format format, Scripted<S> machine) throws IOException {
        Scripted<S> other = machine(format, machine.state);
        other.restore(new ByteArrayInputStream(written(machine.snapshot()))).run();
        assertThat(hash(other.state)).isEqualTo(hash(machine.state));
        return other.state;
    }

    /** A restored replica builds its lists in another way than one that applied the commands. */
    @Test
    void equalListsBehaveAlikeHoweverTheyWereBuilt() {
        for (List<Long> list : List.of(
                List.of(1L),
                new ArrayList<>(List.of(1L)),
                LongStream.of(1).boxed().toList())) {
            for (Table<Long, List<Long>> table : List.<Table<Long, List<Long>>>of(new Table<>(), Shapes.flatTable())) {
                table.put(1L, list);
                List<Long> stored = Objects.requireNonNull(table.get(1L));

                assertThatThrownBy(() -> stored.contains(null)).isInstanceOf(NullPointerException.class);
            }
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
