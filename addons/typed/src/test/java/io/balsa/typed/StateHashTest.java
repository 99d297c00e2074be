package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.StateInspector;
import io.balsa.api.StateSnapshot;
import io.balsa.typed.Scripted.Format;
import io.balsa.typed.annotation.Alias;
import io.balsa.typed.annotation.Default;
import io.balsa.typed.internal.state.Part;
import io.balsa.typed.internal.state.StateHash;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;
import org.pcollections.TreePVector;

/** The hash of a typed state, and the read-back that relies on it, over generated states of every supported kind of type. */
class StateHashTest {
    enum Color implements Tree {
        RED,
        GREEN
    }

    sealed interface Tree {}

    record Branch(TreePVector<Tree> children) implements Tree {}

    record Box<T>(T content) {}

    record Scalars(
            boolean flag,
            char letter,
            float single,
            double real,
            BigDecimal amount,
            BigInteger big,
            UUID id,
            Instant at,
            Duration span,
            LocalDateTime time,
            @Nullable String text)
            implements Tree {}

    record Everything(
            Tree tree,
            Optional<Box<List<Tree>>> boxed,
            TreePMap<Long, String> persistent,
            TreePSet<String> names,
            TreeMap<Color, byte[]> byColor,
            LinkedHashMap<LocalDate, long[]> byDate,
            @Alias("old") Deque<Short> queue,
            Tree[] array,
            char[] letters,
            @Default("1") int version) {}

    record Names(List<String> first, List<String> second) {}

    record Renamed(@Alias("first") TreePVector<String> head, List<String> second) {}

    record Extended(List<String> first, List<String> second, Optional<String> third) {}

    record Mixed(TreePMap<Long, Long> persistent, TreeMap<Long, Long> mutable, Tree deep) {}

    @ParameterizedTest
    @EnumSource
    void aStateKeepsItsHashAcrossASnapshotThatIsVerifiedWholeOrInPieces(Format format) throws IOException {
        Set<Long> hashes = new HashSet<>();
        for (int seed = 0; seed < 40; seed++) {
            Everything state = everything(new Random(seed));
            var machine = new Scripted<>(format, Everything.class, everything(new Random(-1)));
            byte[] other = StateSnapshotsTest.written(machine.snapshot());
            for (long largeBytes : new long[] {0, 300, Long.MAX_VALUE}) {
                byte[] bytes = StateSnapshotsTest.written(snapshot(format, state, largeBytes));
                machine.restore(new ByteArrayInputStream(bytes)).run();

                assertThat(hash(machine.state)).as("seed %d", seed).isEqualTo(hash(state));
                for (byte[] wrong : List.of(other, Arrays.copyOf(bytes, bytes.length - 1))) {
                    StateSnapshot taken = snapshot(format, state, largeBytes);
                    taken.writeTo(OutputStream.nullOutputStream());
                    StateSnapshot.Verifier verifier = Objects.requireNonNull(taken.verifier());
                    assertThatIOException().isThrownBy(() -> verifier.verify(new ByteArrayInputStream(wrong)));
                }
            }
            hashes.add(hash(state));
        }
        assertThat(hashes).hasSize(40);
    }

    @ParameterizedTest
    @EnumSource
    void theConstructorsOfAStateThatIsVerifiedInPiecesAreTried(Format format) throws IOException {
        var ranking = new StateSnapshotsTest.Ranking(List.of(5L));
        var keeper =
                new StateKeeper<>(format.protocol().stateCodec(StateSnapshotsTest.Ranking.class), () -> ranking, false);

        ranking.scores().add(3L);
        assertThatIOException()
                .isThrownBy(() -> StateSnapshotsTest.written(keeper.snapshot(() -> null, 0)))
                .withMessageContaining("different state");
        ranking.scores().add(-1L);
        assertThatIOException()
                .isThrownBy(() -> StateSnapshotsTest.written(keeper.snapshot(() -> null, 0)))
                .withMessageContaining("a negative score");
        assertThat(StateSnapshotsTest.written(
                        snapshot(format, new StateSnapshotsTest.RebuiltCache(new TreeMap<>()), 0)))
                .isNotEmpty();
        assertThat(StateSnapshotsTest.written(snapshot(format, new StateSnapshotsTest.Memo(1, 2), 0)))
                .isNotEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void theLoopWritesALargeStateOnlyIfItIsMutable(Format format) {
        assertThat(snapshot(format, new Names(new ArrayList<>(), List.of()), 0).isWrittenByLoop())
                .isTrue();
        assertThat(snapshot(format, new Renamed(TreePVector.singleton("a"), List.of("b")), 0)
                        .isWrittenByLoop())
                .isFalse();
    }

    /** As under a state machine that wraps the snapshot, and does not forward {@code isWrittenByLoop}. */
    @ParameterizedTest
    @EnumSource
    void anotherThreadNeverWritesTheLiveState(Format format) throws Exception {
        Names state = new Names(new ArrayList<>(), List.of());
        var codec = format.protocol().stateCodec(Names.class);
        var keeper = new StateKeeper<>(codec, () -> state, false);
        byte[] before = codec.encode(state);

        assertThatThrownBy(() -> writeOnAnotherThread(keeper.snapshot(() -> null, 0)))
                .hasMessageContaining("isWrittenByLoop");
        StateSnapshot next = keeper.snapshot(() -> null, 0);
        state.first().add("later");

        assertThat(writeOnAnotherThread(next)).isEqualTo(before);
    }

    private static byte[] writeOnAnotherThread(StateSnapshot snapshot) throws Exception {
        try (var executor = Executors.newVirtualThreadPerTaskExecutor()) {
            return executor.submit(() -> StateSnapshotsTest.written(snapshot)).get();
        }
    }

    @Test
    void orderAndGroupingChangeTheHash() {
        assertThat(Stream.of(
                                new Names(List.of("Aa", "BB"), List.of()),
                                new Names(List.of("BB", "Aa"), List.of()),
                                new Names(List.of("Aa"), List.of("BB")),
                                new Names(List.of("AaBB"), List.of()),
                                new Names(List.of("AaBB", ""), List.of()),
                                new Names(List.of(), List.of("Aa", "BB")))
                        .map(StateHashTest::hash))
                .doesNotHaveDuplicates();
    }

    @Test
    void hashesAreComparableAcrossCodecsAndRenamesButNotAcrossOtherChanges() {
        StateInspector json =
                new Scripted<>(Format.JSON, Names.class, new Names(List.of("a"), List.of())).stateInspector();
        StateInspector binary = new Scripted<>(
                        Format.BINARY, Renamed.class, new Renamed(TreePVector.singleton("a"), List.of()))
                .stateInspector();

        assertThat(binary.hashFormat())
                .isEqualTo(json.hashFormat())
                .isNotIn(0L, StateHash.formatOf(Part.of(Extended.class)));
        assertThat(binary.beginHash(() -> false).finish())
                .isEqualTo(json.beginHash(() -> false).finish());
    }

    /** Releases of Balsa compare hashes of the same format, so the second number must never change without the first. */
    @Test
    void theHashFunctionIsStable() {
        assertThat(List.of(StateHash.formatOf(Part.of(Everything.class)), hash(everything(new Random(1)))))
                .containsExactly(4554215629610628949L, 8743056543810972439L);
    }

    @Test
    void anOverriddenStateHashIsUsedInstead() {
        var machine = new Scripted<>(Format.JSON, Long.class, 0L) {
            @Override
            public long stateHash() {
                return state;
            }
        };

        assertThat(machine.stateInspector().hashFormat()).isZero();
    }

    @Test
    void largePartsAreLeftForAnotherThreadAndLaterCommandsDoNotChangeTheirHash() {
        TreeMap<Long, Long> many = new TreeMap<>();
        LongStream.range(0, 5000).forEach(key -> many.put(key, key));
        Tree deep = Color.RED;
        for (int level = 0; level < 14; level++) {
            deep = new Branch(TreePVector.from(List.of(deep, deep)));
        }
        Part root = Part.of(Mixed.class);
        assertThat(StateHash.begin(root, new Mixed(TreePMap.empty(), new TreeMap<>(), Color.RED))
                        .isDone())
                .isTrue();

        for (Mixed state : List.of(
                new Mixed(TreePMap.from(many), new TreeMap<>(), Color.RED),
                new Mixed(TreePMap.empty(), many, Color.RED),
                new Mixed(TreePMap.empty(), new TreeMap<>(), deep))) {
            long before = hash(state);
            StateHash pending = StateHash.begin(root, state);
            state.mutable().put(1L, 7L);

            assertThat(pending.isDone()).isFalse();
            assertThat(pending.finish()).isEqualTo(before).isNotEqualTo(hash(state));
            // A copy is hashed in one go, and must match the deferred hash of the state.
            var copying = new Scripted<>(Format.BINARY, Mixed.class, state)
                    .copying(live -> new Mixed(live.persistent(), new TreeMap<>(live.mutable()), live.deep()));
            assertThatNoException().isThrownBy(() -> StateSnapshotsTest.written(copying.snapshot()));
        }
    }

    @Test
    void aHashThatRunsOutOfTimeOnTheLoopIsAbandoned() {
        Names many = new Names(new ArrayList<>(Collections.nCopies(100_000, "a")), List.of());
        for (Object state : List.of(many, new long[100_000], new byte[3][4 << 20])) {
            AtomicLong looks = new AtomicLong();

            StateHash pending =
                    StateHash.beginUntil(Part.of(state.getClass()), state, () -> looks.incrementAndGet() > 1);

            assertThat(looks).hasValue(2);
            assertThat(pending.isDone()).isTrue();
            assertThat(pending.finish()).isZero();
        }
    }

    @SuppressWarnings("unchecked")
    private static <S> StateSnapshot snapshot(Format format, S state, long largeBytes) {
        return new StateKeeper<>(format.protocol().stateCodec((Class<S>) state.getClass()), () -> state, false)
                .snapshot(() -> null, largeBytes);
    }

    private static long hash(Object state) {
        return StateHash.begin(Part.of(state.getClass()), state).finish();
    }

    private static Everything everything(Random random) {
        return new Everything(
                tree(random, 3),
                random.nextBoolean() ? Optional.empty() : Optional.of(new Box<>(Arrays.asList(tree(random, 2), null))),
                TreePMap.singleton(random.nextLong(), "a").plus(random.nextLong(), "\u20ac"),
                TreePSet.of("n" + random.nextInt(), ""),
                new TreeMap<>(Map.of(Color.GREEN, new byte[random.nextInt(400)])),
                new LinkedHashMap<>(Map.of(LocalDate.ofEpochDay(random.nextInt(99_999)), new long[random.nextInt(20)])),
                new ArrayDeque<>(List.of((short) random.nextInt())),
                new Tree[] {tree(random, 1), scalars(random)},
                new char[random.nextInt(3)],
                random.nextInt(2));
    }

    private static Tree tree(Random random, int depth) {
        return switch (random.nextInt(depth == 0 ? 2 : 4)) {
            case 0 -> random.nextBoolean() ? Color.RED : Color.GREEN;
            case 1 -> scalars(random);
            default ->
                new Branch(TreePVector.from(Stream.generate(() -> tree(random, depth - 1))
                        .limit(random.nextInt(4))
                        .toList()));
        };
    }

    private static Scalars scalars(Random random) {
        double[] reals = {-0.0, Double.NaN, Double.NEGATIVE_INFINITY, random.nextDouble()};
        return new Scalars(
                random.nextBoolean(),
                (char) random.nextInt(0xD000),
                (float) reals[random.nextInt(4)],
                reals[random.nextInt(4)],
                BigDecimal.valueOf(100L * random.nextInt(3), random.nextInt(20) - 10),
                BigInteger.valueOf(random.nextLong()).pow(3),
                new UUID(random.nextLong(), random.nextLong()),
                Instant.ofEpochSecond(random.nextInt(), random.nextInt()),
                Duration.ofNanos(random.nextLong()),
                LocalDateTime.of(2000, 1, 1, 0, 0).plusNanos(random.nextLong()),
                random.nextBoolean() ? null : "t" + random.nextInt());
    }
}
