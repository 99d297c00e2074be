package io.balsa.internal.eventloop;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class TimeBudgetTest {
    private static final long US = 1_000;
    private static final long MS = 1_000 * US;

    private long nowNs;
    private int reads;
    private final Alarm alarm = new Alarm();
    private final TimeBudget budget = new TimeBudget(new LoopClock(this::read, () -> 0, alarm), 1_000 * MS);

    private long read() {
        reads++;
        return nowNs;
    }

    /** @return how many pieces of that cost were allowed, of so many */
    private int work(int pieces, long costNs) {
        int done = 0;
        for (; done < pieces && budget.allowsAnother(); done++) {
            nowNs += costNs;
        }
        return done;
    }

    /** The alarm can be set, but never goes off. */
    private void stallKeeper() {
        alarm.keep(0, 0, () -> true);
    }

    @Test
    void cheapPiecesHardlyReadTheClock() {
        stallKeeper();
        budget.begin(6_400, MS);

        assertThat(work(6_400, 100)).isEqualTo(6_400);
        assertThat(reads).isLessThan(110);
    }

    @Test
    void costlyPiecesEndASliceOnTimeWithoutTheAlarm() {
        stallKeeper();
        budget.begin(100, MS);

        assertThat(work(100, 200 * US)).isEqualTo(5);
    }

    @Test
    void theFirstPieceIsAlwaysAllowedAndNoneAfterTheEnd() {
        stallKeeper();
        budget.begin(100, 0);

        assertThat(work(100, 0)).isEqualTo(1);
        assertThat(work(100, 0)).isZero();
    }

    @Test
    void theAlarmEndsASliceAtTheFirstSlowPieceBehindFreeOnes() throws InterruptedException {
        AtomicBoolean hasEnded = new AtomicBoolean();
        Thread keeper = Thread.ofPlatform().start(() -> alarm.keep(Long.MAX_VALUE / 2, 0, hasEnded::get));
        try {
            while (keeper.getState() != Thread.State.TIMED_WAITING) {
                Thread.yield();
            }
            budget.begin(128, MS);
            assertThat(work(66, 0)).isEqualTo(66);
            nowNs += 80 * MS;
            while (alarm.isPending()) {
                Thread.yield();
            }

            assertThat(budget.allowsAnother()).isFalse();
        } finally {
            hasEnded.set(true);
            LockSupport.unpark(keeper);
            keeper.join();
        }
    }
}
