package io.balsa.admin;

import static io.balsa.admin.HttpPort.TEXT;

import io.balsa.RaftHost;
import io.balsa.RaftNode;
import io.balsa.admin.HttpPort.Answer;
import io.balsa.api.Identity;
import io.balsa.config.AdminConfig;
import io.balsa.config.BalsaConfig;
import io.balsa.config.SecurityConfig;
import io.balsa.internal.platform.Libraries;
import io.balsa.internal.security.Credentials;
import io.balsa.metrics.NodeMetrics;
import io.balsa.spi.Loggers;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The admin port of a node or host: {@code /metrics} for Prometheus, and the probes {@code /livez} and {@code /readyz}. Thread safe.
 *
 * <p>It is configured by {@code balsa.admin}, and uses the member's TLS settings. The probes are open to everyone, because their callers have
 * no certificate. It keeps answering after the node has stopped, until it is closed.
 */
public final class AdminServer implements AutoCloseable {
    private static final System.Logger LOG = Loggers.getLogger("io.balsa.admin");
    private static final int BACKLOG = 128;
    private static final Set<String> METHODS = Set.of("GET", "HEAD");
    private static final String PROMETHEUS = "text/plain; version=0.0.4; charset=utf-8";

    private final HttpPort port;
    private final PageGuard guard;
    private final AdminAccess access;
    private final MetricsPage metrics;
    private final Health health;
    /** A gauge of the application can block every scrape, so scrapes get only half of the connections. */
    private final Semaphore scrapes;

    private AdminServer(
            ServerSocket listener, AdminConfig config, AdminAccess access, MetricsPage metrics, Health health) {
        this.port = new HttpPort(listener, config, access, this::answer);
        this.access = access;
        this.guard = new PageGuard(config.names());
        this.metrics = metrics;
        this.health = health;
        this.scrapes = new Semaphore(Math.max(1, config.maxConnections() / 2));
    }

    /**
     * Starts to listen, unless {@code balsa.admin.enabled} is false.
     *
     * @param meters the application's own, which {@code /metrics} shows too. They are bound at the first scrape
     * @throws IOException if the address or port cannot be bound; the message says what to do
     * @throws IllegalArgumentException if the node is a group's replica on a host, or the address is not a loopback one and there is
     *     neither TLS nor {@code balsa.security.mode = off}
     */
    public static AdminServer open(RaftNode node, MeterBinder... meters) throws IOException {
        return open(node, node::metrics, List.of(meters), Health.of(node));
    }

    /** As {@link #open(RaftNode, MeterBinder...)}, for a host and all its groups. */
    public static AdminServer open(RaftHost host, MeterBinder... meters) throws IOException {
        return open(host.catalogueNode(), host::metrics, List.of(meters), Health.of(host));
    }

    private static AdminServer open(
            RaftNode member, Supplier<NodeMetrics> engine, List<MeterBinder> meters, Health health) throws IOException {
        BalsaConfig config = member.config();
        if (config == null) {
            throw new IllegalArgumentException("the groups of a host share one admin port: pass the RaftHost");
        }
        AdminConfig own = config.section(AdminConfig.class);
        AdminAccess access = new AdminAccess(
                Credentials.open(config), id -> member.status().membership().find(id) != null);
        try {
            MetricsPage metrics = new MetricsPage(engine, registry -> meters.forEach(each -> each.bindTo(registry)));
            ServerSocket listener = own.enabled() ? listen(config) : new ServerSocket();
            AdminServer opened = new AdminServer(listener, own, access, metrics, health);
            if (own.enabled()) {
                opened.start();
            }
            return opened;
        } catch (IOException | RuntimeException e) {
            access.close();
            throw e;
        }
    }

    static ServerSocket listen(BalsaConfig all) throws IOException {
        AdminConfig config = all.section(AdminConfig.class);
        Libraries.requireModule("jdk.httpserver");
        InetSocketAddress address = new InetSocketAddress(config.address(), config.port());
        if (address.isUnresolved()) {
            throw new UnknownHostException(
                    "the address " + address.getHostString() + " cannot be resolved; change balsa.admin.address");
        }
        config.checkListener(address, all.section(SecurityConfig.class));
        ServerSocket listener = new ServerSocket();
        try {
            listener.setReuseAddress(true);
            listener.bind(address, BACKLOG);
            return listener;
        } catch (IOException e) {
            listener.close();
            throw new IOException(
                    "cannot listen on " + address.getHostString() + ":" + address.getPort() + " (" + e.getMessage()
                            + "); change balsa.admin.address or balsa.admin.port",
                    e);
        }
    }

    /** Where it listens; null if {@code balsa.admin.enabled} is false. */
    public @Nullable InetSocketAddress address() {
        return port.address();
    }

    private void start() {
        port.start();
        InetSocketAddress address = port.address();
        LOG.log(
                System.Logger.Level.INFO,
                "metrics on " + access.scheme() + "://" + address.getHostString() + ":" + address.getPort()
                        + "/metrics");
    }

    private Answer answer(HttpPort.Request request) {
        String objection = guard.objection(request.headers());
        if (objection != null) {
            return new Answer(403, TEXT, objection + "\n");
        }
        if (!METHODS.contains(request.method())) {
            return new Answer(405, TEXT, "this port is read-only\n");
        }
        return switch (request.path()) {
            case "/metrics" -> metricsFor(request.caller());
            case "/livez" -> ofHealth(health.whyNotLive());
            case "/readyz" -> ofHealth(health.whyNotReady());
            default -> new Answer(404, TEXT, "there are /metrics, /livez and /readyz\n");
        };
    }

    private Answer metricsFor(AdminAccess.Caller caller) {
        String objection = access.objection(caller, Identity.Role.READ);
        if (objection != null) {
            return new Answer(403, TEXT, objection + "\n");
        }
        if (!scrapes.tryAcquire()) {
            return new Answer(
                    503,
                    TEXT,
                    "earlier scrapes hold half of balsa.admin.max-connections; a thread dump shows whether a gauge"
                            + " blocks\n");
        }
        try {
            return new Answer(200, PROMETHEUS, metrics.text());
        } finally {
            scrapes.release();
        }
    }

    private static Answer ofHealth(@Nullable String trouble) {
        return trouble == null ? new Answer(200, TEXT, "ok\n") : new Answer(503, TEXT, trouble + "\n");
    }

    /** Closes the port and its connections, but not the node. Idempotent. */
    @Override
    public void close() {
        port.close();
        metrics.close();
        access.close();
    }
}
