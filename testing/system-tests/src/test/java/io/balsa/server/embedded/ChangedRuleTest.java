package io.balsa.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftHost;
import io.balsa.RaftNode;
import io.balsa.admin.ServiceProcess;
import io.balsa.api.Command;
import io.balsa.api.Freshness;
import io.balsa.api.NodeStatus.Divergence.State;
import io.balsa.api.Outcome;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import io.balsa.cli.client.ClientTls;
import io.balsa.cli.client.RedisClient;
import io.balsa.cli.process.FreePorts;
import io.balsa.config.BalsaConfig;
import io.balsa.harness.Program;
import io.balsa.journal.ChronicleJournal;
import io.balsa.node.StateMachineException;
import io.balsa.server.node.RunningNode;
import io.balsa.transport.aeron.AeronTransport;
import io.balsa.typed.Protocol;
import io.balsa.typed.TypedStateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes and hosts that restart with another fee, and the same {@code codeVersion()}. */
@Tag("thorough")
@Timeout(300)
class ChangedRuleTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final byte[] HUNDRED = {100};
    private static final String ACCEPT = "balsa.divergence.accept-changed-replay = ";

    @TempDir
    Path directory;

    private final List<AutoCloseable> running = new ArrayList<>();
    private List<Integer> ports = List.of();
    private String settings = "";

    private static class Wallet implements StateMachine {
        private final long fee;
        long balance;

        Wallet(long fee) {
            this.fee = fee;
        }

        @Override
        public void apply(Command command, ResultWriter result) {
            balance += command.buffer().getByte(command.offset()) - fee;
            result.putLong(balance);
        }

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
            result.putLong(balance);
        }

        @Override
        public StateSnapshot snapshot() {
            long frozen = balance;
            return out -> new DataOutputStream(out).writeLong(frozen);
        }

        @Override
        public Runnable restore(InputStream state) throws IOException {
            long restored = new DataInputStream(state).readLong();
            return () -> balance = restored;
        }
    }

    /** Its results do not show the fee. */
    private static final class TypedWallet extends TypedStateMachine<Long, String, Long, Long> {
        static final Protocol<Long, String, Long> PROTOCOL = Protocol.binary(Long.class, String.class, Long.class);

        private final transient long fee;

        TypedWallet(long fee) {
            super(PROTOCOL, Long.class, 0L);
            this.fee = fee;
        }

        @Override
        protected Long apply(Long amount, Command entry) {
            state += amount - fee;
            return amount;
        }

        @Override
        protected Long query(String query) {
            return state;
        }
    }

    record Receipt(long amount, long balance) {}

    record Reordered(long balance, long amount) {}

    record Longer(long amount, long balance, long bonus) {}

    private static final class JsonWallet<R> extends TypedStateMachine<Long, String, R, Long> {
        private final transient long fee;
        private final transient BiFunction<Long, Long, R> reply;

        JsonWallet(long fee, Class<R> type, BiFunction<Long, Long, R> reply) {
            super(protocol(type), Long.class, 0L);
            this.fee = fee;
            this.reply = reply;
        }

        static <R> Protocol<Long, String, R> protocol(Class<R> type) {
            return Protocol.of(Long.class, String.class, type);
        }

        @Override
        protected R apply(Long amount, Command entry) {
            state += amount - fee;
            return reply.apply(amount, state);
        }

        @Override
        protected R query(String query) {
            return reply.apply(0L, state);
        }
    }

    static final class Service {
        public static void main(String[] args) {
            ServiceProcess.run(args, process -> {
                long fee = Long.getLong("fee");
                RaftNode node = process.start(builder(process.config(), new Wallet(fee)));
                if (fee == 0) {
                    IO.println("balance " + deposit(node));
                }
            });
        }
    }

    @BeforeEach
    void findPort() throws IOException {
        ports = FreePorts.udp(1);
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable member : running) {
            member.close();
        }
        running.clear();
    }

    @Test
    void aNodeThatWasKilledAfterOneCommandExitsWithTwo() throws Exception {
        Path file = Files.writeString(directory.resolve("node.conf"), text(1));
        Program first = Program.java(List.of("-Dfee=0"), Service.class, file).started();
        running.add(first.process()::destroyForcibly);
        first.awaitOutput("balance 100");
        first.process().destroyForcibly().waitFor();

        Program second = Program.java(List.of("-Dfee=2"), Service.class, file).started();
        running.add(second.process()::destroyForcibly);

        assertThat(second.process().waitFor(PATIENCE)).isTrue();
        assertThat(second.process().exitValue()).isEqualTo(2);
        second.awaitOutput(ACCEPT + 1);
    }

    @Test
    void aRefusedStartServesNothingAndChangesNothing() throws Exception {
        RaftNode first = start(new Wallet(0));
        long index = first.submitAndWait(HUNDRED, PATIENCE) instanceof Outcome.Applied a ? a.index() : 0;
        for (int i = 0; i < 20; i++) {
            deposit(first);
        }
        settings = "balsa.limits.applies-per-turn = 1";

        for (int attempt = 0; attempt < 2; attempt++) {
            RaftNode changed = restart(new Wallet(2));
            var stale = changed.query(HUNDRED, Freshness.since(index), PATIENCE);
            while (!changed.isStopped() && changed.snapshotIndex() == 0) {
                changed.takeSnapshot();
                Thread.yield();
            }
            assertRefused(changed, 1);
            assertThat(stale.get().isApplied()).isFalse();
        }

        assertThat(balance(restart(new Wallet(0)))).isEqualTo(2100);
    }

    @Test
    void theCommandRightAfterASnapshotIsCoveredAcrossSeveralRestarts() throws Exception {
        RaftNode first = start(new Wallet(0));
        deposit(first);
        first.takeSnapshot(PATIENCE).get();
        deposit(first);
        assertThat(balance(restart(new Wallet(0)))).isEqualTo(200);

        assertRefused(restart(new Wallet(2)), 1);
    }

    @Test
    void aSnapshotBeforeTheChangeKeepsTheBalance() throws Exception {
        RaftNode first = start(new Wallet(0));
        deposit(first);
        first.takeSnapshot(PATIENCE).get();

        assertThat(deposit(restart(new Wallet(2)))).isEqualTo(198);
        assertThat(balance(restart(new Wallet(2)))).isEqualTo(198);
    }

    @Test
    void anAcceptanceCountsOnce() throws Exception {
        deposit(start(new Wallet(0)));
        settings = ACCEPT + 1;
        assertThat(balance(restart(new Wallet(2)))).isEqualTo(98);

        assertRefused(restart(new Wallet(3)), 2);
        settings = "";
        assertRefused(restart(new Wallet(3)), 2);
        assertThat(balance(restart(new Wallet(2)))).isEqualTo(98);
    }

    @Test
    void aNewCodeVersionIsNotComparedWithTheOldButWithItself() throws Exception {
        LongFunction<Wallet> next = fee -> new Wallet(fee) {
            @Override
            public long codeVersion() {
                return 1;
            }
        };
        deposit(start(new Wallet(0)));

        assertThat(balance(restart(next.apply(2)))).isEqualTo(98);
        assertRefused(restart(next.apply(3)), 1);
    }

    @Test
    void aChangeThatOnlyTheTypedStateShowsIsFound() throws Exception {
        var first = TypedWallet.PROTOCOL.client(start(new TypedWallet(0)));
        assertThat(first.submitAndWait(100L, PATIENCE).result()).isEqualTo(100);

        assertRefused(restart(new TypedWallet(2)), 1);
        var same = TypedWallet.PROTOCOL.client(restart(new TypedWallet(0)));
        assertThat(same.queryAndWait("", PATIENCE).result()).isEqualTo(100);
    }

    @Test
    void aSafeChangeOfAJsonReplyStopsNoStart() throws Exception {
        assertThat(depositJson(Receipt.class, Receipt::new)).isEqualTo(new Receipt(100, 100));
        assertThat(depositJson(Reordered.class, (amount, balance) -> new Reordered(balance, amount)))
                .isEqualTo(new Reordered(200, 100));
        assertThat(depositJson(Longer.class, (amount, balance) -> new Longer(amount, balance, 0)))
                .isEqualTo(new Longer(100, 300, 0));

        assertRefused(
                restart(new JsonWallet<>(0, Longer.class, (amount, balance) -> new Longer(amount, balance, 1))), 1);
    }

    @Test
    void aRuleThatChangesTogetherWithAJsonReplyIsFoundInTheState() throws Exception {
        depositJson(Receipt.class, Receipt::new);

        assertRefused(
                restart(new JsonWallet<>(2, Longer.class, (amount, balance) -> new Longer(amount, balance, 0))), 1);
    }

    @Test
    void theRedisServerReplaysWhatItComputed() throws Exception {
        List<String> limits = List.of("", "", "balsa.server.max-scan = 64", "balsa.limits.max-result-length = 768KiB");
        for (int run = 0; run < limits.size(); run++) {
            settings = "balsa.server.port = 0\nbalsa.warm-up.duration = 0s\n" + limits.get(run);
            try (RunningNode node = RunningNode.start(BalsaConfig.parse(text(1), "test"));
                    RedisClient client = new RedisClient(node.address(), PATIENCE, ClientTls.OFF)) {
                assertThat(client.call("INCR", "starts")).hasToString(Integer.toString(run + 1));
                client.call("SET", "brief", "value", "PX", "1");
                client.call("SADD", "set", "a", "b", "c", "d");
                client.call("SPOP", "set");
                client.call("MULTI");
                client.call("SCAN", "0");
                client.call("RANDOMKEY");
                client.call("HSET", "hash", "field", "value");
                client.call("EXEC");
            }
        }
    }

    @Test
    void changedLimitsStopNoStart() throws Exception {
        deposit(start(new Wallet(0)));
        settings = """
            balsa.limits { max-result-length = 4KiB, applies-per-turn = 1 }
            balsa.divergence.check-interval = 10ms
            balsa.journal.durability = page-cache
            """;
        assertThat(deposit(restart(new Wallet(0)))).isEqualTo(200);
        settings = "balsa.divergence.compare-results = false";
        assertThat(balance(restart(new Wallet(0)))).isEqualTo(200);
    }

    /** As after a power cut with {@code page-cache}, the record is of entries that the log no longer has. */
    @Test
    void theRecordOfAnotherLogStopsNoStart() throws Exception {
        Path record = directory.resolve("node-1/replay");
        RaftNode first = start(new Wallet(0));
        deposit(first);
        deposit(first);
        stop();
        byte[] ofOtherLog = Files.readAllBytes(record);
        Files.move(record.getParent(), directory.resolve("lost"));

        for (int deposits = 1; deposits <= 3; deposits++) {
            deposit(start(new Wallet(2)));
            stop();
            Files.write(record, ofOtherLog);
            assertThat(balance(start(new Wallet(2)))).isEqualTo(98L * deposits);
            stop();
        }
    }

    @Test
    void aClusterThatRestartsAsAWholeStops() throws Exception {
        ports = FreePorts.udp(3);
        List<RaftNode> before = startAll(0);
        deposit(before.getFirst());
        before.forEach(node -> assertThat(balance(node)).isEqualTo(100));
        stop();

        List<RaftNode> changed = startAll(2);

        // The last one may never learn what is committed.
        Awaitility.await()
                .atMost(PATIENCE)
                .until(() -> changed.stream().filter(RaftNode::isStopped).count() >= 2);
        stop();
        startAll(0).forEach(node -> assertThat(balance(node)).isEqualTo(100));
    }

    @Test
    void aDisputedNodeIsRepairedByARestart() throws Exception {
        ports = FreePorts.udp(2);
        settings = "balsa.divergence.check-interval = 50ms";
        RaftNode right = start(1, new Wallet(0));
        RaftNode wrong = start(2, new Wallet(2));
        deposit(right);
        Awaitility.await()
                .atMost(PATIENCE)
                .until(() -> wrong.status().divergence().state() == State.DISPUTED);
        wrong.close();

        RaftNode again = start(2, new Wallet(0));

        Awaitility.await().atMost(PATIENCE).ignoreExceptions().until(() -> balance(again) == 100);
    }

    @Test
    void onAHostOnlyTheGroupThatDiffersStops() throws Exception {
        RaftHost first = startHost(0);
        for (int group = 0; group < 20; group++) {
            first.createGroup("g" + group, "wallet").get();
            deposit(first.node("g" + group).get());
        }
        stop();

        RaftHost changed = startHost(2);

        assertThat(balance(changed.node("g0").get())).isEqualTo(100);
        Awaitility.await()
                .atMost(PATIENCE)
                .until(() -> !changed.status().stopped().isEmpty());
        assertThat(changed.status().stopped().toString()).contains("g19");
        assertThat(balance(changed.node("g18").get())).isEqualTo(100);
        stop();
        settings = ACCEPT + 1;
        assertThat(balance(startHost(2).node("g19").get())).isEqualTo(98);
    }

    private static void assertRefused(RaftNode node, int acceptance) throws InterruptedException {
        assertThat(node.queryAndWait(HUNDRED, PATIENCE).isApplied()).isFalse();
        Awaitility.await().atMost(PATIENCE).until(node::isStopped);
        assertThat(node.awaitStop())
                .isInstanceOf(StateMachineException.class)
                .hasMessageContaining(ACCEPT + acceptance);
    }

    private <R> R depositJson(Class<R> type, BiFunction<Long, Long, R> reply) throws Exception {
        var client = JsonWallet.protocol(type).client(restart(new JsonWallet<>(0, type, reply)));
        return client.submitAndWait(100L, PATIENCE).result();
    }

    private static long deposit(RaftNode node) {
        return node.submitAndWait(HUNDRED, PATIENCE).asLong();
    }

    private static long balance(RaftNode node) {
        return node.queryAndWait(HUNDRED, PATIENCE).asLong();
    }

    private RaftNode restart(StateMachine machine) throws Exception {
        stop();
        return start(machine);
    }

    private List<RaftNode> startAll(long fee) {
        return IntStream.rangeClosed(1, ports.size())
                .mapToObj(id -> start(id, new Wallet(fee)))
                .toList();
    }

    private RaftNode start(StateMachine machine) {
        return start(1, machine);
    }

    private RaftNode start(int id, StateMachine machine) {
        RaftNode node = builder(BalsaConfig.parse(text(id), "test"), machine).start();
        running.add(node);
        return node;
    }

    private RaftHost startHost(long feeOfLastGroup) {
        RaftHost host = RaftHost.builder(BalsaConfig.parse(text(1), "test"))
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachines(group -> new Wallet(group.name().equals("g19") ? feeOfLastGroup : 0))
                .start();
        running.add(host);
        return host;
    }

    private static RaftNode.Builder builder(BalsaConfig config, StateMachine machine) {
        return RaftNode.builder(config)
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachine(machine);
    }

    private String text(int id) {
        String members = IntStream.rangeClosed(1, ports.size())
                .mapToObj(member -> "{ id = %d, address = \"127.0.0.1:%d\" }".formatted(member, ports.get(member - 1)))
                .collect(Collectors.joining(", "));
        return """
            balsa.cluster { name = wallets, members = [ %s ] }
            balsa.node.id = %d
            balsa.journal.directory = "%s"
            %s
            """.formatted(members, id, directory.resolve("node-" + id), settings);
    }
}
