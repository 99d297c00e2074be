package io.balsa.simulator.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.simulator.hosts.PlanOnHosts;
import io.balsa.simulator.nemesis.Plan;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Invariant 57: a member returns to a steady load, and the leader takes several snapshots during each transfer. */
class SlowTransferSeedsTest {
    private static final Plan PLAN = Plan.parse("seed=1 safety-ms=22000 think-ms=50 read-percent=0 segment-bytes=8192"
            + " heartbeat-percent=5 delay-spread-us=20000 max-sync-us=20000 append-bytes=512 window-messages=1"
            + " snapshot-log-bytes=1024 snapshot-rate=16384 snapshot-fill-bytes=65536 snapshot-work-us=100000;"
            + " 1.500s crash node=3; 5.000s start node=3");

    @Test
    void aNodeCatchesUp() {
        assertThat(Run.of(PLAN).failure()).isNull();
    }

    @Test
    @Tag("thorough")
    void theGroupsOfAHostCatchUp() {
        assertThat(PlanOnHosts.of(PLAN).failure()).isNull();
    }
}
