package io.balsa.typed;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Command;
import io.balsa.api.Effects;
import io.balsa.api.StateMachineSchema;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.pcollections.PVector;
import org.pcollections.TreePVector;

/** The typed layer after a build has moved Balsa and PCollections to other packages, as the shade plugin does. */
class RelocatedClassesTest {
    @Test
    void schemasSnapshotsAndCommandsAreTheSame() throws Exception {
        Class<?> moved = new RelocatingLoader().loadClass(RelocatingLoader.relocate(Stored.class.getName()));
        List<String> expected = new Stored().call();

        assertThat(moved.getName()).doesNotContain("io.balsa");
        assertThat(expected).hasSize(6);
        assertThat(((Callable<?>) moved.getConstructor().newInstance()).call()).isEqualTo(expected);
    }

    @Test
    void aRelocatedPersistentListIsStillKnownToBeImmutable() throws Exception {
        ClassLoader loader = new RelocatingLoader();
        Object list = loader.loadClass("own.pcollections.TreePVector")
                .getMethod("empty")
                .invoke(null);
        Method categoryOf = loader.loadClass("my.balsa.typed.internal.state.CollectionClasses")
                .getDeclaredMethod("categoryOf", Object.class);
        categoryOf.setAccessible(true);

        assertThat(categoryOf.invoke(null, list)).hasToString("IMMUTABLE");
    }

    /** Returns what a state machine stores and sends, with each codec. */
    public static final class Stored implements Callable<List<String>> {
        record Row(PVector<String> tags) {}

        record State(Table<Long, Row> rows, List<String> log) {}

        record Page(TablePage<Long, Row> page) {}

        @Override
        public List<String> call() throws IOException {
            List<String> stored = new ArrayList<>();
            Effects effects = (Effects) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {Effects.class}, (proxy, method, arguments) -> {
                        if (arguments != null && arguments[0] instanceof StateMachineSchema schema) {
                            return stored.add(schema.text());
                        }
                        return method.isDefault() ? InvocationHandler.invokeDefault(proxy, method, arguments) : null;
                    });
            for (var protocol : List.of(
                    Protocol.binary(Page.class, Long.class, Page.class),
                    Protocol.of(Page.class, Long.class, Page.class))) {
                Machine machine = new Machine(protocol);
                machine.attach(effects);
                ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
                machine.snapshot().writeTo(snapshot);
                machine.restore(new ByteArrayInputStream(snapshot.toByteArray()))
                        .run();
                stored.add(HexFormat.of().formatHex(snapshot.toByteArray()));
                stored.add(HexFormat.of().formatHex(protocol.encodeCommand(machine.query(10L))));
            }
            return stored;
        }

        private static final class Machine extends TypedStateMachine<Page, Long, Page, State> {
            Machine(Protocol<Page, Long, Page> protocol) {
                super(
                        protocol,
                        State.class,
                        new State(
                                new Table<>(Map.of(1L, new Row(TreePVector.singleton("a")))),
                                TreePVector.singleton("b")));
            }

            @Override
            protected Page apply(Page command, Command entry) {
                return command;
            }

            @Override
            protected Page query(Long rows) {
                return new Page(TablePage.of(state.rows, Optional.empty(), rows.intValue()));
            }
        }
    }

    /** The new names have the lengths of the old ones, so a replacement of bytes keeps a class file valid. */
    private static final class RelocatingLoader extends ClassLoader {
        RelocatingLoader() {
            super(RelocatedClassesTest.class.getClassLoader());
        }

        static String relocate(String text) {
            return text.replaceAll("io([./]balsa)", "my$1").replaceAll("org([./]pcollections)", "own$1");
        }

        @Override
        protected Class<?> findClass(String name) throws ClassNotFoundException {
            byte[] file = read(name.replace('.', '/') + ".class");
            if (file == null) {
                throw new ClassNotFoundException(name);
            }
            return defineClass(name, file, 0, file.length);
        }

        @Override
        public @Nullable InputStream getResourceAsStream(String name) {
            byte[] file = read(name);
            return file == null ? null : new ByteArrayInputStream(file);
        }

        private byte @Nullable [] read(String name) {
            String original = name.replace("my/balsa", "io/balsa").replace("own/pcollections", "org/pcollections");
            try (InputStream in = getParent().getResourceAsStream(original)) {
                return in == null
                        ? null
                        : relocate(new String(in.readAllBytes(), ISO_8859_1)).getBytes(ISO_8859_1);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
