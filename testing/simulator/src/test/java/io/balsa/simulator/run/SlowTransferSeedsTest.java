package io.balsa.simulator.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.simulator.hosts.PlanOnHosts;
import io.balsa.simulator.plan.Plan;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Invariants 57 and 62: a member returns to a steady load, and the leader takes several snapshots during each transfer. */
class SlowTransferSeedsTest {
    private static final Plan PLAN = Plan.parse("seed=1 safety-ms=22000 think-ms=50 read-percent=0 segment-bytes=8192"
            + " heartbeat-percent=5 delay-spread-us=20000 max-sync-us=20000 append-bytes=512 window-messages=1"
            + " snapshot-log-bytes=1024 snapshot-rate=16384 snapshot-fill-bytes=65536 snapshot-work-us=100000;"
            + " 1.500s crash node=3; 5.000s start node=3");

    private static final String LOAD =
            "seed=1 safety-ms=22000 think-ms=50 read-percent=0 segment-bytes=8192 append-bytes=1"
                    + " window-messages=1 snapshot-log-bytes=2048";
    private static final String ABSENCE = "; 1.500s crash node=3; 5.000s start node=3";
    private static final String SLOW_MEMBER =
            LOAD + " catch-up-bytes=1000000" + ABSENCE + "; 5.000s slow-sync node=3 minUs=60000 maxUs=60000";
    private static final String LONG_TRANSFER =
            LOAD + " catch-up-bytes=8192 snapshot-rate=16384 snapshot-fill-bytes=200000" + ABSENCE;
    private static final String ANOTHER_DOWN = "; 14.000s crash node=2";

    @ParameterizedTest
    @ValueSource(strings = {SLOW_MEMBER, LONG_TRANSFER, SLOW_MEMBER + ANOTHER_DOWN})
    void nodesKeepABoundedLog(String plan) {
        assertThat(Run.of(Plan.parse(plan)).failure()).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {SLOW_MEMBER, LONG_TRANSFER, SLOW_MEMBER + ANOTHER_DOWN})
    @Tag("thorough")
    void hostsKeepABoundedLog(String plan) {
        assertThat(PlanOnHosts.of(Plan.parse(plan)).failure()).isNull();
    }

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
