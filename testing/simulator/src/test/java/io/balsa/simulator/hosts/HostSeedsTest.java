package io.balsa.simulator.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class HostSeedsTest {
    private static final int SEEDS = 12 * Integer.getInteger("test.effort", 1);

    @Test
    void aReplicaThatHasFailedIsErasedWhenItMovesAndMayReturn() {
        assertReaches(696_000_350, "a replica is erased that never learned of its removal");
    }

    @Test
    void aMemberBecomesReadyInATurnThatSendsNothing() {
        assertReaches(895_000_126, "a member becomes ready in a turn that commits and applies nothing");
    }

    /** These runs have no plan that could be written down. */
    private static void assertReaches(long seed, String situation) {
        HostRun.Result result = HostRun.of(seed, null);
        assertThat(result.failure()).isNull();
        assertThat(result.judgements().situations()).contains(situation);
    }

    @Tag("thorough")
    @Test
    void theFirstSeedsPassAndReachEveryFaultAndFeature() {
        Set<String> reached = new TreeSet<>();
        for (long seed = 1; seed <= SEEDS; seed++) {
            HostRun.Result result = HostRun.of(seed, null);
            if (result.failure() != null) {
                throw new AssertionError(
                        "./balsa simulate --hosts --replay " + seed,
                        result.failure().cause());
            }
            reached.addAll(result.counts().keySet());
        }
        assertThat(reached)
                .containsAll(Arrays.stream(HostFaults.Fault.values())
                        .map(HostFaults.Fault::word)
                        .toList())
                .contains(
                        "command",
                        "read",
                        "remote command",
                        "remote read",
                        "linearizable history",
                        "deletion",
                        "drain",
                        "replacement",
                        "moved replicas",
                        "moves to a failing host",
                        "moves around a paused host",
                        "returned replica",
                        "restored snapshot",
                        "damaged bundle",
                        "compacted journal");
    }
}
