package io.balsa.server.node;

import io.balsa.RaftNode;
import io.balsa.admin.AdminServer;
import io.balsa.cli.doctor.ConfigChecks;
import io.balsa.config.BalsaConfig;
import io.balsa.config.LimitsConfig;
import io.balsa.config.Rules;
import io.balsa.config.SessionConfig;
import io.balsa.config.WarmUpConfig;
import io.balsa.internal.platform.JvmFlags;
import io.balsa.internal.security.Credentials;
import io.balsa.journal.ChronicleJournal;
import io.balsa.redis.RedisServer;
import io.balsa.redis.Replicated;
import io.balsa.redis.ServerConfig;
import io.balsa.redis.store.KeyValueStore;
import io.balsa.spi.Loggers;
import io.balsa.transport.aeron.AeronTransport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** A node with its store and its Redis server. Any thread. */
public final class RunningNode implements AutoCloseable {
    private static final System.Logger LOG = Loggers.getLogger("io.balsa.server");

    /** Percent of the heap. Keys have 60, clients 25 and scripts 10. */
    private static final int FOR_RESULTS = 4;

    private static final int FOR_MESSAGES = 1;

    /** Steps that closing a node may take, each at most {@code balsa.limits.close-timeout}, and some seconds for the rest. */
    private static final int CLOSE_STEPS = 4;

    private final RaftNode node;
    private final RedisServer server;
    private final AdminServer admin;
    private final Credentials credentials;
    private final Duration closeLimit;

    private RunningNode(
            RaftNode node, RedisServer server, AdminServer admin, Credentials credentials, Duration closeLimit) {
        this.credentials = credentials;
        this.node = node;
        this.server = server;
        this.admin = admin;
        this.closeLimit = closeLimit;
    }

    /**
     * Starts everything. Returns at once, or after the warm-up: the node joins its cluster by itself, and commands wait.
     *
     * @throws IOException           when the Redis port cannot be had
     * @throws IllegalArgumentException when the longest value does not fit in an answer
     * @throws RuntimeException      when the journal or the transport cannot be opened
     * @throws IllegalStateException when a flag of the JVM is missing
     */
    public static RunningNode start(BalsaConfig config) throws IOException {
        // The store's buffers need the flags before the node looks at them.
        JvmFlags.checkForNode();
        ServerConfig serverConfig = config.section(ServerConfig.class);
        requireAnswersForValues(serverConfig, config.limits());
        RedisServer.checkAddress(serverConfig);
        if (config.section(WarmUpConfig.class).isEnabled()) {
            ConfigChecks.run(config);
            RedisWarmUp.run(config);
            return start(config.with("balsa.warm-up.duration = 0s"));
        }
        // Ports share their credentials, and so change together, only if they open the same configuration.
        BalsaConfig effective = withMessageShare(withResultShare(config));
        Credentials credentials = Credentials.open(effective);
        try {
            return start(effective, credentials);
        } catch (IOException | RuntimeException e) {
            credentials.close();
            throw e;
        }
    }

    private static RunningNode start(BalsaConfig config, Credentials credentials) throws IOException {
        LimitsConfig limits = config.limits();
        ServerConfig serverConfig = config.section(ServerConfig.class);
        KeyValueStore store = new KeyValueStore(limits.maxResultLength(), serverConfig.maxScan());
        NodeNews news = new NodeNews(config.cluster().nodeId());
        RaftNode node = RaftNode.builder(config)
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachine(store)
                .listener(news)
                .start();
        try {
            Home home = new Home(config);
            Replicated replicated = new ReplicatedNode(node, news, home, store, limits.maxCommandLength(), credentials);
            ServerConfig fitted = serverConfig.with(serverConfig.memory().of(heapBytes(limits)));
            RedisServer server =
                    RedisServer.open(fitted, replicated, store::keyspace, store::roster, store.occupancy());
            node.addStatusValues(server::statusValues);
            AdminServer admin = openAdmin(node, server);
            introduce(config, node, server);
            long closeNs = serverConfig.longestFarewellNs()
                    + serverConfig.closeTimeoutNs()
                    + (CLOSE_STEPS + 1) * limits.closeTimeoutNs();
            return new RunningNode(node, server, admin, credentials, Duration.ofNanos(closeNs));
        } catch (IOException | RuntimeException e) {
            node.close();
            throw e;
        }
    }

    private static AdminServer openAdmin(RaftNode node, RedisServer server) throws IOException {
        try {
            return AdminServer.open(node, server.meters());
        } catch (IOException e) {
            server.close();
            throw e;
        }
    }

    private static void introduce(BalsaConfig config, RaftNode node, RedisServer server) {
        int id = config.cluster().nodeId();
        InetSocketAddress address = server.address();
        LOG.log(
                System.Logger.Level.INFO,
                "node {0} of {1} speaks the Redis protocol on {2}:{3}, durability {4}",
                id,
                config.cluster().name(),
                address.getHostString(),
                Integer.toString(address.getPort()),
                node.status().durability());
        LOG.log(System.Logger.Level.INFO, "node {0} is waiting for a leader: {1}", id, quorum(node));
    }

    private static String quorum(RaftNode node) {
        int voters = node.status().membership().voters().size();
        return voters == 1
                ? "it will elect itself"
                : "at least " + (voters / 2 + 1) + " of " + voters + " nodes must run and reach each other"
                        + (node.status().lastIndex() == 0 ? ", and all of them at the cluster's first start" : "");
    }

    /** The engine's default for retained results, a quarter of the heap, does not fit beside keys, clients and scripts. */
    static BalsaConfig withResultShare(BalsaConfig config) {
        return config.sessions().maxTotalResultBytes() > 0
                ? config
                : config.with(
                        "balsa.sessions.max-total-result-bytes = " + heapBytes(config.limits()) / 100 * FOR_RESULTS);
    }

    /** Nor does its default for messages. */
    static BalsaConfig withMessageShare(BalsaConfig config) {
        SessionConfig.Messages messages = config.sessions().messages();
        long bytes = Math.max(heapBytes(config.limits()) / 100 * FOR_MESSAGES, messages.leastTotalBytes());
        return messages.maxTotalBytes() > 0 ? config : config.with("balsa.sessions.max-total-message-bytes = " + bytes);
    }

    /** What the node's own queues may take is not the server's. */
    private static long heapBytes(LimitsConfig limits) {
        long heap = Runtime.getRuntime().maxMemory();
        long queues = (long) limits.submitRingBytes()
                + limits.backlogs().maxHeldBytes()
                + limits.backlogs().maxPendingReadBytes();
        return Math.max(heap / 4, heap - queues);
    }

    /** Throws an {@link IllegalArgumentException} unless the longest value fits in a result. */
    public static void requireAnswersForValues(ServerConfig server, LimitsConfig limits) {
        int needed = server.maxValueLength() + KeyValueStore.ANSWER_OVERHEAD;
        new Rules("balsa")
                .require(
                        limits.maxResultLength() >= needed,
                        "does not hold one value of balsa.server.max-value-length; write at least " + needed
                                + ", or lower the other",
                        "limits.max-result-length")
                .enforce();
    }

    public RaftNode node() {
        return node;
    }

    /** Where it speaks the Redis protocol. */
    public InetSocketAddress address() {
        return server.address();
    }

    /** Where monitoring asks; null when there is no such port. */
    public @Nullable InetSocketAddress adminAddress() {
        return admin.address();
    }

    /** Most that {@link #close} should take. */
    public Duration closeLimit() {
        return closeLimit;
    }

    /** Blocks until the node has stopped. @return what made it stop, or null when it was closed */
    public @Nullable Throwable awaitStop() throws InterruptedException {
        return node.awaitStop();
    }

    /**
     * Hands leadership over and answers what is under way, while clients are sent to other nodes; each within a bounded time.
     * Idempotent.
     */
    @Override
    public void close() {
        server.leave();
        node.close();
        server.close();
        admin.close();
        credentials.close();
    }
}
