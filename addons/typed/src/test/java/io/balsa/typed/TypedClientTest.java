package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.balsa.api.ReplicatedStateMachine;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;

/** The client reuses the memory into which it encodes commands. */
class TypedClientTest {
    record Note(String text, List<Note> parts) {}

    private final Protocol<Note, String, Long> protocol = Protocol.binary(Note.class, String.class, Long.class);
    private final List<String> received = new ArrayList<>();
    private final TypedClient<Note, String, Long> client =
            protocol.client((ReplicatedStateMachine) Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    new Class<?>[] {ReplicatedStateMachine.class},
                    (_, _, arguments) -> receive((DirectBuffer) arguments[0], (int) arguments[1], (int) arguments[2])));
    private boolean overlapsNextCall;

    @Test
    void commandsOfAnyLengthFollowEachOther() {
        List<String> texts = List.of("a", "b".repeat(200), "", "c".repeat(10_000), "d");

        texts.forEach(this::submit);

        assertThat(received).isEqualTo(texts);
    }

    @Test
    void overlappingCallsKeepTheirBytes() {
        submit("first");
        overlapsNextCall = true;

        submit("outer");

        assertThat(received).containsExactly("first", "inner", "outer");
    }

    @Test
    void aCommandThatCannotBeEncodedLeavesNothingBehind() {
        Note cycle = new Note("", new ArrayList<>());
        cycle.parts().add(cycle);
        submit("before");

        assertThatIllegalArgumentException()
                .isThrownBy(() -> assertThat(client.submit(cycle)).isNotDone());
        submit("after");

        assertThat(received).containsExactly("before", "after");
    }

    private void submit(String text) {
        assertThat(client.submit(new Note(text, List.of()))).isNotDone();
    }

    private Object receive(DirectBuffer bytes, int offset, int length) {
        if (overlapsNextCall) {
            overlapsNextCall = false;
            submit("inner");
        }
        received.add(protocol.decodeCommand(bytes, offset, length).text());
        return new CompletableFuture<>();
    }
}
