package io.balsa.typed;

import static io.balsa.typed.SchemaFileTest.machine;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.StateMachine;
import io.balsa.simulator.Node;
import io.balsa.typed.annotation.Default;
import io.balsa.typed.annotation.Removed;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Without a conversion, a stored state is restored with the values that it had, or not at all. */
@ParameterizedClass(name = "binary: {0}")
@ValueSource(booleans = {false, true})
class StoredStateTest {
    private final boolean isBinary;
    private final Protocol<Long, String, Long> protocol;

    StoredStateTest(boolean isBinary) {
        this.isBinary = isBinary;
        this.protocol = Bank.protocol(Long.class, isBinary);
    }

    record Local(LocalDateTime at) {}

    record Absolute(Instant at) {}

    record Boxed(@Nullable Long credit) {}

    record Primitive(long credit) {}

    record Credit(@Default long credit) {}

    record OtherDefault(@Default("7") long credit) {}

    @Removed("credit")
    record Without() {}

    record Forgotten() {}

    record Again(@Default long credit, @Default int more) {}

    @Removed("credit")
    record Both(@Default long credit) {}

    @Test
    void aBreakingChangeDoesNotReadAnotherType() {
        assertThat(afterBreakingChange(new Local(LocalDateTime.of(2026, 3, 1, 0, 0)), new Absolute(Instant.EPOCH)))
                .hasMessageContaining(isBinary ? "changed from local-date-time to instant" : "Instant");
        assertThat(afterBreakingChange(20_000L, LocalDate.EPOCH)).isNotNull();
        assertThat(afterBreakingChange(Duration.ofDays(1), Instant.EPOCH)).isNotNull();
    }

    @Test
    void aBreakingChangeDoesNotReplaceAStoredDefault() {
        assertThat(afterBreakingChange(new Credit(0), new OtherDefault(0)))
                .hasMessageContainingAll("the default of OtherDefault.credit changed", "convertedTo");
    }

    record Key(long price, long time) {}

    record SwappedKey(long time, long price) {}

    record ByPrice(Table<Key, Long> rows) {}

    record ByTime(Table<SwappedKey, Long> rows) {}

    @Test
    void aBreakingChangeDoesNotReorderATable(@TempDir Path directory) {
        Path file = directory.resolve("book.schema");
        SchemaFile.check(file, withState(protocol, new ByPrice(new Table<>())));

        assertThatThrownBy(() ->
                        SchemaFile.check(file, withState(protocol.withBreakingChange(1), new ByTime(new Table<>()))))
                .hasMessageContaining("how a Table sorts");
    }

    enum Side {
        BUY,
        SELL
    }

    enum SwappedSide {
        SELL,
        BUY
    }

    record Level<E>(long price, E side) {}

    record InKey(Table<Level<Side>, Long> rows) {}

    record SwappedInKey(Table<Level<SwappedSide>, Long> rows) {}

    record Sorted(Table<Side, Long> table, TreeMap<Side, Long> map, TreeSet<Side> set) {}

    record SwappedTable(Table<SwappedSide, Long> table, TreeMap<Side, Long> map, TreeSet<Side> set) {}

    record SwappedMap(Table<Side, Long> table, TreeMap<SwappedSide, Long> map, TreeSet<Side> set) {}

    record SwappedSet(Table<Side, Long> table, TreeMap<Side, Long> map, TreeSet<SwappedSide> set) {}

    record Unsorted(Table<Long, Side> rows, LinkedHashMap<Side, Long> linked) {}

    record SwappedUnsorted(Table<Long, SwappedSide> rows, LinkedHashMap<SwappedSide, Long> linked) {}

    @Test
    void aBreakingChangeDoesNotReorderAnEnumThatSomethingIsSortedBy(@TempDir Path directory) {
        Path file = directory.resolve("book.schema");
        SchemaFile.check(file, withState(protocol, new InKey(new Table<>())));
        var swapped = withState(protocol.withBreakingChange(1), new SwappedInKey(new Table<>()));

        assertThatThrownBy(() -> SchemaFile.check(file, swapped)).hasMessageContainingAll("SwappedSide", "convertedTo");
        for (Object next : List.of(
                new SwappedTable(new Table<>(), new TreeMap<>(), new TreeSet<>()),
                new SwappedMap(new Table<>(), new TreeMap<>(), new TreeSet<>()),
                new SwappedSet(new Table<>(), new TreeMap<>(), new TreeSet<>()))) {
            assertThat(afterBreakingChange(new Sorted(new Table<>(), new TreeMap<>(), new TreeSet<>()), next))
                    .hasMessageContaining("the constants of SwappedSide were reordered");
        }
        assertThat(afterBreakingChange(
                        new Unsorted(new Table<>(), new LinkedHashMap<>()),
                        new SwappedUnsorted(new Table<>(), new LinkedHashMap<>())))
                .isNull();
    }

    @Test
    void aBreakingChangeStillNarrowsANumberThatFits() {
        assertThat(afterBreakingChange(5L, 0)).isNull();
        assertThat(afterBreakingChange(1L << 40, 0)).isNotNull();
    }

    @Test
    void aStoredNullDoesNotBecomeAValue() {
        assertThat(restart(new Boxed(null), release(new Primitive(1)))).hasMessageContainingAll("credit", "null");
        assertThat(restart(new Boxed(5L), release(new Primitive(1)))).isNull();
        assertThat(restart(new Long[] {null}, release(new long[0]))).isNotNull();
        assertThat(afterBreakingChange(new Boxed(null), new OtherDefault(1))).isNotNull();
    }

    @Test
    void onlyJsonReadsAnAddedPrimitiveAsZero() {
        assertThat(restart(new Forgotten(), release(new Primitive(1))) != null).isEqualTo(isBinary);
    }

    @Test
    void aNumberWithoutASchemaIsNotReadAsTextOrTime() {
        for (Object other : List.of("", Instant.EPOCH, Duration.ZERO, LocalDate.EPOCH)) {
            assertThatIOException()
                    .as(other.getClass().getName())
                    .isThrownBy(() -> release(other).get().restore(new ByteArrayInputStream("500".getBytes(UTF_8))));
        }
    }

    @Test
    void aRemovedNameIsRefusedWhateverTheAgeOfTheSnapshot() {
        try (Releases cluster = new Releases(1, protocol, release(new Credit(500)))) {
            cluster.snapshot();
            cluster.restart(1, release(new Without()));
            for (Object next : List.of(new Without(), new Forgotten(), new Forgotten())) {
                for (var reusing : List.of(
                        release(new Again(0, 0)),
                        release(new Credit(0)),
                        release(protocol.withBreakingChange(1), new Again(0, 0)))) {
                    assertThat(cluster.refusal(1, reusing)).hasMessageContaining(".credit was removed");
                }
                cluster.restart(1, release(next));
                cluster.submit(1);
                cluster.snapshot();
            }
        }
    }

    /** Release 0.3.0 put such schemas in force. */
    @Test
    void aNameThatIsAlreadyReusedOpensASnapshotWithoutItsOldValues() {
        String without = Objects.requireNonNull(protocol.newGate(Without.class).ownSchema())
                .text();
        for (Class<?> type : List.of(Again.class, Credit.class)) {
            var again = Objects.requireNonNull(protocol.newGate(type).ownSchema());
            boolean wasInForceBefore = type == Credit.class;

            assertThatNoException().isThrownBy(() -> {
                again.checkSnapshot(without, wasInForceBefore);
                again.checkHistory(List.of(without, again.text()), true);
            });
        }
    }

    @Test
    void aMemberThatWasCutOffDoesNotReadARemovedComponentAsItsDefault() {
        try (Releases cluster = new Releases(3, protocol, release(new Credit(500)))) {
            cluster.upgradeWithoutThird(release(new Without()));

            assertThat(cluster.simulation.node(3).isOutdated()).isTrue();
        }
    }

    @Test
    void aHoldKeepsARemovedComponentThatCommandsShareWithTheState() {
        var before = release(Bank.protocol(Credit.class, isBinary), new Credit(500));
        var after = release(Bank.protocol(Without.class, isBinary), new Without());
        try (Releases cluster = new Releases(1, protocol, before)) {
            Node node = cluster.simulation.leader();
            node.holdUpgrade(Duration.ofSeconds(1));
            cluster.snapshot();
            cluster.restart(1, after);
            cluster.snapshot();

            assertThat(cluster.refusal(1, before)).isNull();

            cluster.restart(1, after);
            node.releaseUpgrade(Duration.ofSeconds(1));
            cluster.snapshot();
            assertThat(cluster.refusal(1, before)).hasMessageContaining(".credit was removed");
        }
    }

    @Test
    void aTypeCannotHaveANameThatItListsAsRemoved() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> release(new Both(0)).get())
                .withMessageContainingAll("credit", "@Removed");
    }

    @Test
    void theSchemaFileRemembersRemovedNames(@TempDir Path directory) {
        Path state = directory.resolve("state.schema");
        Path commands = directory.resolve("commands.schema");
        for (Object release : List.of(new Without(), new Forgotten(), new Forgotten())) {
            SchemaFile.check(state, withState(protocol, release));
            SchemaFile.check(commands, withState(Bank.protocol(release.getClass(), isBinary), 0L));

            assertThatThrownBy(() -> SchemaFile.check(state, withState(protocol, new Credit(0))))
                    .hasMessageContaining("Credit.credit was removed");
            assertThatThrownBy(() -> SchemaFile.check(commands, withState(Bank.protocol(Credit.class, isBinary), 0L)))
                    .hasMessageContaining("Credit.credit was removed");
        }
    }

    @Test
    void aSchemaFileThatAnEditorSavedIsReadLikeTheCleanOne(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("bank.schema");
        var bank = withState(Bank.protocol(Bank.Second.class, isBinary), SchemaFileTest.Three.A);
        SchemaFile.check(file, bank);
        String clean = Files.readString(file);
        for (String saved : List.of(
                clean,
                clean.replace("\n", "  \n"),
                clean.replace("\n\n", "\n   \n"),
                "\n" + clean + " \t\n",
                clean.replace("\n", "\n\n"),
                clean.replace("\n\n", "\n"),
                clean.replace("\n", "\r"),
                clean.replace("\n  ", "\n"),
                clean.indent(4),
                clean.replace(' ', '\u00A0'),
                clean.replace(' ', '\t'))) {
            for (byte[] bytes :
                    List.of(saved.getBytes(UTF_8), ("\uFEFF" + saved).getBytes(UTF_8), saved.getBytes(UTF_16))) {
                Files.write(file, bytes);

                SchemaFile.check(file, bank);

                assertThat(file).hasBinaryContent(bytes);
            }
        }
    }

    private @Nullable Throwable afterBreakingChange(Object stored, Object next) {
        return restart(stored, release(protocol.withBreakingChange(1), next));
    }

    /** Why a release does not start from the snapshot of a state; null if it does. */
    private @Nullable Throwable restart(Object stored, Supplier<StateMachine> next) {
        try (Releases cluster = new Releases(1, protocol, release(stored))) {
            cluster.snapshot();
            try {
                return cluster.refusal(1, next);
            } catch (AssertionError undecodable) {
                assertThat(undecodable).hasMessageContaining("could not restore a snapshot");
                return undecodable;
            }
        }
    }

    private Supplier<StateMachine> release(Object state) {
        return release(protocol, state);
    }

    private static Supplier<StateMachine> release(Protocol<?, String, Long> protocol, Object state) {
        return () -> withState(protocol, state instanceof Object[] array ? array.clone() : state);
    }

    @SuppressWarnings("unchecked")
    private static <S> TypedStateMachine<?, String, Long, S> withState(Protocol<?, String, Long> protocol, S state) {
        return machine(protocol, (Class<S>) state.getClass(), state);
    }
}
