package io.balsa.internal.host.server;

import static io.balsa.internal.host.server.TurnedHosts.ADD;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Effects;
import io.balsa.internal.core.Raft;
import io.balsa.internal.runtime.EarlierRelease;
import io.balsa.internal.wire.Features;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Rule 78 in a group that is created while one of its hosts is down. */
class HostManagedSessionsTest {
    private final TurnedHosts hosts = new TurnedHosts(3, "balsa.raft.upgrade-wait = 1s");

    @ParameterizedTest
    @CsvSource({"true, false", "false, false", "true, true", "false, true"})
    void theGroupWaitsOnlyForAHostThatWasLastHeardWithAnEarlierRelease(boolean isOld, boolean doOthersRestart) {
        hosts.kill(3);
        hosts.aroundTransports = EarlierRelease.speaking(Features.MANAGED_SESSIONS - (isOld ? 1 : 0));
        hosts.start(3);
        // It only passes for an earlier release to the others, and as the leader would write the entries of this one.
        hosts.await(hosts.host(3).shard.catalogueStarted());
        ((Raft) requireNonNull(hosts.host(3).shard.catalogueLoop()).raft())
                .members()
                .declineLeadership();
        hosts.pass(6_000);
        hosts.kill(3);
        hosts.aroundTransports = UnaryOperator.identity();
        for (int host = 1; doOthersRestart && host <= 2; host++) {
            hosts.kill(host);
            hosts.start(host);
            hosts.pass(3_000);
        }
        hosts.await(hosts.host(1).catalogue().create("g1", "count", 1_000_000, 3, List.of(1, 2, 3)));
        hosts.pass(3_000);
        hosts.await(hosts.host(1).submit(1, ADD)).asLong();
        hosts.pass(3_000);
        assertThat(effectsOn(1).canManageSessions()).isEqualTo(!isOld);

        hosts.start(3);
        hosts.pass(3_000);
        hosts.untilAsleep();
        for (int host = 1; host <= 3; host++) {
            assertThat(effectsOn(host).nextSession(0)).isPositive();
        }
    }

    private Effects effectsOn(int host) {
        return requireNonNull(requireNonNull(hosts.host(host).shard.find(1)).loop())
                .service()
                .effects();
    }
}
