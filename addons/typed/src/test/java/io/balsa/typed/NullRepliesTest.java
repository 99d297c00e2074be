package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.balsa.api.Command;
import io.balsa.simulator.TestDriver;
import io.balsa.typed.annotation.Default;
import io.balsa.typed.internal.binary.BinaryPrinter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** A null in a result, an answer or a message arrives, or the caller's error says null. It never stops a replica. */
@ParameterizedClass(name = "binary: {0}")
@ValueSource(booleans = {false, true})
@SuppressWarnings({"NullAway", "JdkObsolete"}) // nulls where an application may have them
class NullRepliesTest {
    sealed interface Reply {}

    record Text(
            @Nullable String text,
            @Default List<String> notes,
            @Nullable Reply next) implements Reply {}

    record Many(List<Reply> list, Set<String> set, Map<String, Long> map) implements Reply {}

    record Keys(Map<String, Long> map) implements Reply {}

    record Queue(Deque<Long> queue) implements Reply {}

    record Sorted(SortedSet<Long> sorted) implements Reply {}

    private final boolean isBinary;
    private final Protocol<String, String, Reply> protocol;

    NullRepliesTest(boolean isBinary) {
        this.isBinary = isBinary;
        this.protocol = protocol(Reply.class);
    }

    @Test
    void aNullReplyArrives() {
        assertArrives(protocol, null);
        assertArrives(protocol(Long.class), null);
        assertArrives(protocol(String.class), null);
        assertArrives(protocol(Text.class), null);
        assertArrives(protocol(byte[].class), null);
    }

    @Test
    void aNullWithinAReplyArrives() {
        assertArrives(protocol, new Text(null, null, null));
        assertArrives(
                protocol,
                new Many(
                        Arrays.asList(null, null),
                        new HashSet<>(Arrays.asList("a", null)),
                        Collections.singletonMap("a", null)));
    }

    @Test
    void aNullKeyArrivesInBinaryAndFailsTheCallInJson() {
        Map<String, Long> map = Collections.singletonMap(null, 1L);
        for (Reply reply : List.of(new Keys(new HashMap<>(map)), new Keys(new LinkedHashMap<>(map)))) {
            if (isBinary) {
                assertArrives(protocol, reply);
            } else {
                assertFailsInTheCaller(reply);
            }
        }
    }

    @Test
    void aNullThatTheDecodedCollectionCannotHoldFailsTheCall() {
        SortedSet<Long> sorted = new TreeSet<>(Comparator.nullsFirst(Comparator.<Long>naturalOrder()));
        sorted.addAll(Arrays.asList(null, 1L));

        assertFailsInTheCaller(new Queue(new LinkedList<>(Arrays.asList(1L, null))));
        assertFailsInTheCaller(new Sorted(sorted));
    }

    @Test
    void aNullCommandOrQueryIsRejectedAsNull() {
        var driver = driver(protocol, null);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> driver.query(null))
                .withMessageContaining("null");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> driver.submit(null))
                .withMessageContaining("null");
    }

    @Test
    void nullsArePrinted() {
        var binary = Protocol.binary(String.class, String.class, Reply.class);
        CommandGate<String> gate = binary.newGate(Long.class);
        List<String> printed = new ArrayList<>();
        for (Reply reply : Arrays.asList(null, new Text(null, List.of(), null))) {
            byte[] bytes = binary.encodeMessage(reply, gate);
            printed.add(BinaryPrinter.printReply(
                    Objects.requireNonNull(gate.ownSchema()).schema(), new UnsafeBuffer(bytes), 0, bytes.length));
        }

        assertThat(printed).containsExactly("null", "{\"Text\":{\"text\":null,\"next\":null}}");
    }

    private <R> Protocol<String, String, R> protocol(Class<R> replies) {
        return isBinary
                ? Protocol.binary(String.class, String.class, replies)
                : Protocol.of(String.class, String.class, replies);
    }

    private static <R> void assertArrives(Protocol<String, String, R> protocol, @Nullable R reply) {
        var client = driver(protocol, reply).openSession();

        assertThat(client.submit("")).isEqualTo(reply);
        assertThat(client.query("")).isEqualTo(reply);
        assertThat(client.messages()).containsExactlyElementsOf(Collections.singletonList(reply));
    }

    private void assertFailsInTheCaller(Reply reply) {
        var client = driver(protocol, reply).openSession();

        assertThatIllegalArgumentException()
                .isThrownBy(() -> client.submit(""))
                .withMessageContainingAll("was applied", "null");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> client.query(""))
                .withMessageNotContaining("decoded: null")
                .withMessageContaining("null");
        assertThatIllegalArgumentException().isThrownBy(client::messages).withMessageContaining("null");
    }

    private static <R> TestDriver<String, String, R> driver(Protocol<String, String, R> protocol, @Nullable R reply) {
        return TestDriver.of(protocol, () -> new TypedStateMachine<String, String, R, Long>(protocol, Long.class, 0L) {
            @Override
            protected R apply(String command, Command entry) {
                send(entry.session(), reply);
                return reply;
            }

            @Override
            protected R query(String query) {
                return reply;
            }
        });
    }
}
