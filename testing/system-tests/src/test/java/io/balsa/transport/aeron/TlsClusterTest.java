package io.balsa.transport.aeron;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftClient;
import io.balsa.RaftNode;
import io.balsa.api.Command;
import io.balsa.api.Identity;
import io.balsa.api.Membership;
import io.balsa.api.NodeStatus;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.api.ReplicatedStateMachine;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import io.balsa.config.BalsaConfig;
import io.balsa.internal.security.Credentials;
import io.balsa.internal.security.TestCertificates;
import io.balsa.internal.security.TestCertificates.Issued;
import io.balsa.testing.MemoryDisk;
import io.balsa.testing.MemoryJournal;
import io.balsa.testing.MemorySnapshotStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Real nodes and clients over UDP, with their logs in memory. */
@Timeout(180)
@Tag("thorough")
class TlsClusterTest {
    private static final String COMMAND = "text of a command";
    private static final String RESULT = "text of a result";
    private static final String SNAPSHOT = "text of a snapshot";
    private static final Duration LONG = Duration.ofMinutes(1);

    @TempDir
    Path directory;

    private Membership real = new AeronFixture(Configs.fast()).membership();
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private TestCertificates authority;
    private Membership announced = real;

    @BeforeEach
    void createAuthority() {
        authority = new TestCertificates(directory, "test");
    }

    @AfterEach
    void close() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    @Test
    void underLoadAClusterGoesFromOffToRequireAndRotatesItsAuthority() throws Exception {
        List<Node> nodes = List.of(new Node(1, "off"), new Node(2, "off"), new Node(3, "off"));
        until(() -> nodes.stream().allMatch(node -> node.status().appliedIndex() > 0));
        Client client = new Client("off", authority.client("alice", Identity.Role.WRITE));
        List<Process> all = List.of(nodes.get(0), client, nodes.get(1), nodes.get(2));
        // Without a session nothing is retried, so one lost frame is a failed command.
        Load load = new Load(Stream.concat(nodes.stream().map(node -> node.node), Stream.of(client.client))
                .flatMap(caller -> Stream.of(caller, caller.withoutSession()))
                .toList());
        load.awaitProgress();
        long term = nodes.getFirst().status().term();

        for (String mode : List.of("prefer", "require")) {
            for (Process process : all) {
                process.mode(mode);
                until(() -> process.view().mode().toString().equals(mode));
                load.awaitProgress();
            }
            until(() -> nodes.stream().allMatch(Node::hasOnlyTls));
        }
        until(() -> sessions(all) == all.stream().mapToInt(Process::links).sum());
        rotate(all, load);

        load.close();
        assertThat(load.failures).isEmpty();
        for (Node node : nodes) {
            until(() -> node.machine.applied.get() == load.completed.get());
            assertThat(node.status().term()).isEqualTo(term);
            assertThat(node.status().security().failedHandshakes()).isEmpty();
        }
    }

    private void rotate(List<Process> all, Load load) {
        TestCertificates next = new TestCertificates(directory, "test");
        all.forEach(process -> process.keys.trust(authority, next));
        until(() ->
                all.stream().allMatch(process -> process.view().authorities().size() == 2));
        for (Process process : all) {
            long before = sessions(all);
            process.keys.replaceWith(
                    process instanceof Node node ? next.member(node.id) : next.client("alice", Identity.Role.WRITE));
            until(() -> sessions(all) == before + 2L * process.links());
            load.awaitProgress();
        }

        for (Process process : all) {
            process.keys.trust(next);
            until(() -> process.view().authorities().size() == 1);
            load.awaitProgress();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "require, CERTIFICATE_EXPIRED",
        "require, UNKNOWN_AUTHORITY",
        "require, WRONG_ID",
        "off, PLAIN_TEXT_REFUSED"
    })
    void aCallerLearnsWhyItsClientIsRefused(String mode, Reason reason) {
        announced = real = Membership.of(real.voters().subList(0, 1));
        Node node = new Node(1, "require");
        Issued keys = switch (reason) {
            case CERTIFICATE_EXPIRED -> authority.expiredClient("alice", Identity.Role.WRITE);
            case WRONG_ID ->
                authority.issue(
                        "balsa://other/client/alice/write", Instant.now().plusSeconds(3600));
            default ->
                new TestCertificates(directory, "test")
                        .client("alice", Identity.Role.WRITE)
                        .trust(authority);
        };
        Client client = new Client(mode, keys);
        until(() -> client.client
                .submitAndWait(bytes(COMMAND), Duration.ofMillis(50))
                .equals(new Outcome.NotAppended(reason)));
        assertThat(node.machine.applied).hasValue(0);
    }

    /** Each counts at both of its ends. */
    private static long sessions(List<Process> all) {
        return all.stream()
                .mapToLong(process -> process.security().sessionsEstablished)
                .sum();
    }

    /** Without TLS the relay sees all three texts, which shows that it would. */
    @ParameterizedTest
    @ValueSource(strings = {"off", "require"})
    void aRelayReadsCommandsResultsAndSnapshotsOnlyWithoutTls(String mode) throws IOException {
        Wiretap wiretap = new Wiretap(real, COMMAND, RESULT, SNAPSHOT);
        opened.push(wiretap);
        repeat(wiretap::turn);
        announced = wiretap.membership;
        List<Node> two = List.of(new Node(1, mode), new Node(2, mode));
        Client client = new Client(mode, authority.client("alice", Identity.Role.WRITE));
        until(() -> {
            assertThat(client.client.submitAndWait(bytes(COMMAND), LONG).asBytes())
                    .isEqualTo(bytes(RESULT));
            two.forEach(node -> node.node.takeSnapshot());
            return two.stream().allMatch(node -> node.journal.firstIndex() > 1);
        });
        Node late = new Node(3, mode);
        until(() -> late.machine.isRestored);

        assertThat(wiretap.seen()).hasSize(mode.equals("off") ? 3 : 0);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    private static void until(Callable<Boolean> condition) {
        Awaitility.await()
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(10))
                .atMost(LONG)
                .until(condition);
    }

    /** On a thread of its own, until the result is closed or the test ends. */
    private AutoCloseable repeat(Runnable step) {
        AtomicBoolean isStopped = new AtomicBoolean();
        Thread thread = Thread.ofPlatform().daemon().start(() -> {
            while (!isStopped.get()) {
                step.run();
                LockSupport.parkNanos(200_000);
            }
        });
        opened.push(() -> {
            isStopped.set(true);
            thread.join();
        });
        return opened.getFirst();
    }

    private static String members(Membership membership) {
        return membership.all().stream()
                .map(member -> "{ id = %d, address = \"%s\" }".formatted(member.id(), member.address()))
                .collect(Collectors.joining(", ", "balsa.cluster.members = [", "]\n"));
    }

    /** Keeps commands of every caller in flight. */
    private final class Load {
        final AtomicLong completed = new AtomicLong();
        final Queue<Outcome> failures = new ConcurrentLinkedQueue<>();
        private final AutoCloseable thread;

        Load(List<ReplicatedStateMachine> callers) {
            thread = repeat(() -> {
                List<CompletableFuture<Outcome>> calls = new ArrayList<>();
                callers.forEach(caller -> calls.add(caller.submit(bytes(COMMAND), LONG)));
                calls.stream()
                        .map(CompletableFuture::join)
                        .filter(outcome -> !outcome.isApplied())
                        .forEach(failures::add);
                completed.addAndGet(calls.size());
            });
        }

        void awaitProgress() {
            long before = completed.get();
            until(() -> completed.get() > before + 50);
        }

        void close() throws Exception {
            thread.close();
        }
    }

    /** A node or client with its configuration file. */
    private abstract class Process {
        final int id;
        final Issued keys;
        private final Path file;

        Process(int id, Issued keys) {
            this.id = id;
            this.keys = keys;
            file = keys.certificate().resolveSibling("balsa.conf");
        }

        final void mode(String mode) {
            String text = """
                balsa {
                  cluster.name = test
                  node.id = %d
                  raft { election-timeout = 30s, journal-stall-limit = 1m, tail-bytes = 8MiB }
                  raft.bootstrap-wait = 5s # one test starts its third node late
                  snapshots.min-log-bytes = 64MiB
                }
                """.formatted(id);
            TestCertificates.write(
                    file, text + members(announced) + TlsNetwork.SETTINGS + TlsNetwork.PATIENT + keys.hocon(mode));
        }

        final BalsaConfig load(String mode) {
            mode(mode);
            return BalsaConfig.load(file);
        }

        abstract LinkSecurity security();

        /** Sessions that it has dialed or accepted, including those of the client's spare links. */
        abstract int links();

        final Credentials.View view() {
            return security().view();
        }
    }

    private final class Node extends Process {
        final Machine machine = new Machine();
        final MemoryJournal journal = new MemoryJournal(new MemoryDisk(), new MemorySnapshotStore());
        final RaftNode node;
        private final CompletableFuture<AeronTransport> transport = new CompletableFuture<>();

        Node(int id, String mode) {
            super(id, authority.member(id));
            node = RaftNode.builder(load(mode))
                    .journal((_, _) -> journal)
                    .transport((identity, config) -> {
                        // It listens behind the relay, if there is one.
                        transport.complete((AeronTransport) AeronTransport.open(identity, config.with(members(real))));
                        return transport.join();
                    })
                    .stateMachine(machine)
                    .start();
            opened.push(node);
        }

        NodeStatus status() {
            return node.status();
        }

        boolean hasOnlyTls() {
            NodeStatus.Security security = status().security();
            return security.plainTextMembers().isEmpty()
                    && security.plainTextClients().isEmpty();
        }

        @Override
        LinkSecurity security() {
            return transport.join().linkSecurity();
        }

        @Override
        int links() {
            return 5;
        }
    }

    private final class Client extends Process {
        final RaftClient client;
        private final AeronClientTransport transport;

        Client(String mode, Issued keys) {
            super(1, keys);
            transport = AeronClientTransport.open(load(mode).section(AeronConfig.class));
            client = RaftClient.builder(List.of(announced.all().getFirst().address()))
                    .cluster("test")
                    .transport(() -> transport)
                    .linkTimeouts(Duration.ofSeconds(20), Duration.ofMillis(100), LONG)
                    .start();
            opened.push(client);
        }

        @Override
        LinkSecurity security() {
            return transport.linkSecurity();
        }

        @Override
        int links() {
            return 3;
        }
    }

    private static final class Machine implements StateMachine {
        final AtomicLong applied = new AtomicLong();
        volatile boolean isRestored;

        @Override
        public void apply(Command command, ResultWriter result) {
            applied.incrementAndGet();
            result.putBytes(bytes(RESULT), 0, RESULT.length());
        }

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
            result.putLong(applied.get());
        }

        @Override
        public StateSnapshot snapshot() {
            return out -> out.write(bytes(SNAPSHOT));
        }

        @Override
        public Runnable restore(InputStream state) throws IOException {
            assertThat(state.readAllBytes()).isEqualTo(bytes(SNAPSHOT));
            return () -> isRestored = true;
        }
    }
}
