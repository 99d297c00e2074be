package io.balsa.internal.request;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class DuplicateFilterTest {
    private final DuplicateFilter filter = new DuplicateFilter();

    private boolean isNew(long session, int call, int sending) {
        return filter.isNewSending(session, (long) sending << Integer.SIZE | call & 0xffff_ffffL, 1);
    }

    /** Beside a map that remembers everything. Numbers of calls come in any order, and damaged frames name impossible ones. */
    @Test
    void eachSendingOfACallIsNewOnce() {
        Random random = new Random(1);
        Map<Integer, Integer> newest = new HashMap<>();
        int[] ends = {10, 300, 5000, 1 << 20, Integer.MAX_VALUE};
        for (int i = 0; i < 20_000; i++) {
            int call = random.nextInt(ends[random.nextInt(ends.length)]) * (random.nextInt(20) == 0 ? -1 : 1);
            Integer last = newest.get(call);
            int sending = last == null ? random.nextInt() : last + random.nextInt(3) - 1;
            boolean isNew = last == null || sending - last > 0;
            assertThat(isNew(7, call, sending)).isEqualTo(isNew);
            assertThat(isNew(7, call, sending)).isFalse();
            if (isNew) {
                newest.put(call, sending);
            }
        }
    }

    /** The leader has a filter for each client, and a client chooses the numbers of its calls. */
    @Test
    void aCallWithAHighNumberTakesNoMemoryForThoseBelow() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        assertThat(isNew(7, (1 << 20) - 1, 1)).isTrue();
        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(100_000);
    }

    @Test
    void aLaterSessionBeginsAnewAndAnEarlierOneIsOver() {
        assertThat(isNew(7, 3, 1)).isTrue();
        assertThat(isNew(8, 3, 1)).isTrue();
        assertThat(isNew(8, 3, 1)).isFalse();
        assertThat(isNew(7, 3, 2)).isFalse();
        assertThat(isNew(8, 3, 2)).isTrue();
    }

    @Test
    void shrinkingForgetsOnlyCommandsThatTheSessionHasReleased() {
        for (int call = 0; call < 100; call++) {
            assertThat(filter.isNewSending(7, call, call + 1)).isTrue();
        }
        filter.shrink((session, number) -> session == 7 && number < 99);
        assertThat(filter.isNewSending(7, 98, 99)).isFalse();
        assertThat(filter.isNewSending(7, 100, 101)).isTrue();

        filter.shrink((session, number) -> session == 7 && number < 101);

        assertThat(filter.isNewSending(7, 100, 101)).as("the last is kept").isFalse();
        assertThat(filter.isNewSending(7, 98, 99))
                .as("the state machine skips it")
                .isTrue();
    }
}
