package io.balsa.typed;

import static io.balsa.typed.Till.BINARY;
import static io.balsa.typed.Till.JSON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Collections.singleton;
import static java.util.Collections.singletonMap;
import static java.util.Comparator.reverseOrder;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.Effects;
import io.balsa.api.Identity;
import io.balsa.api.StateMachineSchema;
import io.balsa.typed.Till.First;
import io.balsa.typed.Till.Second;
import io.balsa.typed.Till.WithoutChange;
import io.balsa.typed.annotation.Removed;
import io.balsa.typed.internal.schema.OwnSchema;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The bytes and the schema of typed events, without an engine. */
class TypedEventsTest {
    record Chain(Optional<Chain> next) {}

    record Ranked(long id, NavigableSet<String> names) {}

    @Removed("names")
    record Unranked(long id) {}

    record Nulls(Deque<String> queue, Map<String, Long> counts) {}

    sealed interface Widened {
        record Changed(First.Coin coin, long count) implements Widened {}
    }

    static Stream<Protocol<Long, String, Long>> protocols() {
        return Stream.of(BINARY, JSON);
    }

    @ParameterizedTest
    @MethodSource("protocols")
    void aReaderGetsWhatWasPublished(Protocol<Long, String, Long> protocol) {
        Till<Second> till = Till.second(protocol);
        List<byte[]> events = published(till, till);

        assertThat(events).map(till.type::decode).isEqualTo(Till.secondEvents(7));
        assertThat(((Second.Paid) till.type.decode(events.get(1))).notes()).containsExactly(10L, 5L);
        assertThat(till.typeInspector().printEvent(events.getFirst())).isEqualTo("Total[sum=7]");
        assertThat(Till.withoutEvents(protocol).typeInspector().printEvent(events.getFirst()))
                .isNull();
    }

    @ParameterizedTest
    @MethodSource("protocols")
    void aNewReleasePublishesTheBytesOfTheReleaseInForce(Protocol<Long, String, Long> protocol) {
        Till<First> inForce = Till.first(protocol);
        byte[][] expected = published(inForce, inForce).toArray(byte[][]::new);

        assertThat(published(Till.second(BINARY), inForce)).containsExactly(expected);
        assertThat(published(Till.second(JSON), inForce)).containsExactly(expected);
        assertThat(published(Till.first(BINARY), inForce)).containsExactly(expected);
        assertThat(published(Till.first(JSON), inForce)).containsExactly(expected);
        assertThat(published(Till.second(protocol), Till.withoutEvents(protocol)))
                .isEmpty();
    }

    @ParameterizedTest
    @MethodSource("protocols")
    void readersAndEventsOfOtherReleases(Protocol<Long, String, Long> protocol) {
        Till<First> first = Till.first(protocol);
        Till<Second> second = Till.second(protocol);
        Set<Second.Item> items = Set.of(new Second.Item(0, "a"), new Second.Item(0, "b"));
        List<byte[]> newer = published(second, second);

        assertThat(second.type.decode(published(first, first).getFirst()))
                .isEqualTo(new Second.Paid(7, Optional.empty(), items, Till.descending(5, 10)));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> first.type.decode(newer.get(1)))
                .withMessageContaining("upgrade this reader");
        assertThat(first.type.ignoringUnknownComponents().decode(newer.get(1)))
                .isEqualTo(Till.firstEvents(7).getFirst());
        assertThat(first.type.decode(newer.get(3)))
                .isEqualTo(Till.firstEvents(7).getLast());
        assertThatIllegalArgumentException().isThrownBy(() -> first.type.decode(newer.getFirst()));
    }

    @ParameterizedTest
    @MethodSource("protocols")
    void anEventThatCannotBeEncodedFailsItsReader(Protocol<Long, String, Long> protocol) {
        Chain end = new Chain(Optional.empty());
        Chain deep = Stream.iterate(end, next -> new Chain(Optional.of(next)))
                .skip(600)
                .findFirst()
                .orElseThrow();
        Till<Chain> till = new Till<>(protocol, Chain.class, _ -> List.of(deep, end));
        List<byte[]> events = published(till, till);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> till.type.decode(events.getFirst()))
                .withMessageContaining("could not encode it");
        assertThat(till.type.decode(events.get(1))).isEqualTo(end);
    }

    @ParameterizedTest
    @MethodSource("protocols")
    void aReaderSkipsTheComponentsThatItsTypeHasRemoved(Protocol<Long, String, Long> protocol) {
        Till<Ranked> till =
                new Till<>(protocol, Ranked.class, _ -> List.of(new Ranked(1, new TreeSet<>(reverseOrder()))));
        EventType<Unranked> later = protocol.withEvents(Unranked.class).events(Unranked.class);

        assertThat(published(till, till)).map(later::decode).containsExactly(new Unranked(1));
    }

    @ParameterizedTest
    @MethodSource("protocols")
    void anEventThatNoReaderCouldDecodeCountsAsOneThatCannotBeEncoded(Protocol<Long, String, Long> protocol) {
        Ranked natural = new Ranked(1, new TreeSet<>(Set.of("a", "B")));
        Ranked compared = new Ranked(2, new TreeSet<>(String.CASE_INSENSITIVE_ORDER));
        Till<Ranked> till = new Till<>(protocol, Ranked.class, _ -> List.of(compared, natural));
        List<byte[]> events = published(till, till);

        assertThat(events.getFirst()).isEmpty();
        assertThat(till.type.decode(events.getLast())).isEqualTo(natural);
    }

    @Test
    void soDoesOneWithANullThatItsFormatCannotHold() {
        Till<Nulls> binary =
                new Till<>(BINARY, Nulls.class, _ -> List.of(new Nulls(new LinkedList<>(singleton(null)), Map.of())));
        Till<Nulls> json =
                new Till<>(JSON, Nulls.class, _ -> List.of(new Nulls(new LinkedList<>(), singletonMap(null, 1L))));

        assertThat(published(binary, binary)).containsExactly(new byte[0]);
        assertThat(published(json, json)).containsExactly(new byte[0]);
    }

    @Test
    void onlyAServiceWithEventsHasThemInItsSchema() {
        assertThat(schemaOf(Till.withoutEvents(BINARY)).text()).isEqualTo("""
            balsa-schema 1
            formats binary json
            max-depth 250
            max-digits 1000
            breaking-change 0
            commands long
            queries string
            replies long
            state long
            """);
        assertThat(schemaOf(Till.first(BINARY.withLimits(9, 9))).text())
                .contains("\nevents First\n", "\nrecord Paid\n");
    }

    @Test
    void theSchemaFileGuardsTheEvents(@TempDir Path directory) {
        Path file = directory.resolve("till.schema");
        SchemaFile.check(file, Till.withoutEvents(BINARY));
        SchemaFile.check(file, Till.first(BINARY));

        assertThatThrownBy(() -> SchemaFile.check(file, new Till<>(BINARY, Widened.class, _ -> List.of())))
                .hasMessageContainingAll("Widened.Paid was renamed or removed", "Changed.count was added without");
        assertThatThrownBy(() -> SchemaFile.check(file, Till.withoutEvents(BINARY)))
                .hasMessageContaining("keep its withEvents");
        SchemaFile.check(file, new Till<>(BINARY, WithoutChange.class, _ -> List.of()));
        assertThatThrownBy(() -> SchemaFile.check(file, Till.first(BINARY)))
                .hasMessageContaining("First.Changed was removed by an earlier release");
    }

    @Test
    void aStartingNodeRefusesARemovedName() {
        List<String> history = List.of(
                schemaOf(Till.first(BINARY)).text(),
                schemaOf(new Till<>(BINARY, WithoutChange.class, _ -> List.of()))
                        .text());

        assertThatIllegalStateException()
                .isThrownBy(() -> schemaOf(Till.second(BINARY)).checkHistory(history, true))
                .withMessageContaining("Second.Changed was removed by an earlier release");
    }

    @Test
    void aBreakingChangeMayReplaceTheEvents() {
        Till<First> first = Till.first(BINARY);
        Till<Long> replaced = new Till<>(BINARY.withBreakingChange(1), Long.class, List::of);

        schemaOf(replaced).checkLog(schemaOf(first).text(), false);

        assertThat(published(replaced, first)).map(replaced.type::decode).containsExactly(7L);
    }

    @Test
    void aTypeThatTheProtocolLacksIsRefused() {
        EventType<String> other = BINARY.withEvents(String.class).events(String.class);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> BINARY.events(First.class))
                .withMessageContaining("add withEvents(First.class)");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> BINARY.withEvents(First.class).events(Second.class));
        assertThatIllegalArgumentException().isThrownBy(() -> Till.first(BINARY).publish(other, Till.TOPIC, ""));
        assertThatIllegalArgumentException().isThrownBy(() -> BINARY.withEvents(Object.class));
        assertThatIllegalStateException()
                .isThrownBy(() -> BINARY.withEvents(First.class).withEvents(Second.class));
    }

    @Test
    void aCodecOfTheApplicationEncodesEvents() {
        Codec.Factory digits = new Codec.Factory() {
            @Override
            public <T> Codec<T> create(Class<T> type, Codec.Use use) {
                return new Codec<>() {
                    @Override
                    public void write(T value, OutputStream out) throws IOException {
                        out.write(String.valueOf(value).getBytes(UTF_8));
                    }

                    @Override
                    public T read(InputStream in) throws IOException {
                        return type.cast(Long.valueOf(new String(in.readAllBytes(), UTF_8)));
                    }
                };
            }
        };
        Till<Long> till = new Till<>(Protocol.of(Long.class, String.class, Long.class, digits), Long.class, List::of);
        Recorder recorder = new Recorder(null, new ArrayList<>());
        till.attach(recorder);

        till.publishAll(7);

        assertThat(recorder.events).containsExactly("7".getBytes(UTF_8));
        assertThat(till.type.decode(recorder.events.getFirst())).isEqualTo(7);
    }

    @Test
    void theCheckOfATopicOnlyReads() {
        Identity reader = new Identity("ann", Identity.Role.READ);
        Till<First> till = new Till<>(BINARY, First.class, Till::firstEvents) {
            @Override
            protected boolean allowsTopic(String topic, Identity identity) {
                if (topic.equals("careless")) {
                    state = 9L;
                }
                return topic.equals(identity.name());
            }
        };

        assertThat(Till.first(BINARY).allowsTopic(reader, "ann")).isFalse();
        assertThat(till.allowsTopic(reader, "ann")).isTrue();
        assertThat(till.allowsTopic(reader, "bob")).isFalse();
        assertThatThrownBy(() -> till.allowsTopic(reader, "careless"))
                .hasMessageContaining("the state cannot be changed in allowsTopic()");
        assertThat(till.state).isZero();

        till.stateInspector().enableTestChecks();
        till.attach(new Recorder(null, new ArrayList<>()));
        assertThatThrownBy(() -> till.allowsTopic(reader, "careless"))
                .hasMessageContaining("allowsTopic() changed the state");
    }

    private static List<byte[]> published(Till<?> till, TypedStateMachine<?, ?, ?, ?> inForce) {
        Recorder recorder = new Recorder(schemaOf(inForce).text(), new ArrayList<>());
        till.attach(recorder);
        till.publishAll(7);
        return recorder.events;
    }

    private static OwnSchema schemaOf(TypedStateMachine<?, ?, ?, ?> machine) {
        return Objects.requireNonNull(machine.commandGate.ownSchema());
    }

    private record Recorder(@Nullable String schemaInForce, List<byte[]> events) implements Effects {
        @Override
        public boolean declareSchema(StateMachineSchema schema) {
            return true;
        }

        @Override
        public void publish(String topic, DirectBuffer event, int offset, int length) {
            assertThat(topic).isEqualTo(Till.TOPIC);
            events.add(DualCodec.copy(event, offset, length));
        }

        @Override
        public void schedule(long timer, long atMs) {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean cancel(long timer) {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean send(long session, DirectBuffer message, int offset, int length) {
            throw new UnsupportedOperationException();
        }
    }
}
