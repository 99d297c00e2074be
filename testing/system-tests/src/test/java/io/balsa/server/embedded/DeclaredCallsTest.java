package io.balsa.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.RaftClient;
import io.balsa.RaftHost;
import io.balsa.RaftHostClient;
import io.balsa.RaftNode;
import io.balsa.api.Command;
import io.balsa.api.Command.Returns;
import io.balsa.api.CommandId;
import io.balsa.api.Freshness;
import io.balsa.api.Reason;
import io.balsa.api.ReplicatedStateMachine;
import io.balsa.cli.process.FreePorts;
import io.balsa.config.BalsaConfig;
import io.balsa.journal.ChronicleJournal;
import io.balsa.transport.aeron.AeronClientTransport;
import io.balsa.transport.aeron.AeronTransport;
import io.balsa.typed.Protocol;
import io.balsa.typed.TypedClient;
import io.balsa.typed.TypedHandler;
import io.balsa.typed.TypedOutcome;
import io.balsa.typed.TypedStateMachine;
import io.balsa.typed.UndecodableReplyException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Every form of the calls that declare their reply. */
@Timeout(120)
class DeclaredCallsTest {
    private static final Protocol<Add, Get, Reply> PROTOCOL = Protocol.binary(Add.class, Get.class, Reply.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    record Add(boolean isWrong) implements Returns<Total> {}

    record Get(boolean isWrong) implements Returns<Total> {}

    sealed interface Reply {}

    record Total(long value) implements Reply {}

    record Other() implements Reply {}

    private static final class Counter extends TypedStateMachine<Add, Get, Reply, Long> {
        Counter() {
            super(PROTOCOL, Long.class, 0L);
        }

        @Override
        protected Reply apply(Add add, Command entry) {
            state++;
            return query(new Get(add.isWrong()));
        }

        @Override
        protected Reply query(Get get) {
            return get.isWrong() ? new Other() : new Total(state);
        }
    }

    private final String address = "127.0.0.1:" + FreePorts.udp(1).getFirst();
    private final BalsaConfig config;
    private long total;

    DeclaredCallsTest(@TempDir Path folder) throws IOException {
        config = BalsaConfig.parse("""
            balsa.cluster { name = declared, members = [ { id = 1, address = "%s" } ] }
            balsa.node.id = 1
            balsa.journal.directory = "%s"
            balsa.snapshots.min-free-space = 0
            balsa.limits.submit-timeout = 60s
            """.formatted(address, folder), "test");
    }

    @Test
    void onANodeAndItsClient() {
        try (RaftNode node = RaftNode.builder(config)
                        .journal(ChronicleJournal::open)
                        .transport(AeronTransport::open)
                        .stateMachine(new Counter())
                        .start();
                RaftClient client = client().start()) {
            assertCalls(node);
            assertCalls(client);
        }
    }

    @Test
    void onAHostAndItsClient() {
        try (RaftHost host = RaftHost.builder(config)
                        .journal(ChronicleJournal::open)
                        .transport(AeronTransport::open)
                        .stateMachines(_ -> new Counter())
                        .start();
                RaftHostClient client = RaftHostClient.start(client())) {
            host.createGroup("a", "counter", List.of(1)).join();
            assertCalls(host.node("a").join());
            assertCalls(client.group("a").join());
        }
    }

    private RaftClient.Builder client() {
        return RaftClient.builder(List.of(address))
                .cluster("declared")
                .submitTimeout(TIMEOUT)
                .transport(AeronClientTransport::open);
    }

    private void assertCalls(ReplicatedStateMachine cluster) {
        var client = PROTOCOL.client(cluster);
        var stream = client.newStream();
        for (var calls : List.of(client, stream)) {
            for (var form : commandForms(calls, cluster)) {
                assertThat(form.apply(new Add(false)).result().value()).isEqualTo(++total);
                assertFailsAsApplied(() -> form.apply(new Add(true)));
                total++;
            }
            for (var form : queryForms(calls)) {
                assertThat(form.apply(new Get(false)).result().value()).isEqualTo(total);
                assertFailsAsApplied(() -> form.apply(new Get(true)));
            }
        }
        assertThat(client.queryAndWait(new Get(true), TIMEOUT).result()).isEqualTo(new Other());

        assertThatIllegalArgumentException().isThrownBy(() -> stream.executeAndWait(new Get(false), TIMEOUT));
        assertThat(stream.executeAndWait(new Add(false), TIMEOUT))
                .isEqualTo(new TypedOutcome.NotAppended<>(Reason.STREAM_BROKEN));
    }

    private static List<Function<Add, TypedOutcome<Total>>> commandForms(
            TypedClient<Add, Get, Reply> calls, ReplicatedStateMachine cluster) {
        return List.of(
                add -> calls.execute(add).join(),
                add -> calls.execute(add, TIMEOUT).join(),
                add -> calls.executeAndWait(add, TIMEOUT),
                add -> calls.execute(reserve(cluster), add, TIMEOUT).join(),
                add -> outcomeOf(handler -> calls.execute(add, 1, handler)),
                add -> outcomeOf(handler -> calls.execute(add, TIMEOUT, 1, handler)),
                add -> outcomeOf(handler -> calls.execute(reserve(cluster), add, TIMEOUT, 1, handler)),
                add -> calls.whatBecameOf(add, submitted(cluster, add), TIMEOUT).join(),
                add -> calls.whatBecameOf(
                                add,
                                new TypedOutcome.Unknown<>(
                                        submitted(cluster, add).unknown(Reason.DEADLINE)),
                                TIMEOUT)
                        .join());
    }

    private static List<Function<Get, TypedOutcome<Total>>> queryForms(TypedClient<Add, Get, Reply> calls) {
        return List.of(
                get -> calls.ask(get).join(),
                get -> calls.ask(get, TIMEOUT).join(),
                get -> calls.ask(get, Freshness.LATEST, TIMEOUT).join(),
                get -> calls.askAndWait(get, TIMEOUT),
                get -> calls.askAndWait(get, Freshness.LATEST, TIMEOUT),
                get -> outcomeOf(handler -> calls.ask(get, 1, handler)),
                get -> outcomeOf(handler -> calls.ask(get, TIMEOUT, 1, handler)),
                get -> outcomeOf(handler -> calls.ask(get, Freshness.LATEST, TIMEOUT, 1, handler)));
    }

    private static CommandId reserve(ReplicatedStateMachine cluster) {
        return cluster.reserveId(TIMEOUT).join();
    }

    private static CommandId submitted(ReplicatedStateMachine cluster, Add add) {
        CommandId id = reserve(cluster);
        cluster.submitAndWait(id, PROTOCOL.encodeCommand(add), TIMEOUT).asBytes();
        return id;
    }

    private static void assertFailsAsApplied(Supplier<?> call) {
        assertThatThrownBy(call::get)
                .satisfies(thrown -> assertThat(thrown instanceof CompletionException ? thrown.getCause() : thrown)
                        .isInstanceOf(UndecodableReplyException.class)
                        .hasMessageContainingAll("was applied at index", "returned Other", "Returns<Total>"));
    }

    private static TypedOutcome<Total> outcomeOf(Predicate<TypedHandler<Total>> call) {
        CompletableFuture<TypedOutcome<Total>> ended = new CompletableFuture<>();
        assertThat(call.test(new TypedHandler<>() {
                    @Override
                    public void onOutcome(long correlationId, TypedOutcome<Total> outcome) {
                        ended.complete(outcome);
                    }

                    @Override
                    public void onUndecodable(long correlationId, long index, IllegalArgumentException cause) {
                        ended.completeExceptionally(cause);
                    }
                }))
                .isTrue();
        return ended.join();
    }
}
