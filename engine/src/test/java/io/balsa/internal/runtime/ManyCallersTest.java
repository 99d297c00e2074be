package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Outcome;
import io.balsa.config.LimitsConfig;
import io.balsa.config.LoopConfig;
import io.balsa.internal.client.CallEvents;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.client.remote.ClientLoop;
import io.balsa.internal.client.remote.ClientSettings;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.testing.MemoryNetwork;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rule 89. Many clients overload a leader with single calls, of which a turn applies as many as one poll of the links delivers. */
@Timeout(60)
class ManyCallersTest {
    private static final long MS = 1_000_000;
    private static final long COST_NS = MS / 2;
    private static final int CLIENTS = 12;
    private static final LimitsConfig LIMITS =
            TestConfigs.limitsBuilder().framesPerTurn(8).maxClients(CLIENTS + 1).build();

    /** Only the leader is slow, because all nodes share a clock. It must not hand over for that. */
    private final TurnedCluster cluster = new TurnedCluster(
            3, TestConfigs.raft().toBuilder().maxApplyLagNs(60_000 * MS).build(), LIMITS);

    private final Node leader = cluster.leader();
    private final List<Client> clients =
            IntStream.rangeClosed(0, CLIENTS).mapToObj(Client::new).toList();

    @ParameterizedTest
    @ValueSource(ints = {CallForms.SUBMIT, CallForms.QUERY})
    void theQueueDoesNotStandInTheLinks(int kind) {
        clients.forEach(client -> await(client.call(CallForms.SUBMIT)));
        leader.adder.labour = () -> cluster.clock.advanceNs(COST_NS);
        long beganNs = cluster.clock.nowNs();
        List<Long> waitsMs = new ArrayList<>();

        for (int sent = 0; cluster.clock.nowNs() - beganNs < 2_000 * MS; ) {
            long calledNs = cluster.clock.nowNs();
            CompletableFuture<Outcome> ofBystander = clients.getLast().call(kind);
            while (!ofBystander.isDone()) {
                for (; sent < 2 * (cluster.clock.nowNs() - beganNs) / COST_NS; sent++) {
                    var _ = clients.get(sent % CLIENTS).call(kind);
                }
                turn();
            }
            assertThat(ofBystander.join()).isInstanceOf(Outcome.Applied.class);
            waitsMs.add((cluster.clock.nowNs() - calledNs) / MS);
        }

        assertThat(leader.loop.parts.load.refusals()).isPositive();
        assertThat(waitsMs).allMatch(ms -> ms < 150);
    }

    private void await(CompletableFuture<Outcome> call) {
        while (!call.isDone()) {
            turn();
        }
    }

    private void turn() {
        cluster.turn();
        clients.forEach(Client::turn);
    }

    private final class Client {
        private final PendingCalls calls;
        private final ClientLoop loop;

        Client(int number) {
            ClientSettings settings = new ClientSettings(
                    "test",
                    0,
                    List.of(MemoryNetwork.address(leader.id)),
                    LIMITS,
                    LoopConfig.builder().build(),
                    new ClientSettings.Times(1_000 * MS, 500 * MS, 2_000 * MS));
            calls = new PendingCalls(LIMITS, cluster.clock::nowNs, -5 - number, CallEvents.logged());
            loop = new ClientLoop(settings, cluster.network.client(), calls, cluster.clock::nowNs, 4711 + number);
        }

        /** In a frame of its own. */
        CompletableFuture<Outcome> call(int kind) {
            var call = calls.forms().call(kind, new UnsafeBuffer(Adder.add(1)), 0, Long.BYTES);
            turn();
            return call;
        }

        void turn() {
            loop.turn();
            calls.completions().drain();
        }
    }
}
