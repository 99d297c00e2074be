package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.Freshness;
import io.balsa.api.MembershipChange;
import io.balsa.api.Outcome;
import io.balsa.config.LoopConfig;
import io.balsa.internal.client.CallEvents;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.Heard;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.client.SessionCalls;
import io.balsa.internal.client.SessionTerms;
import io.balsa.internal.client.remote.ClientLoop;
import io.balsa.internal.client.remote.ClientSettings;
import io.balsa.testing.MemoryClientTransport;
import io.balsa.testing.MemoryNetwork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients whose transport monitors the link. Each sleeps for as long as its loop allows. */
class IdleClientTest {
    private static final long MS = 1_000_000;
    private static final long ANSWER_MS = 400;

    private final TurnedCluster cluster = new TurnedCluster(
            3,
            TestConfigs.raft().toBuilder().electionTimeoutNs(500 * MS).build(),
            TestConfigs.limits().toBuilder().maxClients(64).build());
    private final TurnedCluster.Node leader = cluster.leader();
    private final List<Sleeper> clients = new ArrayList<>();

    private final class Sleeper {
        final MemoryClientTransport link = cluster.network.client().monitored();
        final PendingCalls calls;
        final ClientLoop loop;
        long wakeAtNs = cluster.clock.nowNs();
        int turns;

        Sleeper(@Nullable SessionTerms kept) {
            ClientSettings settings = new ClientSettings(
                    "test",
                    0,
                    List.of(MemoryNetwork.address(leader.id)),
                    TestConfigs.limits(),
                    LoopConfig.builder().build(),
                    ClientSettings.Times.DEFAULT,
                    null,
                    kept,
                    false,
                    false,
                    null,
                    true);
            calls = new PendingCalls(settings.limits(), cluster.clock::nowNs, clients.size() + 1, CallEvents.logged());
            loop = new ClientLoop(settings, link, calls, cluster.clock::nowNs, 4711L + clients.size());
            clients.add(this);
        }

        void turn() {
            if (cluster.clock.nowNs() - wakeAtNs >= 0 || calls.hasWaiting() || !link.isQuiet()) {
                wakeAtNs = cluster.clock.nowNs() + (loop.turn() > 0 ? 0 : loop.idleNs());
                calls.completions().drain();
                turns++;
            }
        }

        CompletableFuture<Outcome> add() {
            return calls.forms().call(CallForms.SUBMIT, new UnsafeBuffer(Adder.add(1)), 0, Long.BYTES);
        }

        Sleeper idle() {
            assertThat(await(add()).isApplied()).isTrue();
            pass(2_500);
            turns = 0;
            return this;
        }
    }

    @Test
    void anIdleClientSleepsAndSendsNothing() {
        Sleeper client = new Sleeper(null).idle();
        long before = client.link.framesSent();

        pass(5_000);

        assertThat(client.link.framesSent()).isEqualTo(before);
        assertThat(client.turns).isLessThanOrEqualTo(5);
        assertThat(msUntil(client.add()::isDone)).isLessThan(10);
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 200, 350})
    void anIdleClientSleepsAtAnyRoundTripTime(int ms) {
        Sleeper client = new Sleeper(null);
        client.link.delayed(ms * MS, cluster.clock::nowNs);
        client.idle();
        long before = client.link.framesSent();

        pass(35_000);

        assertThat(client.link.framesSent() - before)
                .as("one check of the node")
                .isBetween(1L, 5L);
        assertThat(client.turns).isLessThan(60);
        assertThat(await(client.add()).asLong()).isEqualTo(2);
    }

    @Test
    void aCallFindsASilentLeaderWithinTheAnswerTimeout() {
        Sleeper client = new Sleeper(null).idle();
        cluster.nodes.remove(leader.id);

        CompletableFuture<Outcome> call = client.add();

        assertThat(msUntil(client.loop::isSearching)).isLessThanOrEqualTo(ANSWER_MS + 1);
        assertThat(await(call).asLong()).isEqualTo(2);
    }

    /** A restored cluster may have got the address meanwhile, and given the id of the session to another client. */
    @Test
    void theFirstCallWaitsForTheNodeToAnswerAHello() {
        Sleeper client = new Sleeper(null).idle();
        long last = leader.loop.raft().lastIndex();
        client.link.limitTo(0);
        long sent = client.link.framesSent();

        CompletableFuture<Outcome> call = client.add();
        pass(50);

        assertThat(leader.loop.raft().lastIndex()).isEqualTo(last);
        assertThat(client.link.framesSent() - sent).as("hellos").isEqualTo(1);
        assertThat(client.turns).isLessThan(8);
        client.link.limitTo(100);
        assertThat(await(call).asLong()).isEqualTo(2);
    }

    @Test
    void aSleepEndsAtTheDeadlineOfACall() {
        Sleeper client = new Sleeper(null).idle();
        client.link.limitTo(0);

        CompletableFuture<Outcome> read =
                client.calls.forms().read(Freshness.LATEST, new UnsafeBuffer(new byte[0]), 0, 0, 30 * MS);

        assertThat(msUntil(read::isDone)).isBetween(30L, 32L);
    }

    @Test
    void aListenerSleepsBetweenHellosAndFindsASilentLeader() {
        Sleeper client = new Sleeper(null);
        client.loop.deliverTo(new Heard());
        client.idle();
        pass(1_000);
        assertThat(client.turns).isLessThanOrEqualTo(40);

        cluster.nodes.remove(leader.id);

        assertThat(msUntil(client.loop::isSearching)).isLessThanOrEqualTo(ANSWER_MS + 1);
    }

    @Test
    void aSleepingClientKeepsItsSessionAlive() {
        Sleeper client = new Sleeper(new SessionTerms(4_000, null, 0)).idle();
        SessionCalls.Name session = client.loop.session();
        long before = client.link.framesSent();

        pass(8_000);

        assertThat(client.link.framesSent() - before).isBetween(7L, 16L);
        assertThat(await(client.add()).isApplied()).isTrue();
        assertThat(client.loop.session()).isNotNull().isEqualTo(session);
    }

    @Test
    void manyIdleClientsLearnOfChangedMembers() {
        while (clients.size() < 40) {
            new Sleeper(null).turn();
        }
        pass(2_500);
        int removed = cluster.follower().id;
        Duration timeout = Duration.ofMinutes(1);
        var known = (ClusterOutcome.Done) await(leader.cluster.members(timeout));

        await(leader.cluster.change(MembershipChange.from(known.index()).remove(removed), timeout));
        pass(10);

        assertThat(clients)
                .allSatisfy(
                        client -> assertThat(client.loop.memberIds()).hasSize(2).doesNotContain(removed));
    }

    @Test
    void anIdleClientLearnsThatItsLeaderHasSteppedDown() {
        Sleeper client = new Sleeper(null).idle();
        cluster.nodes.keySet().retainAll(List.of(leader.id));

        msUntil(() -> !leader.isLeader());

        assertThat(msUntil(client.loop::isSearching)).isLessThan(5);
    }

    private <T> T await(CompletableFuture<T> future) {
        msUntil(future::isDone);
        return future.join();
    }

    private long msUntil(BooleanSupplier condition) {
        long ms = 0;
        for (; !condition.getAsBoolean(); ms++) {
            assertThat(ms).isLessThan(10_000);
            pass(1);
        }
        return ms;
    }

    private void pass(int ms) {
        for (int i = 0; i < ms; i++) {
            clients.forEach(Sleeper::turn);
            cluster.turn();
        }
    }
}
