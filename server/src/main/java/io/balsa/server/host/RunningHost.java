package io.balsa.server.host;

import io.balsa.RaftHost;
import io.balsa.WarmUp;
import io.balsa.api.StateMachine;
import io.balsa.config.BalsaConfig;
import io.balsa.journal.ChronicleJournal;
import io.balsa.server.admin.AdminConfig;
import io.balsa.server.admin.AdminServer;
import io.balsa.server.admin.Home;
import io.balsa.server.admin.NodeNews;
import io.balsa.transport.aeron.AeronTransport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A host of key-value groups, with its admin port. Any thread. */
public final class RunningHost implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger("io.balsa.server");
    /** Close timeouts that closing a host may take, and one more for the rest. */
    private static final int CLOSE_STEPS = 5;

    private final RaftHost host;
    private final @Nullable AdminServer admin;
    private final Duration closeLimit;

    private RunningHost(RaftHost host, @Nullable AdminServer admin, Duration closeLimit) {
        this.host = host;
        this.admin = admin;
        this.closeLimit = closeLimit;
    }

    /**
     * Starts the host and its admin port. Does not wait for the other hosts.
     *
     * @throws IOException when the admin port cannot be opened
     * @throws RuntimeException as {@link RaftHost.Builder#start} does
     */
    public static RunningHost start(BalsaConfig config) throws IOException {
        NodeNews news = new NodeNews(config.cluster().nodeId());
        RaftHost host = RaftHost.builder(config)
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachines(RunningHost::stateMachineOf)
                .warmUp(warmUp())
                .listener(news)
                .start();
        try {
            return new RunningHost(
                    host,
                    openAdmin(config, host, news),
                    Duration.ofNanos(CLOSE_STEPS * config.limits().closeTimeoutNs()));
        } catch (IOException | RuntimeException e) {
            host.close();
            throw e;
        }
    }

    private static WarmUp warmUp() {
        byte[] value = new byte[16];
        List<byte[]> commands = List.of(
                KvRequests.put("a", value), KvRequests.compareAndSet("a", value, null), KvRequests.put("b", value));
        return WarmUp.of(KvStateMachine::new, commands).withQueries(List.of(KvRequests.get("a"), KvRequests.get("b")));
    }

    private static StateMachine stateMachineOf(RaftHost.Group group) {
        if (!group.type().equals(KvStateMachine.TYPE)) {
            throw new IllegalArgumentException("balsa host runs only groups of the type " + KvStateMachine.TYPE
                    + ", and " + group.name() + " has the type " + group.type() + "; delete that group");
        }
        return new KvStateMachine();
    }

    private static @Nullable AdminServer openAdmin(BalsaConfig config, RaftHost host, NodeNews news)
            throws IOException {
        AdminConfig adminConfig = config.section(AdminConfig.class);
        if (!adminConfig.enabled()) {
            return null;
        }
        AdminServer admin = AdminServer.open(config, host, news, new Home(config));
        LOG.log(System.Logger.Level.INFO, "metrics on {0}", admin.metricsUrl());
        return admin;
    }

    public RaftHost host() {
        return host;
    }

    /** Null when there is no admin port. */
    public @Nullable InetSocketAddress adminAddress() {
        return admin == null ? null : admin.address();
    }

    /** The longest that {@link #close} should take. */
    public Duration closeLimit() {
        return closeLimit;
    }

    /** Hands all leaderships over and stops, within a bounded time. Idempotent. */
    @Override
    public void close() {
        host.close();
        if (admin != null) {
            admin.close();
        }
    }
}
