package io.balsa.server.host;

import io.balsa.RaftHost;
import io.balsa.WarmUp;
import io.balsa.admin.AdminServer;
import io.balsa.api.StateMachine;
import io.balsa.config.BalsaConfig;
import io.balsa.journal.ChronicleJournal;
import io.balsa.transport.aeron.AeronTransport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A host of key-value groups, with its admin port. Any thread. */
public final class RunningHost implements AutoCloseable {
    /** Close timeouts that closing a host may take, and one more for the rest. */
    private static final int CLOSE_STEPS = 5;

    private final RaftHost host;
    private final AdminServer admin;
    private final Duration closeLimit;

    private RunningHost(RaftHost host, AdminServer admin, Duration closeLimit) {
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
        RaftHost host = RaftHost.builder(config)
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachines(RunningHost::stateMachineOf)
                .warmUp(warmUp())
                .start();
        try {
            return new RunningHost(
                    host,
                    AdminServer.open(host),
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

    public RaftHost host() {
        return host;
    }

    /** Null when there is no admin port. */
    public @Nullable InetSocketAddress adminAddress() {
        return admin.address();
    }

    /** The longest that {@link #close} should take. */
    public Duration closeLimit() {
        return closeLimit;
    }

    /** Hands all leaderships over and stops, within a bounded time. Idempotent. */
    @Override
    public void close() {
        host.close();
        admin.close();
    }
}
