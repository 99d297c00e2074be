package io.balsa.server.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lettuce.core.RedisFuture;
import io.lettuce.core.RedisURI;
import io.lettuce.core.Subscription;
import io.lettuce.core.TimeoutOptions;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.api.async.RedisAdvancedClusterAsyncCommands;
import io.lettuce.core.event.Event;
import io.lettuce.core.event.cluster.AdaptiveRefreshTriggeredEvent;
import io.lettuce.core.event.connection.ReconnectFailedEvent;
import io.lettuce.core.protocol.ProtocolVersion;
import io.lettuce.core.resource.ClientResources;
import io.lettuce.core.resource.Delay;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * How the cluster client of Lettuce fails a command when a node stops, and the settings that prevent it. The manual describes each case.
 * Scripted nodes force the order of events, which a real cluster produces only now and then.
 */
@Timeout(30)
@SuppressWarnings("NullAway.Init") // Every test begins with connect.
@Tag("thorough")
class LettuceFailoverTest {
    private static final String TOPOLOGY = "CLUSTER NODES";
    private static final Duration DEFAULT_TIMEOUT = RedisURI.DEFAULT_TIMEOUT_DURATION;

    private final ScriptedNode old = new ScriptedNode();
    private final ScriptedNode next = new ScriptedNode();
    private final Semaphore refreshesOfNext = new Semaphore(0);
    private final CompletableFuture<String> heldReply = new CompletableFuture<>();
    private final ClientResources resources = ClientResources.builder()
            .reconnectDelay(Delay.constant(Duration.ofMillis(10)))
            .build();

    private RedisClusterClient client;

    LettuceFailoverTest() throws IOException {
        old.on(TOPOLOGY, () -> old.topology(old, next));
        next.on(TOPOLOGY, () -> next.topology(old, next));
        next.on("INCR", () -> ":1");
    }

    @AfterEach
    void close() throws Exception {
        heldReply.complete(":0");
        try (old;
                next) {
            client.shutdownAsync(0, 10, TimeUnit.SECONDS).get(20, TimeUnit.SECONDS);
        } finally {
            resources.shutdown(0, 10, TimeUnit.SECONDS).await(20, TimeUnit.SECONDS);
        }
    }

    /** The refresh waits for the stopped node as long as the URI's timeout, a minute by default, and no other refresh starts meanwhile. */
    @Test
    void aNodeThatStopsDuringATopologyRefreshBlocksCommandsUntilTheUriTimeout() throws Exception {
        RedisFuture<Long> command = sendAfterAStopDuringARefresh(connect(DEFAULT_TIMEOUT, true));
        refreshesOfNext.acquire();
        awaitEvents(AdaptiveRefreshTriggeredEvent.class, 5);
        assertThat(refreshesOfNext.availablePermits()).as("further refreshes").isZero();
        assertThat(command.cancel(false)).as("was still waiting").isTrue();
        assertThat(DEFAULT_TIMEOUT).hasMinutes(1);
    }

    @Test
    void aShortUriTimeoutEndsThatRefreshAndTheCommandSucceeds() throws Exception {
        assertThat(sendAfterAStopDuringARefresh(connect(Duration.ofSeconds(2), true))
                        .get())
                .isEqualTo(1);
    }

    @Test
    void aCommandInFlightFailsWhenItsNodeLeavesTheTopology() throws Exception {
        RedisFuture<Long> command = sendAndDropTheNode(connect(DEFAULT_TIMEOUT, true));
        assertThatThrownBy(command::get).hasRootCauseMessage("Connection closed");
    }

    @Test
    void thatCommandGetsItsReplyIfStaleConnectionsStayOpen() throws Exception {
        RedisAdvancedClusterAsyncCommands<String, String> commands = connect(DEFAULT_TIMEOUT, false);
        RedisFuture<Long> command = sendAndDropTheNode(commands);
        assertThat(commands.incr("k").get()).as("from the next master").isEqualTo(1);
        heldReply.complete(":7");
        assertThat(command.get()).isEqualTo(7);
    }

    /** The price of that setting: only closing a stale connection moves its queued commands to another node. */
    @Test
    void withStaleConnectionsOpenACommandForADeadNodeStaysQueued() throws Exception {
        RedisAdvancedClusterAsyncCommands<String, String> commands = connect(DEFAULT_TIMEOUT, false);
        old.on("INCR", () -> ":7");
        assertThat(commands.incr("k").get()).isEqualTo(7);
        old.close();
        RedisFuture<Long> queued = commands.incr("k");
        next.on(TOPOLOGY, () -> next.topology(next));
        while (client.getPartitions().size() > 1) {
            awaitEvents(ReconnectFailedEvent.class, 1);
        }
        client.refreshPartitions();
        assertThat(commands.incr("k").get()).as("from the next master").isEqualTo(1);
        assertThat(queued.cancel(false)).as("was still waiting").isTrue();
    }

    /** The old master redirects one command, and stops just when the refresh that this triggers asks it for the topology. */
    private RedisFuture<Long> sendAfterAStopDuringARefresh(RedisAdvancedClusterAsyncCommands<String, String> commands)
            throws Exception {
        CompletableFuture<Boolean> stopped = new CompletableFuture<>();
        old.on("INCR", () -> "-MOVED 0 127.0.0.1:" + next.port());
        old.on(TOPOLOGY, () -> {
            old.close();
            stopped.complete(true);
            return "+never sent";
        });
        next.on(TOPOLOGY, () -> {
            refreshesOfNext.release();
            return next.topology(next);
        });
        assertThat(commands.incr("k").get()).isEqualTo(1);
        stopped.get();
        return commands.incr("k");
    }

    /** The old master has read the command and not yet replied when the client learns of a topology without it. */
    private RedisFuture<Long> sendAndDropTheNode(RedisAdvancedClusterAsyncCommands<String, String> commands)
            throws Exception {
        CompletableFuture<Boolean> received = new CompletableFuture<>();
        old.on("INCR", () -> {
            received.complete(true);
            return heldReply.join();
        });
        RedisFuture<Long> command = commands.incr("k");
        received.get();
        old.on(TOPOLOGY, () -> "-ERR leaving");
        next.on(TOPOLOGY, () -> next.topology(next));
        client.refreshPartitions();
        return command;
    }

    /** A URI's timeout bounds a refresh only if the seeds are its sources: discovered nodes always have the default. */
    private RedisAdvancedClusterAsyncCommands<String, String> connect(Duration uriTimeout, boolean closeStale) {
        client = RedisClusterClient.create(
                resources,
                Stream.of(old, next)
                        .map(node -> RedisURI.Builder.redis("127.0.0.1", node.port())
                                .withTimeout(uriTimeout)
                                .build())
                        .toList());
        client.setOptions(ClusterClientOptions.builder()
                .protocolVersion(ProtocolVersion.RESP2)
                .timeoutOptions(TimeoutOptions.enabled(DEFAULT_TIMEOUT))
                .topologyRefreshOptions(ClusterTopologyRefreshOptions.builder()
                        .adaptiveRefreshTriggersTimeout(Duration.ofMillis(10))
                        .dynamicRefreshSources(uriTimeout.equals(DEFAULT_TIMEOUT))
                        .closeStaleConnections(closeStale)
                        .build())
                .build());
        return client.connect().async();
    }

    private void awaitEvents(Class<? extends Event> type, int count) throws InterruptedException {
        CountDownLatch events = new CountDownLatch(count);
        try (Subscription subscription = resources.eventBus().subscribe(type, event -> events.countDown())) {
            events.await();
        }
    }
}
