package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.typed.annotation.Default;
import io.balsa.typed.internal.binary.BinaryCodec;
import io.balsa.typed.internal.binary.Flyweights;
import io.balsa.typed.internal.binary.Purpose;
import io.balsa.typed.internal.schema.Limits;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.DayOfWeek;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedSet;
import java.util.UUID;
import java.util.function.Supplier;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** The codec's fast paths agree with its general ones. */
class InPlaceCodingTest {
    sealed interface Call {}

    record Listed(List<String> names) implements Call {}

    record Flat(long id, String text, int count) implements Call {}

    @SuppressWarnings("ArrayRecordComponent")
    record Nested(Flat flat, byte[] bytes, DayOfWeek day, UUID id) implements Call {}

    record Big(BigDecimal amount) implements Call {}

    record Recursive(Call inner) implements Call {}

    record Computed(String text) implements Call {
        @Override
        public String text() {
            return text.strip();
        }
    }

    record Locked(String text) implements Call {
        @Override
        public synchronized String text() {
            return text;
        }
    }

    record Wrapping(Computed inner) implements Call {}

    record Defaulted(@Default List<String> names) implements Call {}

    record Mapped(SequencedMap<String, Optional<BigInteger>> amounts) implements Call {}

    record Unordered(Set<String> names) implements Call {}

    record Sorted(SortedSet<String> names) implements Call {}

    record Box<T>(T content) {}

    record Generic(Box<Optional<Flat>> box) implements Call {}

    record Hiding(Box<List<Optional<Computed>>> box) implements Call {}

    record Boxed(Long id, String text, Integer count) {}

    private static final List<String> TEXTS =
            List.of("", "ACME", "a".repeat(24), "b".repeat(64), "c".repeat(65), "é", "aĀ", "\uFFFD", "😀");

    private final BinaryCodec<Flat> codec = new BinaryCodec<>(Flat.class, Purpose.REQUEST);
    private final BinaryCodec<Boxed> boxed = new BinaryCodec<>(Boxed.class, Purpose.REQUEST);

    @Test
    void typesThatMayRunTheApplicationsCodeAreNotPlain() {
        assertThat(new BinaryCodec<>(Call.class, Purpose.REQUEST).plainTypes())
                .filteredOn(Call.class::isAssignableFrom)
                .containsExactlyInAnyOrder(
                        Flat.class,
                        Nested.class,
                        Listed.class,
                        Big.class,
                        Defaulted.class,
                        Mapped.class,
                        Generic.class);
    }

    @Test
    void collectionsOptionalsAndBigNumbersAreWrittenInPlace() {
        BinaryCodec<Call> calls = new BinaryCodec<>(Call.class, Purpose.REQUEST);
        for (Call call : List.of(
                new Listed(TEXTS),
                new Listed(List.of("a")),
                new Listed(new ArrayList<>(TEXTS)),
                new Listed(TEXTS.stream().toList()),
                new Defaulted(List.of()),
                new Big(new BigDecimal("10.50")),
                new Mapped(new LinkedHashMap<>(Map.of("a", Optional.of(BigInteger.TEN)))),
                new Generic(new Box<>(Optional.empty())))) {
            byte[] target = new byte[500];
            int length = calls.tryEncode(call, target, 0, target.length);
            assertThat(Arrays.copyOf(target, length)).isEqualTo(calls.encode(call));
            assertThat(calls.plainTypes()).contains(call.getClass());
        }
    }

    @Test
    void aValueThatCouldHoldUpTheLoopIsNotTouchedAndItsTypeIsNotTriedAgain() {
        List<String> lazy = new AbstractList<>() {
            @Override
            public String get(int index) {
                throw new AssertionError("called under the lock");
            }

            @Override
            public int size() {
                return get(0).length();
            }
        };
        for (Call call : List.of(
                new Listed(lazy),
                new Listed(Collections.unmodifiableList(lazy)),
                new Defaulted(lazy),
                new Big(new BigDecimal(1) {}),
                new Big(new BigDecimal(BigInteger.TWO.pow(2000))),
                new Mapped(new LinkedHashMap<>() {}),
                new Mapped(new LinkedHashMap<>(Map.of("a", Optional.of(new BigInteger("1") {})))))) {
            BinaryCodec<Call> calls = new BinaryCodec<>(Call.class, Purpose.REQUEST);
            assertThat(calls.tryEncode(call, new byte[500], 0, 500)).isEqualTo(-1);
            assertThat(calls.plainTypes()).contains(Flat.class).doesNotContain(call.getClass());
        }
    }

    @Test
    void aValueIsWrittenWithinItsRoomOrNotAtAll() {
        for (String text : TEXTS) {
            byte[] expected = boxed.encode(new Boxed(Long.MIN_VALUE, text, 300));
            assertThat(new String(expected, StandardCharsets.UTF_8)).contains(text);
            for (int room = 0; room < 120; room++) {
                byte[] target = new byte[200];
                Arrays.fill(target, (byte) 7);
                int length = codec.tryEncode(new Flat(Long.MIN_VALUE, text, 300), target, 3, 3 + room);
                if (length >= 0 || room >= expected.length + Long.BYTES) {
                    assertThat(Arrays.copyOfRange(target, 3, 3 + length)).isEqualTo(expected);
                }
                Arrays.fill(target, 3, 3 + room, (byte) 7);
                assertThat(target).containsOnly(7);
            }
        }
    }

    @Test
    void unboxedComponentsAndAReusedInputAcceptTheSameBytes() {
        Flyweights reused = new Flyweights();
        UnsafeBuffer buffer = new UnsafeBuffer();
        for (String text : TEXTS) {
            byte[] valid = codec.encode(new Flat(-1L << 40, text, Integer.MAX_VALUE));
            for (int bit = 0; bit < Byte.SIZE * valid.length; bit++) {
                byte[] altered = valid.clone();
                altered[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
                buffer.wrap(altered);
                assertThat(resultOf(() -> codec.decode(buffer, 0, valid.length, Limits.STORED, reused)))
                        .isEqualTo(resultOf(() -> boxed.decode(buffer, 0, valid.length, Limits.STORED))
                                .replace("Boxed", "Flat"));
            }
        }
    }

    private static String resultOf(Supplier<Object> decode) {
        try {
            return decode.get().toString();
        } catch (IllegalArgumentException e) {
            return e.toString();
        }
    }
}
