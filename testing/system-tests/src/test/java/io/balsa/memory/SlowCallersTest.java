package io.balsa.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.harness.CappedCluster;
import io.balsa.harness.CostlyService;
import java.time.Duration;
import java.util.HexFormat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Long results wait for their callers within a bound, however many callers or groups there are. */
@Tag("thorough")
class SlowCallersTest {
    private static final String LONG_RESULT = HexFormat.of().formatHex(CostlyService.call(Duration.ZERO, 500_000));

    @Test
    void localCallersWhoseStagesAreSlow() throws Exception {
        String oneThread = "balsa.limits.max-completer-threads = 0";
        CappedCluster cluster = CappedCluster.ofNodes(1, oneThread, "-Xmx128m", CappedCluster.EXIT_ON_FULL_HEAP);

        assertThat(cluster.ask(1, "slowly 500 " + LONG_RESULT)).isNotEmpty().isNotEqualTo("0");
        cluster.member(1).awaitOutput("results that wait for their callers");

        cluster.assertAllRun();
    }

    @Test
    void manyGroupsWithALongResultEach() throws Exception {
        String awake = "balsa.host.sleep-after = 1h\nbalsa.raft.election-timeout = 2s";
        CappedCluster cluster = CappedCluster.ofHosts(3, awake, "-Xmx128m", CappedCluster.EXIT_ON_FULL_HEAP);

        assertThat(cluster.ask(1, "groups 100 " + LONG_RESULT)).isEqualTo("100");

        cluster.assertAllRun();
    }
}
