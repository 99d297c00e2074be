package io.balsa.simulator.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.simulator.check.AnswersInTime;
import io.balsa.simulator.check.ServesAtCapacity;
import io.balsa.simulator.plan.Plan;
import io.balsa.simulator.run.Result;
import io.balsa.simulator.run.Run;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member is replaced by one whose snapshot takes 8 s, and which is no faster than the others. They serve about 100 commands a second. */
@Tag("thorough")
class ReplacementUnderOverloadTest {
    private static final String SETTINGS = "seed=1 default-limits=1 sessions=1 clients=1 think-ms=4000 tick-us=5000"
            + " segment-bytes=65536 snapshot-log-bytes=262144 snapshot-fill-bytes=524288 snapshot-rate=65536"
            + " submit-ms=2000 safety-ms=60000; 8s replace node=3 by=4";

    private static final String STATE_MACHINE = "slow-apply node=%d followingUs=10000 leadingUs=10000";
    private static final String DISK = "narrow-disk node=%d bytesPerSecond=115000";
    private static final String LINKS = "narrow-members bytesPerSecond=115000";

    /** The capacity that is demanded leaves room for the new member. */
    @ParameterizedTest
    @ValueSource(strings = {STATE_MACHINE, DISK, LINKS})
    void itEndsWhileTheOverloadLasts(String limit) {
        assertPasses(
                ServesAtCapacity.NAME, limit, "keep-capacity perSecond=90 roundMs=0 overloadMs=54000 ms=56500", 150);
    }

    @Test
    void itRefusesNoCallOfALoadThatFits() {
        assertPasses(AnswersInTime.NAME, DISK, "answer-all ms=54000", 80);
    }

    private static void assertPasses(String checker, String limit, String demand, int perSecond) {
        StringBuilder text = new StringBuilder(SETTINGS);
        for (int node = 1; node <= 4; node++) {
            text.append(node < 4 ? "; 0s " : "; 8.001s ").append(limit.formatted(node));
        }
        Result result = Run.of(Plan.parse(
                text + "; 1s " + demand + "; 1s offer-load at=remote callers=2 calls=commands bytes=1000 perSecond="
                        + perSecond + " ms=54000"));

        assertThat(result.failure()).isNull();
        assertThat(result.tally().judgements().of(checker).judged()).isPositive();
    }
}
