package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.typed.internal.binary.BinaryCodec;
import io.balsa.typed.internal.binary.Flyweights;
import io.balsa.typed.internal.binary.Purpose;
import io.balsa.typed.internal.schema.Limits;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.DayOfWeek;
import java.util.Arrays;
import java.util.List;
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

    record Boxed(Long id, String text, Integer count) {}

    private static final List<String> TEXTS =
            List.of("", "ACME", "a".repeat(24), "b".repeat(64), "c".repeat(65), "é", "aĀ", "\uFFFD", "😀");

    private final BinaryCodec<Flat> codec = new BinaryCodec<>(Flat.class, Purpose.REQUEST);
    private final BinaryCodec<Boxed> boxed = new BinaryCodec<>(Boxed.class, Purpose.REQUEST);

    @Test
    void typesThatMayRunTheApplicationsCodeAreNotPlain() {
        assertThat(new BinaryCodec<>(Call.class, Purpose.REQUEST).plainTypes())
                .filteredOn(Call.class::isAssignableFrom)
                .containsExactlyInAnyOrder(Flat.class, Nested.class);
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
