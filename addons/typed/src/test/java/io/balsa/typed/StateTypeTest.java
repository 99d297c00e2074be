package io.balsa.typed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.Command;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import io.balsa.simulator.Node;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** A counter whose state changes its type twice. The simulator fails if a node stops or reports a divergence. */
@ParameterizedClass(name = "binary: {0}")
@ValueSource(booleans = {false, true})
class StateTypeTest {
    record Cents(long sum) {}

    record Euros(BigDecimal sum) {
        static Euros ofCents(long cents) {
            return new Euros(BigDecimal.valueOf(cents, 2));
        }
    }

    private static final StateType<Long> FIRST = StateType.of(Long.class);
    private static final StateType<Cents> SECOND = FIRST.convertedTo(Cents.class, Cents::new);
    private static final StateType<Euros> THIRD = SECOND.convertedTo(Euros.class, cents -> Euros.ofCents(cents.sum));

    private final Protocol<Long, String, Long> protocol;

    StateTypeTest(boolean isBinary) {
        protocol = Bank.protocol(Long.class, isBinary);
    }

    private class Counter<S> extends TypedStateMachine<Long, String, Long, S> {
        private final LongFunction<S> wrap;
        private final ToLongFunction<S> unwrap;

        Counter(StateType<S> type, LongFunction<S> wrap, ToLongFunction<S> unwrap) {
            this(protocol, type, wrap, unwrap);
        }

        Counter(
                Protocol<Long, String, Long> codecs,
                StateType<S> type,
                LongFunction<S> wrap,
                ToLongFunction<S> unwrap) {
            super(codecs, type, wrap.apply(0));
            this.wrap = wrap;
            this.unwrap = unwrap;
        }

        @Override
        protected Long apply(Long amount, Command entry) {
            state = wrap.apply(unwrap.applyAsLong(state) + amount);
            return query("");
        }

        @Override
        protected Long query(String query) {
            return unwrap.applyAsLong(state);
        }

        InputStream snapshotOf(long sum) throws IOException {
            state = wrap.apply(sum);
            return bytesOf(snapshot());
        }
    }

    private static InputStream bytesOf(StateSnapshot snapshot) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        snapshot.writeTo(out);
        return new ByteArrayInputStream(out.toByteArray());
    }

    private Counter<Long> first() {
        return new Counter<>(FIRST, sum -> sum, sum -> sum);
    }

    private Counter<Cents> second() {
        return second(SECOND);
    }

    private Counter<Cents> second(StateType<Cents> type) {
        return new Counter<>(type, Cents::new, Cents::sum);
    }

    private Counter<Euros> third() {
        return new Counter<>(
                THIRD, Euros::ofCents, euros -> euros.sum.unscaledValue().longValue());
    }

    @Test
    void theLastReleaseAndItsFeedReadersReadEveryRevision() throws IOException {
        List<Euros> read = new ArrayList<>();
        for (Counter<?> writer : List.of(first(), second(), third())) {
            Counter<Euros> last = third();
            last.restore(writer.snapshotOf(250)).run();
            read.add(last.state);
            protocol.snapshotReader(THIRD, read::add).read(writer.snapshotOf(250));
        }
        // As release 0.2.0 wrote it.
        protocol.snapshotReader(THIRD, read::add).read(new ByteArrayInputStream("250".getBytes(UTF_8)));

        assertThat(read).hasSize(7).containsOnly(new Euros(new BigDecimal("2.50")));
    }

    @Test
    void aLargeConvertedStateIsVerified() throws IOException {
        long[] state = new long[1000];
        StateSnapshot snapshot =
                new StateKeeper<>(protocol.stateCodec(long[].class, 2), () -> state, false).snapshot(() -> null, 100);
        InputStream written = bytesOf(snapshot);

        Objects.requireNonNull(snapshot.verifier()).verify(written);

        assertThat(written).isEmpty();
    }

    @Test
    void aRevisionThatTheReleaseLacksIsRefused() throws IOException {
        Counter<Cents> shortened = second(StateType.atRevision(2, Cents.class));
        shortened.restore(second().snapshotOf(5)).run();

        assertThat(shortened.state).isEqualTo(new Cents(5));
        assertThatIOException()
                .isThrownBy(() -> shortened.restore(first().snapshotOf(5)))
                .withMessageContainingAll("revision 1", "no longer has");
        assertThatIOException()
                .isThrownBy(() -> shortened.restore(third().snapshotOf(5)))
                .withMessageContainingAll("revision 3", "too old");
    }

    @Test
    void aFunctionThatFailsIsNamed() {
        Counter<Cents> failing = second(FIRST.convertedTo(Cents.class, sum -> sum == 1 ? null : new Cents(1 / sum)));
        for (long sum : List.of(0L, 1L)) {
            assertThatIOException()
                    .isThrownBy(() -> failing.restore(first().snapshotOf(sum)))
                    .withMessageContaining("from Long to Cents");
        }
    }

    @Test
    void aCodecOfTheApplicationCannotConvert() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Bank.withoutSchema().snapshotReader(SECOND, _ -> {}))
                .withMessageContaining("Codec.Factory");
    }

    @Test
    void theSchemaFileAcceptsOnlyTheRightEarlierType(@TempDir Path directory) {
        Path file = directory.resolve("counter.schema");
        SchemaFile.check(file, first());

        assertThatThrownBy(() -> SchemaFile.check(file, second(StateType.of(Cents.class))))
                .hasMessageContaining("StateType.convertedTo");
        assertThatThrownBy(() -> SchemaFile.check(file, withWrongEarlierType()))
                .hasMessageContaining("from long to int");
        SchemaFile.check(file, third());
        assertThatThrownBy(() -> SchemaFile.check(file, second())).hasMessageContaining("too old");
    }

    private Counter<Cents> withWrongEarlierType() {
        return second(StateType.of(Integer.class).convertedTo(Cents.class, sum -> new Cents(sum)));
    }

    @Test
    void aNodeChecksTheEarlierTypeAndCannotGoBack() {
        try (Releases cluster = new Releases(1, protocol, this::first)) {
            cluster.submit(5);
            cluster.snapshot();

            assertThat(cluster.refusal(1, this::withWrongEarlierType)).hasMessageContaining("from long to int");
            cluster.restart(1, this::third);
            assertThat(cluster.submit(1)).isEqualTo(6);
            assertThat(cluster.refusal(1, this::first)).hasMessageContainingAll("revision 3", "too old");
        }
    }

    @Test
    void rollingUpgradesKeepTheState() {
        upgrade(this::first, List.of(this::second, this::third));
    }

    @Test
    void aConversionToTheSameClassIsNoDivergence() {
        StateType<Long> tenths = FIRST.convertedTo(Long.class, sum -> 10 * sum);
        upgrade(this::first, List.of(() -> new Counter<>(tenths, sum -> 10 * sum, sum -> sum / 10)));
    }

    @Test
    void aHashOfTheApplicationIsComparedWithinARevision() {
        upgrade(
                () -> withOwnHash(FIRST, 1),
                List.of(() -> withOwnHash(FIRST.convertedTo(Long.class, sum -> 10 * sum), 10)));
    }

    private Counter<Long> withOwnHash(StateType<Long> type, long unit) {
        return new Counter<>(type, sum -> unit * sum, sum -> sum / unit) {
            @Override
            public long stateHash() {
                return state + 1;
            }
        };
    }

    /** Each node converts at another index. */
    private void upgrade(Supplier<StateMachine> first, List<Supplier<StateMachine>> releases) {
        try (Releases cluster = new Releases(3, protocol, first)) {
            long sum = cluster.submit(1);
            for (Supplier<StateMachine> release : releases) {
                for (int id = 1; id <= 3; id++) {
                    cluster.snapshot();
                    assertThat(cluster.submit(1)).isEqualTo(++sum);
                    cluster.restart(id, release);
                    assertThat(cluster.submit(1)).isEqualTo(++sum);
                }
            }
            cluster.snapshot();
            cluster.restart(1, releases.getLast());
            assertThat(cluster.submit(1)).isEqualTo(sum + 1);
            assertThat(cluster.simulation.nodes()).allMatch(Node::isUp);
        }
    }

    @Test
    void aNodeCanGoBackUntilTheNewTypeIsInForce() {
        try (Releases cluster = new Releases(3, protocol, this::first)) {
            int follower = cluster.simulation.leader().id() % 3 + 1;
            cluster.submit(5);
            cluster.snapshot();
            cluster.restart(follower, this::second);
            cluster.submit(5);
            cluster.snapshot();

            cluster.restart(follower, this::first);

            assertThat(cluster.submit(1)).isEqualTo(11);
        }
    }

    @Test
    void aMemberThatWasCutOffStaysUpAtAConvertedSnapshot() {
        try (Releases cluster = new Releases(3, protocol, this::first)) {
            Node old = cluster.simulation.node(3);
            cluster.upgradeWithoutThird(this::second);

            assertThat(old.isOutdated()).isTrue();
            assertThat(cluster.refusal(3, this::first)).hasMessageContaining("too old");
            cluster.restart(3, this::second);
            assertThat(old.appliedIndex()).isEqualTo(cluster.simulation.leader().appliedIndex());
        }
    }

    @Test
    void aSnapshotWithoutASchemaIsConverted() {
        var released = Protocol.of(Long.class, String.class, Long.class, JacksonCodecs.json()::create);
        try (Releases cluster =
                new Releases(1, released, () -> new Counter<>(released, FIRST, sum -> sum, sum -> sum))) {
            cluster.submit(5);
            cluster.snapshot();
            cluster.submit(5);

            cluster.restart(1, this::third);

            assertThat(cluster.submit(1)).isEqualTo(11);
        }
    }

    @Test
    void anOldMemberCatchesUpFromTheSnapshotOfAConvertedLeader() {
        try (Releases cluster = new Releases(3, protocol, this::first)) {
            cluster.simulation.leader().holdUpgrade(Duration.ofSeconds(1));
            cluster.settle();
            Node old = cluster.simulation.node(3);
            old.crash();
            for (int round = 0; round < 6; round++) {
                if (round == 3) {
                    cluster.restart(1, this::second);
                    cluster.restart(2, this::second);
                }
                IntStream.range(0, 20).forEach(_ -> cluster.submit(1));
                cluster.snapshot();
            }
            Node leader = cluster.simulation.leader();
            long lastOldSnapshot = leader.snapshots().getFirst().index();

            cluster.restart(3, this::first);

            assertThat(old.snapshots().getFirst().index()).isGreaterThanOrEqualTo(lastOldSnapshot);
            assertThat(old.appliedIndex()).isEqualTo(leader.appliedIndex());
            cluster.restart(3, this::second);
            leader.releaseUpgrade(Duration.ofSeconds(1));
            cluster.settle();
            assertThat(leader.snapshots().getFirst().index()).isGreaterThan(lastOldSnapshot + 60);
        }
    }
}
