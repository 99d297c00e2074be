package io.balsa.typed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.balsa.api.StateMachine;
import io.balsa.typed.internal.schema.OwnSchema;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.ObjectMapper;

class DeferredJsonCodecTest {
    record Add(long amount) {}

    @Test
    @SuppressWarnings("unchecked")
    void aBinaryProtocolCreatesItsMapperOnAnotherThread() throws Exception {
        String ofMapper = "tools.jackson.databind.deser.DeserializerCache";
        CompletableFuture<Thread> loading = new CompletableFuture<>();
        URL[] all = Stream.of(
                        Protocol.class,
                        Add.class,
                        StateMachine.class,
                        DirectBuffer.class,
                        ObjectMapper.class,
                        JsonParser.class,
                        JsonInclude.class)
                .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
                .toArray(URL[]::new);
        try (URLClassLoader loader = new URLClassLoader(all, ClassLoader.getPlatformClassLoader()) {
            @Override
            protected Class<?> findClass(String name) throws ClassNotFoundException {
                if (name.equals(ofMapper)) {
                    loading.complete(Thread.currentThread());
                }
                return super.findClass(name);
            }
        }) {
            var start = (Consumer<String>) loader.loadClass(BinaryStart.class.getName())
                    .getConstructor()
                    .newInstance();

            start.accept(
                    schemaOf(Protocol.binary(Add.class, Long.class, Long.class)).text());
            Thread thread = loading.get(1, TimeUnit.MINUTES);
            assertThat(thread).isNotSameAs(Thread.currentThread());
            thread.join();
        }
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

    private static OwnSchema schemaOf(Protocol<?, ?, ?> protocol) {
        return requireNonNull(protocol.newGate(Long.class).ownSchema());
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

    /** Checks the schema of a log as a starting node does, and then a malformed command. */
    public static final class BinaryStart implements Consumer<String> {
        public BinaryStart() {}

        @Override
        public void accept(String stored) {
            var protocol = Protocol.binary(Add.class, Long.class, Long.class);
            schemaOf(protocol).checkLog(stored, false);
            if (accepts(protocol, "malformed")) {
                throw new AssertionError("a malformed command was accepted");
            }
        }
    }
}
