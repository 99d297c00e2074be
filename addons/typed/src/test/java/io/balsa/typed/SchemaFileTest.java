package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.balsa.api.Command;
import io.balsa.typed.annotation.Alias;
import io.balsa.typed.annotation.Default;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.pcollections.TreePMap;
import tools.jackson.dataformat.cbor.CBORFactory;

class SchemaFileTest {
    private final Path file;

    SchemaFileTest(@TempDir Path directory) {
        this.file = directory.resolve("schemas/bank.schema");
    }

    record Plain(int a) {}

    record Aliased(@Alias("a") int b) {}

    record ByJackson(@JsonProperty("a") int b) {}

    record Custom(@JsonAlias("b") int a) {}

    record Widened(long a) {}

    record Grown(@Default("x y") String b, Optional<Grown> c, int a) {}

    record OtherDefault(@Default("z") String b, Optional<OtherDefault> c, int a) {}

    record Required(int a, int b) {}

    record Sorted(TreeMap<Long, List<Plain>> a) {}

    record Persistent(TreePMap<Long, Deque<Grown>> a) {}

    record Linked(LinkedHashMap<Long, List<Plain>> a) {}

    record DeepChange(TreeMap<Long, List<Required>> a) {}

    record Tabled(Table<Long, List<Plain>> a) {}

    record Reordered(int b, int a) {}

    record Key<T>(T inner) {}

    record Index(Table<Key<Required>, Required> a) {}

    record ReorderedKey(Table<Key<Reordered>, Required> a) {}

    record ReorderedValue(Table<Key<Required>, Reordered> a) {}

    enum Two {
        A,
        B
    }

    enum Three {
        A,
        C,
        @Alias("B")
        D
    }

    enum Swapped {
        B,
        A
    }

    static Stream<Arguments> safeChanges() {
        return Stream.of(
                Arguments.of(Plain.class, Aliased.class),
                Arguments.of(Plain.class, ByJackson.class),
                Arguments.of(Plain.class, Widened.class),
                Arguments.of(Plain.class, Grown.class),
                Arguments.of(Sorted.class, Persistent.class),
                Arguments.of(Sorted.class, Tabled.class),
                Arguments.of(Index.class, ReorderedValue.class),
                Arguments.of(Two.class, Three.class),
                Arguments.of(Bank.First.class, Bank.Second.class));
    }

    @ParameterizedTest
    @MethodSource("safeChanges")
    void aSafeChangeUpdatesTheFile(Class<?> before, Class<?> after) {
        check(Bank.protocol(before, false));
        check(Bank.protocol(after, true));
        check(Bank.protocol(after, true));

        assertThat(file).content().contains("commands " + after.getSimpleName());
    }

    static Stream<Arguments> unsafeChanges() {
        return Stream.of(
                Arguments.of(Widened.class, Plain.class, "Plain.a changed from long to int"),
                Arguments.of(Grown.class, Plain.class, "Plain.c was renamed or removed"),
                Arguments.of(Grown.class, OtherDefault.class, "changed from \"x y\" to \"z\""),
                Arguments.of(Sorted.class, Linked.class, "to linked-map<long,list<Plain>>"),
                Arguments.of(Sorted.class, DeepChange.class, "Required.b was added without a default"),
                Arguments.of(Three.class, Two.class, "Two.C was renamed or removed"),
                Arguments.of(Two.class, Swapped.class, "were reordered"),
                Arguments.of(Index.class, ReorderedKey.class, "the key Reordered"),
                Arguments.of(Custom.class, Plain.class, "lost Jackson annotations"),
                Arguments.of(Plain.class, Bank.First.class, "from record Plain to sealed First"));
    }

    @ParameterizedTest
    @MethodSource("unsafeChanges")
    void anUnsafeChangeFailsAndKeepsTheFile(Class<?> before, Class<?> after, String message) throws IOException {
        check(Bank.protocol(before, true));
        String stored = Files.readString(file);

        assertThatExceptionOfType(AssertionError.class)
                .isThrownBy(() -> check(Bank.protocol(after, true)))
                .withMessageContaining(message);
        assertThat(file).hasContent(stored);
    }

    @Test
    void onlyAJsonStateMayGainAComponentWithoutADefault() {
        SchemaFile.check(file, machine(Bank.protocol(Long.class, false), Plain.class, new Plain(0)));

        assertThatThrownBy(() -> SchemaFile.check(
                        file, machine(Bank.protocol(Long.class, true), Required.class, new Required(0, 0))))
                .hasMessageContaining("without a default");
        SchemaFile.check(file, machine(Bank.protocol(Long.class, false), Required.class, new Required(0, 0)));
        assertThat(file).content().contains("state Required");
    }

    @Test
    void aFormatThatCanNoLongerBeReadIsUnsafe() {
        check(Protocol.of(Plain.class, String.class, Long.class, JacksonCodecs.of(new CBORFactory())));

        assertThatThrownBy(() -> check(Bank.protocol(Plain.class, true))).hasMessageContaining("the format was cbor");
    }

    @Test
    void anotherFileIsNotOverwritten() throws IOException {
        check(Bank.protocol(Plain.class, true));
        for (String text : List.of("", "notes", Files.readString(file).replace("record", "class"))) {
            Files.writeString(file, text);

            assertThatIllegalArgumentException()
                    .isThrownBy(() -> check(Bank.protocol(Plain.class, true)))
                    .withMessageContaining("malformed");
        }
    }

    private void check(Protocol<?, String, Long> protocol) {
        SchemaFile.check(file, machine(protocol, Long.class, 0L));
    }

    /** Only its types matter. */
    static <C, S> TypedStateMachine<C, String, Long, S> machine(
            Protocol<C, String, Long> protocol, Class<S> type, S initial) {
        return new TypedStateMachine<>(protocol, type, initial) {
            @Override
            protected Long apply(C command, Command entry) {
                return entry.index();
            }

            @Override
            protected Long query(String query) {
                return 0L;
            }
        };
    }
}
