package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.CommandFeed;
import io.balsa.api.Outcome;
import io.balsa.config.LoopConfig;
import io.balsa.internal.client.CallEvents;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.client.remote.ClientLoop;
import io.balsa.internal.client.remote.ClientSettings;
import io.balsa.testing.MemoryClientTransport;
import io.balsa.testing.MemoryNetwork;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Clients that do not take their replies hold a bounded amount of the node's heap together. */
@Timeout(120)
class ClientMemoryTest {
    private static final int LIMIT = 2 << 20;
    private static final int RESULT = 200_000;
    private static final int CLIENTS = 24;

    private final TurnedCluster cluster = new TurnedCluster(
            1,
            TestConfigs.raft(),
            TestConfigs.limitsBuilder()
                    .maxClients(CLIENTS)
                    .maxResultLength(RESULT)
                    .maxReplyBacklogBytes(1 << 20)
                    .maxClientBufferBytes(2 * LIMIT)
                    .build());
    private final TurnedCluster.Node node = cluster.leader();
    private final List<Remote> clients =
            IntStream.rangeClosed(1, CLIENTS).mapToObj(Remote::new).toList();
    private long mostHeld;

    private final class Remote {
        final MemoryClientTransport transport = cluster.network.client();
        final PendingCalls calls;
        final ClientLoop loop;

        Remote(int id) {
            long secondNs = 1_000_000_000;
            ClientSettings settings = new ClientSettings(
                    "test",
                    0,
                    List.of(MemoryNetwork.address(1)),
                    TestConfigs.limits(),
                    LoopConfig.builder().build(),
                    new ClientSettings.Times(secondNs, secondNs, 2 * secondNs));
            calls = new PendingCalls(settings.limits(), cluster.clock::nowNs, id, CallEvents.logged());
            loop = new ClientLoop(settings, transport, calls, cluster.clock::nowNs, id);
        }

        CompletableFuture<Outcome> query() {
            return calls.forms().call(CallForms.QUERY, new UnsafeBuffer(new byte[0]), 0, 0);
        }
    }

    @Test
    void resultsBeyondTheLimitAreRequestedAgain() {
        node.adder.queryPadding = RESULT - Long.BYTES;
        stallAllButTheLast();
        List<CompletableFuture<Outcome>> reads = clients.stream()
                .flatMap(client -> Stream.generate(client::query).limit(3))
                .toList();
        turns(20);
        assertThat(reads.getLast()).isDone();

        clients.forEach(client -> client.transport.limitTo(Integer.MAX_VALUE));
        turns(500);
        assertThat(reads)
                .allSatisfy(read -> assertThat(read.resultNow().asBytes()).hasSize(RESULT));
        assertThat(mostHeld).isBetween(LIMIT / 2L, (long) LIMIT);

        clients.forEach(client -> client.loop.finish(true));
        cluster.turns(5);
        assertThat(node.loop.parts.context.clientMemory().held()).isZero();
    }

    @Test
    void feedReadersBeyondTheLimitWaitForTheirPages() {
        for (int i = 0; i < 60; i++) {
            cluster.outcome(node.submit(new byte[4000]));
        }
        stallAllButTheLast();
        List<CommandFeed> feeds = clients.stream()
                .map(client -> client.calls.forms().feeds().tail(1))
                .toList();
        int commands = 0;
        for (int turn = 0; turn < 200; turn++) {
            if (turn == 40) {
                clients.forEach(client -> client.transport.limitTo(Integer.MAX_VALUE));
            }
            for (CommandFeed feed : feeds) {
                commands += feed.poll(_ -> {}, Duration.ZERO);
            }
            turns(1);
        }
        assertThat(commands).isEqualTo(60 * CLIENTS);
        assertThat(mostHeld).isBetween(LIMIT / 2L, (long) LIMIT);
    }

    private void stallAllButTheLast() {
        turns(10);
        clients.subList(0, CLIENTS - 1).forEach(client -> client.transport.limitTo(0));
    }

    private void turns(int count) {
        for (int i = 0; i < count; i++) {
            for (Remote client : clients) {
                client.loop.turn();
                client.calls.completions().drain();
            }
            cluster.turn();
            mostHeld = Math.max(mostHeld, node.loop.parts.context.clientMemory().held());
        }
    }
}
