package io.balsa.internal.eventloop;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The test plays both the loop and the watchdog. */
class QueryWatchTest {
    private static final long SECOND_NS = 1_000_000_000;

    private final QueryWatch watch = new QueryWatch(() -> {});
    private int reports;

    @Test
    void aLongQueryIsReportedThreeTimesSoThatItsNodeStillFallsSilent() {
        watch.begin(() -> reports++);
        for (int second = 0; second < 10; second++) {
            watch.check(second * SECOND_NS);
        }

        assertThat(reports).isEqualTo(3);
    }

    @Test
    void aPauseBetweenQueriesIsReportedToNobody() {
        watch.begin(() -> reports++);
        watch.check(0);
        watch.end();
        watch.check(SECOND_NS);
        watch.begin(() -> reports++);
        watch.check(2 * SECOND_NS);
        watch.end();
        watch.onBlocked();

        assertThat(reports).isZero();
    }
}
