package io.balsa.internal.host.server;

import static io.balsa.internal.host.server.TurnedHosts.ADD;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Effects;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rule 78 in a group that is created while one of its hosts is down. */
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

    private Effects effectsOn(int host) {
        return requireNonNull(requireNonNull(hosts.host(host).shard.find(1)).loop())
                .service()
                .effects();
    }
}
