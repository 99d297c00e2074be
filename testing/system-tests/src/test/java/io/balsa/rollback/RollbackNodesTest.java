package io.balsa.rollback;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.RaftHost;
import io.balsa.RaftNode;
import io.balsa.api.Command;
import io.balsa.api.NodeStatus.Divergence.State;
import io.balsa.api.Reason;
import io.balsa.api.StateMachine;
import io.balsa.config.BalsaConfig;
import io.balsa.harness.CleanUp;
import io.balsa.harness.Program;
import io.balsa.harness.ProgramCluster;
import io.balsa.journal.JournalConfig;
import io.balsa.node.StateMachineException;
import io.balsa.rollback.CardService.Hold;
import io.balsa.rollback.CardService.Request;
import io.balsa.rollback.CardService.Reverse;
import io.balsa.typed.Table;
import io.balsa.typed.TypedOutcome;
import io.balsa.typed.TypedStateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a rollback means to streams, hosts, the comparison of replicas and the tools. */
@Tag("thorough")
@Timeout(300)
class RollbackNodesTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private static RaftNode start(ProgramCluster files, int id, StateMachine machine) {
        return CleanUp.later(CardService.startNode(BalsaConfig.load(files.file(id)), machine));
    }

    private static TypedOutcome<String> submit(RaftNode node, Request request) {
        return CardService.PROTOCOL.client(node).submitAndWait(request, PATIENCE);
    }

    @Test
    void aStreamBreaksThereAndAHostCountsIt() throws IOException {
        BalsaConfig config = BalsaConfig.load(new ProgramCluster("cards", 1, "").file(1));
        RaftHost host = CleanUp.later(CardService.startHost(config, CardService::new));
        host.createGroup(CardService.GROUP, "cards").join();
        var cards = CardService.PROTOCOL.client(host.node(CardService.GROUP).join());
        var stream = cards.newStream();

        List<CompletableFuture<TypedOutcome<String>>> calls = Stream.<Request>of(
                        new Hold(1), new Reverse(2), new Hold(3))
                .map(request -> stream.submit(request, PATIENCE))
                .toList();

        assertThat(calls.get(0).join().result()).isEqualTo("held 1");
        assertThat(calls.get(1).join()).isInstanceOf(TypedOutcome.Rejected.class);
        assertThat(calls.get(2).join()).isEqualTo(new TypedOutcome.NotAppended<>(Reason.STREAM_BROKEN));
        assertThat(cards.queryAndWait("", PATIENCE).result()).isEqualTo("1 holds, 1 rows, 1 notes");
        await().atMost(PATIENCE).until(() -> host.metrics().value("balsa.rollbacks") == 1);
    }

    @Test
    void aReplicaThatThrowsAloneIsFencedAndRepaired() throws IOException {
        ProgramCluster files = new ProgramCluster("cards", 3, "balsa.raft.election-timeout = 2s");
        RaftNode right = start(files, 1, new CardService());
        RaftNode other = start(files, 2, new CardService());
        RaftNode wrong = start(files, 3, new CardService() {
            @Override
            protected String apply(Request request, Command entry) {
                String reply = super.apply(request, entry);
                if (request.equals(new Hold(7))) {
                    throw new IllegalStateException("only here");
                }
                return reply;
            }
        });
        submit(wrong, new Hold(1));

        submit(right, new Hold(7));

        await().atMost(PATIENCE).until(() -> {
            submit(right, new Hold(1));
            return wrong.status().divergence().state() == State.REPAIRED;
        });
        assertThat(submit(wrong, new Reverse(7)).result()).isEqualTo("reversed 7");
        assertThat(Stream.of(right, other))
                .allMatch(node -> node.status().divergence().state() == State.NONE);
    }

    @Test
    void aFixWithoutAVersionDoesNotStartAndTheReplayToolShowsTheCommand() throws Exception {
        ProgramCluster files = new ProgramCluster("cards", 1, "");
        RaftNode first = start(files, 1, new CardService());
        long index = ((TypedOutcome.Rejected<String>) submit(first, new Reverse(2))).index();
        first.close();

        RaftNode hasty = start(files, 1, new CardService.Hasty());
        assertThat(hasty.awaitStop()).hasMessageContaining("a rule of the state machine has changed");
        hasty.close();

        assertThat(replay(files, 0, "--print"))
                .contains("the first rollback is at index " + index, "\"id\":2", ".reverse(", "were rolled back: 1")
                .doesNotContain("publishes", "sends");
        assertThat(replay(files, 0, "--compare-class", CardService.Fixed.class.getName()))
                .contains("the versions agree");
        assertThat(replay(files, 1, "--compare-class", CardService.Hasty.class.getName()))
                .contains("first differ at index " + index, "NullPointerException, and is rolled back");
    }

    private static String replay(ProgramCluster files, int exitCode, String... options) {
        Path data = BalsaConfig.load(files.file(1)).section(JournalConfig.class).directory();
        List<Object> arguments =
                new ArrayList<>(List.of("replay", data, "--committed", "all", "--class", CardService.class.getName()));
        arguments.addAll(List.of(options));
        return Program.balsa(arguments.toArray()).run(exitCode);
    }

    /** Its list may change in place. */
    static final class Listing extends TypedStateMachine<Request, String, String, Listing.Book> {
        record Book(Table<Long, Long> holds, List<Long> reversed) {}

        Listing() {
            super(CardService.PROTOCOL, Book.class, new Book(new Table<>(), new ArrayList<>()));
        }

        @Override
        protected String apply(Request request, Command entry) {
            state.reversed.add(1L);
            return Objects.requireNonNull(state.holds.get(1L)).toString();
        }

        @Override
        protected String query(String query) {
            return "";
        }

        public static void main(String[] arguments) throws InterruptedException {
            RaftNode node = CardService.startNode(BalsaConfig.load(Path.of(arguments[0])), new Listing());
            var _ = CardService.PROTOCOL.client(node).submit(new Reverse(1), PATIENCE);
            IO.println("stopped by " + node.awaitStop());
        }
    }

    @Test
    void aStateThatCannotBeUndoneStopsAndTheStartNamesTheField() throws IOException {
        Program node = new ProgramCluster("cards", 1, "").start(1, List.of(), Listing.class);

        node.awaitOutput("will stop every replica, because Book.reversed is a mutable List");
        node.awaitOutput("stopped by " + StateMachineException.class.getName());
    }
}
