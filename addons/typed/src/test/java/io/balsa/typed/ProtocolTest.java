package io.balsa.typed;

import static io.balsa.typed.Notes.PROTOCOL;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.balsa.api.MessageListener;
import io.balsa.api.Outcome;
import io.balsa.api.OutcomeException;
import io.balsa.api.Reason;
import io.balsa.api.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.ObjectMapper;

class ProtocolTest {
    @Test
    void anOutcomeWithoutAResultIsKeptInTheException() {
        for (Outcome outcome : List.of(new Outcome.NotAppended(Reason.BUSY), new Outcome.Unknown(Reason.DEADLINE))) {
            assertThatExceptionOfType(OutcomeException.class)
                    .isThrownBy(PROTOCOL.decode(outcome)::result)
                    .extracting(OutcomeException::outcome)
                    .isEqualTo(outcome);
        }
    }

    @Test
    void aResultThatCannotBeDecodedSaysThatTheCallWasApplied() {
        for (String result : List.of("", "12345678", "+{\"Later\":{}}")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> PROTOCOL.decode(new Outcome.Applied(7, 1, result.getBytes(UTF_8))))
                    .withMessageStartingWith("the call was applied at index 7");
        }
    }

    @Test
    void aMessageThatCannotBeDecodedCountsAsMissed() {
        List<Object> events = new ArrayList<>();
        MessageListener listener = PROTOCOL.messages(events::add, () -> events.add("missed"));

        for (String message : List.of("#{\"Expired\":{\"text\":\"a\"}}", "#{\"Later\":{}}")) {
            listener.onMessage(1, new UnsafeBuffer(message.getBytes(UTF_8)), 1, message.length() - 1);
        }
        listener.onMissed();

        assertThat(events).containsExactly(new Notes.Expired("a"), "missed", "missed");
    }

    @Test
    void anEvictionReachesItsOwnHandler() {
        List<String> events = new ArrayList<>();
        PROTOCOL.numberedMessages((_, _, _) -> {}, () -> events.add("missed"), () -> events.add("evicted"))
                .onEvicted();

        assertThat(events).containsExactly("evicted");
    }

    @Test
    void onlyJsonNeedsJackson() throws Exception {
        URL[] withoutJackson = Stream.of(Protocol.class, ProtocolTest.class, StateMachine.class, DirectBuffer.class)
                .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
                .toArray(URL[]::new);
        try (URLClassLoader loader = new URLClassLoader(withoutJackson, ClassLoader.getPlatformClassLoader())) {
            Supplier<?> own = (Supplier<?>)
                    loader.loadClass(OwnCodecs.class.getName()).getConstructor().newInstance();
            assertThat(own.get()).isEqualTo("abc");
            Supplier<?> binary = (Supplier<?>) loader.loadClass(BinaryOnly.class.getName())
                    .getConstructor()
                    .newInstance();
            assertThat(binary.get()).isEqualTo(List.of("abc"));

            assertThatExceptionOfType(InvocationTargetException.class)
                    .isThrownBy(() -> loader.loadClass(Protocol.class.getName())
                            .getMethod("of", Class.class, Class.class, Class.class)
                            .invoke(null, Long.class, Long.class, Long.class))
                    .havingCause()
                    .withMessageContaining("add the dependency tools.jackson.core:jackson-databind");
        }
    }

    @Test
    void theBinaryCodecIgnoresAJacksonThatIsTooOld() throws Exception {
        URL[] all = Stream.of(
                        Protocol.class,
                        ProtocolTest.class,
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
                if (name.endsWith(".DelegatingSerializer")) {
                    throw new ClassNotFoundException(name + " is not in Jackson 3.0");
                }
                return super.findClass(name);
            }
        }) {
            Supplier<?> binary = (Supplier<?>) loader.loadClass(BinaryOnly.class.getName())
                    .getConstructor()
                    .newInstance();
            assertThat(binary.get()).isEqualTo(List.of("abc"));

            assertThatExceptionOfType(InvocationTargetException.class)
                    .isThrownBy(() -> loader.loadClass(Protocol.class.getName())
                            .getMethod("of", Class.class, Class.class, Class.class)
                            .invoke(null, Long.class, Long.class, Long.class))
                    .havingCause()
                    .withMessageContaining("3.1 or later");
        }
    }

    /** A round trip that needs neither Jackson nor PCollections. */
    public static final class BinaryOnly implements Supplier<List<String>> {
        record Texts(List<String> texts) {}

        @Override
        public List<String> get() {
            var protocol = Protocol.binary(Texts.class, Texts.class, Texts.class);
            protocol.newGate(Texts.class);
            return protocol.decodeMessage(protocol.encodeCommand(new Texts(List.of("abc"))))
                    .texts();
        }
    }

    /** Codecs for strings alone, and a round trip through a protocol that uses them. */
    public static final class OwnCodecs implements Codec.Factory, Supplier<String> {
        @Override
        public String get() {
            Protocol<String, String, String> protocol = Protocol.of(String.class, String.class, String.class, this);
            return protocol.decodeMessage(protocol.encodeCommand("abc"));
        }

        @Override
        public <T> Codec<T> create(Class<T> type, Codec.Use use) {
            return new Codec<>() {
                @Override
                public void write(T value, OutputStream out) throws IOException {
                    out.write(value.toString().getBytes(UTF_8));
                }

                @Override
                public T read(InputStream in) throws IOException {
                    return type.cast(new String(in.readAllBytes(), UTF_8));
                }
            };
        }
    }
}
