package io.balsa.rollback;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.RaftClient;
import io.balsa.RaftHostClient;
import io.balsa.Replay;
import io.balsa.api.CommandFeed;
import io.balsa.harness.CappedCluster;
import io.balsa.harness.CleanUp;
import io.balsa.harness.Program;
import io.balsa.harness.ProgramCluster;
import io.balsa.rollback.CardService.Hold;
import io.balsa.rollback.CardService.Request;
import io.balsa.rollback.CardService.Reverse;
import io.balsa.rollback.CardService.Sweep;
import io.balsa.typed.TypedClient;
import io.balsa.typed.TypedOutcome;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands that throw in real processes, with heaps of 256 MiB. */
@Tag("thorough")
@Timeout(600)
class RollbackProcessesTest {
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final String SETTINGS = "balsa.raft.election-timeout = 2s";
    private static final List<String> FLAGS =
            List.of("-Xmx256m", "-XX:TieredStopAtLevel=1", CappedCluster.EXIT_ON_FULL_HEAP);
    private static final List<Integer> IDS = List.of(1, 2, 3);
    private static final int ROUND = 100;

    private int questions;

    /** Sends rounds of a hundred commands, of which one reverses a hold, and the last one a hold that does not exist. */
    private static final class Load implements AutoCloseable {
        final List<TypedOutcome<String>> outcomes = new CopyOnWriteArrayList<>();
        private final Thread thread;
        private volatile boolean isClosed;

        Load(TypedClient<Request, String, String> cards) {
            thread = Thread.ofPlatform().daemon().start(() -> {
                while (!isClosed) {
                    List<CompletableFuture<TypedOutcome<String>>> round = LongStream.range(0, ROUND)
                            .mapToObj(i -> cards.submit(command(outcomes.size() + i), PATIENCE))
                            .toList();
                    outcomes.addAll(round.stream().map(CompletableFuture::join).toList());
                    LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
                }
            });
        }

        static Request command(long number) {
            if (number % ROUND == ROUND - 1) {
                return new Reverse(-number);
            }
            return number % ROUND == ROUND / 2 ? new Reverse(number - 1) : new Hold(number);
        }

        /** @return the index of the last command */
        long awaitRounds(int rounds) {
            int count = outcomes.size() + rounds * ROUND;
            until(() -> outcomes.size() >= count);
            return outcomes.get(count - 2) instanceof TypedOutcome.Applied<String> applied ? applied.index() : 0;
        }

        void finish() throws InterruptedException {
            close();
            thread.join();
        }

        /** Does not wait, because after a failure the calls may never be answered. */
        @Override
        public void close() {
            isClosed = true;
        }
    }

    @Test
    void oneCommandInAHundredThrowsThroughAKilledLeaderASnapshotAReplayAndTheFix() throws Exception {
        ProgramCluster cluster =
                new ProgramCluster("cards", 3, SETTINGS, true).startAll(FLAGS, CardService.class, "buggy");
        List<String> messages = new CopyOnWriteArrayList<>();
        RaftClient client = CleanUp.later(cluster.client()
                .messages(CardService.PROTOCOL.messages(messages::add, () -> {}))
                .start());
        IDS.forEach(id -> until(() -> ask(cluster, id, "leader") != 0));
        holdTheLog(client);
        Load load = CleanUp.later(new Load(CardService.PROTOCOL.client(client)));
        load.awaitRounds(15);

        int leader = (int) ask(cluster, 1, "leader");
        assertLogsTheFirstRollbacks(cluster.node(leader), load);
        cluster.node(leader).kill();
        load.awaitRounds(5);
        restart(cluster, leader, "buggy", load);
        // The other members replay their whole logs with the fix.
        assertThat(ask(cluster, leader, "snapshot")).isPositive();
        for (int id : IDS) {
            load.awaitRounds(5);
            restart(cluster, id, "fixed", load);
        }
        until(() -> load.outcomes.getLast() instanceof TypedOutcome.Applied);
        long lastIndex = load.awaitRounds(5);
        for (int id : IDS) {
            until(() -> ask(cluster, id, "checked") >= lastIndex);
            assertThat(ask(cluster, id, "divergence")).isZero();
        }
        load.finish();

        assertShowsOnlyWhatSucceeded(client, load.outcomes, messages, ask(cluster, leader % 3 + 1, "rollbacks"));
    }

    /** @param rollbacks as counted by a member that has applied the whole log since its start */
    private static void assertShowsOnlyWhatSucceeded(
            RaftClient client, List<TypedOutcome<String>> outcomes, List<String> messages, long rollbacks)
            throws IOException {
        List<String> expected = expectedEvents(outcomes);
        long rejected = outcomes.stream()
                .filter(TypedOutcome.Rejected.class::isInstance)
                .count();
        assertThat(rollbacks).isEqualTo(rejected);
        assertThat(messages).isNotEmpty().isSubsetOf(expected);
        List<String> events = read(client, expected.size());
        assertThat(events.stream().sorted())
                .isEqualTo(expected.stream().sorted().toList());
        assertThat(CardService.PROTOCOL
                        .client(client)
                        .queryAndWait("", PATIENCE)
                        .result())
                .isEqualTo("%d holds, %d rows, %2$d notes", outcomes.size() / ROUND * (ROUND - 3), expected.size());
        assertReplays(client, events, rejected);
    }

    private static void assertLogsTheFirstRollbacks(Program member, Load load) {
        for (int round = 1; round <= 3; round++) {
            var rejected = (TypedOutcome.Rejected<String>) load.outcomes.get(round * ROUND - 1);
            member.awaitOutput("threw on the command at index " + rejected.index() + ", and was rolled back");
        }
        member.awaitOutput(CardService.class.getName() + ".reverse(");
    }

    private void restart(ProgramCluster cluster, int id, String release, Load load) {
        cluster.start(id, FLAGS, CardService.class, release);
        long index = load.awaitRounds(1);
        until(() -> ask(cluster, id, "applied") >= index);
    }

    /** From the callers' results alone. Only the wrong reversals may fail, and none of them once the fix is in force. */
    private static List<String> expectedEvents(List<TypedOutcome<String>> outcomes) {
        List<String> events = new ArrayList<>();
        boolean isFixed = false;
        for (int number = 0; number < outcomes.size(); number++) {
            boolean isWrong = number % ROUND == ROUND - 1;
            if (isWrong && !isFixed && outcomes.get(number) instanceof TypedOutcome.Rejected<String> rejected) {
                assertThat(rejected.message()).contains("java.lang.NullPointerException");
                continue;
            }
            isFixed |= isWrong;
            events.add(outcomes.get(number).result());
            if (isWrong) {
                assertThat(events.getLast()).isEqualTo("declined " + -number);
            } else if (Load.command(number) instanceof Reverse(long id)) {
                events.add("refunded " + id);
            }
        }
        return events;
    }

    @ParameterizedTest(name = "hosts: {0}")
    @ValueSource(booleans = {false, true})
    void aCommandThrowsAfterItHasPublishedFourTimesTheHeap(boolean isOfHosts) throws Exception {
        String kind = isOfHosts ? "host" : "buggy";
        ProgramCluster cluster = new ProgramCluster("cards", 1, SETTINGS).startAll(FLAGS, CardService.class, kind);
        RaftClient client =
                isOfHosts ? group(cluster) : CleanUp.later(cluster.client().start());
        var cards = CardService.PROTOCOL.client(client);
        holdTheLog(client);
        int kept = 20_000;

        assertThat(cards.submitAndWait(new Hold(1), PATIENCE).result()).isEqualTo("held 1");
        assertThat(cards.submitAndWait(new Sweep(1 << 20, 2), PATIENCE)).isInstanceOf(TypedOutcome.Rejected.class);
        assertThat(cards.submitAndWait(new Sweep(kept, 1), PATIENCE).result()).isEqualTo("reversed 1");

        List<String> expected = new ArrayList<>(List.of("held 1"));
        LongStream.range(0, kept).forEach(number -> expected.add(Long.toString(number)));
        expected.addAll(List.of("reversed 1", "refunded 1"));
        assertThat(read(client, expected.size())).isEqualTo(expected);
        assertReplays(client, expected, 1);
        assertThat(cluster.node(1).isRunning()).isTrue();
    }

    private static RaftClient group(ProgramCluster cluster) {
        RaftHostClient hosts = CleanUp.later(RaftHostClient.start(cluster.client()));
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .until(() -> hosts.createGroup(CardService.GROUP, "cards").join() != null);
        return hosts.group(CardService.GROUP).join();
    }

    private static void holdTheLog(RaftClient client) {
        try (CommandFeed feed = client.tail("test", 1)) {
            await().atMost(PATIENCE).ignoreExceptions().until(() -> {
                feed.poll(_ -> {}, Duration.ZERO);
                return client.cursors(PATIENCE).join().containsKey("test");
            });
        }
    }

    /** At least so many events, from the first on. */
    private static List<String> read(RaftClient client, int count) {
        List<String> events = new ArrayList<>();
        try (CommandFeed feed = client.tail(1)) {
            feed.topics(CardService.TOPIC);
            while (events.size() < count) {
                assertThat(feed.pollTopics(event -> events.add(textOf(event)), PATIENCE))
                        .isPositive();
            }
        }
        return events;
    }

    private static String textOf(CommandFeed.Event event) {
        return CardService.EVENTS.decode(event).strip();
    }

    private static void assertReplays(RaftClient client, List<String> events, long rollbacks) throws IOException {
        List<String> replayed = new ArrayList<>();
        List<Exception> thrown = new ArrayList<>();
        try (CommandFeed feed = client.tail(1)) {
            Replay.of(feed)
                    .listener(new Replay.Listener() {
                        @Override
                        public void onEvent(CommandFeed.Event event) {
                            replayed.add(textOf(event));
                        }

                        @Override
                        public void onRollback(long index, Exception cause) {
                            thrown.add(cause);
                        }
                    })
                    .run(new CardService.Fixed());
        }
        assertThat(replayed).isEqualTo(events);
        assertThat(thrown).hasSize((int) rollbacks).hasOnlyElementsOfType(NullPointerException.class);
    }

    /** Fails if the member has ended. */
    private long ask(ProgramCluster cluster, int id, String question) {
        Program member = cluster.node(id);
        String line = question + " " + ++questions;
        Pattern answer = Pattern.compile("answer to " + line + ": (\\d+);");
        member.writeLine(line);
        member.await(
                line,
                () -> !member.isRunning() || answer.matcher(member.output()).find());
        Matcher found = answer.matcher(member.output());
        assertThat(found.find()).as(member::logTail).isTrue();
        return Long.parseLong(found.group(1));
    }

    private static void until(Callable<Boolean> condition) {
        await().atMost(PATIENCE).pollInSameThread().until(condition);
    }
}
