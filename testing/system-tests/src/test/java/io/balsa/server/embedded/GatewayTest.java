package io.balsa.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftClient;
import io.balsa.RaftHost;
import io.balsa.RaftHostClient;
import io.balsa.RaftNode;
import io.balsa.Replay;
import io.balsa.api.Command;
import io.balsa.api.CommandFeed;
import io.balsa.api.CommandId;
import io.balsa.api.Freshness;
import io.balsa.api.Identity.Role;
import io.balsa.api.MessageListener;
import io.balsa.api.Reason;
import io.balsa.api.ReplicatedStateMachine;
import io.balsa.cli.process.FreePorts;
import io.balsa.config.BalsaConfig;
import io.balsa.internal.security.TestCertificates;
import io.balsa.journal.ChronicleJournal;
import io.balsa.transport.aeron.AeronClientTransport;
import io.balsa.transport.aeron.AeronConfig;
import io.balsa.transport.aeron.AeronTransport;
import io.balsa.typed.Protocol;
import io.balsa.typed.TypedHandler;
import io.balsa.typed.TypedOutcome;
import io.balsa.typed.TypedReplayListener;
import io.balsa.typed.TypedStateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A typed gateway that pipelines bids, each of which causes a message. */
@Timeout(120)
class GatewayTest {
    private static final Protocol<Long, String, String> PROTOCOL =
            Protocol.binary(Long.class, String.class, String.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int BIDS = 501;

    private final String address = "127.0.0.1:" + FreePorts.udp(1).getFirst();
    private final List<String> events = new CopyOnWriteArrayList<>();
    private final List<Long> indexes = new CopyOnWriteArrayList<>();
    private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
    private final MessageListener listener = PROTOCOL.numberedMessages(
            (number, index, text) -> record(index, number + ": " + text), () -> record(0, "missed"));
    private final String settings;
    private BalsaConfig config;
    private String clientSecurity = "";

    private static final class Auction extends TypedStateMachine<Long, String, String, Long> {
        Auction() {
            super(PROTOCOL, Long.class, 0L);
        }

        @Override
        protected boolean accepts(Long bid) {
            return bid > 0;
        }

        @Override
        protected String apply(Long bid, Command entry) {
            state = bid;
            send(entry.session(), "price " + bid);
            return "accepted " + bid;
        }

        @Override
        protected String query(String query) {
            return "at " + state;
        }
    }

    GatewayTest(@TempDir Path folder) throws IOException {
        settings = """
            balsa.cluster { name = gateway, members = [ { id = 1, address = "%s" } ] }
            balsa.node.id = 1
            balsa.journal.directory = "%s"
            balsa.snapshots.min-free-space = 0
            balsa.limits.submit-timeout = 60s
            """.formatted(address, folder);
        config = BalsaConfig.parse(settings, "test");
    }

    @Test
    void aPolledClientGetsEverythingInsidePollInLogOrder() {
        try (var _ = node().start();
                RaftClient client = client().polled().messages(listener).start()) {
            assertLogOrder(client, () -> client.poll(Duration.ofMillis(1)));
            assertThat(threads).containsExactly(Thread.currentThread());
        }
    }

    @Test
    void aNodeAndAClientDeliverOnTheirLoops() {
        try (RaftNode node = node().orderedDelivery().messages(listener).start();
                RaftClient client = client().messages(listener).start()) {
            assertLogOrder(node, Thread::yield);
            assertLogOrder(client, Thread::yield);
        }
    }

    @Test
    void aHostAndItsClientDeliverOnTheirLoops() {
        try (RaftHost host = RaftHost.builder(config)
                        .journal(ChronicleJournal::open)
                        .transport(AeronTransport::open)
                        .stateMachines(_ -> new Auction())
                        .messages(_ -> listener)
                        .orderedDelivery()
                        .start();
                RaftHostClient client = RaftHostClient.start(client())) {
            host.createGroup("art", "auction", List.of(1)).join();
            assertLogOrder(host.node("art").join(), Thread::yield);
            assertLogOrder(
                    client.group("art", group -> group.messages(listener)).join(), Thread::yield);
        }
    }

    @Test
    @Tag("thorough")
    void aNodeKeepsTheOrderWithTls(@TempDir Path keys) throws IOException {
        requireTls(keys);
        aNodeAndAClientDeliverOnTheirLoops();
        aPolledClientGetsEverythingInsidePollInLogOrder();
    }

    @Test
    @Tag("thorough")
    void aHostKeepsTheOrderWithTls(@TempDir Path keys) throws IOException {
        requireTls(keys);
        aHostAndItsClientDeliverOnTheirLoops();
    }

    private void requireTls(Path keys) throws IOException {
        TestCertificates authority = new TestCertificates(keys, "gateway");
        config = BalsaConfig.parse(settings + authority.member(1).hocon("require"), "test");
        clientSecurity = authority.client("gateway", Role.WRITE).hocon("require");
    }

    @Test
    void aHandlerGetsEveryKindOfOutcome() {
        try (RaftNode node = node().start()) {
            var typed = PROTOCOL.client(node);
            CommandId id = node.reserveId(TIMEOUT).join();
            assertThat(outcomeOf(handler -> typed.submit(id, 7L, TIMEOUT, 1, handler))
                            .result())
                    .isEqualTo("accepted 7");
            assertThat(outcomeOf(handler -> typed.query("", 1, handler)).result())
                    .isEqualTo("at 7");
            assertThat(outcomeOf(handler -> typed.query("", Freshness.since(1), TIMEOUT, 1, handler))
                            .result())
                    .isEqualTo("at 7");
            var stream = typed.newStream();
            assertThat(outcomeOf(handler -> stream.submit(-1L, 1, handler))).isInstanceOf(TypedOutcome.Rejected.class);
            assertThat(outcomeOf(handler -> stream.query("", TIMEOUT, 1, handler)))
                    .isEqualTo(new TypedOutcome.NotAppended<>(Reason.STREAM_BROKEN));

            CompletableFuture<TypedOutcome<Long>> undecodable = new CompletableFuture<>();
            Protocol.binary(Long.class, String.class, Long.class)
                    .client(node)
                    .submit(8L, 1, (_, outcome) -> undecodable.complete(outcome));
            assertThat(undecodable.join()).isInstanceOf(TypedOutcome.Unknown.class);
        }
    }

    @Test
    void aReplayShowsDecodedValues() throws IOException {
        var decoding = new TypedReplayListener<>(PROTOCOL) {
            @Override
            protected void onCommand(Long bid, Command entry) {
                events.add("bid " + bid);
            }

            @Override
            protected void onUndecodable(RuntimeException cause, Command entry) {
                events.add("undecodable");
            }

            @Override
            protected void onOutcome(TypedOutcome<String> outcome, Command entry) {
                events.add(outcome instanceof TypedOutcome.Rejected ? "rejected" : outcome.result());
            }

            @Override
            protected void onMessage(long session, String message, long index) {
                events.add(message);
            }
        };
        try (RaftNode node = node().start();
                CommandFeed feed = node.tail(1)) {
            PROTOCOL.client(node).submitAndWait(7L, TIMEOUT);
            node.submitAndWait(new byte[] {'x'}, TIMEOUT);
            Replay.of(feed).listener(decoding).run(new Auction());
        }
        assertThat(events).containsExactly("bid 7", "price 7", "accepted 7", "undecodable", "rejected");
    }

    private static TypedOutcome<String> outcomeOf(Predicate<TypedHandler<String>> call) {
        CompletableFuture<TypedOutcome<String>> ended = new CompletableFuture<>();
        assertThat(call.test((_, outcome) -> ended.complete(outcome))).isTrue();
        return ended.join();
    }

    private void assertLogOrder(ReplicatedStateMachine cluster, Runnable idle) {
        events.clear();
        indexes.clear();
        threads.clear();
        List<String> expected = new ArrayList<>();
        var typed = PROTOCOL.client(cluster);
        for (long bid = 1; bid <= BIDS; bid++) {
            typed.submit(
                    bid,
                    TIMEOUT,
                    bid,
                    (id, outcome) ->
                            record(((TypedOutcome.Applied<String>) outcome).index(), id + ": " + outcome.result()));
            expected.addAll(List.of(bid + ": price " + bid, bid + ": accepted " + bid));
        }
        while (events.size() < expected.size() && !Thread.currentThread().isInterrupted()) {
            idle.run();
        }
        assertThat(events).isEqualTo(expected);
        assertThat(indexes).isSorted();
        assertThat(threads).hasSize(1);
    }

    private void record(long index, String event) {
        threads.add(Thread.currentThread());
        indexes.add(index);
        events.add(event);
    }

    private RaftNode.Builder node() {
        return RaftNode.builder(config)
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachine(new Auction());
    }

    private RaftClient.Builder client() {
        return RaftClient.builder(List.of(address))
                .cluster("gateway")
                .transport(() -> AeronClientTransport.open(AeronConfig.of(clientSecurity)))
                .sessionTimeout(TIMEOUT)
                .orderedDelivery();
    }
}
