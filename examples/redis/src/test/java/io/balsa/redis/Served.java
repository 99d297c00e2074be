package io.balsa.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.balsa.config.BalsaConfig;
import io.balsa.internal.security.Credentials;
import io.balsa.redis.AccessConfig.ClientCertificates;
import io.balsa.redis.store.Operation;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/** A server over {@link OneNode} on a free port, and raw conversations with it. */
public final class Served implements AutoCloseable {
    static final ServerConfig DEFAULTS = BalsaConfig.parse(
                    "balsa { node.id = 1, cluster { name = c, members = [{ id = 1, address = \"localhost:1\" }] } }",
                    "test")
            .section(ServerConfig.class);

    public static final int PATIENCE_MS = 20_000;

    /** Hashes are cheap, and no limit of time passes during a test. */
    static final AccessConfig ACCESS = new AccessConfig(
            ClientCertificates.OPTIONAL,
            true,
            256,
            16 * 1024,
            TimeUnit.HOURS.toNanos(1),
            TimeUnit.HOURS.toNanos(1),
            1000);

    final OneNode node = new OneNode();
    volatile RedisServer server;

    public Served() throws IOException {
        this(config -> config);
    }

    Served(UnaryOperator<ServerConfig> change) throws IOException {
        this(change, Operation.VERSION, ACCESS, null);
    }

    /** @param credentials null for no TLS */
    Served(AccessConfig access, @Nullable Credentials credentials) throws IOException {
        this(config -> config, Operation.VERSION, access, credentials);
    }

    /** For {@link #restart}, which needs a port that the system does not give to outgoing connections in the meantime. */
    public static Served onPort(int port) throws IOException {
        return new Served(config -> config(port));
    }

    /** From now on, each command that is applied is added to the list. */
    public void recordInto(List<byte[]> log) {
        node.fate = request -> {
            log.add(request.clone());
            return null;
        };
    }

    public static int commandCount() {
        return CommandTable.all().specs().size();
    }

    /** All members know the operations up to that version. */
    static Served knowing(int version) throws IOException {
        return new Served(config -> config, version, ACCESS, null);
    }

    private Served(
            UnaryOperator<ServerConfig> change, int version, AccessConfig access, @Nullable Credentials credentials)
            throws IOException {
        node.credentials = credentials;
        node.version = version;
        server = RedisServer.open(
                with(change.apply(config()), access),
                node,
                node.store::keyspace,
                node.store::roster,
                node.store.occupancy());
        Awaitility.await().until(() -> node.store.roster().version() == version);
    }

    static ServerConfig config() {
        return config(0);
    }

    private static ServerConfig config(int port) {
        return new ServerConfig(
                "127.0.0.1",
                port,
                100,
                1024,
                1000,
                1 << 19,
                1 << 20,
                1 << 14,
                1 << 24,
                TimeUnit.SECONDS.toNanos(10),
                0,
                TimeUnit.MILLISECONDS.toNanos(200),
                TimeUnit.SECONDS.toNanos(5),
                DEFAULTS.keepAliveNs(),
                DEFAULTS.farewellNs(),
                DEFAULTS.memory(),
                DEFAULTS.scripts(),
                DEFAULTS.access());
    }

    static MemoryConfig memory(long maxMemory, long maxMemoryClients) {
        return new MemoryConfig(maxMemory, maxMemoryClients, DEFAULTS.memory().maxSubscriptions());
    }

    private static ServerConfig with(ServerConfig c, AccessConfig access) {
        return new ServerConfig(
                c.address(),
                c.port(),
                c.maxConnections(),
                c.maxPipeline(),
                c.maxArguments(),
                c.maxValueLength(),
                c.maxRequestLength(),
                c.maxScan(),
                c.outputBufferBytes(),
                c.writeTimeoutNs(),
                c.idleTimeoutNs(),
                c.busyTimeoutNs(),
                c.closeTimeoutNs(),
                c.keepAliveNs(),
                c.farewellNs(),
                c.memory(),
                c.scripts(),
                access);
    }

    /** The server goes, with all its connections, and another comes at the same address. */
    public void restart() throws IOException {
        ServerConfig config = with(config(port()), ACCESS);
        server.close();
        server = RedisServer.open(config, node, node.store::keyspace, node.store::roster, node.store.occupancy());
    }

    public int port() {
        return server.address().getPort();
    }

    Socket connect() throws IOException {
        Socket socket = new Socket("127.0.0.1", port());
        socket.setSoTimeout(PATIENCE_MS);
        return socket;
    }

    /** Sends lines (each a request typed by a person) at once and ends the input; everything that comes back. */
    public String say(String... lines) throws IOException {
        try (Socket socket = connect()) {
            socket.getOutputStream().write((String.join("\r\n", lines) + "\r\n").getBytes(ISO_8859_1));
            socket.shutdownOutput();
            return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
        }
    }

    /** Exactly so many bytes, or what there is before the end. */
    static String read(InputStream in, int length) throws IOException {
        return new String(in.readNBytes(length), ISO_8859_1);
    }

    @Override
    public void close() throws InterruptedException {
        server.close();
        node.close();
    }
}
