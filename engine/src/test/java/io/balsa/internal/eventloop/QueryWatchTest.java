package io.balsa.internal.eventloop;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The test plays both the loop and the watchdog. */
class QueryWatchTest {
    private static final long SECOND_NS = 1_000_000_000;
    private static final int CHUNK_LENGTH = 64 * 1024;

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
    void aQueryThatFillsTheHeapIsReportedBeforeAnyTimeHasPassed() {
        List<byte[]> collected = new ArrayList<>();
        watch.begin(() -> reports++);
        watch.check(0);
        while (reports == 0 && collected.size() < Runtime.getRuntime().maxMemory() / 4 / CHUNK_LENGTH) {
            collected.add(new byte[CHUNK_LENGTH]);
            watch.check(0);
        }

        assertThat(reports).isOne();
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
