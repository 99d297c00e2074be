package io.balsa.archives;

import io.balsa.RaftClient;
import io.balsa.RaftHost;
import io.balsa.RaftNode;
import io.balsa.api.NodeStatus;
import io.balsa.api.StateMachine;
import io.balsa.cli.process.FreePorts;
import io.balsa.config.BalsaConfig;
import io.balsa.journal.ChronicleJournal;
import io.balsa.server.node.RunningNode;
import io.balsa.transport.aeron.AeronClientTransport;
import io.balsa.transport.aeron.AeronTransport;
import io.balsa.typed.Protocol;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.agrona.CloseHelper;
import org.jspecify.annotations.Nullable;

/** The members of a {@link Dataset} in this process, with the archive's configuration but on free ports. */
final class Cluster implements AutoCloseable {
    /** The members in most archives. */
    static final List<Integer> IDS = List.of(1, 2, 3);

    static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final Duration POLL = Duration.ofMillis(200);
    private static final String LOOPBACK = "127.0.0.1";

    private final Dataset data;
    private final String name;
    private final IntFunction<Path> directories;
    private final Map<Integer, Integer> ports = new TreeMap<>();
    private final Map<Integer, AutoCloseable> members = new ConcurrentHashMap<>();
    /** The members send to lost and absent voters, so no other process may get their ports. */
    private final Map<Integer, DatagramSocket> lostPorts = new TreeMap<>();

    /** Writes the configuration files, and starts nothing. */
    private Cluster(Dataset data, String name, IntFunction<Path> directories, List<Integer> lostVoters)
            throws IOException {
        this.data = data;
        this.name = name;
        this.directories = directories;
        for (int id : data.ids()) {
            ports.put(id, FreePorts.udp(1).getFirst());
        }
        for (int id : lostVoters) {
            ports.put(id, FreePorts.udp(1).getFirst());
            hold(id);
        }
        for (int id : data.ids()) {
            writeFile(id, data.configuration(id));
        }
    }

    static Cluster ofArchive(Dataset data) throws IOException {
        return new Cluster(data, data.name(), data::directory, data.lostVoters());
    }

    /** Its data directories are {@code name-ID}, and do not exist yet. */
    static Cluster empty(Dataset data, String name) throws IOException {
        return new Cluster(data, name, id -> data.folder.resolve(name + "-" + id), List.of());
    }

    /** The file names the lost voters too, which moves them away from the addresses in the log. */
    private void writeFile(int id, String included) throws IOException {
        String list = ports.keySet().stream()
                .map(each -> "{ id = %d, address = \"%s\" }".formatted(each, address(each)))
                .collect(Collectors.joining(", "));
        List<Integer> tcp = FreePorts.tcp(2);
        Files.writeString(file(id), """
            include required("%s")
            balsa.node { id = %d, address = "%s" }
            balsa.cluster.members = [ %s ]
            balsa.journal.directory = "%s"
            balsa.transport.driver.directory = "%s-drivers"
            balsa.transport.handshakes.timeout = 30s
            balsa.limits.submit-timeout = 60s
            balsa.server.port = %d
            balsa.admin.port = %d
            """.formatted(
                        included, id, address(id), list, directory(id), data.name(), tcp.getFirst(), tcp.getLast()));
    }

    private String address(int id) {
        return LOOPBACK + ":" + ports.get(id);
    }

    static RaftNode startNode(BalsaConfig config, StateMachine stateMachine) {
        return RaftNode.builder(config)
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachine(stateMachine)
                .start();
    }

    static RaftHost startHost(BalsaConfig config, Supplier<StateMachine> stateMachines) {
        return RaftHost.builder(config)
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachines(_ -> stateMachines.get())
                .start();
    }

    /** Answers queries from that member's own replica, which must not have diverged. */
    static <Q, R> Function<Q, R> reader(Protocol<?, Q, R> protocol, RaftNode node) {
        return query -> {
            R reply = protocol.client(node).queryAndWait(query, TIMEOUT).result();
            Expect.equal(
                    "divergence",
                    NodeStatus.Divergence.State.NONE,
                    node.status().divergence().state());
            return reply;
        };
    }

    Path file(int id) {
        return data.folder.resolve(name + "-" + id + ".conf");
    }

    Path directory(int id) {
        return directories.apply(id);
    }

    /** Starts the members that are down. */
    void start() throws InterruptedException, ExecutionException {
        List<Integer> down =
                data.ids().stream().filter(id -> !members.containsKey(id)).toList();
        down.forEach(id -> CloseHelper.close(lostPorts.remove(id)));
        start(down);
    }

    void startWithout(int absent) throws IOException, InterruptedException, ExecutionException {
        hold(absent);
        start(data.ids().stream().filter(id -> id != absent).toList());
    }

    List<Integer> running() {
        return data.ids().stream().filter(members::containsKey).toList();
    }

    /** At the same time, so that the first leader hears them all. */
    private void start(List<Integer> ids) throws InterruptedException, ExecutionException {
        List<Callable<Object>> starts = ids.stream()
                .<Callable<Object>>map(id -> () -> {
                    members.put(id, data.start(BalsaConfig.load(file(id))));
                    return id;
                })
                .toList();
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (Future<Object> start : threads.invokeAll(starts)) {
                start.get();
            }
        }
    }

    /** Starts a lost voter from its data in the archive, and returns why it has stopped; null if it still runs after {@link #TIMEOUT}. */
    @Nullable
    Throwable runLostVoter(int id) throws IOException, InterruptedException {
        writeFile(id, data.configuration(data.ids().getFirst()));
        Objects.requireNonNull(lostPorts.get(id)).close();
        try (RaftNode node = (RaftNode) data.start(BalsaConfig.load(file(id)))) {
            long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
            while (!node.isStopped() && System.nanoTime() - deadlineNs < 0) {
                LockSupport.parkNanos(POLL.toNanos());
            }
            return node.isStopped() ? node.awaitStop() : null;
        } finally {
            hold(id);
        }
    }

    private void hold(int id) throws IOException {
        lostPorts.put(id, new DatagramSocket(new InetSocketAddress(LOOPBACK, Objects.requireNonNull(ports.get(id)))));
    }

    /** Takes the lost voters out of the files, once the log has the members' new addresses. */
    void forgetLostVoters() throws IOException {
        ports.keySet().removeAll(lostPorts.keySet());
        for (int id : data.ids()) {
            writeFile(id, data.configuration(id));
        }
    }

    <T> T member(int id, Class<T> type) {
        return type.cast(Objects.requireNonNull(members.get(id)));
    }

    RaftNode node(int id) {
        return member(id, RaftNode.class);
    }

    RaftHost host(int id) {
        return member(id, RaftHost.class);
    }

    /** As that member has applied it; on a host, the lowest of its replicas. */
    int clusterVersion(int id) {
        Object member = member(id, Object.class);
        if (member instanceof RaftHost host) {
            return host.summary().gauges().code().clusterVersion();
        }
        RaftNode node = member instanceof RunningNode server ? server.node() : node(id);
        // The loop publishes the details only with a status.
        node.status();
        return node.statusDetails().gauges().code().clusterVersion();
    }

    RaftClient.Builder client() {
        return RaftClient.builder(data.ids().stream().map(this::address).toList())
                .cluster(BalsaConfig.load(file(data.ids().getFirst())).cluster().name())
                .submitTimeout(TIMEOUT)
                .linkTimeouts(Duration.ofSeconds(5), Duration.ofMillis(100), Duration.ZERO)
                .transport(AeronClientTransport::open);
    }

    @Override
    public void close() {
        CloseHelper.closeAll(members.values());
        members.clear();
        CloseHelper.closeAll(lostPorts.values());
    }
}
