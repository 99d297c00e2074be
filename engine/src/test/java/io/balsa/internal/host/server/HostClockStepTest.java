package io.balsa.internal.host.server;

import static io.balsa.internal.host.server.TurnedHosts.ADD;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.internal.statemachine.Service;
import java.time.Duration;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rule 77 in a group that sleeps between its commands. */
class HostClockStepTest {
    private final TurnedHosts hosts = new TurnedHosts(3, "balsa.sessions.timeout = 3s");

    @ParameterizedTest
    @ValueSource(ints = {365, -365})
    void onlyTheSessionThatIsNotUsedExpires(int days) {
        hosts.create(1);
        hosts.await(hosts.host(2).submit(1, ADD));
        long[] used = openSessions(1);
        hosts.await(hosts.host(3).submit(1, ADD));
        long[] both = openSessions(1);
        assertThat(both).hasSize(2);
        hosts.untilAsleep();

        hosts.wallMs += Duration.ofDays(days).toMillis();
        for (int i = 0; i < 3; i++) {
            hosts.pass(500);
            hosts.await(hosts.host(2).submit(1, ADD));
        }
        assertThat(openSessions(1)).isEqualTo(both);

        hosts.pass(2_000);
        hosts.await(hosts.host(2).submit(1, ADD));
        hosts.untilAsleep();
        for (int host = 1; host <= 3; host++) {
            assertThat(openSessions(host)).contains(used).doesNotContain(both[1]);
        }
    }

    private long[] openSessions(int host) {
        Replica replica = Objects.requireNonNull(hosts.host(host).shard.find(1));
        Service service = Objects.requireNonNull(replica.loop()).service();
        return LongStream.rangeClosed(1, service.reachedIndex())
                .filter(index -> service.publicIdOf(index) != 0)
                .toArray();
    }
}
