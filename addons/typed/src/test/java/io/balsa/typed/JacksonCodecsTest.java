package io.balsa.typed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.balsa.typed.Codec.Use;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.dataformat.cbor.CBORFactory;

class JacksonCodecsTest {
    private static final AtomicInteger OUTSIDERS_CREATED = new AtomicInteger();

    enum Color {
        RED,
        GREEN {
            @Override
            public String toString() {
                return "green";
            }
        }
    }

    sealed interface Shape {}

    sealed interface Round extends Shape {}

    record Circle(int radius) implements Round {
        Circle {
            if (radius < 0) {
                throw new IllegalArgumentException("negative");
            }
        }

        public boolean isEmpty() {
            return radius == 0;
        }
    }

    record Dot() implements Round {}

    record Group(List<Shape> parts, Color color, Optional<String> name) implements Shape {}

    record Label(String text, Instant at) implements Shape {}

    enum Blank implements Shape {
        NONE
    }

    record Pair<A, B>(A first, B second) {}

    record Scalars(
            Pair<Character, Byte> small,
            double[] doubles,
            byte[] bytes,
            Pair<BigDecimal, BigInteger> big,
            Pair<UUID, Duration> id,
            Pair<LocalDate, Pair<LocalTime, LocalDateTime>> local,
            Pair<Float, Optional<Shape>> shape,
            TreeMap<Color, TreeMap<Instant, TreeMap<UUID, Boolean>>> keys) {}

    record Ordered(
            SequencedMap<Long, Shape> map,
            SequencedSet<String> set,
            NavigableMap<Long, SortedSet<Long>> sorted,
            Deque<Shape> queue) {}

    record Unordered(Set<Shape> shapes, Map<Color, Set<String>> names) {}

    record Names(TreeMap<String, String> names) {}

    record Outsider() {
        Outsider {
            OUTSIDERS_CREATED.incrementAndGet();
        }
    }

    static Stream<Codec.Factory> formats() {
        return Stream.of(JacksonCodecs.json(), JacksonCodecs.of(new CBORFactory()));
    }

    @Test
    void sealedInterfacesNeedNoAnnotations() {
        Shape shape = new Group(List.of(new Circle(0), new Dot(), Blank.NONE), Color.GREEN, Optional.empty());
        String json = """
            {"Group":{"parts":[{"Circle":{"radius":0}},{"Dot":{}},{"Blank":"NONE"}],"color":"GREEN"}}\
            """;

        assertThat(write(Shape.class, Use.REQUEST, shape)).isEqualTo(json);
        assertThat(read(Shape.class, Use.REQUEST, json)).isEqualTo(shape);
    }

    @ParameterizedTest
    @MethodSource("formats")
    void everySupportedTypeSurvives(Codec.Factory format) {
        Scalars value = new Scalars(
                new Pair<>('x', (byte) -1),
                new double[] {Double.NaN, Double.NEGATIVE_INFINITY, -0.0, 0.1, Double.MIN_VALUE},
                new byte[] {0, -1},
                new Pair<>(new BigDecimal("1.500"), BigInteger.TEN.pow(30)),
                new Pair<>(new UUID(1, 2), Duration.ofNanos(-1)),
                new Pair<>(LocalDate.MAX, new Pair<>(LocalTime.MAX, LocalDateTime.MIN)),
                new Pair<>(0.1f, Optional.of(new Label("", Instant.ofEpochSecond(1, 1)))),
                new TreeMap<>(Map.of(
                        Color.GREEN,
                        new TreeMap<>(Map.of(Instant.EPOCH, new TreeMap<>(Map.of(new UUID(3, 4), true)))))));
        for (Use use : Use.values()) {
            Codec<Scalars> codec = format.create(Scalars.class, use);
            assertThat(copy(codec, value))
                    .usingRecursiveComparison()
                    .withComparatorForType(Double::compare, Double.class)
                    .isEqualTo(value);
        }
    }

    @ParameterizedTest
    @MethodSource("formats")
    void aSnapshotKeepsTheIterationOrder(Codec.Factory format) {
        Ordered state = new Ordered(
                new LinkedHashMap<>(),
                new LinkedHashSet<>(List.of("z", "a", "m")),
                new TreeMap<>(Map.of(10L, new TreeSet<>(List.of(10L, 9L)), 9L, new TreeSet<>())),
                new ArrayDeque<>(List.of(new Dot(), new Circle(1))));
        List.of(30L, 10L, 20L).forEach(key -> state.map().put(key, new Dot()));

        Ordered restored = copy(format.create(Ordered.class, Use.STATE), state);

        assertThat(restored).hasToString(state.toString());
        assertThat(restored.map().keySet()).containsExactly(30L, 10L, 20L);
        assertThat(restored.sorted().firstKey()).isEqualTo(9L);
    }

    @Test
    void unorderedSetsAndMapsAreWrittenSorted() {
        Set<String> small = new HashSet<>(List.of("q", "b", "a"));
        Set<String> large = new HashSet<>(4096);
        large.addAll(small);
        Set<Shape> shapes = Set.of(new Dot(), new Circle(2), Blank.NONE, new Circle(1));
        Unordered value = new Unordered(shapes, Map.of(Color.GREEN, small, Color.RED, large));

        assertThat(write(Unordered.class, Use.REPLY, value)).isEqualTo("""
            {"shapes":[{"Blank":"NONE"},{"Circle":{"radius":1}},{"Circle":{"radius":2}},{"Dot":{}}],\
            "names":{"RED":["a","b","q"],"GREEN":["a","b","q"]}}\
            """);
    }

    @Test
    void aDecodedSetIteratesInTheOrderOfTheBytes() {
        Unordered value = read(Unordered.class, Use.REQUEST, """
            {"shapes":[{"Dot":{}},{"Blank":"NONE"},{"Circle":{"radius":1}}],"names":{"GREEN":["q","b","a"],"RED":[]}}\
            """);

        assertThat(value.shapes()).containsExactly(new Dot(), Blank.NONE, new Circle(1));
        assertThat(value.names()).hasToString("{RED=[], green=[q, b, a]}"); // enum keys by ordinal
    }

    /** A client chooses these strings, and a snapshot that cannot be read would lose the state. */
    @ParameterizedTest
    @MethodSource("formats")
    void aSnapshotIsReadableOrIsNotWritten(Codec.Factory format) {
        Codec<Names> codec = format.create(Names.class, Use.STATE);
        for (String text : List.of("", "\0", "k".repeat(100_000), "\ud83d\ude00", "\ud83d\ude00x".repeat(9000))) {
            Names state = new Names(new TreeMap<>(Map.of(text, text)));
            assertThat(copy(codec, state)).isEqualTo(state);
        }
        for (String text : List.of("\ud83d", "a\ude00b", "\ud83dx")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> codec.encode(new Names(new TreeMap<>(Map.of(text, "")))))
                    .withMessageContaining("unpaired surrogate");
        }
    }

    /** CBOR cannot write one, so a command that brought one in would make results and snapshots fail. */
    @Test
    void cborRefusesAnUnpairedSurrogate() {
        Codec<Names> codec = JacksonCodecs.of(new CBORFactory()).create(Names.class, Use.REQUEST);
        for (Map<String, String> names : List.of(Map.of("\u20ac", "v"), Map.of("k", "\u20ac"))) {
            String euro = HexFormat.of().formatHex(codec.encode(new Names(new TreeMap<>(names))));
            byte[] bytes = HexFormat.of().parseHex(euro.replace("e282ac", "eda0bd"));
            assertThatIllegalArgumentException().isThrownBy(() -> codec.decode(bytes, 0, bytes.length));
        }
    }

    record Colors(SequencedMap<Color, Long> map, SequencedSet<Color> set) {}

    @Test
    void linkedCollectionsOfEnumsKeepTheirOrderToo() {
        Colors state = new Colors(new LinkedHashMap<>(), new LinkedHashSet<>(List.of(Color.GREEN, Color.RED)));
        state.set().forEach(color -> state.map().put(color, 0L));

        assertThat(copy(JacksonCodecs.json().create(Colors.class, Use.STATE), state))
                .hasToString(state.toString());
    }

    @Test
    void aComparatorIsRefusedInTheStateOnly() {
        Names reversed = new Names(new TreeMap<>(Comparator.reverseOrder()));
        reversed.names().putAll(Map.of("a", "", "b", ""));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> write(Names.class, Use.STATE, reversed))
                .withMessageContaining("use the natural order");
        assertThat(write(Names.class, Use.REPLY, reversed)).isEqualTo("{\"names\":{\"b\":\"\",\"a\":\"\"}}");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "null",
                "7",
                "{}",
                "{'Dot':null}",
                "{'Dot':{}} {}",
                "{'Dot':{},'Dot':{}}",
                "{'Round':{}}",
                "{'Square':{}}",
                "{'Circle':{",
                "{'Circle':{}}",
                "{'Circle':{'radius':null}}",
                "{'Circle':{'radius':'1'}}",
                "{'Circle':{'radius':1.5}}",
                "{'Circle':{'radius':-1}}",
                "{'Circle':{'radius':4294967297}}",
                "{'Circle':{'radius':1,'more':1}}",
                "{'Label':{'text':null,'at':'2026-01-01T00:00:00Z'}}",
                "{'Label':{'text':'','at':''}}",
                "{'Label':{'text':'\\ud83d','at':'2026-01-01T00:00:00Z'}}",
                "{'Group':{'parts':[]}}",
                "{'Group':{'parts':[],'color':0}}",
                "{'Group':{'parts':[],'color':''}}",
                "{'Group':{'parts':[null],'color':'RED'}}",
                "{'Group':{'parts':[{'Dot':null}],'color':'RED'}}"
            })
    void aMalformedRequestIsRefused(String json) {
        assertThatIllegalArgumentException().isThrownBy(() -> read(Shape.class, Use.REQUEST, json.replace('\'', '"')));
    }

    record Contents(Map<String, String> map, Set<String> set, String[] array, int[] numbers, List<UUID> ids) {}

    @ParameterizedTest
    @ValueSource(
            strings = {"{'a':'b'}|{'a':null}", "['c']|[null]", "['d']|[null]", "[1]|[null]", "[]|[null]", "[]|['']"})
    void aRequestHoldsNoNull(String change) {
        String valid = "{'map':{'a':'b'},'set':['c'],'array':['d'],'numbers':[1],'ids':[]}";
        String[] parts = change.split("\\|");

        assertThat(read(Contents.class, Use.REQUEST, valid.replace('\'', '"')).set())
                .containsExactly("c");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> read(
                        Contents.class,
                        Use.REQUEST,
                        valid.replace(parts[0], parts[1]).replace('\'', '"')));
    }

    @Test
    void deepNestingIsRefusedBeforeTheStackEnds() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> read(Shape.class, Use.REQUEST, "{\"Group\":{\"parts\":[".repeat(50_000)))
                .withMessageContaining("nesting depth");
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.CLASS, include = JsonTypeInfo.As.WRAPPER_OBJECT)
    sealed interface Annotated {}

    record Inner(
            @JsonTypeInfo(use = JsonTypeInfo.Id.CLASS, include = JsonTypeInfo.As.WRAPPER_OBJECT)
            Shape shape) implements Annotated {}

    @Test
    void theBytesCannotNameAClass() {
        for (String name : List.of(Outsider.class.getName(), "Outsider", Dot.class.getName(), Inner.class.getName())) {
            String named = "{\"" + name + "\":{}}";
            for (String json : List.of(named, "{\"Inner\":{\"shape\":" + named + "}}")) {
                assertThatIllegalArgumentException()
                        .isThrownBy(() -> read(Annotated.class, Use.REQUEST, json))
                        .withMessageContaining("known type ids");
            }
        }
        assertThat(OUTSIDERS_CREATED).hasValue(0);
    }

    record Anything(List<Object> values) {}

    record Loader(Optional<Class<?>> type) {}

    record Open(Runnable task) {}

    record Hashed(Pair<Long, Map<String, String>> pair) {}

    record ConcreteHashed(HashMap<String, String> map) {}

    record RecordKeys(TreeMap<Dot, String> map) {}

    record Incomparable(TreeSet<Dot> set) {}

    sealed interface Twins {
        record Dot() implements Twins {}

        @JsonTypeName("Dot")
        record Point() implements Twins {}
    }

    static Stream<Arguments> unsupportedTypes() {
        return Stream.of(
                Arguments.of(Anything.class, "Anything.values[] has the unsupported type java.lang.Object"),
                Arguments.of(Loader.class, "Loader.type[] has the unsupported type java.lang.Class"),
                Arguments.of(Open.class, "Open.task has the unsupported type java.lang.Runnable"),
                Arguments.of(Hashed.class, "Hashed.pair.second has the unsupported type java.util.Map"),
                Arguments.of(ConcreteHashed.class, "declare it as a TreeMap or a LinkedHashMap"),
                Arguments.of(Unordered.class, "declare it as a TreeSet or a LinkedHashSet"),
                Arguments.of(RecordKeys.class, "the key of RecordKeys.map"),
                Arguments.of(Incomparable.class, "must implement Comparable"),
                Arguments.of(TreeMap.class, "java.lang.Object"),
                Arguments.of(Twins.class, "two types named Dot"));
    }

    @ParameterizedTest
    @MethodSource("unsupportedTypes")
    void anUnsupportedTypeIsRefusedAtOnce(Class<?> type, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> JacksonCodecs.json().create(type, Use.STATE))
                .withMessageContaining(message);
    }

    sealed interface NextShape {}

    @JsonTypeName("Circle")
    record Disc(@JsonProperty("radius") int size, Optional<Color> color) implements NextShape {}

    record Grown(TreeMap<String, String> names, long count, TreeSet<Long> ids) {
        Grown {
            ids = ids == null ? new TreeSet<>() : ids;
        }
    }

    @Test
    void renamedTypesAndUnusedOptionalComponentsKeepTheirBytes() {
        String old = write(Shape.class, Use.REQUEST, new Circle(1));
        Disc disc = new Disc(1, Optional.empty());

        assertThat(read(NextShape.class, Use.REQUEST, old)).isEqualTo(disc);
        assertThat(write(NextShape.class, Use.REQUEST, disc)).isEqualTo(old);
    }

    @Test
    void anOlderReaderSkipsNewComponentsOfAReplyOnly() {
        String next = write(NextShape.class, Use.REPLY, new Disc(1, Optional.of(Color.RED)));

        assertThat(read(Shape.class, Use.REPLY, next)).isEqualTo(new Circle(1));
        assertThatIllegalArgumentException().isThrownBy(() -> read(Shape.class, Use.REQUEST, next));
        assertThatIllegalArgumentException().isThrownBy(() -> read(Shape.class, Use.STATE, next));
    }

    @JsonIgnoreProperties({"names", "ids"})
    record Shrunk(long count) {}

    @Test
    void theStateLosesAComponentOnlyExplicitly() {
        String old = write(Grown.class, Use.STATE, new Grown(new TreeMap<>(), 3, new TreeSet<>()));

        assertThatIllegalArgumentException().isThrownBy(() -> read(Names.class, Use.STATE, old));
        assertThat(read(Shrunk.class, Use.STATE, old)).isEqualTo(new Shrunk(3));
    }

    @Test
    void theStateMayGainComponents() {
        TreeMap<String, String> names = new TreeMap<>(Map.of("a", "b"));

        assertThat(read(Grown.class, Use.STATE, write(Names.class, Use.STATE, new Names(names))))
                .isEqualTo(new Grown(names, 0, new TreeSet<>()));
    }

    @Test
    void streamsStayOpenAndTheirFailuresPassThrough() {
        Codec<Long> codec = JacksonCodecs.json().create(Long.class, Use.STATE);
        IOException full = new IOException("disk full");
        OutputStream failing = new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                throw full;
            }

            @Override
            public void close() {
                throw new AssertionError("closed");
            }
        };

        assertThatIOException().isThrownBy(() -> codec.write(1L, failing)).isSameAs(full);
        assertThatIOException().isThrownBy(() -> codec.read(new ByteArrayInputStream(new byte[] {'x'})));
    }

    private static <T> T copy(Codec<T> codec, T value) {
        try {
            return codec.read(new ByteArrayInputStream(codec.encode(value)));
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static <T> String write(Class<T> type, Use use, T value) {
        return new String(JacksonCodecs.json().create(type, use).encode(value), UTF_8);
    }

    private static <T> T read(Class<T> type, Use use, String json) {
        byte[] bytes = json.getBytes(UTF_8);
        return JacksonCodecs.json().create(type, use).decode(bytes, 0, bytes.length);
    }
}
