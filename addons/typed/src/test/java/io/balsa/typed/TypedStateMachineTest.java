package io.balsa.typed;

import static io.balsa.typed.Notes.PROTOCOL;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.balsa.api.Command;
import io.balsa.api.Reason;
import io.balsa.api.StateSnapshot;
import io.balsa.internal.wire.Guards;
import io.balsa.simulator.Node;
import io.balsa.simulator.Operation;
import io.balsa.simulator.SimClient;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.SimulationOptions;
import io.balsa.typed.Notes.Add;
import io.balsa.typed.Notes.AllowClear;
import io.balsa.typed.Notes.Clear;
import io.balsa.typed.Notes.Edit;
import io.balsa.typed.Notes.Expired;
import io.balsa.typed.Notes.Note;
import io.balsa.typed.Notes.Reply;
import io.balsa.typed.Notes.State;
import io.balsa.typed.Notes.Texts;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TypedStateMachineTest {
    private final Simulation simulation =
            new Simulation(1, SimulationOptions.of(3).stateMachine(() -> new Notes().withStateHash()));
    private final SimClient client = simulation.remoteClient();

    @AfterEach
    void close() {
        simulation.close();
    }

    @Test
    void timersMessagesAndTheOrderOfTheStateSurviveARestart() {
        for (int i = 0; i < 30; i++) {
            submit(new Add("old"));
        }
        simulation.advance(Duration.ofSeconds(2));
        assertThat(client.messages()).map(PROTOCOL::decodeMessage).hasSize(30).containsOnly(new Expired("old"));

        submit(new Add("b"));
        submit(new Add("a"));
        Node follower = simulation.node(simulation.leader().id() % 3 + 1);
        follower.takeSnapshot();
        simulation.advance(Duration.ofMillis(100));
        follower.crash();
        follower.start();

        assertThat(submit(new Add("c")).result()).isEqualTo(new Texts(List.of("c", "a", "b")));
        simulation.advance(Duration.ofSeconds(2));
        assertThat(await(simulation.client(follower.id()).query(PROTOCOL.encodeQuery("")))
                        .result())
                .isEqualTo(new Texts(List.of()));
        assertThat(simulation.unexercised())
                .noneMatch(gap -> gap.matches(".*(stateHash|timers|message|returns null).*"));
    }

    @Test
    void damagedCommandsAreRejectedAndStopNoNode() {
        Random random = new Random(1);
        int rejected = 0;
        for (int i = 0; i < 200; i++) {
            byte[] command = PROTOCOL.encodeCommand(new Add("x"));
            command[random.nextInt(command.length)] = (byte) random.nextInt(256);
            TypedOutcome<Reply> outcome = await(client.propose(i == 0 ? new byte[0] : command));
            assertThat(outcome).isInstanceOfAny(TypedOutcome.Applied.class, TypedOutcome.Rejected.class);
            rejected += outcome instanceof TypedOutcome.Rejected ? 1 : 0;
        }

        assertThat(rejected).isGreaterThan(150);
        assertThat(simulation.nodes()).allMatch(Node::isUp);
        assertThat(submit(new Add("y"))).isInstanceOf(TypedOutcome.Applied.class);
    }

    @Test
    void aMalformedQueryIsExplained() {
        assertThatIllegalArgumentException()
                .isThrownBy(await(client.query("[1]".getBytes(UTF_8)))::result)
                .withMessageContainingAll("cannot decode the query", "String");
    }

    @Test
    void aCommandThatIsNotAcceptedIsComparedLikeAnUnknownOne() {
        byte[] unknown = simulation
                .await(client.propose("{\"Later\":{}}".getBytes(UTF_8)))
                .result();
        Operation early = simulation.await(client.propose(PROTOCOL.encodeCommand(new Clear())));

        assertThat(List.of(early.result(), unknown))
                .allMatch(result -> Guards.isRejection(new UnsafeBuffer(result), 0, result.length));
        assertThatIllegalArgumentException()
                .isThrownBy(await(early)::result)
                .withMessageContaining("accepts() returned false for this Clear");
        submit(new AllowClear());
        assertThat(submit(new Clear()).result()).isEqualTo(new Texts(List.of()));
    }

    @Test
    void aClusterWithFullDisksAcceptsOnlyCommandsThatFreeSpace() {
        submit(new AllowClear());
        simulation.nodes().forEach(node -> node.storage().runOutOfSpace(1 << 20));
        simulation.advance(Duration.ofSeconds(1));
        TypedOutcome<Reply> refused = new TypedOutcome.NotAppended<>(Reason.DISK_FULL);

        assertThat(submit(new Add("x"))).isEqualTo(refused);
        assertThat(await(client.propose("{\"Later\":{}}".getBytes(UTF_8)))).isEqualTo(refused);
        assertThat(submit(new Clear()).result()).isEqualTo(new Texts(List.of()));
    }

    @Test
    void aSnapshotIsNotChangedByLaterCommands() throws IOException {
        Notes copying = new Notes() {
            @Override
            protected State copyForSnapshot() {
                return new State(new LinkedHashMap<>(state.notes()), state.allowsClear());
            }
        };
        for (Notes notes : List.of(new Notes(), copying)) {
            notes.state.notes().put(1L, new Note("before", 0));
            StateSnapshot snapshot = notes.snapshot();
            notes.state.notes().put(2L, new Note("after", 0));
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            snapshot.writeTo(bytes);

            Runnable install = notes.restore(new ByteArrayInputStream(bytes.toByteArray()));

            assertThat(notes.state.notes()).containsOnlyKeys(1L, 2L);
            install.run();
            assertThat(notes.state.notes()).containsOnlyKeys(1L);
        }
    }

    record Sorted(TreeSet<String> names) {}

    private static final class SortedMachine extends TypedStateMachine<Edit, String, Reply, Sorted> {
        SortedMachine(Sorted initial) {
            super(PROTOCOL, Sorted.class, initial);
        }

        @Override
        protected Reply apply(Edit edit, Command entry) {
            return query("");
        }

        @Override
        protected Reply query(String query) {
            return new Texts(List.copyOf(state.names()));
        }
    }

    @Test
    void aStateThatCannotBeEncodedFailsTheConstructorOrOnlyItsSnapshot() {
        Sorted reversed = new Sorted(new TreeSet<>(Comparator.reverseOrder()));
        assertThatIllegalArgumentException().isThrownBy(() -> new SortedMachine(reversed));

        SortedMachine machine = new SortedMachine(new Sorted(new TreeSet<>()));
        machine.state = reversed;
        StateSnapshot snapshot = machine.snapshot();

        assertThatIOException()
                .isThrownBy(() -> snapshot.writeTo(OutputStream.nullOutputStream()))
                .withMessageContaining("Comparator");
    }

    @Test
    void theEncodedStateIsHashedOnlyOnRequest() {
        Notes notes = new Notes();
        assertThat(notes.stateHash()).isZero();

        long empty = notes.withStateHash().stateHash();
        notes.state.notes().put(1L, new Note("a", 0));

        assertThat(notes.stateHash()).isNotIn(0L, empty);
    }

    private TypedOutcome<Reply> submit(Edit edit) {
        return await(client.propose(PROTOCOL.encodeCommand(edit)));
    }

    private TypedOutcome<Reply> await(Operation operation) {
        return PROTOCOL.decode(simulation.await(operation).requireOutcome());
    }
}
