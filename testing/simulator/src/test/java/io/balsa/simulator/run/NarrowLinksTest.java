package io.balsa.simulator.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.simulator.plan.Plan;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rule 31: links on which a command takes two election timeouts cost no leader. */
class NarrowLinksTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "seed=1",
                "seed=2 nodes=2 sessions=1",
                "seed=3 nodes=5 lease-drift-ppm=1000",
                "seed=4 remote-percent=50 sessions=1 in-flight=4",
                "seed=5 nodes=2 snapshot-log-bytes=8192"
            })
    void theLeaderStays(String parameters) {
        Result result = Run.twice(Plan.parse(parameters + " safety-ms=20000 command-bytes=8192 lengths-percent=100"
                + "; 3.000s narrow from=0 to=0 bytesPerSecond=8000; 3.000s keep-leader ms=16000"));
        assertThat(result.failure()).isNull();
        assertThat(result.tally().faults()).containsKey("narrow");
    }
}
