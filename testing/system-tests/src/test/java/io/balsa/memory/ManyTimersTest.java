package io.balsa.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.harness.CappedCluster;
import io.balsa.harness.CostlyService;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("thorough")
class ManyTimersTest {
    private static final int AT_ONCE = 100_000;

    @Test
    void twoMillionTimersAreStoredAndRestoredInTheHeapInWhichTheyWait() throws Exception {
        CappedCluster cluster = CappedCluster.ofNodes(1, "", "-Xmx232m", CappedCluster.EXIT_ON_FULL_HEAP);
        for (long first = 0; first < 2_000_000; first += AT_ONCE) {
            byte[] command = CostlyService.timers(first, AT_ONCE, Duration.ofDays(1), Duration.ZERO);
            assertThat(cluster.submitOn(1, 1, command)).isOne();
        }
        long index = cluster.snapshot(1);

        cluster.member(1).kill();
        cluster.start(1);

        cluster.awaitApplied(1, index);
        assertThat(cluster.submitOn(1, 1, CostlyService.cancel(0, AT_ONCE))).isOne();
        assertThat(cluster.snapshot(1)).isGreaterThan(index);
        cluster.assertAllRun();
    }
}
