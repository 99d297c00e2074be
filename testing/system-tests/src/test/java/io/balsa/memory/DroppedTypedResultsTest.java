package io.balsa.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.balsa.RaftNode;
import io.balsa.api.Command;
import io.balsa.api.CommandId;
import io.balsa.config.BalsaConfig;
import io.balsa.internal.runtime.RingNetwork;
import io.balsa.testing.MemoryDisk;
import io.balsa.testing.MemoryJournal;
import io.balsa.typed.Protocol;
import io.balsa.typed.TypedClient;
import io.balsa.typed.TypedOutcome;
import io.balsa.typed.TypedStateMachine;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A typed caller that asks again for a result that the node has dropped. */
class DroppedTypedResultsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int LONG = 200_000;

    private static final class Padding extends TypedStateMachine<Integer, String, String, Integer> {
        Padding(Protocol<Integer, String, String> protocol) {
            super(protocol, Integer.class, 0);
        }

        @Override
        protected String apply(Integer length, Command entry) {
            state++;
            return "x".repeat(length);
        }

        @Override
        protected String query(String query) {
            return state.toString();
        }
    }

    @ParameterizedTest(name = "binary: {0}")
    @ValueSource(booleans = {true, false})
    void itLearnsThatItsCommandWasApplied(boolean isBinary) {
        Protocol<Integer, String, String> protocol = isBinary
                ? Protocol.binary(Integer.class, String.class, String.class)
                : Protocol.of(Integer.class, String.class, String.class);
        try (RaftNode node = start(protocol)) {
            TypedClient<Integer, String, String> client = protocol.client(node);
            CommandId id = node.reserveId(TIMEOUT).join();
            var first = (TypedOutcome.Applied<String>)
                    client.submit(id, LONG, TIMEOUT).join();
            assertThat(first.result()).hasSize(LONG);

            var again = (TypedOutcome.Applied<String>)
                    client.whatBecameOf(id, TIMEOUT).join();

            assertThat(again.index()).isEqualTo(first.index());
            assertThat(again.isResultTooLong()).isTrue();
            assertThatIllegalStateException()
                    .isThrownBy(again::result)
                    .withMessageContainingAll("was applied", "max-total-result-bytes");
            assertThat(client.query("").join().result()).isEqualTo("1");
        }
    }

    private static RaftNode start(Protocol<Integer, String, String> protocol) {
        MemoryDisk disk = new MemoryDisk();
        disk.keepNotes();
        return RaftNode.builder(BalsaConfig.parse("""
            balsa.cluster { name = typed, members = [ { id = 1, address = "localhost:1" } ] }
            balsa { node.id = 1, sessions.max-total-result-bytes = 100KiB }
            balsa.raft { tail-bytes = 4MiB, tail-entries = 4096 }
            balsa.limits { submit-timeout = 30s, max-command-length = 4KiB, max-result-length = 256KiB }
            """, "test"))
                .journal((_, _) -> new MemoryJournal(disk))
                .transport((_, _) -> new RingNetwork().open(1))
                .stateMachine(new Padding(protocol))
                .start();
    }
}
