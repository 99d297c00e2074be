package io.balsa.server.embedded;

import static io.balsa.server.embedded.LedgerReleases.FEE;
import static io.balsa.server.embedded.LedgerReleases.FIRST;
import static io.balsa.server.embedded.LedgerReleases.NEW_COMMAND;
import static io.balsa.server.embedded.LedgerReleases.NEW_FEE;
import static io.balsa.server.embedded.LedgerReleases.NEW_STATE;
import static io.balsa.server.embedded.LedgerReleases.PROTOCOL;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftClient;
import io.balsa.Replay;
import io.balsa.api.ClusterOutcome;
import io.balsa.api.Command;
import io.balsa.cli.command.RootCommand;
import io.balsa.harness.CleanUp;
import io.balsa.harness.Program;
import io.balsa.harness.ProgramCluster;
import io.balsa.journal.replay.StoredLog;
import io.balsa.server.embedded.LedgerReleases.Deposit;
import io.balsa.server.embedded.LedgerReleases.Request;
import io.balsa.server.embedded.LedgerReleases.Transfer;
import io.balsa.typed.TypedClient;
import io.balsa.typed.TypedOutcome;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongUnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three processes go through the releases of a ledger, while a client sends the commands of the last one from the start. */
@Tag("thorough")
@Timeout(900)
class LedgerReleasesTest {
    private static final List<Integer> MEMBERS = List.of(1, 2, 3);
    private static final int ACCOUNTS = 50;
    private static final int WINDOW = 64;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String SETTINGS = """
        balsa.snapshots.min-log-bytes = 64KiB
        balsa.divergence.check-interval = 200ms
        """;

    /** What the client was told. A rejected command has no fee. */
    private record Call(Request request, boolean isApplied, long fee) {}

    private final NavigableMap<Long, Call> callsByIndex = new ConcurrentSkipListMap<>();
    private final ScheduledExecutorService sender = CleanUp.later(Executors.newSingleThreadScheduledExecutor());
    private final Random random = new Random(1);
    private final ProgramCluster cluster;
    private final RaftClient admin;
    private final TypedClient<Request, Long, Long> client;
    private Future<?> load = new CompletableFuture<>();

    LedgerReleasesTest() throws IOException {
        cluster =
                new ProgramCluster("ledger", MEMBERS.size(), SETTINGS).startAll(List.of(), LedgerReleases.class, FIRST);
        admin = CleanUp.later(cluster.client().start());
        client = PROTOCOL.client(admin);
    }

    @Test
    void threeReleasesAndARollbackUnderLoad(@TempDir Path backups) throws Exception {
        MEMBERS.forEach(id -> cluster.node(id).awaitOutput(LedgerReleases.READY));
        Program follower = Program.balsa("backup", "--follow", backups.resolve("log"), "--config", cluster.file(1))
                .started();
        follower.awaitOutput("durable to index");
        load = sender.scheduleWithFixedDelay(this::sendWindow, 0, 100, TimeUnit.MILLISECONDS);
        awaitLoad();
        assertThat(snapshot()).isEmpty();
        assertThat(balsa("backup", cluster.file(1).resolveSibling("node1"), backups.resolve("first.backup")))
                .isEmpty();

        release(
                NEW_COMMAND,
                () -> await(
                        "a rejection that names the old members",
                        () -> submit(new Transfer(1, 2, 5)) instanceof TypedOutcome.Rejected<Long> rejected
                                && rejected.message().contains("members 2, 3 are not upgraded")));
        await("the new command", () -> submit(new Transfer(1, 2, 5)) instanceof TypedOutcome.Applied);
        holdAndRollBack();
        release(NEW_FEE, this::assertNoFeeYet);
        await("the fee", () -> submit(new Deposit(1, 5)).result() == FEE);
        release(NEW_STATE, this::assertSnapshotsWait);
        await("a snapshot of the new state", () -> snapshot().isEmpty());
        awaitLoad();
        sender.close();

        assertEachChangeBeganAtOneIndex();
        assertBalancesAt(
                callsByIndex.lastKey(), id -> client.queryAndWait(id, TIMEOUT).result());
        assertBackupsReplay(follower, backups);
        assertHealthy();
    }

    private void assertBackupsReplay(Program follower, Path backups) throws IOException {
        follower.await(
                "the whole log",
                () -> Pattern.compile("durable to index (\\d+)")
                        .matcher(follower.output())
                        .results()
                        .anyMatch(line -> Long.parseLong(line.group(1)) >= callsByIndex.lastKey()));
        follower.close();
        assertThat(replay(backups.resolve("log"))).isEqualTo(callsByIndex.size());
        assertThat(replay(backups.resolve("first.backup"))).isZero();
    }

    /** Member 1 is upgraded first, leads the old members, and is killed. */
    private void release(LedgerReleases release, Runnable whileMixed) throws InterruptedException {
        restart(1, release);
        makeLeader(1);
        whileMixed.run();
        makeLeader(1);
        assertHealthy();
        cluster.node(1).kill();
        awaitLoad();
        start(1, release);
        restart(2, release);
        restart(3, release);
    }

    /** The last release has both the fee and the new state, and neither may leave a trace. */
    private void holdAndRollBack() {
        await("the hold", () -> admin.holdUpgrade(TIMEOUT).join().isDone());
        MEMBERS.forEach(id -> restart(id, NEW_STATE));
        assertSnapshotsWait();
        MEMBERS.forEach(id -> restart(id, NEW_COMMAND));
        await("the end of the hold", () -> admin.releaseUpgrade(TIMEOUT).join().isDone());
        awaitLoad();
        assertNoFeeYet();
    }

    private void assertSnapshotsWait() {
        assertThat(snapshot()).contains("until its schema is in force");
    }

    private void assertNoFeeYet() {
        assertThat(callsByIndex.values()).allMatch(call -> call.fee == 0);
    }

    private void assertEachChangeBeganAtOneIndex() {
        List<Call> calls = List.copyOf(callsByIndex.values());
        assertThat(calls).allMatch(call -> call.isApplied || call.request instanceof Transfer);
        assertThat(calls.stream()
                        .filter(call -> call.request instanceof Transfer)
                        .map(Call::isApplied))
                .startsWith(false)
                .endsWith(true)
                .isSorted();
        assertThat(calls.stream().map(Call::fee)).startsWith(0L).endsWith(FEE).isSorted();
    }

    private void assertHealthy() {
        for (int id : MEMBERS) {
            Program node = cluster.node(id);
            assertThat(node.isRunning()).as(node::output).isTrue();
            assertThat(node.output()).doesNotContain(LedgerReleases.DIVERGENCE);
        }
    }

    private void assertBalancesAt(long index, LongUnaryOperator actual) {
        long[] expected = new long[ACCOUNTS];
        callsByIndex.headMap(index, true).values().stream()
                .filter(Call::isApplied)
                .forEach(call -> {
                    switch (call.request) {
                        case Deposit(long account, long cents) -> expected[(int) account] += cents - call.fee;
                        case Transfer(long from, long to, long cents) -> {
                            expected[(int) from] -= cents;
                            expected[(int) to] += cents - call.fee;
                        }
                    }
                });
        assertThat(LongStream.range(0, ACCOUNTS).map(actual).toArray())
                .isEqualTo(expected)
                .isNotEqualTo(new long[ACCOUNTS]);
    }

    /** Checks the balances that the last release gets from a backup, and returns the number of commands that it replayed. */
    private int replay(Path backup) throws IOException {
        var ledger = new LedgerReleases.InEuros();
        AtomicInteger commands = new AtomicInteger();
        try (var log = StoredLog.open(backup)) {
            Replay.Result result = Replay.of(log)
                    .listener(new Replay.Listener() {
                        @Override
                        public void onCommand(Command command) {
                            commands.incrementAndGet();
                        }
                    })
                    .run(ledger);
            assertBalancesAt(result.index(), ledger::query);
        }
        return commands.get();
    }

    private void restart(int id, LedgerReleases release) {
        assertHealthy();
        start(id, release);
    }

    private void start(int id, LedgerReleases release) {
        cluster.start(id, List.of(), LedgerReleases.class, release).awaitOutput(LedgerReleases.READY);
        awaitLoad();
    }

    private void makeLeader(int id) {
        await(
                "leader " + id,
                () -> admin.transferLeadership(id, TIMEOUT).join() instanceof ClusterOutcome.Done done
                        && done.leaderId() == id);
    }

    private String snapshot() {
        return balsa("snapshot", "--config", cluster.file(1));
    }

    /** Runs a command in this JVM, and returns its output if it fails. */
    private static String balsa(Object... arguments) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output);
        int code = RootCommand.commandLine()
                .setOut(writer)
                .setErr(writer)
                .execute(Stream.of(arguments).map(Object::toString).toArray(String[]::new));
        return code == 0 ? "" : "exit code " + code + ": " + output;
    }

    private void awaitLoad() {
        int wanted = callsByIndex.size() + 4 * WINDOW;
        await("more commands", () -> load.isDone() || callsByIndex.size() >= wanted);
        if (load.isDone()) {
            throw new AssertionError(load.exceptionNow());
        }
    }

    private static void await(String what, Callable<Boolean> condition) {
        Awaitility.await(what).atMost(TIMEOUT).until(condition);
    }

    private void sendWindow() {
        List<Request> requests = Stream.<Request>generate(() -> random.nextBoolean()
                        ? new Deposit(random.nextInt(ACCOUNTS), random.nextInt(1000))
                        : new Transfer(random.nextInt(ACCOUNTS), random.nextInt(ACCOUNTS), random.nextInt(1000)))
                .limit(WINDOW)
                .toList();
        var outcomes = requests.stream()
                .map(request -> client.submit(request, TIMEOUT))
                .toList();
        for (int i = 0; i < WINDOW; i++) {
            note(requests.get(i), outcomes.get(i).join());
        }
    }

    private TypedOutcome<Long> submit(Request request) {
        return note(request, client.submitAndWait(request, TIMEOUT));
    }

    private TypedOutcome<Long> note(Request request, TypedOutcome<Long> outcome) {
        switch (outcome) {
            case TypedOutcome.Applied<Long> applied ->
                callsByIndex.put(applied.index(), new Call(request, true, applied.result()));
            case TypedOutcome.Rejected<Long> rejected ->
                callsByIndex.put(rejected.index(), new Call(request, false, 0));
            default -> throw new AssertionError(request + " ended with " + outcome);
        }
        return outcome;
    }
}
