package io.balsa.typed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.balsa.api.StateMachine;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.List;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.ObjectMapper;

class DeferredJsonCodecTest {
    record Add(long amount) {}

    @ParameterizedTest
    @ValueSource(classes = {BinaryStart.class, JsonStart.class})
    void mixedJacksonJarsFailTheStartAndAreNamed(Class<?> start) throws Exception {
        try (URLClassLoader loader = withOlderAnnotations()) {
            // The second attempt meets classes whose initialization has failed.
            for (int attempt = 0; attempt < 2; attempt++) {
                assertThatIllegalStateException()
                        .isThrownBy(() -> run(start, loader))
                        .withMessageContainingAll(
                                location(ObjectMapper.class).getPath(),
                                location(JsonParser.class).getPath(),
                                location(JsonInclude.class).getPath(),
                                "jackson-bom")
                        .withCauseInstanceOf(LinkageError.class);
            }
        }
    }

    @Test
    void aBinaryClientNeedsNoWorkingJackson() throws Exception {
        try (URLClassLoader loader = withOlderAnnotations()) {
            assertThatNoException().isThrownBy(() -> run(BinaryClient.class, loader));
        }
    }

    /** Hides an annotation that databind needs, and that jackson-annotations 2.19 does not have. */
    private static URLClassLoader withOlderAnnotations() {
        URL[] all = Stream.of(
                        Protocol.class,
                        Add.class,
                        StateMachine.class,
                        DirectBuffer.class,
                        ObjectMapper.class,
                        JsonParser.class,
                        JsonInclude.class)
                .map(DeferredJsonCodecTest::location)
                .toArray(URL[]::new);
        return new URLClassLoader(all, ClassLoader.getPlatformClassLoader()) {
            @Override
            protected Class<?> findClass(String name) throws ClassNotFoundException {
                if (name.equals("com.fasterxml.jackson.annotation.JsonSerializeAs")) {
                    throw new ClassNotFoundException(name);
                }
                return super.findClass(name);
            }
        };
    }

    private static URL location(Class<?> type) {
        return type.getProtectionDomain().getCodeSource().getLocation();
    }

    private static void run(Class<?> program, ClassLoader loader) throws ReflectiveOperationException {
        ((Runnable) loader.loadClass(program.getName()).getConstructor().newInstance()).run();
    }

    @Test
    void bothProtocolsAcceptTheSameJson() {
        String valid = "{\"amount\":1}";
        List<String> commands = List.of(
                valid,
                "",
                valid + " 1",
                "/**/" + valid,
                "{amount:1}",
                "{\"amount\":01}",
                "{\"amount\":1,}",
                "{\"amount\":1,\"amount\":1}");

        for (var protocol : List.of(
                Protocol.of(Add.class, Long.class, Long.class), Protocol.binary(Add.class, Long.class, Long.class))) {
            assertThat(commands)
                    .filteredOn(command -> accepts(protocol, command))
                    .containsExactly(valid);
        }
    }

    private static boolean accepts(Protocol<?, ?, ?> protocol, String command) {
        byte[] bytes = command.getBytes(UTF_8);
        try {
            return protocol.decodeCommand(new UnsafeBuffer(bytes), 0, bytes.length)
                    .equals(new Add(1));
        } catch (RuntimeException rejected) {
            return false;
        }
    }

    /** Does what the constructor of a typed state machine does. */
    public static final class BinaryStart implements Runnable {
        @Override
        public void run() {
            Protocol.binary(Add.class, Long.class, Long.class).newGate(Long.class);
        }
    }

    public static final class JsonStart implements Runnable {
        @Override
        public void run() {
            Protocol.of(Add.class, Long.class, Long.class).newGate(Long.class);
        }
    }

    public static final class BinaryClient implements Runnable {
        @Override
        public void run() {
            Protocol.binary(Add.class, Long.class, Long.class).commands.encode(new Add(1));
        }
    }
}
