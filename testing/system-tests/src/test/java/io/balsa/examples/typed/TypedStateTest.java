package io.balsa.examples.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.RaftNode;
import io.balsa.api.NodeStatus.Divergence.State;
import io.balsa.cli.process.FreePorts;
import io.balsa.harness.Program;
import io.balsa.typed.Table;
import io.balsa.typed.TypedClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pcollections.TreePMap;

/** Typed states on real nodes, with UDP sockets and snapshot files. */
@Tag("thorough")
class TypedStateTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int MILLION = 1_000_000;

    @TempDir
    private Path directory;

    private final List<RaftNode> nodes = new ArrayList<>();

    record Team(List<Long> members) {
        Team {
            if (members.size() > 1) {
                throw new IllegalArgumentException("too many members");
            }
        }
    }

    record Account(String owner, long balance) {}

    record Bank(TreePMap<Long, Account> accounts) {
        static Bank of(int count) {
            TreeMap<Long, Account> accounts = new TreeMap<>();
            LongStream.range(0, count).forEach(id -> accounts.put(id, new Account("owner", 100)));
            return new Bank(TreePMap.fromSortedMap(accounts));
        }

        Bank add(long id, long amount) {
            Account account = Objects.requireNonNull(accounts.get(id));
            return new Bank(accounts.plus(id, new Account(account.owner, account.balance + amount)));
        }

        Bank transfer(long from) {
            return add(from, -1).add((from * 31 + 7) % accounts.size(), 1);
        }

        @Override
        public String toString() {
            return "total "
                    + accounts.values().stream().mapToLong(Account::balance).sum();
        }
    }

    record TableBank(Table<Long, Account> accounts) {
        TableBank add(long id, long amount) {
            accounts.computeIfPresent(id, (_, old) -> new Account(old.owner, old.balance + amount));
            return this;
        }

        @Override
        public String toString() {
            return String.valueOf(accounts.get(1L));
        }
    }

    record Archive(TreeMap<Long, String> pages) {
        @Override
        public String toString() {
            return pages.size() + " pages";
        }
    }

    @AfterEach
    void stopNodes() {
        nodes.forEach(RaftNode::close);
        nodes.clear();
    }

    @Test
    void aSnapshotThatCannotBeReadBackIsDiscardedAndTheNodeRestartsFromItsLog() throws IOException {
        Supplier<Ledger<Team>> maker =
                () -> new Ledger<>("binary", Team.class, new Team(new ArrayList<>()), (team, id) -> {
                    team.members().add(id);
                    return team;
                });
        List<Integer> ports = FreePorts.udp(1);
        nodes.add(maker.get().start(1, ports, directory));
        RaftNode node = nodes.getFirst();
        client("binary", node).submitAndWait(1L, TIMEOUT).result();
        long good = node.takeSnapshot(TIMEOUT).join();
        client("binary", node).submitAndWait(2L, TIMEOUT).result();

        assertThatThrownBy(node.takeSnapshot(TIMEOUT)::join).hasStackTraceContaining("too many members");

        assertThat(node.snapshotIndex()).isEqualTo(good);
        stopNodes();
        nodes.add(maker.get().start(1, ports, directory));
        assertThat(describe("binary", nodes.getFirst())).isEqualTo("Team[members=[1, 2]]");
    }

    /** The state is large enough to be hashed off the loop, and the wrong replica has another codec than one of the others. */
    @Test
    void aWrongStateThatNoResultShowsIsRepairedByDefault() throws IOException {
        List<Integer> ports = FreePorts.udp(3);
        for (int id = 1; id <= 3; id++) {
            long amount = id == 3 ? 2 : 1;
            nodes.add(new Ledger<>(
                            id == 1 ? "binary" : "json",
                            Bank.class,
                            Bank.of(5000),
                            (bank, account) -> bank.add(account, amount))
                    .start(id, ports, directory));
        }

        client("json", nodes.getFirst()).submitAndWait(1L, TIMEOUT).result();

        await().atMost(TIMEOUT)
                .until(() -> nodes.getLast().status().divergence().state() == State.REPAIRED);
        assertThat(describe("json", nodes.getLast())).isEqualTo("total 500001");
    }

    @Test
    void oneWrongRowOfATableIsRepairedAndAReplicaThatStillHasAMapIsLeftAlone() throws IOException {
        List<Integer> ports = FreePorts.udp(5);
        Bank initial = Bank.of(50_000);
        nodes.add(new Ledger<>("binary", Bank.class, initial, (bank, account) -> bank.add(account, 1))
                .start(1, ports, directory));
        for (int id = 2; id <= 5; id++) {
            long amount = id == 5 ? 2 : 1;
            TableBank tabled = new TableBank(new Table<>(initial.accounts));
            nodes.add(new Ledger<>("binary", TableBank.class, tabled, (bank, account) -> bank.add(account, amount))
                    .start(id, ports, directory));
        }

        client("binary", nodes.getFirst()).submitAndWait(1L, TIMEOUT).result();

        await().atMost(TIMEOUT)
                .until(() -> nodes.getLast().status().divergence().state() == State.REPAIRED);
        assertThat(describe("binary", nodes.getLast())).contains("balance=101");
        assertThat(nodes.getFirst().status().divergence().state()).isEqualTo(State.NONE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"json", "binary"})
    void aMillionAccountsAreSnapshottedUnderLoadWithoutAnElection(String codec) throws Exception {
        // The tests' own JVM has the serial collector, which would stop all three nodes for as long as an election
        // timeout.
        runInJvm(
                "-Xmx2g",
                "-XX:+UseG1GC",
                "-XX:MaxGCPauseMillis=50",
                "-Xlog:gc",
                Million.class.getName(),
                codec,
                directory.toString());

        assertThat(directory.resolve("state")).hasContent("[total " + 100L * MILLION + "]");
    }

    static final class Million {
        private Million() {}

        static void main(String[] arguments) throws IOException {
            TypedStateTest test = new TypedStateTest();
            test.directory = Path.of(arguments[1]);
            try {
                test.snapshotUnderLoadAndRestart(arguments[0]);
            } finally {
                test.stopNodes();
            }
        }
    }

    private void snapshotUnderLoadAndRestart(String codec) throws IOException {
        List<Integer> ports = FreePorts.udp(3);
        startBanks(codec, Bank.of(MILLION), ports);
        var client = client(codec, nodes.getFirst());
        Random random = new Random(1);
        Runnable load = () -> random.longs(100, 0, MILLION)
                .mapToObj(from -> client.submit(from, TIMEOUT))
                .toList()
                .forEach(call -> call.join().result());
        load.run();
        long term = nodes.getFirst().status().term();

        List<CompletableFuture<Long>> snapshots =
                nodes.stream().map(node -> node.takeSnapshot(TIMEOUT)).toList();
        while (!snapshots.stream().allMatch(CompletableFuture::isDone)) {
            load.run();
        }

        assertThat(snapshots)
                .allMatch(
                        snapshot -> snapshot.join() < nodes.getFirst().status().commitIndex());
        assertThat(nodes).map(node -> node.status().term()).containsOnly(term);
        assertThat(nodes).map(node -> node.status().divergence().state()).containsOnly(State.NONE);
        stopNodes();
        startBanks(codec, Bank.of(0), ports);
        Files.writeString(
                directory.resolve("state"),
                nodes.stream()
                        .map(node -> describe(codec, node))
                        .distinct()
                        .toList()
                        .toString());
    }

    private void startBanks(String codec, Bank initial, List<Integer> ports) {
        for (int id = 1; id <= ports.size(); id++) {
            nodes.add(new Ledger<>(codec, Bank.class, initial, Bank::transfer).start(id, ports, directory));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"json", "binary"})
    void aStateOfMoreThanHalfTheHeapIsStreamed(String codec) throws Exception {
        int port = FreePorts.udp(1).getFirst();
        assertThat(runInSmallHeap(codec, port, 120)).contains("600000 pages");
        assertThat(runInSmallHeap(codec, port, 0)).contains("600000 pages");
    }

    private String runInSmallHeap(String codec, int port, int commands) throws Exception {
        runInJvm("-Xmx256m", SmallHeap.class.getName(), codec, directory.toString(), "" + commands, "" + port);
        return Files.readString(directory.resolve("state"));
    }

    private static void runInJvm(String... arguments) {
        Program.plainJava(Program.JVM_ARGS, "-XX:+ExitOnOutOfMemoryError", arguments)
                .run(0);
    }

    /** Adds about 1 MB of JSON to a mutable state with each command, and takes a snapshot. */
    static final class SmallHeap {
        private SmallHeap() {}

        static void main(String[] arguments) throws IOException {
            String codec = arguments[0];
            Path directory = Path.of(arguments[1]);
            var ledger = new Ledger<>(codec, Archive.class, new Archive(new TreeMap<>()), (archive, count) -> {
                LongStream.range(0, count)
                        .forEach(_ -> archive.pages().put((long) archive.pages().size(), "x".repeat(190)));
                return archive;
            });
            try (RaftNode node = ledger.start(1, List.of(Integer.valueOf(arguments[3])), directory)) {
                var client = client(codec, node);
                IntStream.range(0, Integer.parseInt(arguments[2]))
                        .forEach(_ -> client.submitAndWait(5000L, TIMEOUT).result());
                Files.writeString(directory.resolve("state"), describe(codec, node));
                node.takeSnapshot(TIMEOUT).join();
            }
        }
    }

    private static TypedClient<Long, Long, String> client(String codec, RaftNode node) {
        return Ledger.protocol(codec).client(node);
    }

    private static String describe(String codec, RaftNode node) {
        return client(codec, node).queryAndWait(0L, TIMEOUT).result();
    }
}
