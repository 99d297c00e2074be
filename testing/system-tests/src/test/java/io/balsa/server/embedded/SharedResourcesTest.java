package io.balsa.server.embedded;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.RaftClient;
import io.balsa.RaftHost;
import io.balsa.RaftHostClient;
import io.balsa.RaftNode;
import io.balsa.api.Command;
import io.balsa.api.MessageListener;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import io.balsa.cli.process.FreePorts;
import io.balsa.config.BalsaConfig;
import io.balsa.journal.ChronicleJournal;
import io.balsa.testing.BusyScheduler;
import io.balsa.transport.aeron.AeronClientTransport;
import io.balsa.transport.aeron.AeronConfig;
import io.balsa.transport.aeron.AeronTransport;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Busy application threads, deleted groups and failing optional steps do not stop replication. Over real UDP and journals. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("thorough")
class SharedResourcesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final byte[] COMMAND = new byte[8 * 1024];

    @TempDir
    Path directory;

    private final List<Integer> ports = FreePorts.udp(3);
    private final List<AutoCloseable> opened = new CopyOnWriteArrayList<>();
    private final List<WeakReference<Count>> groupStates = new CopyOnWriteArrayList<>();

    SharedResourcesTest() throws IOException {}

    private static final class Count implements StateMachine {
        final AtomicLong value = new AtomicLong();

        @Override
        public void apply(Command command, ResultWriter result) {
            result.putLong(value.incrementAndGet());
        }

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
            result.putLong(value.get());
        }

        @Override
        public StateSnapshot snapshot() {
            long saved = value.get();
            return out -> new DataOutputStream(out).writeLong(saved);
        }

        @Override
        public Runnable restore(InputStream state) throws IOException {
            long saved = new DataInputStream(state).readLong();
            return () -> value.set(saved);
        }
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    @Test
    void aFollowerCatchesUpFromTheJournalWhileVirtualThreadsAreBusy() throws Exception {
        RaftNode first = node(config(1, 3), new Count());
        RaftNode second = node(config(2, 3), new Count());
        RaftNode third = node(config(3, 3), new Count());
        assertThat(third.submitAndWait(COMMAND, TIMEOUT).asLong()).isOne();
        third.close();
        IntStream.range(1, 400)
                .mapToObj(_ -> first.submit(COMMAND))
                .toList()
                .forEach(call -> call.join().asLong());
        second.close();

        try (BusyScheduler _ = new BusyScheduler()) {
            Count restarted = new Count();
            node(config(3, 3), restarted);
            var _ = first.submit(COMMAND);
            Awaitility.await()
                    .atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(restarted.value).hasValue(401));
        }
    }

    @Test
    void aHostStartsAndTakesSnapshotsWhileVirtualThreadsAreBusy() throws Exception {
        try (RaftHost host = host(config(1, 1))) {
            createAndWrite(host, "g");
        }
        try (BusyScheduler _ = new BusyScheduler()) {
            FutureTask<RaftHost> start = new FutureTask<>(() -> host(config(1, 1)));
            Thread.ofPlatform().start(start);
            var _ = start.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS).takeSnapshots(TIMEOUT);
            Awaitility.await()
                    .atMost(TIMEOUT)
                    .untilAsserted(
                            () -> assertThat(directory.resolve("1/groups/1")).isNotEmptyDirectory());
        }
    }

    @Test
    void aReplicaMovesAndReleasesItsStateWhileVirtualThreadsAreBusy() throws Exception {
        RaftHost first = host(config(1, 2));
        host(config(2, 2));
        createAndWrite(first, "g");
        first.evacuate(1).join();

        try (BusyScheduler _ = new BusyScheduler()) {
            Awaitility.await()
                    .atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(groupStates)
                            .hasSize(2)
                            .last()
                            .matches(state -> requireNonNull(state.get()).value.get() == 1));
        }
        awaitCollected(groupStates.subList(0, 1));
    }

    @Test
    void aHostReleasesTheStatesOfDeletedGroups() {
        RaftHost host = host(config(1, 1));
        for (int i = 0; i < 5; i++) {
            createAndWrite(host, "g" + i);
            assertThat(host.takeSnapshots(TIMEOUT).join()).isEmpty();
            host.deleteGroup("g" + i).join();
        }
        assertThat(groupStates).hasSize(5);
        awaitCollected(groupStates);
    }

    @Test
    void aClientReleasesDeletedGroupsThatWereNeverClosed() {
        RaftHost host = host(config(1, 1));
        List<WeakReference<MessageListener>> listeners = new ArrayList<>();
        RaftClient kept;
        try (RaftHostClient client = RaftHostClient.start(client(1))) {
            createAndWrite(host, "kept");
            kept = client.group("kept").join();
            host.deleteGroup("kept").join();
            for (int i = 0; i < 8; i++) {
                createAndWrite(host, "g");
                RaftClient group = client.group("g", settings -> {
                            MessageListener listener = new MessageListener() {
                                @Override
                                public void onMessage(long index, DirectBuffer message, int offset, int length) {}

                                @Override
                                public void onMissed() {}
                            };
                            listeners.add(new WeakReference<>(listener));
                            settings.messages(listener);
                        })
                        .join();
                // Without a session it is idle, and no host reports the deletion.
                assertThat((i % 2 == 0 ? group.query(COMMAND) : group.submit(COMMAND))
                                .join()
                                .isApplied())
                        .isTrue();
                host.deleteGroup("g").join();
            }
            awaitCollected(listeners.subList(0, 4));
            assertThat(kept.submit(COMMAND).join()).isEqualTo(new Outcome.NotAppended(Reason.GROUP_DELETED));
        }
        assertThat(kept.submit(COMMAND).join()).isEqualTo(new Outcome.NotAppended(Reason.CLOSED));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aClientForWhichOnlyTheLeaderHasNoRoomIsToldWhy(boolean ofHosts) {
        startWithALeaderThatTakesOneClient(ofHosts);
        try (AeronClientTransport occupant =
                AeronClientTransport.open(AeronConfig.of("balsa.transport.driver.mode = dedicated"))) {
            occupant.connect("127.0.0.1:" + ports.getFirst());
            Awaitility.await()
                    .pollInSameThread()
                    .atMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> occupant.poll((_, _, _) -> {}, 1) >= 0 && occupant.isConnected());
            RaftClient.Builder settings = client(2).submitTimeout(Duration.ofSeconds(1));
            AutoCloseable refused = ofHosts ? RaftHostClient.start(settings) : settings.start();
            opened.addFirst(refused);
            Awaitility.await().pollInSameThread().atMost(TIMEOUT).untilAsserted(() -> {
                for (int i = 0; i < 3; i++) {
                    occupant.poll((_, _, _) -> {}, 1);
                    assertThatThrownBy(() -> (refused instanceof RaftHostClient hosts
                                            ? hosts.group("g").join()
                                            : (RaftClient) refused)
                                    .submit(COMMAND)
                                    .join()
                                    .asLong())
                            .hasMessageContaining("TOO_MANY_CLIENTS");
                }
            });
        }
    }

    @Test
    void aHostStartsAlthoughTheSnapshotsOfADeletedGroupCannotBeDeleted() throws IOException {
        try (RaftHost host = host(config(1, 1))) {
            createAndWrite(host, "deleted");
            Files.createDirectories(directory.resolve("1/groups/1/not/empty"));
            host.deleteGroup("deleted").join();
            createAndWrite(host, "kept");
        }
        assertThat(host(config(1, 1)).node("kept").join().submit(COMMAND).join().asLong())
                .isEqualTo(2);
    }

    @Test
    void aHostStartsAlthoughTheSnapshotsOfADeletedGroupCannotBeRead() throws IOException {
        try (RaftHost host = host(config(1, 1))) {
            createAndWrite(host, "deleted");
            host.deleteGroup("deleted").join();
            createAndWrite(host, "kept");
        }
        // Not even root can list a link to itself.
        Path folder = directory.resolve("1/groups/1");
        Files.createSymbolicLink(folder, folder);

        assertThat(host(config(1, 1)).node("kept").join().submit(COMMAND).join().asLong())
                .isEqualTo(2);
    }

    @Test
    void aNodeRunsUnpinnedIfItsProcessorDoesNotExist() {
        RaftNode node = node(config(1, 1).with("balsa.loop { profile = low-latency, cpu = 1023 }"), new Count());
        assertThat(node.submitAndWait(COMMAND, TIMEOUT).asLong()).isOne();
    }

    private void startWithALeaderThatTakesOneClient(boolean ofHosts) {
        List<BalsaConfig> configs = Stream.of(1, 2)
                .map(id -> config(id, 2)
                        .with("balsa.limits.max-clients = " + (id == 1 ? 1 : 8))
                        .with("balsa.raft.election-timeout = 2s"))
                .toList();
        if (ofHosts) {
            configs.stream()
                    .map(this::host)
                    .toList()
                    .getFirst()
                    .createGroup("g", "count", List.of(1, 2))
                    .join();
        } else {
            RaftNode full = node(configs.getFirst(), new Count());
            node(configs.getLast(), new Count());
            assertThat(full.submitAndWait(COMMAND, TIMEOUT).asLong()).isOne();
            Awaitility.await().atMost(TIMEOUT).until(() -> {
                full.transferLeadership(1, TIMEOUT).join();
                return full.status().leaderId() == 1;
            });
        }
    }

    private static void awaitCollected(List<? extends WeakReference<?>> references) {
        Awaitility.await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(500)).until(() -> {
            System.gc();
            return references.stream().allMatch(reference -> reference.refersTo(null));
        });
    }

    private static void createAndWrite(RaftHost host, String group) {
        host.createGroup(group, "count", List.of(1)).join();
        assertThat(host.node(group).join().submit(COMMAND).join().asLong()).isOne();
    }

    private RaftClient.Builder client(int member) {
        return RaftClient.builder(List.of("127.0.0.1:" + ports.get(member - 1)))
                .cluster("shared")
                .submitTimeout(TIMEOUT)
                .transport(AeronClientTransport::open);
    }

    private RaftNode node(BalsaConfig config, Count state) {
        RaftNode node = RaftNode.builder(config)
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachine(state)
                .start();
        opened.add(node);
        return node;
    }

    private RaftHost host(BalsaConfig config) {
        RaftHost host = RaftHost.builder(config)
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachines(_ -> {
                    Count state = new Count();
                    groupStates.add(new WeakReference<>(state));
                    return state;
                })
                .start();
        opened.add(host);
        return host;
    }

    private BalsaConfig config(int id, int size) {
        String members = IntStream.range(0, size)
                .mapToObj(i -> "{ id = %d, address = \"127.0.0.1:%d\" }".formatted(i + 1, ports.get(i)))
                .collect(Collectors.joining(", "));
        return BalsaConfig.parse("""
            balsa.cluster { name = shared, members = [%s] }
            balsa.node.id = %d
            balsa.journal { directory = "%s/%d", reserve-size = 4MiB, durability = page-cache }
            balsa.limits { submit-timeout = 1m, close-timeout = 2s, max-command-length = 16KiB }
            balsa.raft { tail-bytes = 1MiB, max-append-bytes = 64KiB }
            balsa.host.move-delay = 1s
            """.formatted(members, id, directory, id), "test");
    }
}
