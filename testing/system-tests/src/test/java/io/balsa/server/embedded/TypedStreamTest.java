package io.balsa.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;

import io.balsa.RaftNode;
import io.balsa.api.Command;
import io.balsa.api.CommandStream;
import io.balsa.api.Freshness;
import io.balsa.api.Reason;
import io.balsa.config.BalsaConfig;
import io.balsa.internal.runtime.RingNetwork;
import io.balsa.testing.MemoryDisk;
import io.balsa.testing.MemoryJournal;
import io.balsa.typed.Protocol;
import io.balsa.typed.TypedClient;
import io.balsa.typed.TypedOutcome;
import io.balsa.typed.TypedStateMachine;
import io.balsa.typed.TypedStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Typed streams on a real node, with the binary codec and with JSON. */
@Timeout(60)
@ParameterizedClass
@ValueSource(booleans = {true, false})
class TypedStreamTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final TypedOutcome<String> BROKEN = new TypedOutcome.NotAppended<>(Reason.STREAM_BROKEN);
    private static final Append REJECTED = append("!");

    record Append(String text, List<Append> parts) {}

    enum Form {
        FUTURE,
        FUTURE_WITH_TIMEOUT,
        BLOCKING,
        RESERVED_ID
    }

    /** The state machine applies nothing while a test holds this permit. */
    private final Semaphore applying = new Semaphore(1);

    private final Protocol<Append, String, String> protocol;
    private final RaftNode node;
    private final TypedClient<Append, String, String> client;
    private final TypedStream<Append, String, String> stream;

    private static final class Text extends TypedStateMachine<Append, String, String, String> {
        private final Semaphore applying;

        Text(Protocol<Append, String, String> protocol, Semaphore applying) {
            super(protocol, String.class, "");
            this.applying = applying;
        }

        @Override
        protected boolean accepts(Append command) {
            applying.acquireUninterruptibly();
            applying.release();
            return !command.equals(REJECTED);
        }

        @Override
        protected String apply(Append command, Command entry) {
            state += command.text();
            return state;
        }

        @Override
        protected String query(String query) {
            return state;
        }
    }

    TypedStreamTest(boolean isBinary) {
        protocol = isBinary
                ? Protocol.binary(Append.class, String.class, String.class)
                : Protocol.of(Append.class, String.class, String.class);
        MemoryDisk disk = new MemoryDisk();
        disk.keepNotes();
        node = RaftNode.builder(BalsaConfig.parse("""
            balsa.cluster { name = typed, members = [ { id = 1, address = "localhost:1" } ] }
            balsa.node.id = 1
            balsa.raft { tail-bytes = 4MiB, tail-entries = 4096 }
            balsa.limits { submit-timeout = 30s, max-command-length = 4KiB, max-result-length = 4KiB }
            """, "test"))
                .journal((_, _) -> new MemoryJournal(disk))
                .transport((_, _) -> new RingNetwork().open(1))
                .stateMachine(new Text(protocol, applying))
                .start();
        client = protocol.client(node);
        stream = client.newStream();
    }

    @AfterEach
    void stopNode() {
        node.close();
    }

    @Test
    void aReplyThatIsTooLongIsAppliedAndBreaksNothing() {
        Append half = append("x".repeat(3000));
        CompletableFuture<TypedOutcome<String>> handled = new CompletableFuture<>();
        assertThat(stream.submit(half).join().result()).hasSize(3000);

        var future = stream.submit(half);
        assertThat(stream.submit(half, 1, (_, outcome) -> handled.complete(outcome)))
                .isTrue();

        assertThat(List.of(future.join(), handled.join(), stream.submitAndWait(half, TIMEOUT)))
                .allMatch(outcome ->
                        outcome instanceof TypedOutcome.Applied<String> applied && applied.isResultTooLong());
        assertThat(stream.query("").join()).isEqualTo(new TypedOutcome.NotAppended<>(Reason.TOO_LARGE));
        assertThat(stream.isBroken()).isFalse();
    }

    @Test
    void queriesSeeEarlierCommandsAndNoLaterOnes() {
        var outcomes = List.of(
                stream.submit(append("a")),
                stream.query(""),
                stream.submit(append("b"), TIMEOUT),
                stream.query("", Freshness.within(TIMEOUT), TIMEOUT),
                stream.submit(append("c")));

        assertThat(stream.queryAndWait("", TIMEOUT).result()).isEqualTo("abc");
        assertThat(outcomes).map(outcome -> outcome.join().result()).containsExactly("a", "a", "ab", "ab", "abc");
    }

    @Test
    void aCommandThatCannotBeEncodedBreaksTheStreamAfterTheEarlierOnes() {
        Append cycle = new Append("", new ArrayList<>());
        cycle.parts().add(cycle);
        for (Form form : Form.values()) {
            var earlier = stream.submit(append("a"));

            assertThatRuntimeException().isThrownBy(() -> submit(form, cycle));

            assertThat(submit(form, append("x"))).as("%s", form).isEqualTo(BROKEN);
            assertThat(earlier.join().result()).endsWith("a");
            stream.resume();
        }
        assertThat(stream.queryAndWait("", TIMEOUT).result()).isEqualTo("aaaa");
    }

    @Test
    void aRejectionBreaksOnlyItsOwnStream() {
        for (Form form : Form.values()) {
            assertThat(submit(form, REJECTED)).isInstanceOf(TypedOutcome.Rejected.class);

            assertThat(stream.isBroken()).as("%s", form).isTrue();
            assertThat(submit(form, append("x"))).isEqualTo(BROKEN);
            assertThat(client.submitAndWait(append("a"), TIMEOUT).result()).endsWith("a");
            stream.resume();
        }
        assertThat(stream.queryAndWait("", TIMEOUT).result()).isEqualTo("aaaa");
    }

    @Test
    void aRejectionWithACancelledFutureStopsTheCommandsInFlight() {
        applying.acquireUninterruptibly();
        stream.submit(REJECTED).cancel(false);
        var inFlight = stream.submit(append("a"));
        applying.release();

        assertThat(inFlight.join()).isEqualTo(BROKEN);
        assertThat(stream.submitAndWait(append("x"), TIMEOUT)).isEqualTo(BROKEN);
    }

    @Test
    void nothingIsAppliedAfterARejectionInAPipeline() {
        stream.submitAndWait(append(""), TIMEOUT).result();
        applying.acquireUninterruptibly();
        var outcomes = Stream.of("a", "b", "!", "x", "y")
                .map(text -> stream.submit(append(text)))
                .toList();
        var other = client.submit(append("c"));
        applying.release();

        assertThat(outcomes.get(2).join()).isInstanceOf(TypedOutcome.Rejected.class);
        assertThat(outcomes.subList(3, 5)).allMatch(outcome -> outcome.join().equals(BROKEN));
        assertThat(other.join().result()).isEqualTo("abc");
    }

    @Test
    void aTypedClientAroundAByteStreamBreaksItToo() {
        CommandStream bytes = node.newStream();

        assertThat(protocol.client(bytes).submitAndWait(REJECTED, TIMEOUT)).isInstanceOf(TypedOutcome.Rejected.class);

        assertThat(bytes.isBroken()).isTrue();
    }

    private TypedOutcome<String> submit(Form form, Append command) {
        return switch (form) {
            case FUTURE -> stream.submit(command).join();
            case FUTURE_WITH_TIMEOUT -> stream.submit(command, TIMEOUT).join();
            case BLOCKING -> stream.submitAndWait(command, TIMEOUT);
            case RESERVED_ID ->
                stream.submit(node.reserveId(TIMEOUT).join(), command, TIMEOUT).join();
        };
    }

    private static Append append(String text) {
        return new Append(text, List.of());
    }
}
