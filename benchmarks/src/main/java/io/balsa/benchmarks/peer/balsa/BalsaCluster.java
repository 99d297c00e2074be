package io.balsa.benchmarks.peer.balsa;

import io.balsa.RaftClient;
import io.balsa.RaftNode;
import io.balsa.api.Command;
import io.balsa.api.NodeStatus;
import io.balsa.api.Outcome;
import io.balsa.api.ResultWriter;
import io.balsa.api.RoleName;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import io.balsa.benchmarks.engine.ClusterSettings;
import io.balsa.benchmarks.engine.EngineThreads;
import io.balsa.benchmarks.peer.Cluster;
import io.balsa.benchmarks.peer.ManyClients;
import io.balsa.benchmarks.peer.Place;
import io.balsa.benchmarks.peer.Replies;
import io.balsa.benchmarks.peer.Session;
import io.balsa.benchmarks.peer.Spec;
import io.balsa.benchmarks.peer.Tape;
import io.balsa.benchmarks.peer.Waiting;
import io.balsa.cli.process.FreePorts;
import io.balsa.config.BalsaConfig;
import io.balsa.config.LoopConfig;
import io.balsa.config.WarmUpConfig;
import io.balsa.transport.aeron.AeronClientTransport;
import io.balsa.transport.aeron.AeronConfig;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Balsa's nodes, all in this process. */
public final class BalsaCluster implements Cluster {
    private static final int SMALL_COMMAND = 1024;
    private static final int FEW_CALLS = 64;
    private static final Duration CONNECT_TIMEOUT = Duration.ofMinutes(2);

    /** One thread polls all clients, so that a busy machine delays them more than the defaults allow. */
    private static final Duration LINK_TIMEOUT = Duration.ofSeconds(20);

    /** As the sessions of Aeron Cluster. */
    private static final Duration KEEP_ALIVE = Duration.ofSeconds(1);

    /** The clients close one after the other, and the nodes right after them: nothing is gained by ending each session. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofMillis(1);

    /** On a busy machine, hundreds of links that begin at once outlast the transport's liveness timeout and start over. */
    private static final int CONNECTING_AT_ONCE = 10;

    private final Spec spec;
    private final boolean isTyped;
    private final List<Integer> ports;
    private final List<RaftNode> nodes = new ArrayList<>();
    private final List<Tape> tapes = new ArrayList<>();
    private @Nullable EngineThreads threads;

    private BalsaCluster(Spec spec, boolean isTyped, List<Integer> ports) {
        this.spec = spec;
        this.isTyped = isTyped;
        this.ports = ports;
    }

    /** The configuration of a node for each loopback port, with its files under the directory. */
    public interface Layout {
        List<BalsaConfig> at(List<Integer> ports, Path directory) throws IOException;
    }

    static BalsaCluster start(Spec spec, boolean isTyped, int size) throws IOException {
        ClusterSettings settings = ClusterSettings.of(spec);
        return new BalsaCluster(spec, isTyped, FreePorts.udp(size))
                .start(settings::all, tape -> isTyped ? new TypedTape(tape, spec) : new TapeMachine(tape, true));
    }

    /** Starts nodes with other configurations and state machines. Only clients follow the mode and settings of {@code spec}. */
    public static BalsaCluster start(Spec spec, int size, Layout layout, Supplier<StateMachine> machine)
            throws IOException {
        return new BalsaCluster(spec, false, FreePorts.udp(size)).start(layout, _ -> machine.get());
    }

    private BalsaCluster start(Layout layout, Function<Tape, StateMachine> machine) throws IOException {
        try {
            for (BalsaConfig config : layout.at(ports, spec.directory())) {
                tapes.add(new Tape(spec.cost()));
                nodes.add(BalsaNode.builder(config, machine.apply(tapes.getLast()))
                        .start());
            }
            Waiting.until("a leader", this::hasAppliedAll);
            threads = EngineThreads.all();
            return this;
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Whether every node knows a leader and has applied its whole log. */
    public boolean hasAppliedAll() {
        return nodes.stream().map(RaftNode::status).allMatch(BalsaCluster::isReady);
    }

    public List<RaftNode> nodes() {
        return List.copyOf(nodes);
    }

    private static boolean isReady(NodeStatus status) {
        return status.leaderId() != 0 && status.commitIndex() > 0 && status.appliedIndex() == status.lastIndex();
    }

    @Override
    public Session connect(Place place, Replies replies) {
        if (place == Place.EMBEDDED) {
            return isTyped
                    ? new TypedSession<>(
                            TypedTape.PROTOCOL.client(leader()), TypedTape::command, true, () -> {}, replies)
                    : BalsaSession.embedded(leader(), profile(spec), replies);
        }
        return isTyped ? remoteTyped(spec, addresses(), true, replies) : remote(spec, addresses(), replies);
    }

    private List<String> addresses() {
        return ports.stream().map(port -> "127.0.0.1:" + port).toList();
    }

    @Override
    public AutoCloseable connectIdle() {
        return idle(spec, addresses());
    }

    /** A default client, with its own thread and driver, but small queues. */
    static RaftClient idle(Spec spec, List<String> addresses) {
        RaftClient client = coldClient(spec, addresses)
                .maxCommandLength(SMALL_COMMAND)
                .queueBytes(FEW_CALLS * SMALL_COMMAND)
                .maxPendingCalls(FEW_CALLS)
                .start();
        Outcome outcome =
                client.query(new UnsafeBuffer(new byte[1]), 0, 1, LINK_TIMEOUT).join();
        if (!(outcome instanceof Outcome.Applied)) {
            client.close();
            throw new IllegalStateException("an idle client could not connect (" + outcome
                    + "); lower --idle-clients, or raise balsa.limits.max-clients with --set");
        }
        return client;
    }

    static Session remoteTyped(Spec spec, List<String> addresses, boolean usesFutures, Replies replies) {
        RaftClient client = connected(client(spec, addresses).profile(profile(spec)));
        if (spec.hasNames()) {
            return new TypedSession<>(
                    NamedLedger.PROTOCOL.client(client), NamedLedger::command, usesFutures, client::close, replies);
        }
        return spec.accounts() > 0
                ? new TypedSession<>(
                        TypedLedger.PROTOCOL.client(client), TypedLedger::command, usesFutures, client::close, replies)
                : new TypedSession<>(
                        TypedTape.PROTOCOL.client(client), TypedTape::command, usesFutures, client::close, replies);
    }

    @Override
    public void connectMany(int count, ManyClients many) {
        AeronConfig transport = ClusterSettings.of(spec)
                .ofClient("balsa.transport.driver { mode = external, directory = \"%s\" }"
                        .formatted(many.driver().directory()));
        List<String> addresses = List.of("127.0.0.1:" + ports.get(nodes.indexOf(leader())));
        // The default queues are for thousands of commands in flight, and would take gigabytes here.
        int maxCommandLength = BitUtil.findNextPositivePowerOfTwo(Math.max(spec.payload(), SMALL_COMMAND));

        List<CompletableFuture<Outcome>> firstQueries = new ArrayList<>();
        for (int client = 0; client < count; client++) {
            RaftClient.Builder builder = RaftClient.builder(addresses)
                    .cluster(ClusterSettings.CLUSTER_NAME)
                    .transport(() -> AeronClientTransport.open(transport))
                    .maxCommandLength(maxCommandLength)
                    .queueBytes(FEW_CALLS * maxCommandLength)
                    .maxPendingCalls(FEW_CALLS)
                    .submitTimeout(LINK_TIMEOUT)
                    .closeTimeout(CLOSE_TIMEOUT)
                    .linkTimeouts(LINK_TIMEOUT, KEEP_ALIVE, LINK_TIMEOUT);
            BalsaSession session = many.add(replies -> BalsaSession.polled(builder, replies));
            firstQueries.add(session.query(CONNECT_TIMEOUT));
            if (firstQueries.size() == CONNECTING_AT_ONCE || client == count - 1) {
                many.awaitConnected(() -> firstQueries.stream().allMatch(CompletableFuture::isDone));
                firstQueries.clear();
            }
        }
    }

    static Session remote(Spec spec, List<String> addresses, Replies replies) {
        return BalsaSession.remote(client(spec, addresses), profile(spec), replies);
    }

    /** Starts a client and waits for the answer to a query, so that no command waits for the link or its handshake. */
    static RaftClient connected(RaftClient.Builder builder) {
        RaftClient client = builder.start();
        client.query(new UnsafeBuffer(new byte[1]), 0, 1, CONNECT_TIMEOUT).join();
        return client;
    }

    private static RaftClient.Builder coldClient(Spec spec, List<String> addresses) {
        AeronConfig transport = ClusterSettings.of(spec).ofClient("");
        return RaftClient.builder(addresses)
                .cluster(ClusterSettings.CLUSTER_NAME)
                .transport(() -> AeronClientTransport.open(transport));
    }

    static RaftClient.Builder client(Spec spec, List<String> addresses) {
        RaftClient.Builder builder = coldClient(spec, addresses);
        if (spec.settings().contains("submit-timeout")) {
            builder.submitTimeout(
                    Duration.ofNanos(ofNodes(spec, addresses).limits().submitTimeoutNs()));
        }
        // An earlier build, which this class also runs on, has no warm-up.
        if (spec.settings().contains("warm-up")) {
            builder.warmUp(Duration.ofNanos(
                    ofNodes(spec, addresses).section(WarmUpConfig.class).durationNs()));
        }
        return builder;
    }

    private static BalsaConfig ofNodes(Spec spec, List<String> addresses) {
        return ClusterSettings.of(spec).at(1, addresses, spec.directory());
    }

    static LoopConfig.Profile profile(Spec spec) {
        return LoopConfig.Profile.valueOf(spec.mode().toUpperCase(Locale.ROOT).replace('-', '_'));
    }

    public RaftNode leader() {
        return nodes.stream()
                .filter(node -> node.status().role() == RoleName.LEADER)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("the leader is gone"));
    }

    @Override
    public long[] applied() {
        return tapes.stream().mapToLong(Tape::applied).toArray();
    }

    @Override
    public long[] hashes() {
        return tapes.stream().mapToLong(Tape::hash).toArray();
    }

    @Override
    public long term() {
        return nodes.stream().mapToLong(node -> node.status().term()).max().orElseThrow();
    }

    static String settings(Spec spec) {
        return "profile " + spec.mode() + ", durability " + spec.durability() + ", "
                + ClusterSettings.of(spec).datagrams() + ", " + ClusterSettings.DIFFERENCES
                + (spec.settings().isEmpty() ? "" : ", and over that " + spec.settings());
    }

    /** Of the loops and the threads of the journals, in the mode that promises to allocate next to nothing. */
    @Override
    public OptionalLong allocatedBytes() {
        return threads != null && !isTyped && spec.mode().equals("low-latency")
                ? OptionalLong.of(LongStream.of(threads.allocatedBytes()).sum())
                : OptionalLong.empty();
    }

    @Override
    public void close() {
        nodes.forEach(RaftNode::close);
    }

    /**
     * Answers the token.
     *
     * @param hasSnapshots whether the log is given back; without it can be replayed from the first command
     */
    record TapeMachine(Tape tape, boolean hasSnapshots) implements StateMachine {
        @Override
        public void apply(Command command, ResultWriter result) {
            result.putLong(tape.apply(command.buffer(), command.offset()));
        }

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
            result.putLong(tape.query());
        }

        @Override
        public @Nullable StateSnapshot snapshot() {
            if (!hasSnapshots) {
                return null;
            }
            byte[] state = ByteBuffer.allocate(2 * Long.BYTES)
                    .putLong(tape.applied())
                    .putLong(tape.hash())
                    .array();
            return out -> out.write(state);
        }

        @Override
        public Runnable restore(InputStream state) throws IOException {
            ByteBuffer read = ByteBuffer.wrap(state.readAllBytes());
            long applied = read.getLong();
            long hash = read.getLong();
            return () -> tape.rewind(applied, hash);
        }
    }
}
