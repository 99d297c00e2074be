package io.balsa.internal.host.server;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.StateInspector;
import io.balsa.internal.host.server.TurnedHosts.Host;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A group that falls asleep long before an interval ends is checked too. */
@Timeout(60)
class HostDivergenceTest {
    private final TurnedHosts hosts = new TurnedHosts(3, "");

    /** One of the three leads. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void theLastCommandBeforeASleepIsCompared(int faultyId) {
        hosts.create(1);
        hosts.await(hosts.host(1).submit(1, TurnedHosts.ADD));
        hosts.pass(500);
        hosts.untilAsleep();
        Host faulty = hosts.host(faultyId);
        requireNonNull(faulty.counts.get("g1")).value += 100;

        hosts.await(hosts.host(1).submit(1, TurnedHosts.ADD));
        hosts.pass(1_000);

        for (Host host : hosts.up.values()) {
            assertThat(host.summary().fenced()).isEqualTo(host == faulty ? 1 : 0);
            assertThat(host.summary().disputed()).isZero();
        }
        assertThat(hosts.await(hosts.host(faultyId).submit(1, TurnedHosts.ADD)).asLong())
                .isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aHashThatIsFinishedAfterTheGroupFellAsleepIsCompared(int faultyId) {
        TurnedHosts typed = new TurnedHosts(3, "", true);
        typed.inspectors = id -> new DeferredHash(7, false, id == faultyId ? 2 : 1);
        typed.create(1);

        typed.await(typed.host(1).submit(1, TurnedHosts.ADD));
        typed.pass(2_000);

        for (Host host : typed.up.values()) {
            assertThat(host.summary().fenced()).isEqualTo(host == typed.host(faultyId) ? 1 : 0);
        }
    }

    private record DeferredHash(long hashFormat, boolean isDone, long finish)
            implements StateInspector, StateInspector.PendingHash {
        @Override
        public PendingHash beginHash(BooleanSupplier isOutOfTime) {
            return this;
        }

        @Override
        public void enableTestChecks() {}
    }
}
