package io.balsa.server.parity;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftClient;
import io.balsa.RaftHost;
import io.balsa.RaftHostClient;
import io.balsa.RaftNode;
import io.balsa.api.MessageListener;
import io.balsa.api.RaftListener;
import io.balsa.api.RoleName;
import io.balsa.api.StateMachine;
import io.balsa.cli.process.FreePorts;
import io.balsa.config.BalsaConfig;
import io.balsa.journal.ChronicleJournal;
import io.balsa.metrics.NodeMetrics;
import io.balsa.transport.aeron.AeronClientTransport;
import io.balsa.transport.aeron.AeronTransport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.jspecify.annotations.Nullable;

/** A {@link Tally} on nodes, or in a group on hosts: in this process, over real UDP and real journals. Only this class tells the two apart. */
final class EmbeddedCluster implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    static final String GROUP = "tally";

    enum Kind {
        NODES,
        HOSTS
    }

    /** One run of a member, with what its listeners have received. */
    static final class Replica implements RaftListener {
        final int id;
        final Tally tally;
        final Inbox inbox = new Inbox();
        final List<String> events = new CopyOnWriteArrayList<>();
        final CompletableFuture<Optional<Throwable>> stopped = new CompletableFuture<>();
        private @Nullable RaftHost host;
        private @Nullable RaftNode node;

        Replica(int id) {
            this.id = id;
            this.tally = new Tally(id);
        }

        synchronized RaftNode node() {
            node = node != null
                    ? node
                    : Objects.requireNonNull(host).node(GROUP).join();
            return node;
        }

        RaftHost host() {
            return Objects.requireNonNull(host);
        }

        /** What the process exports. */
        NodeMetrics metrics() {
            return host == null ? node().metrics() : host.metrics();
        }

        /** Ends the process in good order. */
        void close() {
            if (host == null) {
                node().close();
            } else {
                host.close();
            }
        }

        @Override
        public void onRole(RoleName role, long term) {
            events.add(role + " in " + term + (Thread.currentThread().isVirtual() ? "" : " on a platform thread"));
        }

        @Override
        public void onLeader(int leaderId, long term) {
            events.add(leaderId + " leads " + term);
        }

        @Override
        public void onMember(int nodeId, boolean answers) {
            events.add(nodeId + (answers ? " answers" : " is silent"));
        }

        @Override
        public void onStopped(@Nullable Throwable cause) {
            stopped.complete(Optional.ofNullable(cause));
        }
    }

    /** The counts in the messages that have arrived, and -1 for a gap. */
    static final class Inbox implements MessageListener {
        final List<Long> counts = new CopyOnWriteArrayList<>();

        @Override
        public void onMessage(long index, DirectBuffer message, int offset, int length) {
            counts.add(message.getLong(offset));
        }

        @Override
        public void onMissed() {
            counts.add(-1L);
        }
    }

    final Kind kind;

    private final Path folder;
    private final List<String> addresses;
    private final Map<Integer, Replica> replicas = new TreeMap<>();
    private final List<Runnable> clientClosers = new ArrayList<>();

    /** Writes the configuration files, and starts nothing. */
    EmbeddedCluster(Kind kind, Path folder, int size, String settings) throws IOException {
        this.kind = kind;
        this.folder = Files.createDirectories(folder);
        addresses =
                FreePorts.udp(size).stream().map(port -> "127.0.0.1:" + port).toList();
        String members = ids().stream()
                .map(id -> "{ id = %d, address = \"%s\" }".formatted(id, address(id)))
                .collect(Collectors.joining(", "));
        for (int id : ids()) {
            Files.writeString(
                    file(id),
                    """
                    balsa.cluster { name = parity, members = [ %s ] }
                    balsa.node.id = %d
                    balsa.journal.directory = "%s"
                    balsa.snapshots.min-free-space = 0
                    balsa.limits.submit-timeout = 60s
                    balsa.raft.priority-transfer-delay = 0s
                    balsa.host.sleep-after = 10ms
                    balsa.server.port = 0
                    """.formatted(members, id, directory(id))
                            + (size == 1 ? "balsa.raft.bootstrap-wait = 0s\n" : "")
                            + settings);
        }
    }

    static void eventually(ThrowingRunnable assertion) {
        Awaitility.await()
                .atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(10))
                .untilAsserted(assertion);
    }

    List<Integer> ids() {
        return IntStream.rangeClosed(1, addresses.size()).boxed().toList();
    }

    String address(int id) {
        return addresses.get(id - 1);
    }

    Path file(int id) {
        return folder.resolve("member" + id + ".conf");
    }

    Path directory(int id) {
        return folder.resolve("data" + id);
    }

    /** What a command of {@code balsa} needs to select the state machine. */
    String groupOption() {
        return kind == Kind.HOSTS ? " --group " + GROUP : "";
    }

    void startAll() {
        ids().forEach(this::start);
        createGroup();
    }

    /** With another state machine than the {@link Tally}. */
    void startAll(Supplier<StateMachine> release) {
        ids().forEach(id -> start(id, release));
        createGroup();
    }

    private void createGroup() {
        RaftHost host = replica(1).host;
        if (host != null) {
            host.createGroup(GROUP, "tally", ids()).join();
        }
    }

    Replica start(int id) {
        return start(id, 0);
    }

    Replica start(int id, int highestVersion) {
        Replica replica = new Replica(id);
        replica.tally.highestVersion = highestVersion;
        return start(replica, () -> replica.tally);
    }

    Replica start(int id, Supplier<StateMachine> release) {
        return start(new Replica(id), release);
    }

    private Replica start(Replica replica, Supplier<StateMachine> release) {
        BalsaConfig config = BalsaConfig.load(file(replica.id));
        if (kind == Kind.NODES) {
            replica.node = RaftNode.builder(config)
                    .journal(ChronicleJournal::open)
                    .transport(AeronTransport::open)
                    .stateMachine(release.get())
                    .listener(replica)
                    .messages(replica.inbox)
                    .start();
        } else {
            replica.host = RaftHost.builder(config)
                    .journal(ChronicleJournal::open)
                    .transport(AeronTransport::open)
                    .stateMachines(_ -> release.get())
                    .groupListeners(_ -> replica)
                    .messages(_ -> replica.inbox)
                    .start();
        }
        replicas.put(replica.id, replica);
        return replica;
    }

    Replica replica(int id) {
        return Objects.requireNonNull(replicas.get(id));
    }

    List<Replica> replicas() {
        return List.copyOf(replicas.values());
    }

    Replica leader() {
        return Awaitility.await()
                .atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .until(
                        () -> replicas().stream()
                                .filter(replica -> !replica.node().isStopped()
                                        && replica.node().status().role() == RoleName.LEADER)
                                .findAny(),
                        Optional::isPresent)
                .orElseThrow();
    }

    Replica follower() {
        return replica(leader().id % addresses.size() + 1);
    }

    long count() {
        return leader().node().queryAndWait(Tally.COUNT, TIMEOUT).asLong();
    }

    /** Takes a snapshot of each replica of that member. */
    void takeSnapshots(int id) {
        RaftHost host = replica(id).host;
        if (host == null) {
            replica(id).node().takeSnapshot(TIMEOUT).join();
        } else {
            assertThat(host.takeSnapshots(TIMEOUT).join()).isEmpty();
        }
    }

    /** A client that knows only the address of that member. {@link #reset} closes it. */
    RaftClient client(int member, Consumer<RaftClient.Builder> settings) {
        RaftClient.Builder builder = RaftClient.builder(List.of(address(member)))
                .cluster("parity")
                .submitTimeout(TIMEOUT)
                .transport(AeronClientTransport::open);
        if (kind == Kind.HOSTS) {
            RaftHostClient hosts = RaftHostClient.start(builder);
            clientClosers.add(hosts::close);
            return hosts.group(GROUP, settings).join();
        }
        settings.accept(builder);
        RaftClient client = builder.start();
        clientClosers.add(client::close);
        return client;
    }

    RaftClient client(Consumer<RaftClient.Builder> settings) {
        return client(leader().id, settings);
    }

    /** For the next test: closes the clients, restarts the members that were stopped, and waits until all serve. */
    void reset() {
        closeClients();
        for (Replica replica : replicas()) {
            if (replica.node().isStopped()) {
                replica.close();
                start(replica.id);
            }
        }
        replicas()
                .forEach(replica ->
                        replica.node().queryAndWait(Tally.COUNT, TIMEOUT).asLong());
    }

    private void closeClients() {
        clientClosers.forEach(Runnable::run);
        clientClosers.clear();
    }

    @Override
    public void close() {
        closeClients();
        replicas().forEach(Replica::close);
    }
}
