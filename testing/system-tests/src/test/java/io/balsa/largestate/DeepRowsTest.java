package io.balsa.largestate;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Command;
import io.balsa.harness.Program;
import io.balsa.simulator.TestDriver;
import io.balsa.typed.Protocol;
import io.balsa.typed.Table;
import io.balsa.typed.TypedStateMachine;
import io.balsa.typed.internal.model.Records;
import io.balsa.typed.internal.schema.Limits;
import java.lang.reflect.RecordComponent;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Wide rows that hold their earlier versions, as deeply as a state may. A new JVM runs them, because cold code takes the most stack. */
@Tag("thorough")
class DeepRowsTest {
    /** The state and its table take one each. */
    private static final int LEVELS = Limits.STORED.maxDepth() - 2;

    private static final String TYPES = """
        import io.balsa.typed.Table;
        import java.util.*;
        record First(Optional<First> earlier, %1$s) {}
        record Last(%1$s, Last earlier) {}
        record Listed(List<Listed> earlier, %1$s) {}
        record State(Table<Long, First> first, Table<String, Last> last, Table<Long, Listed> listed) {}
        """;

    @ParameterizedTest
    @ValueSource(ints = {40, 250})
    void theDeepestRowIsStoredSnapshottedAndRestored(int components, @TempDir Path folder) throws Exception {
        String others = IntStream.range(1, components)
                .mapToObj(i -> (i % 2 == 0 ? "String c" : "int c") + i)
                .collect(joining(", "));
        Path source = Files.writeString(folder.resolve("State.java"), TYPES.formatted(others));
        String classPath = System.getProperty("java.class.path");
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-cp", classPath, source.toString()))
                .isZero();

        // The default stack on x86-64, and the least of any platform.
        assertThat(Program.java(List.of("-Xss1m", "-XX:MaxJavaStackTraceDepth=40"), Child.class, folder)
                        .run())
                .contains("restored 2");
    }

    /** Every command replaces the state by one with the rows. */
    private static final class Filling<S> extends TypedStateMachine<String, String, String, S> {
        private final Supplier<S> filled;

        Filling(Protocol<String, String, String> protocol, Class<S> type, Supplier<S> filled) {
            super(protocol, type, type.cast(Records.create(type, new Object[] {
                new Table<>(), new Table<>(), new Table<>()
            })));
            this.filled = filled;
        }

        @Override
        protected String apply(String command, Command entry) {
            state = filled.get();
            return command;
        }

        @Override
        protected String query(String query) {
            return query;
        }
    }

    static final class Child {
        private Child() {}

        static void main(String[] arguments) throws Exception {
            var protocols = List.of(
                    Protocol.binary(String.class, String.class, String.class),
                    Protocol.of(String.class, String.class, String.class));
            try (var types =
                    new URLClassLoader(new URL[] {Path.of(arguments[0]).toUri().toURL()})) {
                for (var protocol : protocols) {
                    run(protocol, types.loadClass("State"), types);
                }
            }
            System.out.println("restored " + protocols.size());
        }

        private static <S> void run(Protocol<String, String, String> protocol, Class<S> type, ClassLoader types)
                throws ClassNotFoundException {
            Object first = chain(types.loadClass("First"), LEVELS);
            Object last = chain(types.loadClass("Last"), LEVELS);
            Object listed = chain(types.loadClass("Listed"), LEVELS / 2);
            Supplier<S> filled = () -> type.cast(
                    Records.create(type, new Object[] {tableOf(1L, first), tableOf("a", last), tableOf(1L, listed)}));
            var driver = TestDriver.of(protocol, () -> new Filling<>(protocol, type, filled));
            driver.submit("fill");
            driver.restart();
        }

        private static Table<Object, Object> tableOf(Object key, Object row) {
            Table<Object, Object> table = new Table<>();
            table.put(key, row);
            assertThat(table.containsValue(row)).isTrue();
            return table;
        }

        private static Object chain(Class<?> type, int length) {
            RecordComponent[] components = type.getRecordComponents();
            Object row = version(type, components, null);
            for (int i = 1; i < length; i++) {
                row = version(type, components, row);
            }
            return row;
        }

        private static Object version(Class<?> type, RecordComponent[] components, @Nullable Object earlier) {
            return Records.create(
                    type,
                    Arrays.stream(components)
                            .map(each -> valueOf(each.getType(), earlier))
                            .toArray());
        }

        private static @Nullable Object valueOf(Class<?> type, @Nullable Object earlier) {
            return switch (type.getSimpleName()) {
                case "int" -> 7;
                case "String" -> "a";
                case "Optional" -> Optional.ofNullable(earlier);
                case "List" -> Optional.ofNullable(earlier).stream().toList();
                default -> earlier;
            };
        }
    }
}
