package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RecentLoadTest {
    private static final long MS = 1_000_000;

    private long nowNs = -3_000 * MS;
    private long busyNs;
    private long refusals;
    private final RecentLoad recent = new RecentLoad();

    @Test
    void onlyTheLastTwoSecondsCount() {
        turns(1, 10, 0, 0);
        assertThat(values()).containsExactly("0", "0");
        turns(500, 10, 9, 20);
        assertThat(values()).containsExactly("90", "2000");
        turns(200, 10, 1, 0);
        assertThat(values()).containsExactly("10", "0");
    }

    @Test
    void oneRefusalIsNotRoundedAway() {
        turns(150, 10, 0, 0);
        turns(1, 10, 0, 1);
        assertThat(values()).containsExactly("0", "1");
    }

    @Test
    void turnsThatOutlastAPeriodCountInFull() {
        turns(3, 5_000, 4_000, 0);
        assertThat(values()).containsExactly("80", "0");
    }

    @Test
    void overlappingTimesAreAtMostAllOfTheTime() {
        turns(200, 10, 30, 0);
        assertThat(values()).containsExactly("100", "0");
    }

    private void turns(int count, long ms, long busyMs, long refused) {
        for (int i = 0; i < count; i++) {
            nowNs += ms * MS;
            busyNs += busyMs * MS;
            refusals += refused;
            recent.poll(nowNs, busyNs, refusals);
        }
    }

    private List<String> values() {
        Map<String, String> values = new LinkedHashMap<>();
        recent.putInto(values, nowNs, busyNs, refusals);
        return List.of(values.getOrDefault(RecentLoad.UTILIZATION, ""), values.getOrDefault(RecentLoad.REFUSALS, ""));
    }
}
