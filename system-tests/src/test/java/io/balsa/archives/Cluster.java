package io.balsa.archives;

import io.balsa.RaftClient;
import io.balsa.RaftHost;
import io.balsa.RaftNode;
import io.balsa.api.NodeStatus;
import io.balsa.api.StateMachine;
import io.balsa.config.BalsaConfig;
import io.balsa.journal.ChronicleJournal;
import io.balsa.server.cluster.FreePorts;
import io.balsa.transport.aeron.AeronClientTransport;
import io.balsa.transport.aeron.AeronTransport;
import io.balsa.typed.Protocol;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.agrona.CloseHelper;

/** The three members of a {@link Dataset} in this process, with the archive's configuration but on free ports. */
final class Cluster implements AutoCloseable {
    static final List<Integer> IDS = List.of(1, 2, 3);
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final Dataset data;
    private final String name;
    private final List<String> addresses;
    private final Map<Integer, AutoCloseable> members = new ConcurrentHashMap<>();

    /** Writes the configuration files, and starts nothing. The data directories are {@code name-1} and so on. */
    Cluster(Dataset data, String name) throws IOException {
        this.data = data;
        this.name = name;
        addresses = FreePorts.udp(IDS.size()).stream()
                .map(port -> "127.0.0.1:" + port)
                .toList();
        String list = IDS.stream()
                .map(id -> "{ id = %d, address = \"%s\" }".formatted(id, addresses.get(id - 1)))
                .collect(Collectors.joining(", "));
        for (int id : IDS) {
            List<Integer> ports = FreePorts.tcp(2);
            Files.writeString(file(id), """
                include required("%s%d.conf")
                balsa.cluster.members = [ %s ]
                balsa.journal.directory = "%s"
                balsa.transport.driver.directory = "drivers"
                balsa.transport.handshakes.timeout = 30s
                balsa.limits.submit-timeout = 60s
                balsa.server.port = %d
                balsa.admin.port = %d
                """.formatted(
                            data.kind.prefix(), id, list, directory(id), ports.getFirst(), ports.getLast()));
        }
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
        return data.folder.resolve(name + "-" + id);
    }

    /** Starts the members at the same time, so that the first leader hears them all. */
    void start() throws InterruptedException, ExecutionException {
        List<Callable<Object>> starts = IDS.stream()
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

    <T> T member(int id, Class<T> type) {
        return type.cast(Objects.requireNonNull(members.get(id)));
    }

    RaftNode node(int id) {
        return member(id, RaftNode.class);
    }

    RaftHost host(int id) {
        return member(id, RaftHost.class);
    }

    RaftClient.Builder client() {
        return RaftClient.builder(addresses)
                .cluster(BalsaConfig.load(file(1)).cluster().name())
                .submitTimeout(TIMEOUT)
                .linkTimeouts(Duration.ofSeconds(5), Duration.ofMillis(100), Duration.ZERO)
                .transport(AeronClientTransport::open);
    }

    @Override
    public void close() {
        CloseHelper.closeAll(members.values());
        members.clear();
    }
}
