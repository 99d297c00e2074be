package io.balsa.typed;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonValue;
import io.balsa.api.Command;
import io.balsa.api.Effects;
import io.balsa.api.StateMachineSchema;
import io.balsa.internal.statemachine.ResultBuffer;
import io.balsa.internal.statemachine.Service;
import io.balsa.typed.annotation.Alias;
import io.balsa.typed.annotation.Default;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.dataformat.cbor.CBORFactory;

class CommandGateTest {
    private static final int SEEDS = Integer.getInteger("balsa.codec.seeds", 300);

    enum Two {
        A,
        B
    }

    enum Three {
        A,
        B,
        C
    }

    record Older(short id, TreeMap<Two, Two> pairs, Optional<Samples.Sample> sample) {}

    record Newer(
            @Alias("id") int number,
            @Default boolean ie,
            TreeMap<Three, Three> pairs,
            Optional<Samples.Sample> sample) {}

    /** A flipped bit turns some of the names of the older types into those of the newer ones. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLaterReleaseDecidesEveryMutatedCommandAlike(boolean isBinary) {
        var older = Bank.protocol(Older.class, isBinary);
        var newer = Bank.protocol(Newer.class, isBinary);
        CommandGate<Older> then = gate(older, textOf(older));
        CommandGate<Newer> now = gate(newer, textOf(older));
        int accepted = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            Samples samples = new Samples(seed);
            byte[] original = seed % 2 == 0
                    ? older.encodeCommand(samples.next(Older.class))
                    : newer.encodeCommand(samples.next(Newer.class));
            for (int i = 0; i < 10; i++) {
                Command entry = entry(i == 0 ? original : samples.mutate(original));
                Older applied = then.decode(entry);
                Newer replayed = now.decode(entry);

                assertThat(replayed == null ? null : newer.encodeCommand(replayed))
                        .as("seed %d", seed)
                        .isEqualTo(applied == null ? null : older.encodeCommand(applied));
                accepted += applied == null ? 0 : 1;
            }
        }
        assertThat(accepted).isBetween(SEEDS / 2, 9 * SEEDS);
    }

    @Test
    void jsonDoesNotDependOnNamesThatWereDecodedEarlier() {
        var protocol = Bank.protocol(Older.class, false);
        CommandGate<Older> gate = gate(protocol, textOf(protocol));

        assertThat(gate.decode(entry("{\"id\":1,\"pairs\":{}}".getBytes(ISO_8859_1))))
                .isNotNull();
        for (String name : List.of("\377id", "\377\377id", "\\u0000id")) {
            assertThat(gate.decode(
                            entry("{\"%s\":1,\"pairs\":{}}".formatted(name).getBytes(ISO_8859_1))))
                    .isNull();
        }
    }

    /** As in a state machine that delegates to several typed ones. */
    @Test
    void onlyTheFirstSchemaOfANodeIsStored() {
        var first = Bank.protocol(Bank.First.class, true);
        var other = Bank.protocol(Two.class, true);
        Service service = Service.of(new Bank<>(first));
        CommandGate<Two> gate = other.newGate(Long.class);
        gate.attach(service.effects());

        assertThat(gate.decode(entry(other.encodeCommand(Two.A)))).isEqualTo(Two.A);
        assertThat(Objects.requireNonNull(service.schemas().own()).text()).isEqualTo(textOf(first));
    }

    /** The other replicas apply it. */
    @Test
    void aCommandThatOnlyThisReleaseCannotDecodeIsNotRolledBack() {
        var next = Bank.protocol(Bank.Second.class, true);
        var machine = new Bank<>(Bank.protocol(Bank.First.class, true));
        machine.attach(new Engine(textOf(next)));
        Command bonus = entry(next.encodeCommand(new Bank.Second.Bonus()));
        Object before = machine.undoableState().begin();

        IllegalStateException unknown =
                catchThrowableOfType(IllegalStateException.class, () -> machine.apply(bonus, new ResultBuffer(100)));

        assertThat(unknown).hasMessageContaining("knows the command");
        assertThat(machine.undoableState().rollBack(before, unknown)).isFalse();
    }

    enum Currency {
        EUR
    }

    record Money(BigDecimal amount, Currency currency) {}

    sealed interface Ledger {}

    record Open(String account, Currency currency, List<String> tags, Map<String, String> labels) implements Ledger {}

    record Transfer(UUID id, String from, String to, Money money, Optional<String> memo) implements Ledger {}

    record Hold(UUID id, String account, Money money, Duration lasts, boolean endsWithSession) implements Ledger {}

    /** From a journal that release 0.2.0 wrote. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'Open':{'account':'a0','currency':'EUR','tags':['año','retail'],'labels':{'city':'Łódź'}}}",
                "{'Transfer':{'id':'2d78cf32-a405-3871-b65b-61d0ab4fce5b','from':'a0','to':'a3',"
                        + "'money':{'amount':1.01,'currency':'EUR'},'memo':'early0'}}",
                "{'Hold':{'id':'0f526403-8205-3dfb-9ac0-5fbb0e8c5e94','account':'a1',"
                        + "'money':{'amount':11.00,'currency':'EUR'},'lasts':'PT648000H','endsWithSession':false}}"
            })
    void releasedCommandsKeepTheirBytes(String released) {
        byte[] bytes = released.replace('\'', '"').getBytes(UTF_8);
        var json = Bank.protocol(Ledger.class, false);
        var binary = Bank.protocol(Ledger.class, true);

        for (var gate :
                List.of(gate(json, null), gate(json, textOf(json)), gate(binary, null), gate(binary, textOf(binary)))) {
            assertThat(json.encodeCommand(Objects.requireNonNull(gate.decode(entry(bytes)))))
                    .isEqualTo(bytes);
        }
    }

    record Code(@JsonValue String text) {
        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        Code {}
    }

    @JsonIgnoreProperties(ignoreUnknown = true)
    record Lenient(@JsonAlias("c") Code code, BigDecimal amount) {}

    @Test
    void customJsonKeepsWorkingWithinTheLimitsAndCannotBeBypassed() {
        var json = Bank.protocol(Lenient.class, false);
        CommandGate<Lenient> gate = gate(json, textOf(json));
        Lenient value = new Lenient(new Code("x"), BigDecimal.ONE);

        assertThat(gate.decode(entry("{\"c\":\"x\",\"amount\":1,\"more\":2}".getBytes(UTF_8))))
                .isEqualTo(value);
        assertThat(gate.decode(entry("{\"c\":\"x\",\"amount\":1e999999999}".getBytes(UTF_8))))
                .isNull();
        assertThat(gate.decode(entry(Bank.protocol(Lenient.class, true).encodeCommand(value))))
                .isNull();
    }

    record OlderChoice(@JsonAlias("c") Two choice) {}

    record NewerChoice(@JsonAlias("c") Three choice) {}

    @Test
    void aNewerCommandWithJacksonAnnotationsStopsAnOlderNode() {
        var newer = Bank.protocol(NewerChoice.class, false);
        var gate = gate(Bank.protocol(OlderChoice.class, false), textOf(newer));

        assertThat(gate.decode(entry("{\"c\":\"A\"}".getBytes(UTF_8)))).isEqualTo(new OlderChoice(Two.A));
        assertThat(gate.decode(entry("{\"choice\":\"D\"}".getBytes(UTF_8)))).isNull();
        assertThatThrownBy(() -> gate.decode(entry(newer.encodeCommand(new NewerChoice(Three.C)))))
                .hasMessageContainingAll("fits the schema in the log", "Two.C");
    }

    @Test
    void cborCommandsFitTheirSchema() {
        var cbor = Protocol.of(Samples.Sample.class, String.class, Long.class, JacksonCodecs.of(new CBORFactory()));
        var gate = gate(cbor, textOf(cbor));
        for (int seed = 0; seed < SEEDS; seed++) {
            Samples.Sample value = new Samples(seed).next(Samples.Sample.class);

            assertThat(gate.decode(entry(cbor.encodeCommand(value))))
                    .as("seed %d", seed)
                    .isEqualTo(value);
        }
    }

    record Prices(NavigableSet<Long> all) {}

    @Test
    void aDescendingReplyKeepsTheBytesOfTheReleaseWhoseSchemaIsInForce() {
        var protocol = Protocol.binary(Long.class, Long.class, Prices.class);
        var ascending = new TreeSet<>(List.of(99L, 101L));
        var current = gate(protocol, textOf(protocol));
        var released = gate(protocol, textOf(protocol).replaceAll("reply-.*\n", ""));

        assertThat(protocol.encodeMessage(new Prices(ascending), current))
                .isEqualTo(protocol.encodeMessage(new Prices(ascending.descendingSet()), released))
                .isNotEqualTo(protocol.encodeMessage(new Prices(ascending.descendingSet()), current));
    }

    record Quote(@Default NavigableSet<Long> all, long at) {}

    /** Skips the set and its marks, as an earlier client skips the marks. */
    record Stamp(long at) {}

    @Test
    void marksWaitForTheirSchemaAndAreSkippedLikeAnUnknownComponent() {
        for (var protocol : List.of(
                Protocol.binary(Long.class, Long.class, Quote.class),
                Protocol.of(Long.class, Long.class, Quote.class))) {
            var one = new TreeSet<>(List.of(99L));
            var current = gate(protocol, textOf(protocol));
            var released = gate(protocol, textOf(protocol).replace("reply-comparators marked\n", ""));
            byte[] marked = protocol.encodeMessage(new Quote(one.descendingSet(), 7), current);

            assertThat(protocol.encodeMessage(new Quote(one, 7), current))
                    .isEqualTo(protocol.encodeMessage(new Quote(one.descendingSet(), 7), released))
                    .isNotEqualTo(marked);
            assertThat(Protocol.binary(Long.class, Long.class, Stamp.class).decodeMessage(marked))
                    .isEqualTo(new Stamp(7));
        }
    }

    private static String textOf(Protocol<?, ?, ?> protocol) {
        return Objects.requireNonNull(protocol.newGate(Long.class).ownSchema()).text();
    }

    private static <C> CommandGate<C> gate(Protocol<C, ?, ?> protocol, @Nullable String inForce) {
        CommandGate<C> gate = protocol.newGate(Long.class);
        gate.attach(new Engine(inForce));
        return gate;
    }

    private static Command entry(byte[] bytes) {
        return new Entry(new UnsafeBuffer(bytes), 0, bytes.length, 1, 1, 0, 0, 0);
    }

    private record Entry(
            DirectBuffer buffer,
            int offset,
            int length,
            long index,
            long term,
            long clusterTimeMs,
            long session,
            long sequence)
            implements Command {}

    private record Engine(@Nullable String schemaInForce) implements Effects {
        @Override
        public boolean declareSchema(StateMachineSchema schema) {
            return true;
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
