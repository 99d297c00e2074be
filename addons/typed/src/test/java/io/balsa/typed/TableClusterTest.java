package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.balsa.api.Command;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import io.balsa.simulator.Divergences;
import io.balsa.simulator.NondeterminismError;
import io.balsa.typed.annotation.Default;
import io.balsa.typed.internal.binary.CanonicalStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tables in a simulated cluster. */
class TableClusterTest {
    private static final Protocol<Long, String, Long> PROTOCOL = Protocol.binary(Long.class, String.class, Long.class);

    interface Counts {
        Map<Long, Long> counts();
    }

    record Plain(TreeMap<Long, Long> counts) implements Counts {}

    record Tabled(Table<Long, Long> counts) implements Counts {}

    private static final class Counter<S extends Counts> extends TypedStateMachine<Long, String, Long, S> {
        Counter(Class<S> type, S initial) {
            super(PROTOCOL, type, initial);
        }

        @Override
        protected Long apply(Long key, Command entry) {
            return state.counts().merge(key, 1L, Long::sum);
        }

        @Override
        protected Long query(String query) {
            return (long) state.counts().size();
        }
    }

    @Test
    void aTreeMapBecomesATableNodeByNodeAndBackWithoutAnAlarm() {
        Supplier<StateMachine> plain = () -> new Counter<>(Plain.class, new Plain(new TreeMap<>()));
        Supplier<StateMachine> tabled = () -> new Counter<>(Tabled.class, new Tabled(new Table<>()));
        try (Releases cluster = new Releases(3, PROTOCOL, plain)) {
            cluster.simulation.divergences.begin(Duration.ofSeconds(1));
            for (int step = 0; step < 6; step++) {
                assertThat(cluster.submit(7)).isEqualTo(step + 1L);
                cluster.snapshot();
                assertThat(cluster.simulation.nodes())
                        .map(node -> Divergences.stateOf(node).name())
                        .containsOnly("NONE");
                cluster.restart(step % 3 + 1, step < 3 ? tabled : plain);
            }
            assertThat(cluster.submit(7)).isEqualTo(7);
        }
    }

    @Test
    void pagesHoldTheRowsOfTheMomentAndOnlyWhileTheyAreAllowed() throws IOException {
        Counter<Tabled> machine = new Counter<>(Tabled.class, new Tabled(new Table<>()));
        LongStream.range(0, 5000).forEach(key -> machine.state.counts().put(key, 1L));
        Counter<Plain> plain = new Counter<>(Plain.class, new Plain(new TreeMap<>(Map.copyOf(machine.state.counts()))));
        machine.stateInspector().allowPages(true);
        StateSnapshot pages = machine.snapshot();
        machine.stateInspector().allowPages(false);
        StateSnapshot canonical = machine.snapshot();
        machine.state.counts().replaceAll((_, _) -> 2L);

        byte[] bytes = verifiedBytes(pages);
        assertThat(verifiedBytes(canonical))
                .isEqualTo(verifiedBytes(plain.snapshot()))
                .isNotEqualTo(bytes);
        assertThat(new CanonicalStream(new ByteArrayInputStream(bytes)))
                .hasBinaryContent(verifiedBytes(plain.snapshot()));
        machine.restore(new ByteArrayInputStream(bytes)).run();
        assertThat(machine.state.counts()).isEqualTo(plain.state.counts());
    }

    @Test
    void verifyingKeepsNoPagesEvenIfTheyWouldFitTheHeap() throws IOException {
        Counter<Tabled> machine = new Counter<>(Tabled.class, new Tabled(new Table<>()));
        LongStream.range(0, 100_000).forEach(key -> machine.state.counts().put(key, 1L));
        machine.stateInspector().allowPages(true);
        byte[] bytes = verifiedBytes(machine.snapshot());
        StateSnapshot again = machine.snapshot();
        again.writeTo(new ByteArrayOutputStream());
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

        long before = threads.getCurrentThreadAllocatedBytes();
        Objects.requireNonNull(again.verifier()).verify(new ByteArrayInputStream(bytes));
        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(bytes.length / 2);
    }

    record Nested(
            TreeMap<String, Table<Long, Long>> byName,
            List<Optional<Table<Long, Long>>> listed,
            @Default Table<Long, Long> omitted) {}

    @Test
    void pagesAreVerifiedAndRestoredWhereverTheirTableIs() throws IOException {
        Table<Long, Long> large = new Table<>();
        LongStream.range(0, 5000).forEach(key -> large.put(key, -key));
        Nested state = new Nested(
                new TreeMap<>(Map.of("large", large, "empty", new Table<>())),
                List.of(Optional.empty(), Optional.of(new Table<>(large))),
                new Table<>());
        Scripted<Nested> machine = new Scripted<>(Scripted.Format.BINARY, Nested.class, state);
        machine.stateInspector().allowPages(true);

        machine.restore(new ByteArrayInputStream(verifiedBytes(machine.snapshot())))
                .run();
        assertThat(machine.state).isNotSameAs(state).isEqualTo(state);
    }

    private static byte[] verifiedBytes(StateSnapshot snapshot) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        snapshot.writeTo(bytes);
        Objects.requireNonNull(snapshot.verifier()).verify(new ByteArrayInputStream(bytes.toByteArray()));
        return bytes.toByteArray();
    }

    @Test
    void oneAlteredRowThatNoResultShowsIsDetected() {
        List<Counter<Tabled>> machines = new ArrayList<>();
        Supplier<StateMachine> tabled = () -> {
            machines.add(new Counter<>(Tabled.class, new Tabled(new Table<>())));
            return machines.getLast();
        };

        assertThatThrownBy(() -> {
                    try (Releases cluster = new Releases(3, PROTOCOL, tabled)) {
                        cluster.submit(1);
                        cluster.settle();
                        machines.getFirst().state.counts().put(1L, 5L);
                        cluster.submit(2);
                        cluster.settle();
                    }
                })
                .isInstanceOf(NondeterminismError.class)
                .hasMessageContaining("two states");
    }
}
