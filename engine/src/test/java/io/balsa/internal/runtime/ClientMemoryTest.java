package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.CommandFeed;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.codec.FeedRequestEncoder;
import io.balsa.config.LoopConfig;
import io.balsa.config.SessionConfig;
import io.balsa.internal.client.CallEvents;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.client.feed.FeedFetch;
import io.balsa.internal.client.remote.ClientLoop;
import io.balsa.internal.client.remote.ClientSettings;
import io.balsa.internal.peer.Links.Link;
import io.balsa.internal.request.Requesters;
import io.balsa.internal.wire.Envelope;
import io.balsa.testing.MemoryClientTransport;
import io.balsa.testing.MemoryNetwork;
import java.time.Duration;
import java.util.ArrayList;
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
                    .maxPendingCalls(1 << 20)
                    .maxResultLength(RESULT)
                    .maxReplyBacklogBytes(1 << 20)
                    .maxClientBufferBytes(2 * LIMIT)
                    .build());
    private TurnedCluster.Node node = cluster.leader();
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

        CompletableFuture<Outcome> add() {
            return calls.forms().call(CallForms.SUBMIT, new UnsafeBuffer(Adder.add(1)), 0, Long.BYTES);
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

    @Test
    void sessionsThatRetainMuchWaitWhileTheOthersAreServed() {
        limitRetainedResults(20_000);
        List<CompletableFuture<Outcome>> calls = new ArrayList<>();
        clients.forEach(client -> calls.add(client.add()));
        stallAllButTheLast();
        for (int round = 0; round < 20; round++) {
            clients.subList(CLIENTS - 9, CLIENTS).forEach(client -> calls.add(client.add()));
            turns(3);
        }
        assertThat(calls.getLast().resultNow().isApplied()).isTrue();
        assertThat(node.loop.parts.service.retainedBytes()).isBetween(LIMIT / 2L, (long) LIMIT);

        clients.forEach(client -> client.transport.limitTo(Integer.MAX_VALUE));
        turns(1000);
        assertThat(calls)
                .allSatisfy(call -> assertThat(call.resultNow().asLong()).isPositive());
        assertThat(node.adder.sum()).isEqualTo(calls.size());
    }

    @Test
    void resultsThatIdleClientsLeaveBehindKeepNobodyOut() {
        limitRetainedResults(RESULT - Long.BYTES);
        for (Remote client : clients) {
            assertThat(outcome(client.add()).asBytes()).hasSize(RESULT);
            assertThat(node.loop.parts.service.retainedBytes()).isLessThanOrEqualTo(LIMIT);
        }
    }

    @Test
    void aStalledClientLearnsOfEachCommandThatItWasApplied() {
        limitRetainedResults(0);
        Remote client = clients.getFirst();
        List<CompletableFuture<Outcome>> warm =
                Stream.generate(client::add).limit(500).toList();
        outcome(warm.getLast());
        node.adder.resultPadding = RESULT - Long.BYTES;
        stallAllButTheLast();
        List<CompletableFuture<Outcome>> calls =
                Stream.generate(client::add).limit(60).toList();
        turns(20);
        assertThat(node.loop.parts.service.retainedBytes()).isLessThanOrEqualTo(LIMIT);

        client.transport.limitTo(Integer.MAX_VALUE);
        turns(500);
        assertThat(calls)
                .map(call -> (Outcome.Applied) call.resultNow())
                .allMatch(applied -> applied.resultLength() == RESULT)
                .anyMatch(Outcome.Applied::isResultTooLong);
        assertThat(node.adder.sum()).isEqualTo(560);
    }

    @Test
    void theIdsOfDroppedRepliesCountAgainstTheLimit() {
        stallAllButTheLast();
        for (int id = 0; id < 400_000; id++) {
            node.loop.parts.answers.notAppended(Requesters.client(1, id), Reason.BUSY);
        }
        assertThat(node.loop.parts.context.clientMemory().held()).isBetween(LIMIT * 3L / 4, (long) LIMIT);

        clients.getFirst().transport.limitTo(Integer.MAX_VALUE);
        turns(20);
        assertThat(node.loop.parts.context.clientMemory().held()).isLessThan(LIMIT / 2L);
    }

    @Test
    void pagesThatAMemberRelaysCountAgainstTheLimit() {
        TurnedCluster three = new TurnedCluster(3, TestConfigs.raft(), node.loop.parts.context.limits());
        TurnedCluster.Node leader = three.leader();
        TurnedCluster.Node relay = three.follower();
        for (int i = 0; i < 60; i++) {
            three.outcome(leader.submit(new byte[4000]));
        }
        three.network.link(leader.id, relay.id).limitTo(0);
        Link link = relay.loop.parts.context.links().to(leader.id);
        UnsafeBuffer frame = new UnsafeBuffer(
                new byte[Envelope.LENGTH + FeedRequestEncoder.BLOCK_LENGTH + FeedRequestEncoder.topicsHeaderLength()]);
        link.envelope(frame, FeedRequestEncoder.TEMPLATE_ID, FeedRequestEncoder.BLOCK_LENGTH);
        FeedFetch fetch = new FeedFetch(() -> {});
        fetch.from = 1;
        for (fetch.reader = 1; fetch.reader <= CLIENTS; fetch.reader++) {
            fetch.writeRequest(new FeedRequestEncoder().wrap(frame, Envelope.LENGTH));
            assertThat(link.send(frame, 0, frame.capacity())).isTrue();
            three.turn();
        }
        assertThat(leader.loop.parts.context.clientMemory().held()).isBetween(LIMIT / 2L, (long) LIMIT);
    }

    private Outcome outcome(CompletableFuture<Outcome> call) {
        turns(30);
        return call.resultNow();
    }

    private void limitRetainedResults(int resultPadding) {
        SessionConfig usual = SessionConfig.DEFAULT;
        cluster.sessionConfig = new SessionConfig(
                usual.timeoutNs(),
                usual.maxOpen(),
                usual.maxCommands(),
                usual.maxResultBytes(),
                usual.messages(),
                LIMIT);
        cluster.kill(node);
        cluster.start(1);
        node = cluster.leader();
        node.adder.resultPadding = resultPadding;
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
