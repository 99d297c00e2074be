package io.balsa.transport.aeron;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TimerWheelTest {
    private long nowNs;

    private final class Checked extends TimerWheel.Timer {
        long dueNs;
        boolean isExpected;

        @Override
        void onDue() {
            assertThat(isExpected).isTrue();
            assertThat(nowNs - dueNs).isPositive();
            isExpected = false;
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {0, -5_000_000_000L, Long.MAX_VALUE - 5_000_000_000L})
    void eachTimerFiresOnceWithinATickOfItsLastTime(long startNs) {
        nowNs = startNs;
        Random random = new Random(1);
        TimerWheel wheel = new TimerWheel(nowNs);
        List<Checked> timers = Stream.generate(Checked::new).limit(200).toList();
        for (int step = 0; step < 3_000; step++) {
            Checked timer = timers.get(random.nextInt(timers.size()));
            timer.isExpected = random.nextInt(4) > 0;
            timer.dueNs = nowNs + random.nextLong(200 * TimerWheel.TICK_NS);
            if (timer.isExpected) {
                wheel.set(timer, timer.dueNs);
            } else {
                wheel.cancel(timer);
            }
            nowNs += random.nextLong(2 * TimerWheel.TICK_NS);
            wheel.fire(nowNs);
            assertThat(timers).noneMatch(late -> late.isExpected && nowNs - late.dueNs >= TimerWheel.TICK_NS);
        }
    }
}
