package io.balsa.server.node;

import io.balsa.RaftNode;
import io.balsa.api.ReplicatedStateMachine;
import io.balsa.cli.client.ClientTls;
import io.balsa.cli.client.RedisClient;
import io.balsa.config.BalsaConfig;
import io.balsa.internal.security.Credentials;
import io.balsa.internal.warmup.Participant;
import io.balsa.internal.warmup.WarmUpRun;
import io.balsa.internal.warmup.Workload;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The warm-up of {@code balsa node}: its throwaway members are whole servers, and the load reaches them over the Redis protocol. */
final class RedisWarmUp implements Participant.Factory {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String SETTINGS = """
        balsa.admin.enabled = false
        balsa.server { address = "127.0.0.1", port = 0, farewell = 0ms, idle-timeout = 0s }
        balsa.server { client-certificates = required, max-connections = 64 }
        """;

    private final Map<ReplicatedStateMachine, Server> servers = new ConcurrentHashMap<>();
    private final SampleCommands samples = new SampleCommands();

    private RedisWarmUp() {}

    static void run(BalsaConfig config) {
        RedisWarmUp warmUp = new RedisWarmUp();
        WarmUpRun.run(config, new Workload(List.of(), List.of(), warmUp::call), () -> warmUp);
    }

    private void call(ReplicatedStateMachine node) {
        Objects.requireNonNull(servers.get(node)).call();
    }

    @Override
    public Participant member(BalsaConfig config) throws IOException {
        ClientTls tls = new ClientTls(Credentials.load(config), config.cluster().name());
        Server server = new Server(RunningNode.start(config.with(SETTINGS)), tls);
        servers.put(server.node, server);
        return server;
    }

    @Override
    public @Nullable Participant client(BalsaConfig config) {
        return null;
    }

    private final class Server implements Participant {
        private final RunningNode running;
        private final RaftNode node;
        private final ClientTls tls;
        private @Nullable RedisClient connection;

        Server(RunningNode running, ClientTls tls) {
            this.running = running;
            this.node = running.node();
            this.tls = tls;
        }

        void call() {
            try {
                if (connection == null) {
                    connection = new RedisClient(running.address(), TIMEOUT, tls);
                }
                samples.sendPipeline(connection);
            } catch (IOException e) {
                // A server may close a connection during a failover. A server that has failed reports that itself.
                disconnect();
            }
        }

        private void disconnect() {
            if (connection != null) {
                connection.close();
                connection = null;
            }
        }

        @Override
        public CompletableFuture<RaftNode> calls() {
            return CompletableFuture.completedFuture(node);
        }

        @Override
        public void maintain() {
            node.takeSnapshot();
            node.metrics();
        }

        @Override
        public @Nullable Throwable failure() throws InterruptedException {
            return node.isStopped() ? node.awaitStop() : null;
        }

        @Override
        public void close() {
            servers.remove(node);
            disconnect();
            running.close();
        }
    }
}
