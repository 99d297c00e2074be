package io.balsa.redis;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.balsa.internal.platform.Interrupts;
import io.balsa.internal.platform.Libraries;
import io.balsa.redis.store.Keyspace;
import io.balsa.redis.store.Occupancy;
import io.balsa.redis.store.Roster;
import io.balsa.spi.HelperThreads;
import io.balsa.spi.Loggers;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import jdk.net.ExtendedSocketOptions;

/** Listens for Redis clients. Any thread. */
public final class RedisServer implements AutoCloseable {
    private static final System.Logger LOG = Loggers.getLogger("io.balsa.server");
    private static final int BACKLOG = 1024;
    private static final int KEEP_ALIVE_PROBES = 3;
    private static final long SWEEP_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long MINUTE_NS = TimeUnit.MINUTES.toNanos(1);
    private static final long ACCEPT_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long CLOSE_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final ServerSocketChannel listener;
    private final Node node;
    private final Introduction introduction;
    private final CountDownLatch acceptsNoMore = new CountDownLatch(1);
    private volatile boolean closing;
    private long lastClientId;
    private long reportedFullAtNs = System.nanoTime() - MINUTE_NS;

    private RedisServer(ServerSocketChannel listener, Node node) {
        this.listener = listener;
        this.node = node;
        this.introduction = new Introduction(node, address());
    }

    /**
     * Finds out whether {@link #open} could listen, before anything is done that would be in vain.
     *
     * @throws IOException when the address or port cannot be had; the message says which
     */
    public static void checkAddress(ServerConfig config) throws IOException {
        listen(config).close();
    }

    /** As the other, for a store that keeps no {@link Roster}: the node tells the cluster nothing of itself. */
    public static RedisServer open(ServerConfig config, Replicated replicated, Supplier<Keyspace> keyspace)
            throws IOException {
        return start(config, replicated, keyspace, () -> Roster.EMPTY, new Occupancy(config.maxValueLength()));
    }

    /**
     * Starts to listen, and tells the cluster so.
     *
     * @param keyspace the local replica of the store; called by any thread
     * @param roster   what that replica knows of the nodes; called by any thread
     * @param store    how much that replica holds
     * @throws IOException when the address or port cannot be had, or no client could be served; the message says why
     */
    public static RedisServer open(
            ServerConfig config,
            Replicated replicated,
            Supplier<Keyspace> keyspace,
            Supplier<Roster> roster,
            Occupancy store)
            throws IOException {
        RedisServer server = start(config, replicated, keyspace, roster, store);
        Thread.ofVirtual().name("redis-introduction").start(HelperThreads.restarting(server.introduction));
        return server;
    }

    private static RedisServer start(
            ServerConfig config,
            Replicated replicated,
            Supplier<Keyspace> keyspace,
            Supplier<Roster> roster,
            Occupancy store)
            throws IOException {
        Libraries.requireModule("jdk.management");
        Libraries.requireModule("jdk.net");
        MemoryConfig memory = config.memory().of(Runtime.getRuntime().maxMemory());
        ServerSocketChannel listener = listen(config);
        RedisServer server;
        try {
            Node node = new Node(
                    replicated,
                    keyspace,
                    roster,
                    store,
                    new StateRoom(store, memory.maxMemory(), config.busyTimeoutNs()),
                    config.with(memory),
                    new Clients(Places.of(config, memory.maxMemoryClients())),
                    new ClientMemory(memory.maxMemoryClients()),
                    new Statistics(),
                    CommandTable.all(),
                    new Scripts(config.scripts()),
                    new Subscriptions(),
                    new Redirection(replicated, roster),
                    new AccessControl(replicated, config.access()));
            server = new RedisServer(listener, node);
            replicated.tell(node.subscriptions());
        } catch (IOException e) {
            closeQuietly(listener);
            throw e;
        }
        Thread.ofVirtual().name("redis-accept").start(HelperThreads.restarting(server::accept));
        Thread.ofVirtual().name("redis-sweep").start(HelperThreads.restarting(server::sweep));
        Thread.ofVirtual().name("redis-users-lease").start(HelperThreads.restarting(server::renewLease));
        return server;
    }

    /** Where it listens. */
    public InetSocketAddress address() {
        return (InetSocketAddress) listener.socket().getLocalSocketAddress();
    }

    /** What it counts, for monitoring. */
    public MeterBinder meters() {
        return new ServerMeters(node);
    }

    /** What {@code balsa status} shows of the Redis ports. Any thread; does not block. */
    public Map<String, Object> statusValues() {
        Map<String, Object> values = new HashMap<>();
        node.roster()
                .get()
                .nodes()
                .forEach(one -> values.put("member" + one.id() + "_clients", one.host() + ":" + one.port()));
        values.put("redis_plain_text_clients", node.clients().plainText());
        values.put("redis_full", node.clients().count() >= node.clients().limit() ? "yes" : "no");
        return values;
    }

    /** What requests that arrive and answers that were not read take, of all clients. */
    long clientBytes() {
        return node.memory().used();
    }

    /** Sends clients to another node from now on, if there is one. Returns at once; {@link #close} has to follow. Idempotent. */
    public void leave() {
        introduction.close();
        node.redirection().begin();
    }

    /**
     * Sends clients to another node until none has come for {@code balsa.server.farewell}. Then it stops accepting and reading, waits a
     * bounded time for what is under way to be answered, and closes. Idempotent.
     */
    @Override
    public void close() {
        leave();
        node.redirection().end();
        if (node.redirection().address() != null) {
            sendAway();
        }
        closing = true;
        closeQuietly(listener);
        // The port stays taken until the thread that waits for clients has noticed, and that thread may still add one.
        Interrupts.await(acceptsNoMore, node.config().closeTimeoutNs());
        node.clients().all().forEach(Connection::leave);
        awaitNobody(System.nanoTime() + node.config().closeTimeoutNs());
        node.clients().all().forEach(Connection::close);
    }

    private void sendAway() {
        long farewellNs = node.config().farewellNs();
        long deadlineNs = System.nanoTime() + node.config().longestFarewellNs();
        while (node.clients().count() > 0
                && System.nanoTime() - node.redirection().lastNs() < farewellNs
                && System.nanoTime() - deadlineNs < 0) {
            LockSupport.parkNanos(CLOSE_PAUSE_NS);
        }
    }

    private void awaitNobody(long deadlineNs) {
        while (node.clients().count() > 0 && System.nanoTime() - deadlineNs < 0) {
            LockSupport.parkNanos(CLOSE_PAUSE_NS);
        }
    }

    private static ServerSocketChannel listen(ServerConfig config) throws IOException {
        InetSocketAddress address = new InetSocketAddress(config.address(), config.port());
        if (address.isUnresolved()) {
            throw new UnknownHostException(
                    "the address " + address.getHostString() + " cannot be resolved; change balsa.server.address");
        }
        ServerSocketChannel listener = ServerSocketChannel.open();
        try {
            listener.setOption(StandardSocketOptions.SO_REUSEADDR, true);
            return listener.bind(address, BACKLOG);
        } catch (IOException e) {
            listener.close();
            throw new IOException(
                    "cannot listen on " + address.getHostString() + ":" + address.getPort() + " (" + e.getMessage()
                            + "); if another process uses it, perhaps this node already running, stop that one, or"
                            + " change balsa.server.address or balsa.server.port",
                    e);
        }
    }

    private void accept() {
        acceptUntilClosed();
        acceptsNoMore.countDown();
    }

    private void acceptUntilClosed() {
        long failures = 0;
        while (!closing) {
            try {
                serve(listener.accept(), ++lastClientId);
                failures = 0;
            } catch (ClosedChannelException | InterruptedException e) {
                return;
            } catch (IOException | RuntimeException e) {
                // Out of file descriptors, most likely: those that are connected go on.
                if (failures++ == 0) {
                    LOG.log(
                            System.Logger.Level.WARNING,
                            "cannot accept clients at present ({0}); if too many files are open, raise that limit"
                                    + " (ulimit -n), or lower balsa.server.max-connections",
                            e.getMessage());
                }
                LockSupport.parkNanos(ACCEPT_PAUSE_NS);
            }
        }
    }

    private void serve(SocketChannel channel, long id) throws InterruptedException {
        if (!node.clients().reserve()) {
            node.statistics().refusedConnections.incrementAndGet();
            reportFull();
            refuse(channel);
            return;
        }
        try {
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            keepAlive(channel, node.config().keepAliveNs());
            Session session =
                    new Session(id, text((InetSocketAddress) channel.getRemoteAddress()), text((InetSocketAddress)
                            channel.getLocalAddress()));
            Connection connection = new Connection(
                    channel, node, session, isLocal(channel.socket().getInetAddress()));
            node.statistics().connections.incrementAndGet();
            node.clients().add(connection);
            connection.start();
        } catch (IOException | RuntimeException e) {
            // After an IOException it was gone before it was served; anything else is this program's fault.
            System.Logger.Level level =
                    e instanceof IOException ? System.Logger.Level.DEBUG : System.Logger.Level.ERROR;
            LOG.log(level, "a new client could not be served", e);
            node.clients().release();
            closeQuietly(channel);
        }
    }

    /**
     * A port on one network address cannot be reached over loopback, so that address counts too. Otherwise the machine's own addresses do
     * not, because rootless containers forward every client of a published port from there.
     */
    private boolean isLocal(InetAddress client) {
        return client.isLoopbackAddress() || client.equals(address().getAddress());
    }

    /** At most once a minute. The accepting thread. */
    private void reportFull() {
        long nowNs = System.nanoTime();
        if (nowNs - reportedFullAtNs < MINUTE_NS) {
            return;
        }
        reportedFullAtNs = nowNs;
        long idle = node.clients().all().stream()
                .filter(connection -> connection.session().idleNs(nowNs) >= MINUTE_NS)
                .count();
        LOG.log(
                System.Logger.Level.WARNING,
                "new clients are refused: " + node.clients().limit() + " are connected, and " + idle
                        + " of them have sent nothing for a minute (CLIENT LIST shows them). Raise"
                        + " balsa.server.max-connections, or close idle ones by balsa.server.idle-timeout");
    }

    private static void refuse(SocketChannel channel) {
        try (channel) {
            channel.write(ByteBuffer.wrap(("-" + ErrorText.TOO_MANY_CLIENTS + "\r\n").getBytes(US_ASCII)));
        } catch (IOException e) {
            LOG.log(System.Logger.Level.DEBUG, "a rejected client disconnected before it received the error", e);
        }
    }

    /** Linux by itself begins to ask after two hours. */
    private static void keepAlive(SocketChannel channel, long ns) throws IOException {
        int seconds = (int) Math.ceilDiv(ns, TimeUnit.SECONDS.toNanos(1));
        channel.setOption(StandardSocketOptions.SO_KEEPALIVE, seconds > 0);
        if (seconds > 0 && channel.supportedOptions().contains(ExtendedSocketOptions.TCP_KEEPIDLE)) {
            channel.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, seconds);
            channel.setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, Math.max(1, seconds / KEEP_ALIVE_PROBES));
            channel.setOption(ExtendedSocketOptions.TCP_KEEPCOUNT, KEEP_ALIVE_PROBES);
        }
    }

    private void sweep() {
        while (!closing) {
            try {
                node.room().tell(node.replicated());
                sweep(System.nanoTime());
            } catch (RuntimeException e) {
                LOG.log(System.Logger.Level.ERROR, "checking client timeouts", e);
            }
            LockSupport.parkNanos(SWEEP_INTERVAL_NS);
        }
    }

    /** Keeps the lease valid while clients are connected, so that their commands do not wait for it. */
    private void renewLease() {
        UsersLease lease = node.access().lease();
        while (!closing) {
            LockSupport.parkNanos(lease.renewalIntervalNs());
            try {
                if (!closing
                        && node.clients().count() > 0
                        && node.replicated().status().leaderId() != 0) {
                    lease.renew();
                }
            } catch (RuntimeException e) {
                LOG.log(System.Logger.Level.ERROR, "confirming the users", e);
            }
        }
    }

    private void sweep(long nowNs) {
        node.clients().all().forEach(Connection::enforceAccess);
        node.access().unauthenticated().closeExpired(nowNs);
        node.access().passwords().retain(node.access().users());
        node.clients().all().forEach(connection -> connection.closeIfStuck(nowNs));
        if (node.memory().wasWanted()) {
            node.clients().all().stream()
                    .filter(connection -> connection.isStalled(nowNs, SWEEP_INTERVAL_NS))
                    .max(Comparator.comparingLong(Connection::heldBytes))
                    .ifPresent(Connection::closeForOthers);
        }
    }

    private static String text(InetSocketAddress address) {
        String host = address.getAddress().getHostAddress();
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort();
    }

    private static void closeQuietly(AutoCloseable closeable) {
        try {
            closeable.close();
        } catch (Exception e) {
            LOG.log(System.Logger.Level.DEBUG, "closing", e);
        }
    }
}
