package io.balsa.typed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.sun.management.ThreadMXBean;
import io.balsa.typed.Codec.Use;
import io.balsa.typed.Samples.Color;
import io.balsa.typed.Samples.Evolved;
import io.balsa.typed.Samples.Sample;
import io.balsa.typed.Samples.Sequences;
import io.balsa.typed.Samples.Unordered;
import io.balsa.typed.annotation.Alias;
import io.balsa.typed.annotation.Default;
import io.balsa.typed.annotation.Removed;
import io.balsa.typed.internal.binary.BinaryCodec;
import io.balsa.typed.internal.binary.BinaryPrinter;
import io.balsa.typed.internal.binary.Purpose;
import io.balsa.typed.internal.schema.Limits;
import io.balsa.typed.internal.schema.Schema;
import io.balsa.typed.internal.schema.SchemaText;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class BinaryCodecTest {
    private static final int SEEDS = Integer.getInteger("balsa.codec.seeds", 300);
    private static final HexFormat HEX = HexFormat.of();

    @ParameterizedTest
    @EnumSource(Use.class)
    void generatedValuesSurviveInBothFormats(Use use) throws IOException {
        var codec = new DualCodec<>(Sample.class, use, JacksonCodecs.json(), true);
        var sequences = new DualCodec<>(Sequences.class, use, null, true);
        for (int seed = 0; seed < SEEDS; seed++) {
            Sample value = new Samples(seed).next(Sample.class);
            for (byte[] bytes : List.of(codec.encode(value), codec.encode(value, false))) {
                assertThat(codec.decode(bytes, 0, bytes.length))
                        .as("seed %d", seed)
                        .isEqualTo(value)
                        .hasToString(value.toString());
            }
            assertThat(streamed(codec, value)).as("seed %d", seed).isEqualTo(value);

            Sequences arrays = new Samples(seed).next(Sequences.class);
            assertThat(partsOf(streamed(sequences, arrays))).isEqualTo(partsOf(arrays));
        }
    }

    private static Object[] partsOf(Sequences value) {
        return new Object[] {
            value.bytes(), value.longs(), value.texts(), value.queue().toArray()
        };
    }

    @Test
    void equalSetsAndMapsHaveTheSameBytes() {
        var codec = new BinaryCodec<>(Unordered.class, Purpose.REQUEST);
        for (int seed = 0; seed < SEEDS; seed++) {
            Unordered value = new Samples(seed).next(Unordered.class);
            Unordered reordered = new Unordered(
                    new LinkedHashSet<>(value.samples()).reversed(),
                    new TreeSet<>(value.names()).reversed(),
                    new LinkedHashMap<>(value.byColor()).reversed(),
                    Map.copyOf(value.byId()));

            assertThat(codec.encode(reordered)).as("seed %d", seed).isEqualTo(codec.encode(value));
            assertThat(decode(codec, codec.encode(value))).isEqualTo(value);
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {Sample.class, Sequences.class, Unordered.class})
    <T> void mutatedBytesAreRejectedOrCanonical(Class<T> type) {
        var codec = new BinaryCodec<>(type, Purpose.REQUEST);
        var lenient = new BinaryCodec<>(type, Purpose.REPLY);
        Schema schema = schemaOf(type);
        int accepted = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            Samples samples = new Samples(seed);
            byte[] original = codec.encode(samples.next(type));
            for (int i = 0; i < 20; i++) {
                byte[] bytes = samples.mutate(original);
                String printed = BinaryPrinter.print(schema, new UnsafeBuffer(bytes), 0, bytes.length);
                Optional<T> asReply = tryDecode(lenient, bytes);
                Optional<T> value = tryDecode(codec, bytes);
                if (value.isPresent()) {
                    accepted++;
                    assertThat(codec.encode(value.get())).as("seed %d", seed).isEqualTo(bytes);
                    assertThat(asReply).isPresent();
                    assertThat(printed)
                            .as("a valid command fits its schema, seed %d", seed)
                            .isNotNull();
                }
            }
        }
        assertThat(accepted).isBetween(SEEDS, 19 * SEEDS);
    }

    @Test
    void aPrintedCommandIsItsJson() {
        var protocol = Protocol.binary(Sample.class, Long.class, Long.class);
        Schema schema = schemaOf(Sample.class);
        for (int seed = 0; seed < SEEDS; seed++) {
            Sample value = new Samples(seed).next(Sample.class);
            byte[] bytes = protocol.encodeCommand(value);
            String json = Objects.requireNonNull(BinaryPrinter.print(schema, new UnsafeBuffer(bytes), 0, bytes.length));

            assertThat(protocol.decodeCommand(new UnsafeBuffer(json.getBytes(UTF_8)), 0, json.length()))
                    .as(json)
                    .isEqualTo(value);
        }
    }

    /** Logs hold these bytes for ever. */
    @Test
    void theFormatIsFixed() {
        var codec = new BinaryCodec<>(Sample.class, Purpose.REQUEST);
        CRC32C all = new CRC32C();
        IntStream.range(0, 100).forEach(seed -> all.update(codec.encode(new Samples(seed).next(Sample.class))));

        assertThat(HEX.formatHex(codec.encode(new Evolved("ab", 1000, Color.LIME, List.of()))))
                .isEqualTo("fca11338c733a00501baff626162c5cd261d19e80300");
        assertThat(all.getValue()).isEqualTo(3321263434L);
    }

    @Test
    void aliasesAndDefaultsApplyToJson() {
        assertThat(JacksonCodecs.json()
                        .create(Sample.class, Use.REQUEST)
                        .encode(new Evolved("a", 1, Color.LIME, List.of())))
                .asString(UTF_8)
                .isEqualTo("{\"Former\":{\"old\":\"a\"}}");
        assertThat(JacksonCodecs.json().create(Color.class, Use.REQUEST).encode(Color.LIME))
                .asString(UTF_8)
                .isEqualTo("\"GREEN\"");
    }

    record Texts(List<@Nullable String> texts) {}

    @Test
    void nullsAndUnpairedSurrogatesAreRejectedInRequestsOnly() throws IOException {
        var requests = new BinaryCodec<>(Texts.class, Purpose.REQUEST);
        for (String odd : new @Nullable String[] {null, "a\ud83d", "\ude00".repeat(9000)}) {
            Texts value = new Texts(Arrays.asList("é".repeat(50_000), odd));

            assertThat(tryDecode(requests, requests.encode(value))).isEmpty();
            assertThat(streamed(new DualCodec<>(Texts.class, Use.STATE, null, true), value))
                    .isEqualTo(value);
        }
    }

    /** Wide, because each component could take a stack frame. */
    record Chain(
            Optional<Chain> next,
            int c0,
            int c1,
            int c2,
            int c3,
            int c4,
            int c5,
            int c6,
            int c7,
            int c8,
            int c9,
            int c10,
            int c11,
            int c12,
            int c13,
            int c14,
            int c15,
            int c16,
            int c17,
            int c18,
            int c19,
            int c20,
            int c21,
            int c22,
            int c23) {
        static Chain of(int depth) {
            Optional<Chain> next = depth == 1 ? Optional.empty() : Optional.of(of(depth - 1));
            return new Chain(next, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0);
        }
    }

    @Test
    void theDeepestStateFitsTheStackOfAVirtualThread() throws Exception {
        var codec = new DualCodec<>(Chain.class, Use.STATE, null, true);
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            assertThat(threads.submit(() -> codec.encode(streamed(codec, Chain.of(500))))
                            .get())
                    .isEqualTo(codec.encode(Chain.of(500)));
        }
        assertThatIllegalArgumentException()
                .isThrownBy(() -> codec.encode(Chain.of(501)))
                .withMessageContaining("depth");
    }

    @Test
    void aClaimedLengthAllocatesNothing() {
        var codec = new BinaryCodec<>(String[][].class, Purpose.STATE);
        byte[] bytes = HEX.parseHex("fc" + "9bffffff0f".repeat(2) + "7bffffff0f61");
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();

        assertThat(tryDecode(codec, bytes)).isEmpty();
        assertThatIOException().isThrownBy(() -> codec.read(new ByteArrayInputStream(bytes)));
        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(32 << 20);
    }

    record Wide(Sample first, long kept, Sample second) {}

    record Narrow(long kept) {}

    @Removed({"first", "second"})
    record Narrowed(long kept) {}

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyRepliesSkipComponentsThatWereNotRemovedOnPurpose(boolean isBinary) {
        var codec = new DualCodec<>(Wide.class, Use.STATE, JacksonCodecs.json(), isBinary);
        for (int seed = 0; seed < 20; seed++) {
            Wide wide = new Samples(seed).next(Wide.class);
            byte[] bytes = codec.encode(wide);

            assertThat(decodeAs(Narrow.class, Use.REPLY, bytes).kept()).isEqualTo(wide.kept());
            assertThat(decodeAs(Narrowed.class, Use.STATE, bytes).kept()).isEqualTo(wide.kept());
            assertThatIllegalArgumentException().isThrownBy(() -> decodeAs(Narrow.class, Use.STATE, bytes));
            assertThatIllegalArgumentException().isThrownBy(() -> decodeAs(Narrowed.class, Use.REQUEST, bytes));
        }
    }

    record Names(@Default TreeSet<String> names) {}

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDefaultCollectionIsNewEachTimeAndHasNoComparator(boolean isBinary) throws IOException {
        var codec = new DualCodec<>(Names.class, Use.STATE, JacksonCodecs.json(), isBinary);
        streamed(codec, new Names(new TreeSet<>())).names().add("a");

        assertThat(streamed(codec, new Names(new TreeSet<>())).names()).isEmpty();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> codec.encode(new Names(new TreeSet<>(Comparator.reverseOrder()))))
                .withMessageContaining("Comparator");
    }

    record BadNumber(@Default("many") int count) {}

    record BadRecord(@Default Narrow part) {}

    record BadAlias(@Alias("b") int a, int b) {}

    @Test
    void wrongAnnotationsAreRefusedAtOnce() {
        Map.of(
                        BadNumber.class,
                        "BadNumber.count is not a value of int",
                        BadRecord.class,
                        "as an Optional",
                        BadAlias.class,
                        "two components named b")
                .forEach((type, message) -> assertThatIllegalArgumentException()
                        .isThrownBy(() -> Protocol.binary(type, Long.class, Long.class))
                        .withMessageContaining(message));
    }

    @Test
    void failuresOfStreamsPassThrough() throws IOException {
        var codec = new BinaryCodec<>(Long.class, Purpose.STATE);
        OutputStream out = OutputStream.nullOutputStream();
        out.close();
        InputStream in = InputStream.nullInputStream();
        in.close();

        assertThatIOException().isThrownBy(() -> codec.write(1L, out)).withMessage("Stream closed");
        assertThatIOException().isThrownBy(() -> codec.read(in)).withMessage("Stream closed");
    }

    /** Through its text, as a tool receives it. */
    private static Schema schemaOf(Class<?> commands) {
        String text = Objects.requireNonNull(Protocol.binary(commands, Long.class, Long.class)
                        .newGate(Long.class)
                        .ownSchema())
                .text();
        Schema schema = SchemaText.parse(text);
        assertThat(SchemaText.print(schema)).isEqualTo(text);
        return schema;
    }

    private static <T> T streamed(Codec<T> codec, T value) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        codec.write(value, out);
        return codec.read(new ByteArrayInputStream(out.toByteArray()));
    }

    private static <T> T decodeAs(Class<T> type, Use use, byte[] bytes) {
        return new DualCodec<>(type, use, JacksonCodecs.json(), true).decode(bytes, 0, bytes.length);
    }

    private static <T> T decode(BinaryCodec<T> codec, byte[] bytes) {
        return codec.decode(new UnsafeBuffer(bytes), 0, bytes.length, Limits.DEFAULT);
    }

    private static <T> Optional<T> tryDecode(BinaryCodec<T> codec, byte[] bytes) {
        try {
            return Optional.ofNullable(decode(codec, bytes));
        } catch (IllegalArgumentException rejected) {
            return Optional.empty();
        }
    }
}
