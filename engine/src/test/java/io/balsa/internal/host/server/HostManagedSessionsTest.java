package io.balsa.internal.host.server;

import static io.balsa.internal.host.server.TurnedHosts.ADD;
import static io.balsa.internal.host.server.TurnedHosts.EVICT;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Effects;
import io.balsa.internal.client.Heard;
import io.balsa.internal.runtime.NodeLoop;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rule 78 on hosts. */
class HostManagedSessionsTest {
    private final TurnedHosts hosts = new TurnedHosts(3, "balsa.raft.upgrade-wait = 1s");

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theGroupDoesNotWaitForAHostThatIsDown(boolean doOthersRestart) {
        hosts.await(hosts.host(3).shard.catalogueStarted());
        hosts.pass(6_000);
        hosts.kill(3);
        for (int host = 1; doOthersRestart && host <= 2; host++) {
            hosts.kill(host);
            hosts.start(host);
            hosts.pass(3_000);
        }
        hosts.await(hosts.host(1).catalogue().create("g1", "count", 1_000_000, 3, List.of(1, 2, 3)));
        hosts.pass(3_000);
        hosts.await(hosts.host(1).submit(1, ADD)).asLong();
        hosts.pass(3_000);
        assertThat(effectsOn(1).canManageSessions()).isTrue();

        hosts.start(3);
        hosts.pass(3_000);
        hosts.untilAsleep();
        for (int host = 1; host <= 3; host++) {
            assertThat(effectsOn(host).nextSession(0)).isPositive();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aHostWithMoreCommandsInFlightGetsTheReasonForItsEviction(boolean leads) {
        hosts.create(1);
        int leader = loopOn(1).raft().leaderId();
        TurnedHosts.Host host = hosts.host(leads ? leader : leader % 3 + 1);
        Heard heard = new Heard();
        loopOn(host.id).deliverTo(heard);
        for (int i = 0; i < 20; i++) {
            hosts.await(host.submit(1, ADD)).asLong();
        }
        hosts.pass(3_000);

        var _ = host.submit(1, EVICT);
        host.shard.turn();
        var _ = host.submit(1, ADD);
        host.shard.turn();
        hosts.pass(200);

        assertThat(heard.numbers).startsWith(20L, Heard.EVICTED).containsOnlyOnce(Heard.EVICTED);
    }

    private NodeLoop loopOn(int host) {
        return (NodeLoop)
                requireNonNull(requireNonNull(hosts.host(host).shard.find(1)).loop());
    }

    private Effects effectsOn(int host) {
        return loopOn(host).service().effects();
    }
}
